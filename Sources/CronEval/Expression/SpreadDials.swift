// The parts of a job's hash that affect its schedule, so that equal schedules can be shared.

package import Vocabulary

/// The values that a schedule's `H`s derive from a seed's hash.
///
/// Two seeds with the same ``setting(after:)`` give the same schedule.
package struct SpreadDials: Equatable, Sendable {
    /// One derived value: the hash of the seed and `field`, modulo `modulus`.
    struct Dial: Hashable, Sendable {
        let field: ScheduleField
        let modulus: UInt64
    }

    private let dials: [Dial]
    /// The number of possible settings, or `nil` if that overflows.
    package let count: UInt64?

    /// Parses `text`, or returns `nil` if it has no `H`.
    ///
    /// - Throws: The same first error as parsing the schedule, except that zones are not checked.
    package init?(of text: String) throws(ScheduleError) {
        let dials = try Schedule.alternatives(in: text).map { text throws(ScheduleError) in
            var reader = try ScheduleReader(text: text, seed: "", anchor: .epoch)
            _ = try reader.readZonePrefix()
            return try reader.readDials()
        }.flatMap(\.self)
        guard !dials.isEmpty else { return nil }
        self.dials = dials.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
        var count: UInt64? = 1
        for dial in self.dials {
            count = count.flatMap { count in
                let (product, isTooMany) = count.multipliedReportingOverflow(by: dial.modulus)
                return isTooMany ? nil : product
            }
        }
        self.count = count
    }

    /// The setting, from 0 to below ``count``, for a hasher that has consumed the seed.
    ///
    /// The result is meaningless if ``count`` is `nil`.
    package func setting(after seed: StableHash) -> UInt64 {
        var setting: UInt64 = 0
        var last: (field: ScheduleField, hash: UInt64)?
        for dial in dials {
            if last?.field != dial.field {
                var hash = seed
                hash.add(0)
                hash.add(dial.field.rawValue)
                last = (dial.field, hash.value)
            }
            setting = setting &* dial.modulus &+ (last?.hash ?? 0) % dial.modulus
        }
        return setting
    }
}
