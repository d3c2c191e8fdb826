// How background loops and calls to the store show in `rota doctor` and in the metrics.

package import Platform
internal import API
internal import Vocabulary

extension ActivityMonitor {
    /// How long a log line may wait before standard error counts as unread.
    private static let logDelayLimit = Duration.seconds(10)

    /// The findings for activities that keep failing or hang.
    var checkResults: [CheckResult] {
        let queue = LogQueue.standardError
        let unread = CheckResult.fail(
            .background,
            Reasons.checks.logUnread(queue.dropped),
            fix: "ls -l /proc/\(Machine.processID)/fd/2"
        )
        return CheckResult.all(of: failures) + (queue.delay >= Self.logDelayLimit ? [unread] : [])
    }
}

extension CheckResult {
    /// Returns one finding per failing activity, merging those that fail with the same error.
    package static func all(of failures: [Activity: ActivityHealth.Failure]) -> [CheckResult] {
        var groups: [(isLoop: Bool, error: String?, names: [String])] = []
        for (activity, failure) in failures.sorted(by: { $0.key < $1.key }) {
            let error: String? = if case .failing(let error) = failure { error } else { nil }
            let (isLoop, name) =
                switch activity {
                case .loop(let name): (true, name)
                case .storeCall(let name): (false, String(name.prefix { $0 != "(" }))
                }
            if let error,
                let index = groups.firstIndex(where: { $0.isLoop == isLoop && $0.error == error })
            {
                groups[index].names.append(name)
            } else {
                groups.append((isLoop, error, [name]))
            }
        }
        return groups.map { isLoop, error, names in
            let sentence = isLoop ? Reasons.checks.loopFails : Reasons.checks.storeCallFails
            let reason = sentence(names.joined(separator: ", "), error)
            return .fail(.background, reason, fix: "journalctl -u 'rota-*'")
        }
    }
}

extension MetricsPage {
    package mutating func addFailures(of monitor: ActivityMonitor) {
        var counts = ["store": 0]
        for (activity, count) in monitor.failureCounts {
            if case .loop(let name) = activity {
                counts[name] = count
            } else {
                counts["store"]? += count
            }
        }
        if case let lines = LogQueue.standardError.dropped, lines > 0 { counts["log"] = lines }
        for (name, count) in counts.sorted(by: <) { add(.failures, count: count, name) }
    }
}
