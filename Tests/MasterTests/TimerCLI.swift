// A master with one job that has timers.

import HTTPClient
import LockLease
import Platform
import Testing
import Vocabulary

/// A command line and the job `order`, whose timers the test runs itself.
struct TimerCLI {
    static let path = "/v1/jobs/order/timers"

    let cli: TestCLI
    let runs: TestRuns
    var cluster: MasterCluster { cli.cluster }

    static func with(_ work: (Self) async throws -> Void) async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.putJob("order", ["shell": "true", "timers": [:]])
            try await work(
                Self(cli: cli, runs: try await TestRuns(cli.cluster, boot: BootIdentity.current))
            )
        }
    }

    /// Claims the timers that are due, and ends their runs as `state`; `nil` leaves them open.
    ///
    /// `deadline` is how late a first attempt may be.
    @discardableResult
    func runDue(
        as state: RunState?,
        within deadline: Duration? = nil,
        exit: Vocabulary.ExitStatus? = nil
    ) async throws -> [Grant] {
        let job = try #require(
            try await cluster.store.object(ObjectKey(tenant: "default", kind: .job, name: "order"))
        )
        var claim = TimerClaim(
            by: runs.session,
            revision: job.revision,
            nonce: ClaimNonce(1),
            limit: 250
        )
        claim.deadline = deadline
        let grants = try await cluster.store.timers(
            TimerOrder(.claim(claim), of: job.uid),
            posting: []
        ).grants
        guard let state else { return grants }
        let ends = try grants.map { grant in
            let end = Completion(
                run: grant.run,
                fence: grant.fence,
                state: state,
                exit: exit,
                ending: RunEnding(legacyText: "shop is down"),
                retryDelay: .zero
            )
            return TimerEnd(end, of: try #require(grant.cause.timer))
        }
        _ = try await cluster.store.timers(TimerOrder(.finish(ends), of: job.uid), posting: [])
        return grants
    }

    func batch(_ items: [Value]) async throws -> (status: Int, document: Value) {
        try await cluster.ask("POST", Self.path + ":batch", ["items": .array(items)])
    }
}
