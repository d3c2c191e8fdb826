// How background loops and calls to the store show in `rota doctor` and in the metrics.

package import Platform
internal import API
internal import Vocabulary

extension ActivityMonitor {
    /// One for each activity that keeps failing or does not finish.
    var findings: [Finding] {
        faults.sorted { $0.key < $1.key }.map { activity, fault in
            let error: String? = if case .failing(let error) = fault { error } else { nil }
            let reason =
                switch activity {
                case .loop(let name): Reasons.checks.loopFails(name, error)
                case .storeCall(let name):
                    Reasons.checks.storeCallFails(String(name.prefix { $0 != "(" }), error)
                }
            return .fail(.background, reason, mend: "journalctl -u 'rota-*'")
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
        for (name, count) in counts.sorted(by: <) { add(.failures, count: count, name) }
    }
}
