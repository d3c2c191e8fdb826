// A lease that its runner cannot continue ends only when no handler can still be running.

import Testing
import Vocabulary
import Workers

@Suite struct InheritedLeaseTests {
    private let app = AppName("billing", in: "default")

    private func time(_ milliseconds: Int) -> MonotonicInstant {
        MonotonicInstant(sinceBoot: .milliseconds(milliseconds))
    }

    private func sendReport(
        _ state: String,
        as worker: String = "a",
        with fields: [String: Value] = [:],
        to lease: inout WorkerLease,
        at milliseconds: Int
    ) throws -> WorkerLease.Outcome {
        let item: Value = ["run": "r", "fence": 1, "state": .string(state)]
        let report = try WorkReport(
            ["app": "billing", "worker": .string(worker), "runs": [item.with(fields)]],
            tenant: "default"
        )
        return lease.handle(
            report.items[0],
            from: report.worker,
            granting: .seconds(6),
            at: time(milliseconds)
        )
    }

    @Test func `without a report it outlasts the longest lease, and is lost, not returned`() {
        let lease = WorkerLease(app: app, fence: FencingToken(1), inheritedAt: time(1_000))
        // The longest lease is 20 s, and a worker has 500 ms more to cancel its handler.
        #expect(lease.deadline == time(21_500))
        #expect(lease.expiry.state == .lost)
    }

    @Test func `only the worker that had begun can end it`() throws {
        var lease = WorkerLease(app: app, fence: FencingToken(1), inheritedAt: time(0))
        lease.cancel(because: "gone", grace: .zero)
        // An inherited lease belongs to the first worker that reports anything but "started".
        #expect(
            try sendReport("started", as: "late", to: &lease, at: 1).response
                == WorkResponse.refusal
        )
        #expect(try sendReport("running", to: &lease, at: 2).response["cancel"] == "gone")
        // The lease now belongs to the default worker, "a", so "late" cannot end it.
        #expect(try sendReport("cancelled", as: "late", to: &lease, at: 3).end == nil)
        #expect(try sendReport("cancelled", to: &lease, at: 4).end?.state == .lost)
    }

    @Test func `a failure counts unless the handler was told to stop before it`() throws {
        var untold = WorkerLease(app: app, fence: FencingToken(1), inheritedAt: time(0))
        untold.cancel(because: "gone", grace: .zero)
        var told = untold
        _ = try sendReport("running", to: &told, at: 1)  // The response carries the cancellation.
        #expect(try sendReport("failed", to: &untold, at: 2).end?.state == .failed)
        #expect(try sendReport("failed", to: &told, at: 2).end?.state == .lost)
        // The worker says that this failure came before the cancellation, so it counts.
        let own = try sendReport("failed", with: ["before_cancel": true], to: &told, at: 2)
        #expect(own.end?.state == .failed)
    }

    @Test func `a revoked lease is not extended, but still accepts the final result`() throws {
        var lease = WorkerLease(app: app, fence: FencingToken(1), at: time(0))
        #expect(try sendReport("started", to: &lease, at: 1_000).response == ["go": true])
        lease.revoke()
        #expect(try sendReport("running", to: &lease, at: 3_000).response == WorkResponse.refusal)
        // The lease of 6 s was granted at 1 s, and the margin for cancelling is 500 ms.
        #expect(lease.deadline == time(7_500))
        #expect(try sendReport("succeeded", to: &lease, at: 4_000).end?.state == .succeeded)
    }
}
