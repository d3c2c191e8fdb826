internal import Vocabulary

/// The recent and ongoing store outages, for jobs that skip what was due meanwhile.
struct StoreOutages: Equatable, Sendable {
    /// Why the store counts as unavailable; each reason is cleared by a different event.
    enum Reason: Int, CaseIterable {
        /// This node's store session is missing or was not renewed in time; a renewal clears this.
        case untrusted
        /// A claim was refused; a claim or a read that succeeds ends it.
        case refused
    }

    /// The number of past outages kept; runs due in older ones count as ordinary missed runs.
    private static let limit = 8

    private var past: [OutagePeriod] = []
    private var open: [Instant?] = Reason.allCases.map { _ in nil }

    mutating func begin(_ reason: Reason, at time: Instant) {
        if open[reason.rawValue] == nil { open[reason.rawValue] = time }
    }

    mutating func end(_ reason: Reason, at now: Instant) {
        guard let since = open[reason.rawValue] else { return }
        open[reason.rawValue] = nil
        guard since < now else { return }
        var outage = OutagePeriod(from: since, through: now)
        if let last = past.last, since <= last.through {
            outage = OutagePeriod(from: min(since, last.from), through: max(now, last.through))
            past.removeLast()
        }
        past = past.suffix(Self.limit - 1) + [outage]
    }

    /// All outages, with ongoing ones ending at `now`.
    func all(at now: Instant) -> [OutagePeriod] {
        let starts = open.compactMap(\.self).filter { $0 < now }
        return past + starts.map { OutagePeriod(from: $0, through: now) }
    }
}
