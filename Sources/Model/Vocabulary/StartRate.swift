/// A limit such as `500/s`: at most `count` starts in any window of length `period`.
package struct StartRate: Hashable, Sendable, CustomStringConvertible {
    package enum Period: String, CaseIterable, Sendable {
        case second = "s"
        case minute = "m"
        case hour = "h"

        package var length: Duration {
            switch self {
            case .second: .seconds(1)
            case .minute: .seconds(60)
            case .hour: .seconds(3_600)
            }
        }
    }

    package static let counts = 1...100_000

    package let count: Int
    package let period: Period

    /// Parses a number within ``counts``, a slash, and `s`, `m` or `h`.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let count = Int(parts[0]), Self.counts.contains(count),
            let period = Period(rawValue: String(parts[1]))
        else { return nil }
        self.count = count
        self.period = period
    }

    package var description: String { "\(count)/\(period.rawValue)" }
}
