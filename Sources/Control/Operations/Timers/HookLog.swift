package import API
internal import Messages
package import Vocabulary

/// The number of requests to a job's webhook with each result, and the newest of each; pure.
///
/// Each result has its own list, so a flood of rejected requests cannot push out accepted ones.
package struct HookLog: Equatable, Sendable {
    /// Consecutive requests with the same result, timer and reason.
    package struct Entry: Equatable, Sendable {
        package var at: Instant
        /// The key of the timer that holds the request, if any.
        package var key: TimerKey?
        /// `nil` if the result needs no explanation.
        package var reason: Reason?
        package var count = 1
    }

    /// The number of entries that are kept of each result.
    package static let entryLimit = 50

    package internal(set) var counts: [DeliveryResult: Int] = [:]
    /// The entries of each result, oldest first.
    package private(set) var entries: [DeliveryResult: [Entry]] = [:]

    /// Counts and lists a request.
    mutating func add(_ entry: Entry, as result: DeliveryResult) {
        counts[result, default: 0] += entry.count
        list([entry], as: result)
    }

    /// Merges `more` into the entries of `result` without changing ``counts``.
    mutating func list(_ more: [Entry], as result: DeliveryResult) {
        var merged: [Entry] = []
        for var entry in (entries[result, default: []] + more).sorted(by: { $0.at < $1.at }) {
            if let last = merged.last, last.key == entry.key, last.reason == entry.reason {
                entry.count += merged.removeLast().count
            }
            merged.append(entry)
        }
        entries[result] = merged.suffix(Self.entryLimit)
    }

    /// The lines for `rota why`: the counts, and the newest reason of each result that has one.
    package func summary(of job: String) -> [Reason] {
        let texts = Problems.timers
        let counted = DeliveryResult.allCases.compactMap { result in
            counts[result].map { texts.deliveriesWithResult($0, result.rawValue) }
        }
        guard !counted.isEmpty else { return [texts.noDeliveries()] }
        return [texts.deliveriesCounted(counted, job)]
            + DeliveryResult.allCases.compactMap { result in
                guard let last = entries[result]?.last, let why = last.reason else { return nil }
                return result == .unverified
                    ? Reasons.overdue.deliveriesUnverified(counts[result] ?? 0, last.at, why)
                    : texts.lastDelivery(result.rawValue, last.at, why)
            }
    }
}

extension HookLog.Entry {
    init?(_ stored: Value) {
        guard let at = stored["at"]?.instant else { return nil }
        self.init(
            at: at,
            key: stored["timer"]?.string.map { TimerKey($0) },
            reason: stored["reason"].flatMap(Reason.init(decoding:)),
            count: stored.count("count") ?? 1
        )
    }

    var value: Value {
        [
            "at": .of(at), "timer": .of(key?.text), "reason": reason?.asValue ?? .null,
            "count": .of(count),
        ]
    }
}
