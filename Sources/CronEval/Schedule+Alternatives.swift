// Schedule lists: the union of several schedules.

package import Vocabulary

extension Schedule {
    /// Separates the schedules of a list; a time that several of them match fires once.
    package static let separator = " | "

    /// Splits a schedule list into its members, or returns `text` alone.
    package static func alternatives(in text: String) -> [String] {
        guard text.utf8.count <= ScheduleReader.maximumLength, text.utf8.contains(UInt8(ascii: "|"))
        else { return [text] }
        return text.split(separator: separator, omittingEmptySubsequences: false).map(String.init)
    }

    /// The index of the first schedule in the list that fires at `instant`.
    package func alternative(naming instant: Instant) -> Int? {
        guard !alternatives.isEmpty else { return fires(at: instant) ? 0 : nil }
        let time = instant - delay(at: instant)  // The time without its jitter.
        return alternatives.firstIndex { $0.fires(at: time) }
    }

    /// The members of a list such as `A | B`; empty for a single schedule.
    var alternatives: [Schedule] { restriction?.value.alternatives ?? [] }

    func fires(at instant: Instant) -> Bool {
        next(after: instant - .milliseconds(1)) == instant
    }
}

extension [Schedule] {
    /// The number of distinct fire times of these schedules in `range`.
    ///
    /// - Complexity: O(fire times of all but the most frequent schedule).
    func countDistinct(in range: Range<Instant>) -> Int {
        let ranked = map { (schedule: $0, count: $0.count(in: range)) }
            .sorted { $0.count > $1.count }
        var total = ranked.first?.count ?? 0
        for index in ranked.indices.dropFirst() {
            total += ranked[index].schedule.fires(in: range).count { fire in
                !ranked[..<index].contains { $0.schedule.fires(at: fire) }
            }
        }
        return total
    }
}
