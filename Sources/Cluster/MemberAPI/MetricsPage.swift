/// Collects samples in Prometheus's text exposition format 0.0.4.
///
/// - SeeAlso: <https://prometheus.io/docs/instrumenting/exposition_formats/>
package struct MetricsPage: Sendable {
    private var lines: [String] = []
    private var announced: Set<Metric> = []

    package init() {}

    /// Adds a sample; `labels` are the values of the metric's ``Metric/labels``.
    package mutating func add(_ metric: Metric, _ value: Double, _ labels: String...) {
        add(metric, value, labels)
    }

    package mutating func add(_ metric: Metric, count: some BinaryInteger, _ labels: String...) {
        add(metric, Double(count), labels)
    }

    /// Adds a sample that is 1 if `holds`, and 0 otherwise.
    package mutating func add(_ metric: Metric, while holds: Bool) {
        add(metric, holds ? 1 : 0, [])
    }

    /// The page, ending in a newline.
    package var text: String { lines.joined(separator: "\n") + "\n" }

    private mutating func add(_ metric: Metric, _ value: Double, _ labels: [String]) {
        assert(labels.count == metric.labels.count, "\(metric) has the labels \(metric.labels)")
        let name = metric.rawValue
        if announced.insert(metric).inserted {
            lines.append("# HELP \(name) \(metric.help)")
            lines.append("# TYPE \(name) \(metric.kind.rawValue)")
        }
        let pairs = zip(metric.labels, labels).map { "\($0)=\"\(Self.escape($1))\"" }
        let set = pairs.isEmpty ? "" : "{\(pairs.joined(separator: ","))}"
        let isWhole = value == value.rounded() && abs(value) < 1e15
        lines.append("\(name)\(set) \(isWhole ? "\(Int64(value))" : "\(value)")")
    }

    private static func escape(_ text: String) -> String {
        // Searching bytes is much quicker than replacing, and a scrape may have many labels.
        guard text.utf8.contains(where: "\\\"\n".utf8.contains) else { return text }
        return text.replacing("\\", with: "\\\\")
            .replacing("\"", with: "\\\"")
            .replacing("\n", with: "\\n")
    }
}
