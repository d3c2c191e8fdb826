// The grace periods and intervals that tests of real clusters shorten instead of waiting them out.

/// How long a member waits before it reports a problem, and how often it repeats alerts and checks.
///
/// Users do not set these. Tests do, through the environment variable ``variable``.
package struct Timings: Equatable, Sendable {
    /// The variable holds entries such as `missing-worker=5s,alert-refresh=2s`.
    package static let variable = EnvironmentVariable.testTimings.rawValue

    /// How long an app may have no worker, as during a deployment, before that is reported.
    package var missingWorker = Duration.seconds(60)
    /// How long an app's workers may declare conflicting definitions of a job, as during a
    /// deployment, before that is reported.
    package var contestedJob = Duration.seconds(600)
    /// How long a due job may have no node, as during a restart, before that is reported.
    package var missingNode = Duration.seconds(10)
    /// How long the store may refuse the ends of runs before that is reported.
    package var unrecordedEnds = Duration.seconds(10)
    /// How often a firing alert is sent to Alertmanager again, which forgets it otherwise.
    package var alertRefresh = Duration.seconds(60)
    /// How long a background loop or a kind of call to the store may fail before that is reported.
    package var failingActivity = Duration.seconds(20)
    /// How often a member runs the checks of `rota doctor` on itself.
    package var selfCheck = Duration.seconds(15)
    /// How long work may be overdue before that is reported.
    package var overdueWork = Duration.seconds(60)
    /// How long an ephemeral node may be absent, as during a restart, before it is unregistered.
    package var absentEphemeralNode = Duration.seconds(60)
    /// How long a node may be away, as during a restart, before its logs are copied again.
    package var absentHolder = Duration.seconds(300)
    /// How often a node applies retention, to its logs and in the store.
    package var retention = Duration.seconds(60)

    package init() {}

    /// The usual values, except for those that `text` names.
    ///
    /// - Returns: `nil` if an entry has an unknown name, or a value that is not a duration.
    package init?(overriding text: String) {
        for entry in text.split(separator: ",") {
            let parts = entry.split(separator: "=", omittingEmptySubsequences: false)
            guard parts.count == 2, let duration = DurationText.parse(String(parts[1])) else {
                return nil
            }
            switch parts[0] {
            case "missing-worker": missingWorker = duration
            case "contested-job": contestedJob = duration
            case "missing-node": missingNode = duration
            case "unrecorded-ends": unrecordedEnds = duration
            case "alert-refresh": alertRefresh = duration
            case "failing-activity": failingActivity = duration
            case "self-check": selfCheck = duration
            case "overdue-work": overdueWork = duration
            case "absent-ephemeral-node": absentEphemeralNode = duration
            case "absent-holder": absentHolder = duration
            case "retention": retention = duration
            default: return nil
            }
        }
    }
}
