import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `A second kill of a Pod` {
    @Test func `gives its run up once the grace is well over, and starts no other`() async throws {
        let shop = try Workshop()
        let pod: Value = ["spec": ["containers": [["name": "main"]]]]
        try await shop.make("a", ["pod": pod, "kill_grace": "1m", "node_loss": "retry(3)"])
        let run = try await shop.claim(shop.operations.start("a", as: .editor)).grant.run
        for state in [RunState.open, .open, .lost] {
            #expect(try await shop.operations.kill(run, as: .editor).state == state)
            shop.clock.advance(by: .seconds(45))
        }
        #expect(await shop.waiting().isEmpty)
    }
}
