import StoreFixtures
import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `A second kill of a Pod` {
    @Test(arguments: [(true, RunState.lost), (false, .open)])
    func `gives its run up only if it is stuck`(isStuck: Bool, end: RunState) async throws {
        let shop = try ServiceFixture()
        let pod: Value = ["spec": ["containers": [["name": "main"]]]]
        try await shop.makeJob("a", ["pod": pod, "kill_grace": "1m", "node_loss": "retry(3)"])
        let run = try await shop.claim(shop.operations.runs.start("a", as: .editor)).grant.run
        let session = try await shop.operations.runs.run(run, of: .editor).session
        var profile = NodeProfile.blank
        // The node reports a Pod as stuck on the machine rack-7: that of this run, or of another.
        profile.stuckPods = [isStuck ? run.text : "another": "rack-7"]
        try await shop.store.post([profile.write(for: session)])
        // The run is killed three times, 45 s apart. From 30 s after the first, a kill may end it.
        for state in [.open, end, end] {
            #expect(try await shop.operations.runs.kill(run, as: .editor).state == state)
            shop.clock.advance(by: .seconds(45))
        }
        let ending = try await shop.operations.runs.run(run, of: .editor).ending
        #expect(ending.text.contains("on the machine rack-7") == isStuck)
        #expect(await shop.waiting().isEmpty)
    }
}
