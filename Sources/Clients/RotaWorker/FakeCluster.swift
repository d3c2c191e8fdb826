public import Foundation
internal import Synchronization

/// A stand-in for the nodes in unit tests, which keeps timers in memory.
///
/// It runs those of a worker's jobs when ``advance(by:)`` is called.
///
/// ```swift
/// try await FakeCluster.with(worker) { rota in
///     try await shop.placeOrder(4711)
///     try await rota.advance(by: .seconds(1_800))
/// }
/// ```
public final class FakeCluster: Sendable {
    /// One setting of a timer.
    private struct Entry {
        let job: String
        var timer: TimerStatus
        /// When it starts next, or when it has ended.
        var at: Date
        let identity = UUID().uuidString
        var group: String?
        var retries = 0
        /// Whether the key was cancelled without ever being set.
        var isPlaceholder = false
        var isCancelled = false
        var isPostponed = false
    }

    private struct State {
        var entries: [Entry] = []
        /// How far the clock is ahead of the real one.
        var offset: TimeInterval = 0
        var fence: Int64 = 0

        var now: Date { Date() + offset }
    }

    static let current = TaskLocal<FakeCluster?>(wrappedValue: nil)
    /// A handler that always asks for another attempt at once would otherwise hang its test.
    private static let attemptLimit = 10_000
    /// Like the defaults of a real cluster.
    private static let keepSeconds = 86_400.0
    private static let backoffLimitSeconds = 300.0

    private let worker: Worker
    /// The specs of the declared jobs, by name.
    private let specs: [String: JSON]
    private let state = Mutex(State())

    private init(_ worker: Worker) throws {
        self.worker = worker
        let jobs = try worker.handlers.values.flatMap { try $0.declarations() }
        specs = Dictionary(jobs.map { ($0["name"]?.text ?? "", $0["spec"] ?? .null) }) { $1 }
    }

    /// Has all ``Timers`` in `body` and its child tasks use a new stand-in instead of nodes.
    public nonisolated(nonsending) static func with<Result>(
        _ worker: Worker,
        _ body: (FakeCluster) async throws -> Result
    ) async throws -> Result {
        let cluster = try FakeCluster(worker)
        return try await current.withValue(cluster) { try await body(cluster) }
    }

    /// The real time, plus all that ``advance(by:)`` has added.
    public var now: Date { state.withLock(\.now) }

    /// The timers of `job`, in the order in which they are due.
    public func timers(of job: String) -> [TimerStatus] {
        update { $0.entries.filter { $0.job == job }.map(\.timer).sorted { $0.due < $1.due } }
    }

    /// Moves time on, and runs what becomes due, with retries and whatever the handlers set.
    ///
    /// - Throws: The error of the first attempt that fails; call it again to go on.
    public func advance(by duration: Duration = .zero) async throws {
        let target = state.withLock(\.offset) + duration / .seconds(1)
        while let entry = try begin(dueAtOffset: target) {
            if let failure = try await run(entry) { throw failure }
        }
        state.withLock { $0.offset = max($0.offset, target) }
    }

    func set(_ new: NewTimer, of job: String) throws -> TimerChange {
        if let spec = specs[job], spec["timers"] == nil {
            throw WorkerError("\(job) does not accept timers; declare it with byTimers")
        }
        if new.group != nil, let spec = specs[job], spec["timers"]?[NewTimer.groupLimitField] == nil
        {
            throw WorkerError("\(job) has no groups; declare it with byTimers(groupLimit:)")
        }
        return update { state in
            let old = state.entries.firstIndex { $0.job == job && $0.timer.key == new.key }
            if let old, !new.replaces {
                let existing = state.entries[old].timer
                return TimerChange(key: new.key, result: .existed, state: existing.state)
            }
            let former = old.map { state.entries.remove(at: $0) }
            let due = new.time ?? state.now + new.delay / .seconds(1)
            let timer = TimerStatus(key: new.key, due: due, json: new.payload)
            state.entries.append(
                Entry(job: job, timer: timer, at: due, group: new.group ?? former?.group)
            )
            return TimerChange(key: new.key, result: .set, state: timer.state)
        }
    }

    func cancel(_ key: String, of job: String) -> TimerChange {
        update { state in
            let found = state.entries.firstIndex { $0.job == job && $0.timer.key == key }
            let now = state.now
            var entry =
                found.map { state.entries.remove(at: $0) }
                ?? Entry(
                    job: job,
                    timer: TimerStatus(key: key, due: now, json: nil),
                    at: now,
                    isPlaceholder: true
                )
            entry.isCancelled = true
            if ["waiting", "failed"].contains(entry.timer.state) {
                (entry.timer.state, entry.at) = ("cancelled", now)
            }
            state.entries.append(entry)
            let timeliness: TimerChange.Result = entry.timer.attempts > 0 ? .tooLate : .inTime
            let result = entry.isPlaceholder ? TimerChange.Result.unknown : timeliness
            return TimerChange(key: key, result: result, state: entry.timer.state)
        }
    }

