// Several schedules as one.

package import Vocabulary

extension Schedule {
    /// Stands between the texts of a list; an instant that several of them name is one.
    package static let separator = " | "

    /// The texts of a list, or `text` alone.
    package static func alternatives(in text: String) -> [String] {
        guard text.utf8.count <= 1_024, text.utf8.contains(UInt8(ascii: "|")) else { return [text] }
        return text.split(separator: separator, omittingEmptySubsequences: false).map(String.init)
    }

    /// The place in the list of the first schedule that names `instant`.
    package func alternative(naming instant: Instant) -> Int? {
        guard !alternatives.isEmpty else { return fires(at: instant) ? 0 : nil }
        let time = instant.advanced(by: .zero - delay(at: instant))
        return alternatives.firstIndex { $0.fires(at: time) }
    }

    var alternatives: [Schedule] { restriction?.alternatives ?? [] }

    func fires(at instant: Instant) -> Bool {
        next(after: instant.advanced(by: .milliseconds(-1))) == instant
    }
}

extension [Schedule] {
    /// How many instants in `range` any of them names.
    ///
    /// - Complexity: O(fires of all but the most frequent).
    func countOnce(in range: Range<Instant>) -> Int {
        let ranked = map { (schedule: $0, count: $0.count(in: range)) }.sorted {
            $0.count > $1.count
        }
        var total = ranked.first?.count ?? 0
        for place in ranked.indices.dropFirst() {
            var last = range.lowerBound.advanced(by: .milliseconds(-1))
            while let fire = ranked[place].schedule.next(after: last), fire < range.upperBound {
                if !ranked[..<place].contains(where: { $0.schedule.fires(at: fire) }) { total += 1 }
                last = fire
            }
        }
        return total
    }
}
