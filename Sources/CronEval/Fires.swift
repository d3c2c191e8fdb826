// A lazy collection of a schedule's fire times.

package import Vocabulary

/// A schedule's fire times in a range, computed lazily.
///
/// Each step costs one search, but `count` does not iterate.
package struct Fires: BidirectionalCollection, Sendable {
    /// A fire time, or the end of the range.
    package struct Index: Hashable, Comparable, Sendable {
        let instant: Instant

        package static func < (lhs: Self, rhs: Self) -> Bool { lhs.instant < rhs.instant }
    }

    private let schedule: Schedule
    private let range: Range<Instant>
    package let startIndex: Index
    package var endIndex: Index { Index(instant: range.upperBound) }

    init(of schedule: Schedule, in range: Range<Instant>) {
        self.schedule = schedule
        self.range = range
        // Nothing fires at the earliest instant there is, so it need not be included.
        let before = Instant(
            unixMilliseconds: Swift.max(range.lowerBound.unixMilliseconds, .min + 1) - 1
        )
        let first = schedule.next(after: before) ?? range.upperBound
        startIndex = Index(instant: Swift.min(first, range.upperBound))
    }

    package subscript(position: Index) -> Instant { position.instant }

    package func index(after index: Index) -> Index {
        let next = schedule.next(after: index.instant) ?? range.upperBound
        return Index(instant: Swift.min(next, range.upperBound))
    }

    package func index(before index: Index) -> Index {
        Index(instant: schedule.previous(before: index.instant) ?? startIndex.instant)
    }

    /// The number of fire times, computed per month without enumerating them.
    package var count: Int { schedule.count(in: range) }
}

extension Schedule {
    /// All fire times in `range`, traversable from either end.
    ///
    /// The first is computed immediately, the others lazily.
    package func fires(in range: Range<Instant>) -> Fires {
        Fires(of: self, in: range)
    }

    /// All fires strictly after `instant`.
    package func fires(after instant: Instant) -> Fires {
        let start = Instant(unixMilliseconds: min(instant.unixMilliseconds, .max - 1) + 1)
        return Fires(of: self, in: start..<Instant(unixMilliseconds: .max))
    }
}
