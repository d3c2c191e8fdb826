// An index of the timers that are at a further attempt, by when they were first due.
//
// It is in the ledger, since members of 0.3.0 could not write to a table of timers with one more column.

package import Vocabulary

extension TimerRecord {
    fileprivate static let retryPrefix = "local/timer-retry/"

    /// `nil` unless an attempt has ended without success, and another is waiting or running.
    var retryKey: String? {
        guard let firstTurn, state == .waiting || state == .running, retries + losses + returned > 0
        else { return nil }
        return
            "\(Self.retryPrefix)\(id.job)/\(firstTurn.unixMilliseconds.ledgerKey)/\(id.mark.rawValue)"
    }
}

extension StoreModel {
    /// Writes or removes a timer together with its entry in the index.
    mutating func set(_ timer: TimerRecord?, as id: TimerID) {
        if let key = timers[id]?.retryKey { ledger[key] = nil }
        if let key = timer?.retryKey { ledger[key] = Array(id.key.text.utf8) }
        timers[id] = timer
    }
}

extension LeaseStore {
    /// Of each job that is retrying timers, the one that was due first.
    ///
    /// - Complexity: Two reads for each such job, and one more.
    package func oldestRetriedTimers() async throws(StoreError) -> [UID: TimerRecord] {
        var range = LedgerRange(under: TimerRecord.retryPrefix)
        var found: [UID: TimerRecord] = [:]
        var stale: [LedgerWrite] = []
        while let entry = try await ledger(in: range, limit: 1).first {
            let job = UID(
                String(entry.key.dropFirst(TimerRecord.retryPrefix.count).prefix { $0 != "/" })
            )
            let timer = try await timer(
                TimerID(TimerKey(String(decoding: entry.value, as: UTF8.self)), of: job)
            )
            // A member of 0.3.0 leaves the entry behind when it ends a timer.
            if timer?.retryKey == entry.key {
                found[job] = timer
            } else {
                stale.append(.remove(entry.key))
            }
            let isDone = found[job] != nil || stale.count >= 50
            range.after =
                isDone ? LedgerRange(under: "\(TimerRecord.retryPrefix)\(job)/").before : entry.key
        }
        if !stale.isEmpty { try await post(stale) }
        return found
    }
}
