public import Foundation
internal import Synchronization

/// A handler's view of one attempt at one scheduled time of a job; safe to use from any thread.
public final class Run: Sendable {
    /// Writes to the run's log, which `rota run logs` shows.
    public struct Logger: Sendable {
        let run: Run

        /// Adds `text` as it is.
        public func info(_ text: String) { run.log(text) }
        /// Logs `text` with the prefix `warning: `.
        public func warning(_ text: String) { run.log("warning: " + text) }
        /// Logs `text` with the prefix `error: `, without failing the run.
        public func error(_ text: String) { run.log("error: " + text) }
    }

    private struct State {
        /// The log bytes that no node has acknowledged yet, and their offset in the log.
        var pending: [UInt8] = []
        var offset = 0
        var isDropping = false
        var results: [String: String] = [:]
    }

    private static let backlogBytes = 4 << 20

    /// The run whose handler is executing in the current task.
    static let current = TaskLocal<Run?>(wrappedValue: nil)

    /// The node's description of the run.
    let offer: Offer
    /// Whether the handler has ended with ``AlreadyDone``.
    let isAlreadyDone = Atomic(false)
    private let state = Mutex(State())

    init(_ offer: Offer) { self.offer = offer }

    /// The run's id, as accepted by `rota run show`.
    public var id: String { offer.run }
    /// The job's name.
    public var job: String { offer.job }
    /// The run's scheduled time.
    public var instant: Date { JSON.date(offer.instant) ?? .distantPast }
    /// The scheduled time in the job's zone, without jitter, as in `2026-12-02T02:00:00+08:00`.
    ///
    /// Nodes before 0.4.0 do not send this, ``timeZone`` or ``payloadText``.
    public var localTime: String? { offer.localTime }
    /// The name of the job's time zone.
    public var timeZone: String? { offer.timeZone }
    /// The payload as a string, if there is one; a timer's payload is exactly as it was sent.
    public var payloadText: String? { offer.payloadText }
    /// The attempt number, starting at 1.
    public var attempt: Int { offer.attempt }
    /// Whether no retry follows a failure; `false` from nodes before 0.5.0.
    public var isLastAttempt: Bool { offer.retriesLeft == 0 }
    /// The run's shard index, starting at 1, and the total number of shards.
    public var shard: (index: Int, count: Int) {
        let numbers = offer.shard.split(separator: "/").compactMap { Int($0) }
        return (numbers.first ?? 1, numbers.last ?? 1)
    }
    /// The fencing token, which increases with each attempt of the job.
    ///
    /// Store it with each side effect, and reject writes with a lower token.
    public var fence: Int64 { offer.fence }
    /// An idempotency key shared by all attempts at this scheduled time and shard.
    public var key: String { offer.key }
    /// The key of the timer that started the run, if any.
    public var timer: String? { offer.timer }
    /// The run's W3C trace context; `nil` in a test, or if the node is older than 0.3.0.
    public var traceparent: String? { offer.traceparent }
    /// A logger with levels, which writes to the same log as ``log(_:)``.
    public var logger: Logger { Logger(run: self) }
    /// The log output that has not been sent yet, which is all of it after ``Worker/test(_:_:)``.
    public var output: String { state.withLock { String(decoding: $0.pending, as: UTF8.self) } }
    /// The results recorded by ``set(_:_:)``.
    public var results: [String: String] { state.withLock { $0.results } }

    /// Records this work in the table `rota_guard`; call it first in the transaction that does it.
    ///
    /// - Parameter insert: Inserts the values as `(job, instant, fence, run)` in that transaction,
    ///   and returns `false` if a row with that primary key exists.
    /// - Throws: ``AlreadyDone`` if an earlier attempt has committed, which makes the run succeed.
    public nonisolated(nonsending) func once(
        _ insert: (_ job: String, _ instant: String, _ fence: Int64, _ run: String) async throws ->
            Bool
    ) async throws {
        guard let job = offer.guard?["job"], let instant = offer.guard?["instant"] else {
            throw WorkerError("once needs nodes of 0.5.0 or later; update the node of this run")
        }
        guard try await insert(job, instant, fence, id) else { throw AlreadyDone() }
    }

    /// Reports the run's progress as a percentage from 0 to 100.
    public func progress(_ percent: Int, _ text: String = "") {
        append("::progress \(min(100, max(0, percent))) \(Self.oneLine(text))")
    }

    /// Sets a result for people and for later jobs; a run has at most 64, of 1 KiB each.
    public func set(_ name: String, _ value: some CustomStringConvertible) {
        let text = Self.oneLine(value.description)
        state.withLock {
            $0.results[name] = text
            $0.pending += "::set \(Self.oneLine(name))=\(text)\n".utf8
        }
    }

    /// Adds a line to the log without blocking, and drops lines while 4 MiB are unsent.
    ///
    /// A line that begins with `::` is prefixed with a space, so logged data cannot set a result.
    public func log(_ line: String) {
        let lines = line.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { ($0.starts(with: "::".utf8) ? " " : "") + String(decoding: $0, as: UTF8.self) }
        append(lines.joined(separator: "\n"))
    }

    private func append(_ line: String) {
        state.withLock {
            let isFull = $0.pending.count + line.utf8.count > Self.backlogBytes
            if !isFull {
                $0.pending += (line + "\n").utf8
            } else if !$0.isDropping {
                $0.pending += "… lines were dropped here\n".utf8
            }
            $0.isDropping = isFull
        }
    }

    /// Returns at most `limit` bytes of unsent log output, ending on a character boundary.
    func unsent(limit: Int) -> (offset: Int, text: String, isAll: Bool) {
        state.withLock {
            var end = min(limit, $0.pending.count)  // The loop skips UTF-8 continuation bytes.
            while end < $0.pending.count, $0.pending[end] & 0xC0 == 0x80 { end -= 1 }
            let text = String(decoding: $0.pending[..<end], as: UTF8.self)
            return ($0.offset, text, end == $0.pending.count)
        }
    }

    /// Discards the first `count` pending log bytes, which a node has acknowledged.
    func confirm(_ count: Int) {
        state.withLock {
            $0.pending.removeFirst(count)
            $0.offset += count
        }
    }

    private static func oneLine(_ text: String) -> String {
        text.split(whereSeparator: \.isNewline).joined(separator: " ")
    }
}
