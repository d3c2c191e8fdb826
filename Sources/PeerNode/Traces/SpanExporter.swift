// Export of the runs that this node has ended to a trace collector.

internal import Documents
internal import HTTPClient
internal import LockLease
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Sends spans in batches in the background, and drops those that do not fit into its queue.
final class SpanExporter: Sendable {
    typealias Read = @Sendable (RunID) async throws -> RunRecord?
    typealias Send = @Sendable ([UInt8]) async throws -> HTTPClientResponse

    struct Counts: Equatable {
        var waiting = 0
        var sent = 0
        var dropped = 0
    }

    private enum Item {
        case span(RunSpan)
        /// A run whose record has not been read yet.
        case unread(RunID)
    }

    private struct State {
        /// The pending items; only the single sending task removes them, from the front.
        var queue: [Item] = []
        var sent = 0
        var dropped = 0
        var failure: String?
    }

    static let queueLimit = 20_000
    private static let batchLimit = 500
    /// - SeeAlso: OTLP 1.5, "Retryable Response Codes".
    private static let retriedStatuses = [429, 502, 503, 504]

    private let read: Read
    private let send: Send
    private let log: DaemonLog
    private let state = Mutex(State())
    private let exportTask = CoalescingTask<Void>()

    init(log: DaemonLog, read: @escaping Read, send: @escaping Send) {
        self.log = log
        self.read = read
        self.send = send
    }

    convenience init(to collector: Collector, from store: any LeaseStore, log: DaemonLog) {
        let client = HTTPClient()
        self.init(
            log: log,
            read: { try await store.run($0) },
            send: { body in
                do throws(HTTPClientError) {
                    return try await client.send(collector.call(with: body))
                } catch { throw error.showing(collector.shownURL) }
            }
        )
    }

    var counts: Counts {
        state.withLock { Counts(waiting: $0.queue.count, sent: $0.sent, dropped: $0.dropped) }
    }
    /// The reason why the last batch was not delivered, if it failed.
    var failure: String? { state.withLock { $0.failure } }

    func add(_ spans: [RunSpan]) { enqueue(spans.map(Item.span)) }
    /// Queues the span of `run`, whose record is read from the store just before it is sent.
    func add(ended run: RunID) { enqueue([.unread(run)]) }

    /// Sends until the surrounding task is cancelled.
    func run(under monitor: ActivityMonitor) async {
        await exportTask.run { [self] in
            // Wait briefly, so that runs that end together share one request.
            var pause = Duration.milliseconds(200)
            var isSent = false
            while !isSent, await Task.pause(for: pause) {
                await monitor.attempt(.traces) { isSent = await flush() }
                pause = min(pause * 2, .seconds(10))
            }
        }
    }

    /// Waits up to a second for the queue to empty, unless the collector is known to be failing.
    func waitForLast() async {
        for _ in 0..<50 where counts.waiting > 0 && failure == nil {
            await Task.pause(for: .milliseconds(20))
        }
    }

    /// Sends the queued spans, and returns `false` if some must be retried later.
    func flush() async -> Bool {
        repeat {
            do {
                let (spans, count) = try await nextBatch()
                guard let accepted = try await deliver(spans) else { return false }
                state.withLock { state in
                    state.queue.removeFirst(count)
                    state.sent += accepted
                    state.dropped += spans.count - accepted
                }
            } catch {
                recordFailure("\(error)")
                return false
            }
        } while counts.waiting > 0
        return true
    }

    private func enqueue(_ items: [Item]) {
        guard !items.isEmpty else { return }
        state.withLock { state in
            let fitting = items.prefix(Self.queueLimit - state.queue.count)
            state.queue += fitting
            state.dropped += items.count - fitting.count
        }
        exportTask.request(())
    }

    /// The next spans, and how many queue items they cover, including runs without a record.
    private func nextBatch() async throws -> (spans: [RunSpan], count: Int) {
        let items = state.withLock { Array($0.queue.prefix(Self.batchLimit)) }
        var spans: [RunSpan] = []
        for (index, item) in items.enumerated() {
            switch item {
            case .span(let span): spans.append(span)
            case .unread(let run):
                guard let span = try await span(of: run) else { continue }
                // Cache the span, so that retries after a failed delivery do not reread the store.
                state.withLock { $0.queue[index] = .span(span) }
                spans.append(span)
            }
        }
        return (spans, items.count)
    }

    /// Reads a run's span; `nil` if its record is gone or corrupt, or a takeover sent the span.
    private func span(of id: RunID) async throws -> RunSpan? {
        do {
            guard let run = try await read(id),
                run.ending.reason?.code != Reasons.endings.nodeLost.code
            else { return nil }
            return RunSpan(run)
        } catch StoreError.corrupt { return nil }
    }

    /// Sends `spans`, and returns how many were accepted, or `nil` if they should be retried.
    private func deliver(_ spans: [RunSpan]) async throws -> Int? {
        guard !spans.isEmpty else { return 0 }
        let response = try await send(JSON.bytes(SpanDocument.value(of: spans)))
        let body = String(decoding: response.body.prefix(200), as: UTF8.self).sanitized
        let message = "the collector returned HTTP \(response.status) \(body)"
        guard (200...299).contains(response.status) else {
            recordFailure(message)
            return Self.retriedStatuses.contains(response.status) ? nil : 0
        }
        let rejected = SpanDocument.rejectedCount(in: JSON.parseIfValid(response.body) ?? [:])
        recordFailure(rejected > 0 ? message : nil)
        return max(0, spans.count - rejected)
    }

    /// Records the error of the last delivery, or `nil` for success, and logs any change.
    private func recordFailure(_ failure: String?) {
        guard state.withLock({ exchange(&$0.failure, with: failure) }) != failure else { return }
        guard let failure else { return log.info("spans.sent") }
        log.warning("spans.not-sent", ["error": failure])
    }
}

extension FinishOutcome {
    /// Whether the node that has reported `completion` is to send the run's span.
    func closesSpan(after completion: Completion) -> Bool {
        switch self {
        case .recorded: true
        // A master may have ended the run already, on an approval's decision. Masters send no
        // spans, so this node still has to.
        case .stale(let state): !state.isOpen && state != .lost && completion.state != .lost
        case .noSuchRun: false
        }
    }
}
