// The parts of a job's hash that affect its schedule, so that equal schedules can be shared.

package import Vocabulary

/// The `H` items of a cron expression, each of which picks a value by hashing the job's seed.
///
/// Two seeds with the same ``variant(after:)`` give the same schedule.
package struct HashTerms: Equatable, Sendable {
    /// One derived value: the hash of the seed and `field`, modulo `modulus`.
    struct Term: Hashable, Sendable {
        let field: ScheduleField
        let modulus: UInt64
    }

    private let terms: [Term]
    /// The number of possible variants, or `nil` if that overflows.
    package let count: UInt64?

    /// Parses `text`, or returns `nil` if it has no `H`.
    ///
    /// - Throws: The same first error as parsing the schedule, except that zones are not checked.
    package init?(of text: String) throws(ScheduleError) {
        let terms = try Schedule.alternatives(in: text).map { text throws(ScheduleError) in
            var reader = try ScheduleReader(text: text, seed: "", anchor: .epoch)
            _ = reader.readZonePrefix()
            return try reader.readHashTerms()
        }.flatMap(\.self)
        guard !terms.isEmpty else { return nil }
        self.terms = terms.withoutDuplicates
        count = self.terms.reduce(1) { (count: UInt64?, term) in
            let product = count?.multipliedReportingOverflow(by: term.modulus)
            return product?.overflow == false ? product?.partialValue : nil
        }
    }

    /// Combines the values that the `H` items pick for one job into a number below ``count``.
    ///
    /// `seed` is a hasher that has already consumed the job's seed. The result is meaningless if
    /// ``count`` is `nil`.
    package func variant(after seed: StableHash) -> UInt64 {
        var variant: UInt64 = 0
        var last: (field: ScheduleField, hash: UInt64)?
        for term in terms {
            if last?.field != term.field {
                var hash = seed
                hash.add(0)  // This is the same input as in `Spread.hash(seed:field:)`.
                hash.add(term.field.rawValue)
                last = (term.field, hash.value)
            }
            variant = variant &* term.modulus &+ (last?.hash ?? 0) % term.modulus
        }
        return variant
    }
}
