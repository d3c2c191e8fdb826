// Applies the rows of an application's outbox table to its timers.

internal import API
internal import Documents
internal import LockLease
internal import Sealing
package import Vocabulary

extension TimerService {
    /// The most rows of one key in a batch.
    ///
    /// A timer remembers 32 requests, and must recognize all of these if the batch is sent again.
    private static let rowsPerKey = 16

    /// Applies `rows` with the rights of the job `outbox`, and returns a result for each.
    ///
    /// An outbox named `APP/…` reaches the jobs of that app, and any other those of its tenant.
    /// Rows may be applied again without effect. No row overtakes an earlier one of its key.
    ///
    /// - Complexity: One commit for each job that the rows name.
    package func apply(_ rows: [OutboxRow], from outbox: ObjectKey) async -> [OutboxRow.Result] {
        var caller = Caller(onBehalfOf: outbox.name, in: outbox.tenant, via: "outbox")
        caller.app = outbox.name.lastIndex(of: "/").map { String(outbox.name[..<$0]) }
        let batch = rows.indices.prefix(OutboxRow.batchLimit)
        // During a deploy, rows may name one job by its former and its current name.
        var names: [String: String] = [:]
        for name in Set(batch.map { rows[$0][.job] ?? "" }) {
            let key = caller.job(name)
            var record = await ifSuccessful {
                try await accessibleJob(key, as: caller, fromReplica: true)
            }
            if record == nil {
                record = await ifSuccessful { try await accessibleJob(key, as: caller) }
            }
            names[name] = record?.key.name ?? name
        }
        return await withTaskGroup(of: [Int: OutboxRow.Result].self) { [caller] group in
            for (job, own) in Dictionary(grouping: batch, by: { names[rows[$0][.job] ?? ""] ?? "" })
            {
                group.addTask { await apply(own, of: rows, to: job, as: caller) }
            }
            var results = [OutboxRow.Result](repeating: .waiting, count: rows.count)
            for await part in group { for (index, result) in part { results[index] = result } }
            return results
        }
    }

    /// Applies the `rows` at `indices`, which all name `job`; those that must wait get no result.
    private func apply(
        _ indices: [Int],
        of rows: [OutboxRow],
        to job: String,
        as caller: Caller
    ) async -> [Int: OutboxRow.Result] {
        var results: [Int: OutboxRow.Result] = [:]
        var sent: [Int]?  // The indices of the rows that were passed on to the store.
        do {
            let responses = try await changeTimers(of: caller.job(job), as: caller) {
                spec,
                record in
                var context = TimerContext(job: job, spec: spec, now: clock.now)
                context.payloadForm = try await timerBatcher.payloadForm(of: record)
                let old = try await resultsOfOldRows(indices, of: rows, for: record, in: context)
                let (changes, decided) = Self.changes(for: indices, of: rows, old, in: context)
                // This closure runs again if the job is edited, and must then send the same rows.
                let accepted = changes.map(\.index)
                guard sent.isNil(or: accepted) else {
                    throw Problems.timers.timerJobChanging(job)
                }
                (sent, results) = (accepted, decided)
                return changes.map(\.change)
            }
            for (index, response) in zip(sent ?? [], responses) {
                results[index] = OutboxRow.Result(response, of: caller.job(job))
            }
        } catch {
            // The usual message for another app's job mentions a token, which an outbox lacks.
            let isForeign = error.problem.reason.code == Problems.timers.timersOutsideApp.code
            let problem =
                isForeign ? Problems.timers.outboxOutsideApp(caller.app ?? "", job) : error.problem
            let reason = problem.detail.sanitized
            for index in indices {
                results[index] = sent == nil ? .refused(reason) : .failed(reason)
            }
        }
        return results
    }

    /// Decides the rows that were first sent so long ago that their timers may be forgotten.
    ///
    /// These, and rows whose `sent` is unreadable, are not sent again: a timer could run twice.
    private func resultsOfOldRows(
        _ indices: [Int],
        of rows: [OutboxRow],
        for job: ObjectRecord,
        in context: TimerContext
    ) async throws -> [Int: OutboxRow.Result] {
        // The margin allows for the clocks of other hosts.
        let cutoff = context.now - (context.spec.timers?.keep ?? .zero) + TimerSpec.shortestKeep / 2
        var results: [Int: OutboxRow.Result] = [:]
        for index in indices where rows[index][.operation] != OutboxRow.Operation.cancel.rawValue {
            let row = rows[index]
            guard let sent = row[.sent] else { continue }
            if let firstSent = Instant(iso8601: sent), firstSent > cutoff { continue }
            let timer = try await store.timer(TimerID(row.key, of: job.uid))
            results[index] =
                timer?.remembers(row.requestToken) == true
                ? .applied(note: nil) : OutboxRow.Result(Problems.timers.outboxRowInDoubt(sent))
        }
        return results
    }

