// An index of the timers that are being retried, ordered by when they were first due.
//
// It is in the ledger, as a new timer column would break writes by release 0.3.0.

package import Vocabulary

extension TimerRecord {
    static let retryPrefix = "local/timer-retry/"

    /// The index key; `nil` unless the timer is retrying after a failure or several runs that were
    /// given back unstarted.
    var retryKey: String? {
        guard let firstDueTime, state == .waiting || state == .running,
            retries + losses > 0 || returned > 2 || buildFallback == .exhausted
        else { return nil }
        let time = firstDueTime.unixMilliseconds.ledgerKey
        return "\(Self.retryPrefix)\(id.job)/\(time)/\(id.keyHash.rawValue)"
    }
}

/// The value of an entry of the index, which lets timers be counted by reason without reading them.
struct RetryEntry {
    let key: TimerKey
    /// The timer's ``TimerFailure/label``.
    let label: String?

    /// Both fields, separated by a zero byte, which no key contains.
    var bytes: [UInt8] { Array(key.text.utf8) + (label.map { [0] + $0.utf8 } ?? []) }
}

extension RetryEntry {
    init(_ bytes: [UInt8]) {
        let fields = bytes.split(separator: 0, maxSplits: 1, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        self.init(key: TimerKey(fields[0]), label: fields.dropFirst().first)
    }
}

extension StoreModel {
    /// Writes or removes a timer together with its entry in the index.
    mutating func set(_ timer: TimerRecord?, as id: TimerID) {
        let old =
            if let timer { timers.updateValue(timer, forKey: id) } else {
                timers.removeValue(forKey: id)
            }
        if let key = old?.retryKey { ledger[key] = nil }
        if let key = timer?.retryKey {
            ledger[key] = RetryEntry(key: id.key, label: timer?.failure?.label).bytes
        }
    }
}

extension LeaseStore {
    /// Returns, for each of `jobs`, the one of its retrying timers that was first due earliest.
    ///
    /// - Complexity: Two reads for each such job; jobs without retries are skipped together.
    package func oldestRetriedTimers(of jobs: [UID]) async throws(StoreError) -> [UID: TimerRecord]
    {
        var rest = jobs.map { "\(TimerRecord.retryPrefix)\($0)/" }.sorted()[...]
        var range = LedgerRange(under: TimerRecord.retryPrefix)
        var found: [UID: TimerRecord] = [:]
        while let prefix = rest.popFirst() {
            range.after = prefix
            let entries = try await ledger(in: range, limit: 10)  // The first may be stale.
            guard let first = entries.first else { break }
            // No job that sorts before the first entry has any.
            rest = rest.drop { $0 < first.key && !first.key.hasPrefix($0) }
            for entry in entries where entry.key.hasPrefix(prefix) {
                guard let timer = try await timer(indexedBy: entry) else { continue }
                found[timer.id.job] = timer
                break
            }
        }
        return found
    }

    /// Removes the stale entries that release 0.3.0 has left at the head of each job's index.
    func pruneTimerRetries() async throws(StoreError) {
        var range = LedgerRange(under: TimerRecord.retryPrefix)
        while !Task.isCancelled, let entry = try await ledger(in: range, limit: 1).first {
            // Once a job's first entry is valid, skip to the entries of the next job.
            if let timer = try await timer(indexedBy: entry) {
                range.after =
                    LedgerRange(under: "\(TimerRecord.retryPrefix)\(timer.id.job)/").before
            } else {
                try await post([.remove(entry.key)])
            }
        }
    }

    /// Returns the timer that `entry` refers to, or `nil` if the entry is stale.
    private func timer(indexedBy entry: LedgerEntry) async throws(StoreError) -> TimerRecord? {
        let job = entry.key.dropFirst(TimerRecord.retryPrefix.count).prefix { $0 != "/" }
        let key = RetryEntry(entry.value).key
        let found = try await timer(TimerID(key, of: UID(String(job))))
        return found?.retryKey == entry.key ? found : nil
    }
}
