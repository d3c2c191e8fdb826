// How a runner that has outlived its node differs from one that the node would start now.

internal import API
internal import MemberAPI
internal import Vocabulary

/// Why the runner, the process that executes a node's tasks, may not isolate tenants as the host's
/// owner requires in the host rule.
enum RunnerMismatch: Equatable, Sendable {
    /// The runner is of release 0.2.0 or earlier, which does not support `tenant` and `serve`
    /// lines.
    case olderRelease
    /// The runner reads its host rule from `path`, which is not the file that the node now uses.
    case otherRule(path: String)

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
