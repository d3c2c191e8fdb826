internal import API
internal import MemberAPI
internal import Vocabulary

/// How a runner that has outlived its node differs from one that the node would start now.
enum RunnerMismatch: Equatable, Sendable {
    /// The runner is of an earlier release; those before 0.3.0 cannot isolate tenants.
    case olderRelease(canIsolateTenants: Bool)
    /// The runner reads its host rule from `path`, which is not the file that the node now uses.
    case otherRule(path: String)

    /// Whether the runner obeys the `tenant` and `serve` lines of the node's host rule.
    var isolatesTenants: Bool { self == .olderRelease(canIsolateTenants: true) }

    private var text: String {
        switch self {
        case .olderRelease: "is from an older release"
        case .otherRule(let path): "still uses \(path)"
        }
    }

    /// The message for a run that `node` returns because its rule requires tenant isolation.
    func refusal(at node: NodeName) -> String {
        "the runner of \(node) \(text), and would not isolate tenants as the host rule requires. "
            + "It is replaced once it is idle: rota node drain \(node)"
    }

    /// The `rota doctor` finding for `node`.
    func checkResult(at node: NodeName, refusesRuns: Bool) -> CheckResult {
        let fix = Reasons.checks.drain(node)
        let path: String? = if case .otherRule(let path) = self { path } else { nil }
        let lag = Reasons.checks.runnerLags(path, refusesRuns)
        return refusesRuns ? .fail(.runner, lag, fix: fix) : .warn(.runner, lag, fix: fix)
    }
}
