// Remembers when the store could not be reached, for jobs that skip what was due meanwhile.

internal import Vocabulary

/// The recent and ongoing store outages.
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
        if let last = past.last, since <= last.through {
            past[past.count - 1] = OutagePeriod(
                from: min(since, last.from),
                through: max(now, last.through)
            )
        } else {
            past.append(OutagePeriod(from: since, through: now))
            if past.count > Self.limit { past.removeFirst() }
        }
    }

    /// All outages, with ongoing ones ending at `now`.
    func all(at now: Instant) -> [OutagePeriod] {
        past
            + open.compactMap { $0 }.filter { $0 < now }.map {
                OutagePeriod(from: $0, through: now)
            }
    }
}
