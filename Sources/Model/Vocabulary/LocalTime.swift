/// A run's scheduled time on the clock of its job's zone, to the second.
package struct LocalTime: Equatable, Sendable {
    /// The time with its offset, such as `2026-12-02T02:00:00+08:00`.
    package let rfc3339: String
    package let zone: String

    package init(rfc3339: String, zone: String) {
        self.rfc3339 = rfc3339
        self.zone = zone
    }

    package init(_ instant: Instant, offsetSeconds: Int, zone: String) {
        let minutes = offsetSeconds / 60
        let wall = Instant(unixSeconds: instant.unixSeconds + Int64(minutes) * 60)
        let offset = "\((abs(minutes) / 60).padded(to: 2)):\((abs(minutes) % 60).padded(to: 2))"
        let sign = minutes < 0 ? "-" : "+"  // It replaces the `Z` that ends `wall.description`.
        self.init(rfc3339: "\(wall.description.dropLast())\(sign)\(offset)", zone: zone)
    }

    /// The local date, such as `2026-12-02`.
    package var day: String { String(rfc3339[..<endOfDay]) }
    /// The local time of day, such as `02:00:00`.
    package var time: String { String(Substring(rfc3339.utf8[endOfDay...].dropFirst().prefix(8))) }

    private var endOfDay: String.Index {
        rfc3339.utf8.firstIndex(of: UInt8(ascii: "T")) ?? rfc3339.endIndex
    }
}