    /// Lets up to `timeout` pass, as a caller who waits would.
    func wait(for key: String, of job: String, _ timeout: Duration) async throws -> TimerStatus {
        let target = state.withLock(\.offset) + timeout / .seconds(1)
        while true {
            if let timer = timers(of: job).first(where: { $0.key == key && $0.isFinished }) {
                return timer
            }
            guard let entry = try begin(dueAtOffset: target) else {
                throw WorkerError("the timer \(key) of \(job) has no result after \(timeout)")
            }
            _ = try await run(entry)
        }
    }

    /// Forgets the timers whose `keep` has passed, and then calls `change`.
    private func update<Result>(_ change: (inout State) throws -> Result) rethrows -> Result {
        try state.withLock { state in
            let now = state.now
            state.entries.removeAll { entry in
                // A declaration gives `keep` in milliseconds, as in `1500ms`.
                let keep = specs[entry.job]?["timers"]?["keep"]?.text.flatMap {
                    Double($0.dropLast("ms".count))
                }
                return ["done", "cancelled"].contains(entry.timer.state)
                    && entry.at + (keep.map { $0 / 1_000 } ?? Self.keepSeconds) <= now
            }
            return try change(&state)
        }
    }

    /// Moves time on to the first timer that is due by `offset`, and marks it as running.
    private func begin(dueAtOffset offset: TimeInterval) throws -> Entry? {
        try update { state in
            let entries = state.entries
            let due = entries.indices.filter {
                entries[$0].timer.state == "waiting" && specs[entries[$0].job] != nil
                    && entries[$0].at <= Date() + offset
                    && !isBlockedByGroup(entries[$0], in: entries)
            }
            guard let index = due.min(by: { entries[$0].at < entries[$1].at }) else { return nil }
            guard entries[index].timer.attempts < Self.attemptLimit else {
                throw WorkerError("the timer \(entries[index].timer.key) runs again and again")
            }
            state.offset = max(state.offset, entries[index].at.timeIntervalSinceNow)
            state.fence += 1
            state.entries[index].timer.state = "running"
            state.entries[index].timer.attempts += 1
            return state.entries[index]
        }
    }

    /// Whether `entry` must wait, as its group runs one timer at a time and another awaits a retry.
    private func isBlockedByGroup(_ entry: Entry, in entries: [Entry]) -> Bool {
        entry.group != nil && entry.timer.attempts == 0
            && specs[entry.job]?["timers"]?[NewTimer.groupLimitField] == .integer(1)
            && entries.contains {
                $0.job == entry.job && $0.group == entry.group && $0.timer.attempts > 0
                    && $0.timer.state == "waiting"
            }
    }

    /// Makes one attempt, and returns its failure.
    private func run(_ entry: Entry) async throws -> (any Error)? {
        let (timer, spec) = (entry.timer, specs[entry.job])
        let handler = spec?["worker"]?["handler"]?.text ?? entry.job
        var offer = try Offer(
            testing: handler,
            of: entry.job,
            payload: timer.json,
            due: timer.due,
            key: entry.identity
        )
        let retriesLeft = try (spec?["retries"]?.decoded() ?? 0) - entry.retries
        (offer.timer, offer.attempt, offer.retriesLeft) = (timer.key, timer.attempts, retriesLeft)
        offer.fence = state.withLock(\.fence)
        let run = Run(offer)
        var (end, delay) = ("done", 0.0)
        var failure: (any Error)?
        do {
            try await worker.perform(run)
            // Unlike a node, report that `AlreadyDone` ended the handler before its postponed work.
            if entry.isPostponed, run.isAlreadyDone.load(ordering: .relaxed) {
                let advice = "catch AlreadyDone to go on"
                let error = WorkerError(
                    "an earlier attempt has committed and thrown Later; \(advice)"
                )
                (end, failure) = ("failed", error)
            }
        } catch is Skip {
            // A skipped run ends as done.
        } catch let later as Later {
            (end, delay) = ("waiting", later.delay / .seconds(1))
        } catch {
            let backoff = min(Self.backoffLimitSeconds, Double(1 << min(entry.retries, 30)))
            let requestedDelay = (error as? Failed)?.retry.map { Double($0.milliseconds) / 1_000 }
            delay = requestedDelay ?? backoff
            let isRetried = retriesLeft > 0 && delay >= 0  // `retry: .never` is a negative delay.
            (end, failure) = (isRetried ? "waiting" : "failed", error)
        }
        state.withLock { state in
            guard let index = state.entries.firstIndex(where: { $0.identity == entry.identity })
            else { return }
            var entry = state.entries[index]
            entry.timer.state = entry.isCancelled && end != "done" ? "cancelled" : end
            (entry.timer.results, entry.timer.reason) = (run.results, failure.map { "\($0)" })
            entry.timer.resultsIncomplete = run.isAlreadyDone.load(ordering: .relaxed)
            entry.at = state.now + (entry.timer.state == "waiting" ? delay : 0)
            entry.isPostponed = end == "waiting" && failure == nil
            if failure != nil { entry.retries += 1 }
            state.entries[index] = entry
        }
        return failure
    }
}
