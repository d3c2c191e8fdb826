// Writes, reads and prunes the logs of the requests to jobs' webhooks.

package import API
internal import Documents
internal import LockLease
package import Platform
package import Vocabulary

/// Logs webhook requests (deliveries) in batches, with at most one commit per job in flight.
///
/// To avoid write conflicts, a job's log is stored in several parts, which readers merge. Each
/// master or node writes to one part, and picks a new one at random after a conflict.
package actor HookRecorder {
    typealias Batch = PendingCounts<HookLog>.Batch

    private struct Queue {
        /// The part to write to, which changes only when no batch is unconfirmed.
        var part: Int
        var pending = PendingCounts<HookLog>()
    }

    private static let partCount = 16
    /// How long an answer waits for the log; GitHub gives up on a request after ten seconds.
    private static let timeout = Duration.seconds(5)

    private let editor: Editor
    private let writer = CountWriter()
    private var part = Int.random(in: 0..<partCount)
    private var queues: [UID: Queue] = [:]
    private let writes = SharedCommits<UID, Void, Result<Void, Problem>>()

    init(_ editor: Editor) { self.editor = editor }

    private nonisolated var ledger: Ledger { Ledger(editor.store) }

    /// Logs a request and, unless it failed authentication, waits until the store has the entry.
    ///
    /// `key` identifies the timer that holds the request, if any.
    func record(
        _ result: DeliveryResult,
        of job: UID,
        key: TimerKey? = nil,
        _ reason: Reason?
    ) async {
        let short = reason?.mappingTexts { $0.truncated(to: RejectionService.reasonBytes) }
        let entry = HookLog.Entry(at: editor.clock.now, key: key, reason: short)
        var queue = queues[job] ?? Queue(part: part)
        queue.pending.unsent = modified(queue.pending.unsent ?? HookLog()) {
            $0.add(entry, as: result)
        }
        queues[job] = queue
        guard result != .unverified else { return }
        // After a failure the entry stays queued, and `run` saves it or reports the error.
        await bestEffort { try await flush(job) }
    }

    /// Saves the queued entries every few seconds, and once more when it is cancelled.
    package nonisolated func run(under monitor: ActivityMonitor) async {
        await monitor.loop(.deliveries, every: .seconds(3)) { try await flushAll() }
        let failure = await RejectionService.failure(within: .seconds(2)) {
            try await self.flushAll()
        }
        if let failure { monitor.log.warning("deliveries.unsaved", ["error": failure]) }
    }

    nonisolated func flushAll() async throws {
        try await Array(queues.keys).attemptEach { try await flush($0) }
    }

    /// Saves the job's queue in one write shared by all waiting callers; waits up to `timeout`.
    private func flush(_ job: UID) async throws {
        let failure = await RejectionService.failure(within: Self.timeout) { [self] in
            try await writes.submit((), taking: CommitShare(0), for: job) { callers in
                var result = Result<Void, Problem>.success(())
                do { try await self.write(job) } catch { result = .failure(error.problem) }
                return callers.map { result }
            }.get()
        }
        if let failure { throw Problem(.unavailable, .relaying(failure)) }
    }

    /// Resends the job's unconfirmed batch, if any, and then sends the entries queued since.
    private func write(_ job: UID) async throws {
        try await sendBatch(of: job)
        queues[job]?.pending.prepareBatch(by: writer)
        try await sendBatch(of: job)
        if queues[job]?.pending.isEmpty == true { queues[job] = nil }
    }

    private func sendBatch(of job: UID) async throws {
        guard let queue = queues[job], let batch = queue.pending.sent else { return }
        // More than one attempt indicates a conflict with another writer of this part.
        if try await save(batch, of: job, in: queue.part) > 1 {
            part = .random(in: 0..<Self.partCount)
        }
        queues[job]?.pending.markSaved()
        queues[job]?.part = part
    }

    /// Adds `batch` to `part` unless that has it already; returns the number of attempts.
    nonisolated func save(_ batch: Batch, of job: UID, in part: Int) async throws -> Int {
        let key = LedgerKind.deliveryCounts.key("\(job)/\(part)")
        let added = batch.counts
        let lists = added.entries.map { result, entries in
            (key: Self.prefix(of: job, result) + "\(part)", result: result, entries: entries)
        }
        var attempts = 0
        return try await Ledger.retrying {
            attempts += 1
            let bytes = try await editor.store.ledger(keys: [key] + lists.map(\.key))
            let stored = bytes.compactMapValues { JSON.parseIfValid($0) }
            guard var counts = batch.marking(stored[key]) else { return attempts }  // A repeat.
            for (result, count) in added.counts.adding(stored: stored[key] ?? .null) {
                counts[result.rawValue] = .of(count)
            }
            var writes: [LedgerWrite] = [
                .expect(key, bytes[key]), .setting(key, to: .object(counts)),
            ]
            for (key, result, entries) in lists {
                var log = HookLog()
                log.list(Self.entries(in: stored[key]) + entries, as: result)
                let kept = log.entries[result, default: []].map(\.value)
                writes.append(.setting(key, to: .array(kept)))
            }
            try await ledger.post(writes)
            return attempts
        }
    }

    package nonisolated func log(of job: UID) async throws -> HookLog {
        var log = HookLog()
        for part in try await ledger.values(under: LedgerKind.deliveryCounts.key("\(job)/")) {
            log.counts = log.counts.adding(stored: part.value)
        }
        for result in log.counts.keys {
            let parts = try await ledger.values(under: Self.prefix(of: job, result))
            log.list(parts.flatMap { Self.entries(in: $0.value) }, as: result)
        }
        return log
    }

    /// Reads the counts of the jobs of `tenant`, or of all tenants if it is `nil`.
    package nonisolated func counts(
        in tenant: String?
    ) async throws -> [ObjectKey: [DeliveryResult: Int]] {
        var found: [ObjectKey: [DeliveryResult: Int]] = [:]
        for (job, counts) in try await allCounts() {
            guard let key = try await name(of: job), tenant.isNil(or: key.tenant) else {
                continue
            }
            found[key] = counts
        }
        return found
    }

    /// Deletes the logs of deleted jobs.
    package nonisolated func prune() async throws {
        let jobs = try await allCounts().keys
        guard !jobs.isEmpty else { return }
        try await editor.catchUp()
        for job in jobs where try await name(of: job) == nil {
            // The counts go last, because a log is found by them.
            for kind in [LedgerKind.deliveries, .deliveryCounts] {
                let prefix = kind.key("\(job)/")
                let names = try await ledger.values(under: prefix).map(\.name)
                if !names.isEmpty { try await ledger.post(names.map { .remove(prefix + $0) }) }
            }
        }
    }

    private nonisolated func allCounts() async throws -> [UID: [DeliveryResult: Int]] {
        let parts = try await ledger.values(under: LedgerKind.deliveryCounts.prefix)
        return parts.reduce(into: [:]) { all, part in
            let job = UID(String(part.name.prefix { $0 != "/" }))
            all[job] = all[job, default: [:]].adding(stored: part.value)
        }
    }

    private nonisolated func name(of job: UID) async throws -> ObjectKey? {
        try await editor.replica.object(uid: job).flatMap { $0.isDeleted ? nil : $0.key }
    }

    private static func prefix(of job: UID, _ result: DeliveryResult) -> String {
        LedgerKind.deliveries.key("\(job)/\(result.rawValue)/")
    }

    private static func entries(in stored: Value?) -> [HookLog.Entry] {
        (stored?.array ?? []).compactMap { HookLog.Entry($0) }
    }
}

extension [DeliveryResult: Int] {
    fileprivate func adding(stored: Vocabulary.Value) -> Self {
        DeliveryResult.allCases.reduce(into: self) { sum, result in
            if let count = stored.count(result.rawValue) { sum[result, default: 0] += count }
        }
    }
}
