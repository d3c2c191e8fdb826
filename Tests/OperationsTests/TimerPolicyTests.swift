import Operations
import Testing
import Vocabulary

@Suite struct `A policy over a job with timers` {
    /// A policy warns if it covers the job `remind` and has a setting that timers ignore.
    ///
    /// Timers ignore `succeeded`, `killed`, `after` and `late_by`. They report lateness only in the
    /// one incident for all timers of a job, which needs `failed` or `timers` in `when`.
    private static let cases: [(spec: Value, warns: Bool)] = [
        (["when": "succeeded"], true), (["when": ["failed", "killed"]], true),
        (["when": "late"], true), (["when": ["late", "failed"]], false),
        (["when": "failed", "after": 5], true),
        (["when": ["late", "timers"], "late_by": "1h"], true),
        (["when": "too-long"], false), (["when": "succeeded", "jobs": ["plain"]], false),
    ]

    @Test(arguments: cases, [true, false])
    func `warns if it will not hear of them`(
        policy: (spec: Value, warns: Bool),
        isJobStored: Bool
    ) async throws {
        let shop = try ServiceFixture()
        let job: Value = ["shell": "true", "timers": [:]]
        let channel: Value = ["type": "webhook", "url": "https://chat.example/say"]
        try await shop.makeJob("plain")
        if isJobStored { try await shop.makeJob("remind", job) }
        let manifests: [Value] = [
            ["kind": "policy", "name": "ends", "spec": policy.spec.with(["channel": "ops"])],
            ["kind": "channel", "name": "ops", "spec": channel], ["name": "remind", "spec": job],
        ]
        let warnings = try await shop.operations.manifests.apply(manifests, as: .editor).steps[0]
            .warnings
        #expect(warnings.map(\.code) == (policy.warns ? ["policy-misses-timers"] : []))
    }
}
