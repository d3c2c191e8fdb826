internal import Foundation
internal import Synchronization

/// Polls nodes for runs, starts their handlers, and sends reports, which renew each run's lease.
///
/// Implements `docs/reference/worker-protocol.md`.
actor WorkLoop {
    private struct ActiveRun {
        let run: Run
        var lease = Lease(start: .now, length: .zero)
        /// The handler's task, or `nil` until a node confirms the start with `go` in a response.
        var task: Task<Void, Never>?
        /// The run's final state and related report fields, once it has ended.
        var end: [String: JSON]?
        /// The end of a cancelled handler's grace period.
        var graceEnd: ContinuousClock.Instant?
        /// Whether the run is no longer ours; it keeps its slot until the handler returns.
        var isDisowned = false
        /// Whether the shutdown cancelled the handler, rather than a node or the end of the lease.
        var isStopped = false

        var isAwaitingStart: Bool { task == nil && end == nil }
    }

    private enum Request { case poll, report, declaration }

    /// The report fields of a run that a shutdown gives back, so that another worker repeats it.
    private static let stopped: [String: JSON] = [
        "state": .text("cancelled"), "why": .text("stop"),
    ]

    private static let tickInterval = Duration.milliseconds(100)
    /// A longer gap between two ticks means that the process was stalled.
    private static let stallThreshold = Duration.milliseconds(350)
    private static let retryDelay = Duration.milliseconds(300)
    /// Up to this many consecutive polls that get 503 are retried after `quickRetryDelay`.
    private static let quickRetries = 8
    private static let quickRetryDelay = Duration.milliseconds(50)
    /// How long a cancelled handler may go on, unless its node says otherwise.
    private static let cancelGrace = Duration.seconds(5)
    /// The longest reason that a report gives for the end of a run.
    private static let reasonBytes = 1_000
    /// `EX_SOFTWARE` of sysexits.h.
    private static let ignoredCancellationExitCode: Int32 = 70

    private let queue = OwnQueue()
    private let worker: Worker
    private let connection: Connection
    private let grace: Duration
    private let threads: HandlerThreads
    private let name: String
    private let identity: [String: JSON]
    private let jobs: [JSON]
    private let began = ContinuousClock.now
    /// The runs that occupy a slot, by run id.
    private var open: [String: ActiveRun] = [:]
    private var inFlight: [Request: Task<Void, Never>] = [:]
    /// The earliest time at which each kind of request may be sent again.
    private var notBefore: [Request: ContinuousClock.Instant] = [:]
    /// The kinds of request that have succeeded at least once.
    private var accepted: Set<Request> = []
    /// Whether to send the next report without waiting for its regular time.
    private var needsReport = false
    /// The index in `connection.urls` of the node to poll.
    ///
    /// Reports have their own index, so that a failed poll does not move them away from a node that
    /// is still renewing leases.
    private var pollNode = 0
    private var reportNode = 0
    /// The indices of the addresses at which a master has answered instead of a node.
    private var masterIndices: Set<Int> = []
    /// The number of consecutive polls that were refused with 503.
    private var refusedPolls = 0
    private var lastActive = ContinuousClock.now
    /// When the process last continued after a stall.
    private var resumedAt: ContinuousClock.Instant?
    private var lastLogged: String?
    private var warnings: Set<String> = []
    private var shutdownAt: ContinuousClock.Instant?
    private var failure: WorkerError?
    /// Makes ``run()`` return; `nil` once the loop has ended.
    private var waiter: CheckedContinuation<Void, Never>?

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe queue.asUnownedSerialExecutor()
    }

    init(_ worker: Worker, _ connection: Connection, grace: Duration, signals: [Int32]) throws {
        if connection.token.isEmpty, let error = connection.tokenError { throw WorkerError(error) }
        guard !connection.token.isEmpty, !connection.urls.isEmpty else {
            throw WorkerError(
                "the worker has no node URL or no token; set ROTA_URL, and ROTA_TOKEN from: "
                    + "rota token create --role worker --app \(worker.app)"
            )
        }
        (self.worker, self.connection, self.grace) = (worker, connection, grace)
        threads = HandlerThreads(unblocking: signals)
        let randomID = UUID().uuidString.prefix(8).lowercased()
        name = "\(ProcessInfo.processInfo.hostName)/\(getpid())/\(randomID)"
        identity = [
            "app": .text(worker.app), "build": .integer(worker.build), "worker": .text(name),
        ]
        jobs = try worker.handlers.values.flatMap { try $0.declarations() }
    }

    func run() async throws {
        await withCheckedContinuation {
            waiter = $0
            tick()
        }
        for task in inFlight.values { task.cancel() }
        if let failure { throw failure }
    }

    /// Begins a graceful shutdown.
    nonisolated func leave() {
        queue.call {
            self.assumeIsolated {
                ($0.shutdownAt, $0.needsReport) = ($0.shutdownAt ?? .now, true)
                $0.step()
            }
        }
    }

    /// Cancels the runs whose lease or shutdown grace period has expired, and plans the next tick.
    private func tick() {
        guard waiter != nil else { return }
        let now = ContinuousClock.now
        detectStall(at: now)
        for (id, entry) in open where entry.end == nil {
            if entry.lease.isLost(at: now, resumedAt: resumedAt) {
                cancel(id)
            } else if let shutdownAt, shutdownAt + grace < now, entry.graceEnd == nil {
                open[id]?.isStopped = true
                cancel(id)
            }
            let exitsIfUnresponsive = entry.run.offer.deaf == "exit"
            if exitsIfUnresponsive, let end = entry.graceEnd, end < now {
                logOnce("run \(id) ignores its cancellation; the process ends")
                _exit(Self.ignoredCancellationExitCode)
            }
        }
        step()
        queue.call(after: Self.tickInterval) { self.assumeIsolated { $0.tick() } }
    }

    /// Asks for a report if several ticks were missed, as after SIGSTOP.
    private func detectStall(at now: ContinuousClock.Instant) {
        if lastActive + Self.stallThreshold < now { (resumedAt, needsReport) = (now, true) }
        lastActive = now
    }

    /// Sends the requests that are due, and ends the loop once shutdown is complete.
    private func step() {
        guard waiter != nil else { return }
        if shutdownAt != nil {
            for (id, entry) in open where entry.isAwaitingStart {
                open[id]?.end = Self.stopped
                needsReport = true
            }
        }
        if needsReport, inFlight[.report] == nil {
            (needsReport, notBefore[.report]) = (false, nil)
        }
        begin(.report)
        guard let shutdownAt else {
            if open.count < worker.slots { begin(.poll) }
            if accepted.contains(.report) { begin(.declaration) }
            return
        }
        // Only the node that gets our reports learns that we are leaving. The poll may be waiting
        // at another one, even behind the same address, which could still offer runs.
        inFlight[.poll]?.cancel()
        // With no run left, requests in flight are awaited until 2 s after the shutdown began.
        let isDone = open.isEmpty && (inFlight.isEmpty || shutdownAt + .seconds(2) < .now)
        if isDone || shutdownAt + grace + Self.cancelGrace < .now { waiter.take()?.resume() }
    }

    // MARK: Requests

    private func begin(_ request: Request) {
        guard inFlight[request] == nil, (notBefore[request] ?? began) <= .now else { return }
        inFlight[request] = Task(executorPreference: queue) { await self.send(request) }
    }

    private func send(_ request: Request) async {
        let node = request == .report ? reportNode : pollNode
        let url = connection.urls[node] + "/v1/"
        do {
            let pause =
                switch request {
                case .poll: try await poll(url)
                case .report: try await report(url)
                case .declaration: try await declare(url)
                }
            notBefore[request] = .now + pause
            accepted.insert(request)
            if request == .poll { refusedPolls = 0 }
        } catch {
            if !Task.isCancelled { handleFailure(of: request, error, at: node) }
        }
        inFlight[request] = nil
        step()
    }

    /// Schedules a retry of a failed request, moving polls and reports to the next node.
    ///
    /// A permanent rejection at startup, such as of a bad token, shuts the worker down instead.
    private func handleFailure(of request: Request, _ error: any Error, at node: Int) {
        notBefore[request] = .now + (request == .declaration ? .seconds(5) : Self.retryDelay)
        let next = (node + 1) % connection.urls.count
        if request == .report, reportNode == node { reportNode = next }
        let response = error as? Connection.ErrorResponse
        let status = response?.status ?? 0
        let hasNoResponse = status == 0
        // Even with only one address, a new poll may reach another node than the silent one.
        let mayPollElsewhere = next != node || hasNoResponse
        if request != .declaration, pollNode == node, mayPollElsewhere {
            pollNode = next
            inFlight[.poll]?.cancel()
        }
        if request == .poll {
            refusedPolls = status == 503 ? refusedPolls + 1 : 0
            if (1...Self.quickRetries).contains(refusedPolls) {
                notBefore[.poll] = .now + Self.quickRetryDelay
                queue.call(after: Self.quickRetryDelay) { self.assumeIsolated { $0.step() } }
            }
        }
        if let response, response.isFromMaster { masterIndices.insert(node) }
        // If a master has answered here, another address may still belong to a node.
        let mayReachNode =
            masterIndices.contains(node) && masterIndices.count < connection.urls.count
        // A new token takes a moment to reach every node.
        let isTokenRejected = status == 401 && began + .seconds(3) < .now
        let isPermanent = isTokenRejected || [400, 403, 404, 413, 422].contains(status)
        // Polls may wait long, so for them startup is over once a report has been accepted.
        let isAtStartup = !accepted.contains(request == .poll ? .report : request)
        guard isPermanent, isAtStartup, !mayReachNode else {
            return logOnce("\(error); trying again")
        }
        failure = failure ?? WorkerError("\(error)")
        shutdownAt = shutdownAt ?? .now
        // Tell the node at once that we are leaving, unless it is the report that was rejected.
        needsReport = request != .report
    }

    /// Creates or updates the handlers' jobs, and returns the delay until the next declaration.
    private func declare(_ url: String) async throws -> Duration {
        let response = try await connection.post(
            ["items": .array(jobs)],
            to: url + "apply?from=\(worker.app)&build=\(worker.build)",
            within: .seconds(30),
            headers: [("Rota-Worker", name)]
        )
        for result in response["results"]?.items ?? [] {
            let job = "job \(result["name"]?.text ?? "")"
            var lines = (result["warnings"]?.items ?? []).compactMap(\.text).map { "\(job): \($0)" }
            if result["action"]?.text == "refused" {
                lines.append("\(job) is refused: \(result["detail"]?.text ?? "")")
            }
            for line in lines where warnings.insert(line).inserted { write(line) }
        }
        // Declare periodically: after a rollback, this build is the highest one again.
        return max(.milliseconds(100), response["repeat_ms"]?.duration ?? .seconds(60))
    }

    /// Waits for a node to offer runs, records them, and returns the delay until the next poll.
    private func poll(_ url: String) async throws -> Duration {
        let sentAt = ContinuousClock.now
        let body: [String: JSON] = [
            "handlers": .array(worker.handlerNames.map(JSON.text)),
            "free": .integer(worker.slots - open.count), "wait_ms": .integer(25_000),
            "slots": .integer(worker.slots),
        ]
        let response = try await connection.post(
            identity.merging(body) { $1 },
            to: url + "work:poll",
            within: .seconds(35)
        )
        let offers: [Offer] = try (response["runs"] ?? .null).decoded()
        if !offers.isEmpty { reportNode = pollNode }
        for offer in offers where open[offer.run] == nil {
            (open[offer.run], needsReport) = (ActiveRun(run: Run(offer)), true)
        }
        // A stopping node responds immediately, so pause to avoid a busy loop.
        return offers.isEmpty && .now < sentAt + .seconds(1) ? Self.retryDelay : .zero
    }

    /// Sends each run's state and new output, and returns the delay until the next report.
    private func report(_ url: String) async throws -> Duration {
        var items: [JSON] = []
        var sent: [String: (bytes: Int, hasMore: Bool)] = [:]
        // Leave room for JSON escaping, which can turn one byte into six.
        var capacity = 120_000
        for (id, entry) in open.shuffled() where !entry.isDisowned {
            let (offset, text, isAll) = entry.run.unsent(limit: max(0, capacity))
            // A run's end is reported only together with the last of its output.
            let end = isAll && capacity > 0 ? entry.end : nil
            capacity -= text.utf8.count + (end?["why"]?.text?.utf8.count ?? 0)
            sent[id] = (bytes: text.utf8.count, hasMore: !isAll || end != entry.end)
            let item: [String: JSON] = [
                "run": .text(id), "fence": .integer(Int(entry.run.fence)), "at": .integer(offset),
                "text": .text(text), "state": .text(entry.task == nil ? "started" : "running"),
            ]
            items.append(.object(item.merging(end ?? [:]) { $1 }))
        }
        let sentAt = ContinuousClock.now
        defer { markUnanswered(sent.keys, since: sentAt) }
        let response = try await connection.post(
            identity.merging(["leaving": .bool(shutdownAt != nil), "runs": .array(items)]) { $1 },
            to: url + "work:report",
            within: Lease.reportTimeout
        )
        var pause = response["beat_ms"]?.duration ?? .seconds(1)
        for (id, part) in sent {
            guard let reply = response["runs"]?[id] else {
                pause = min(pause, Self.retryDelay)
                continue
            }
            open[id]?.run.confirm(part.bytes)
            if part.hasMore { pause = .zero }
            let lease = (reply["lease_ms"] ?? response["lease_ms"])?.duration ?? .zero
            applyReply(reply, for: id, under: Lease(start: sentAt, length: lease))
        }
        return pause
    }

    /// Marks the leases that a report has not renewed, unless a stall interrupted that report.
    private func markUnanswered(_ ids: some Sequence<String>, since sentAt: ContinuousClock.Instant)
    {
        detectStall(at: .now)
        if let resumedAt, sentAt < resumedAt { return }
        for id in ids where open[id]?.lease.start != sentAt { open[id]?.lease.isUnanswered = true }
    }

    // MARK: Handlers

    /// Renews a run's lease, and starts, cancels or gives up the run as the node's `reply` says.
    private func applyReply(_ reply: JSON, for id: String, under lease: Lease) {
        guard let entry = open[id] else { return }
        open[id]?.lease = lease
        // Without `go`, the run is no longer this worker's; only a running handler keeps its slot.
        if reply["go"] != .bool(true) {
            cancel(id)
            if entry.task == nil || entry.end != nil {
                open[id] = nil
            } else {
                open[id]?.isDisowned = true
            }
        } else if reply["cancel"] != nil {
            if entry.isAwaitingStart { recordEnd(id, ["state": .text("cancelled")]) }
            cancel(id, grace: reply["grace_ms"]?.duration)
        } else if entry.isAwaitingStart, .now < lease.end {
            let run = entry.run
            open[id]?.task = Task.detached(executorPreference: threads) { @Sendable [worker] in
                await self.recordEnd(id, Self.end(of: run, in: worker))
            }
        }
    }

    private func cancel(_ id: String, grace: Duration? = nil) {
        guard let task = open[id]?.task, open[id]?.graceEnd == nil else { return }
        task.cancel()
        open[id]?.graceEnd = .now + (grace ?? Self.cancelGrace)
    }

    /// Records `end` as the outcome to report for a run, or forgets the run if it is disowned.
    private func recordEnd(_ id: String, _ end: [String: JSON]) {
        var end = end
        if end["state"]?.text == "failed" {
            end["before_cancel"] = .bool(open[id]?.graceEnd == nil)
        }
        let isError = ["cancelled", "failed"].contains(end["state"]?.text)
        if isError, open[id]?.isStopped == true { end = Self.stopped }
        if open[id]?.isDisowned == true { open[id] = nil } else { open[id]?.end = end }
        needsReport = true
        step()
    }

    /// Runs the handler, and returns the report fields for its outcome.
    static func end(of run: Run, in worker: Worker) async -> [String: JSON] {
        func end(_ state: String, _ why: String = "", retry: Failed.Retry? = nil) -> [String: JSON]
        {
            [
                "state": .text(state),
                "why": .text(String(decoding: why.utf8.prefix(reasonBytes), as: UTF8.self)),
                "retry_ms": retry.map { .integer($0.milliseconds) } ?? .null,
            ]
        }
        do {
            try await worker.perform(run)
            // Report success even after cancellation: completed work must not be repeated.
            guard run.isAlreadyDone.load(ordering: .relaxed) else { return end("succeeded") }
            return end("succeeded").merging(["already_done": .bool(true)]) { $1 }
        } catch let skip as Skip { return end("skipped", skip.reason) } catch let failed as Failed {
            var fields = end("failed", failed.reason, retry: failed.retry)
            if failed.isPayloadUnreadable { fields["payload_unreadable"] = .bool(true) }
            return fields
        } catch let later as Later {
            // Nodes before 0.5.0 take this for a failure, and retry after the same delay.
            let fields = end("failed", "it asked to run again later", retry: .after(later.delay))
            return fields.merging(["postponed": .bool(true)]) { $1 }
        } catch { return end(Task.isCancelled ? "cancelled" : "failed", "\(error)") }
    }

    /// Logs `text` unless it repeats the previous message.
    private func logOnce(_ text: String) {
        // Messages that differ only in the node's address end alike.
        let gist = String(text.suffix(30))
        guard gist != lastLogged else { return }
        lastLogged = gist
        write(text)
    }

    private func write(_ text: String) {
        try? FileHandle.standardError.write(contentsOf: Data("rota worker: \(text)\n".utf8))
    }
}
