// Each pending start is due or still to come, and a change that frees one moves the pulse.

import LockLease
import Testing
import Vocabulary

@Suite struct StartOutlookTests {
    @Test(arguments: BackEnd.allCases)
    func `a pending start is in one of the two responses, although the clock advances`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let run = try await fixture.claimRun(
            session,
            fixture.put(policy: StoreFixture.policy(retries: 1))
        )
        try await fixture.finish(session, run, as: .failed, retryDelay: .seconds(10))
        let due = StoreFixture.at(70)  // The run fails at 60 s, and its retry waits 10 s.
        // Each reading advances the clock, so the retry can come due in the middle of a call.
        fixture.clock.step = .milliseconds(1)
        for early in 0...4 {
            fixture.clock.set(to: due.advanced(by: .milliseconds(-early)))
            let outlook = try await fixture.store.startOutlook(perJob: 10)
            #expect(outlook.due.count == (outlook.clock < due ? 0 : 1), "\(early) ms early")
            #expect(outlook.next == (outlook.clock < due ? due : nil), "\(early) ms early")
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `a running job that leaves its pool changes the pulse`(_ backEnd: BackEnd) async throws {
        var flows = try await FlowFixture(backEnd, ["a": ["schedule": "* * * * *", "pool": "db"]])
        let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")
        try await flows.fixture.store.post([PoolLimit.write(1, for: pool)])
        try await flows.claimScheduled("a")
        #expect(try await flows.claimDue().count == 1)
        let before = try await flows.fixture.store.pulse().pendingStarts
        try await flows.put(["a": ["schedule": "* * * * *"]])
        #expect(try await flows.fixture.store.pulse().pendingStarts == before + 1)
    }
}