    /// Checks the `rows` at `indices`, and leaves out those that must wait for an earlier one.
    private static func changes(
        for indices: [Int],
        of rows: [OutboxRow],
        _ oldResults: [Int: OutboxRow.Result],
        in context: TimerContext
    ) -> (changes: [(index: Int, change: TimerChange)], decided: [Int: OutboxRow.Result]) {
        var changes: [(index: Int, change: TimerChange)] = []
        var decided: [Int: OutboxRow.Result] = [:]
        var room: [TimerKey: Int] = [:]  // How many more rows each key may have; 0 after a refusal.
        for index in indices {
            let key = rows[index].key
            guard room[key] != 0 else { continue }
            if let result = oldResults[index] {
                decided[index] = result
                if case .refused = result { room[key] = 0 }
                continue
            }
            do {
                changes.append((index, try rows[index].change(in: context)))
                room[key, default: rowsPerKey] -= 1
            } catch {
                decided[index] = OutboxRow.Result(error.problem)
                room[key] = 0
            }
        }
        return (changes, decided)
    }
}

extension OutboxRow {
    /// The timer's key, unchecked.
    fileprivate var key: TimerKey { TimerKey(self[.key] ?? self[.uid] ?? "") }
    fileprivate var requestToken: UInt64 { Hashing.digest(Array((self[.uid] ?? "").utf8)).low }

    fileprivate func change(in context: TimerContext) throws -> TimerChange {
        let uid = try required(.uid, "a text that no other row ever has") { $0.isEmpty ? nil : $0 }
        let operation = try required(.operation, "set, replace or cancel", Operation.init)
        let keyForm = "1 to \(TimerKey.byteLimit) bytes without control characters"
        guard operation != .cancel else {
            let key = try required(.key, keyForm, TimerKey.init(checking:))
            return modified(TimerChange(.cancel, key)) {
                ($0.requestToken, $0.isFromOutbox) = (requestToken, true)
            }
        }
        let key = try optional(.key, keyForm, TimerKey.init(checking:)) ?? TimerKey(uid)
        let timeForm = "a time with a zone, such as 2026-12-01T06:00:00Z"
        let delay = try optional(.delay, "a number of seconds below a billion") { text in
            Double(text).flatMap { abs($0) < 1e9 ? Duration.seconds($0) : nil }
        }
        var request = TimerRequest()
        request.at = try required(.due, timeForm, Self.time) + (delay ?? .zero)
        request.group = self[.group]
        request.existing = operation == .replace ? OpenEnum(.replace) : nil
        let isLarge = self[.payload].map { $0.utf8.count > TimerData.byteLimit } == true
        request.payload = try optional(.payload, isLarge ? "at most 64 KiB" : "JSON") { text in
            JSON.portable(text).map { $0 == .null ? $0 : .verbatim(text) }
        }
        request.parameters = try optional(.parameters, "a JSON object") {
            JSON.parseIfValid(Array($0.utf8))?.object.map(Value.object)
        }
        var context = context
        context.link = self[.traceparent].flatMap(TraceContext.init(traceparent:))
        context.builds = try optional(.builds, "APP=BUILD", AppBuilds.init) ?? AppBuilds()
        var setting = try request.setting(in: context, requestToken: requestToken)
        setting.isFromOutbox = true
        return TimerChange(.set(setting), key)
    }

    /// Reads RFC 3339, and what a database makes of a time, as in `2026-12-01 06:00:00+01`.
    private static func time(_ text: String) -> Instant? {
        let text = text.replacing(" ", with: "T", maxReplacements: 1)
        return Instant(iso8601: text) ?? Instant(iso8601: text + ":00")  // Completes `+01`.
    }

    private func optional<Content>(
        _ column: Column,
        _ expected: String,
        _ parse: (String) -> Content?
    ) throws -> Content? {
        self[column] == nil ? nil : try required(column, expected, parse)
    }

    private func required<Content>(
        _ column: Column,
        _ expected: String,
        _ parse: (String) -> Content?
    ) throws -> Content {
        if let content = self[column].flatMap(parse) { return content }
        throw Problems.timers.outboxColumnInvalid(column.rawValue, expected)
    }
}

extension OutboxRow.Result {
    fileprivate init(_ problem: Problem) { self = .refused(problem.detail.sanitized) }

    fileprivate init(_ response: TimerResponse, of job: ObjectKey) {
        guard let timer = response.timer else {
            self.init(Problems.timers.tooManyTimers(job.tenant))
            return
        }
        let key = timer.id.key.text
        let note: Reason? =
            switch response.result {
            case .kept where !response.isRepeated:
                Problems.timers.outboxRowKept(key, job.name, timer.state.rawValue)
            case .started: Problems.timers.outboxCancelLate(key, job.name)
            default: nil
            }
        self = .applied(note: note?.text)
    }
}
