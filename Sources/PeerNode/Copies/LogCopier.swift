internal import Documents
internal import HTTPClient
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary

/// Copies new log output to a neighbour once a second, so that it survives the loss of this node.
final class LogCopier: Sendable {
    struct Neighbour: Equatable, Sendable {
        let name: NodeName
        /// The node's HTTP address, as `host:port`.
        let address: String
    }

    private static let interval = Duration.seconds(1)
    /// The page size; it is small because empty lines are about fifty times larger on the wire.
    private static let pageBytes = 32_768
    /// The most pages of one log sent per round, so that it does not starve the others.
    private static let pagesPerRound = 128
    private static let concurrency = 8
    /// The limits for one batch of short logs, by count and by bytes of text.
    private static let batchLogs = 500
    private static let batchBytes: Int64 = 256 << 10
    /// The limits on logs resent after a restart, low enough not to crowd out a neighbour's copies.
    private static let resumeLimits = ClosedLog.Limits(
        age: .seconds(7 * 86_400),
        count: 5_000,
        bytes: 32 << 20
    )

    private let pending = Mutex(PendingCopies())
    private let wakeUps = Mailbox<Void>()
    /// The log retention of each timer run in progress, kept until its log is queued at its end.
    private let timerRunRetention = Mutex<[RunID: Retention]>([:])
    private let isFailing = Mutex(false)
    private let origin: NodeName
    private let logs: any LogReader
    private let client: MemberClient
    private let neighbour: @Sendable () -> Neighbour?
    private let log: DaemonLog

    /// Creates a copier, which is idle until ``run(under:)`` is called.
    ///
    /// `neighbour` returns the node that currently keeps the copies, if there is one.
    init(
        origin: NodeName,
        logs: any LogReader,
        client: MemberClient,
        neighbour: @escaping @Sendable () -> Neighbour?,
        log: DaemonLog
    ) {
        self.origin = origin
        self.logs = logs
        self.client = client
        self.neighbour = neighbour
        self.log = log
    }

    /// Starts tracking a run's log; a timer run rarely has one, so it is copied only after its end.
    func track(_ order: RunOrder) {
        let grant = order.grant
        guard grant.cause.timer == nil else {
            return timerRunRetention.withLock { $0[grant.run] = order.spec.keep }
        }
        add(.init(job: grant.key.job, keep: order.spec.keep), of: grant.run)
    }

    private func add(_ copy: PendingCopies.Copy, of run: RunID) {
        let wasAsleep = pending.withLock { pending in
            pending.add(copy, of: run)
            return !exchange(&pending.isAwake, with: true)
        }
        if wasAsleep { wakeUps.post(()) }
    }

    /// Records that a run has ended, so its log will soon be complete.
    func recordEnd(_ report: RunReport) {
        guard let keep = timerRunRetention.withLock({ $0.removeValue(forKey: report.run) }) else {
            return recordEnd(report.run)
        }
        guard !report.isSilent else { return }
        var copy = PendingCopies.Copy(job: report.key.job, keep: keep, roundsSinceEnd: 0)
        copy.isSuccessfulTimer = report.state.isSuccessful
        add(copy, of: report.run)
    }

    func recordEnd(_ run: RunID) {
        pending.withLock { $0.copies[run]?.roundsSinceEnd = 0 }
    }

    /// Queues the logs that this node's previous process may not have finished copying.
    private func resume() async {
        guard let file = logs as? SQLiteLogReader else { return }
        do throws(LogError) {
            for closed in try await file.lastClosed(Self.resumeLimits, at: SystemClock.wall) {
                add(.init(job: closed.job, keep: closed.keep), of: closed.run)
                recordEnd(closed.run)
            }
        } catch {
            log.warning("copies.not-resumed", ["error": "\(error)"])
        }
    }

    /// Copies until the task is cancelled.
    func run(under monitor: ActivityMonitor) async {
        await resume()
        for await _ in wakeUps {
            repeat {
                guard await Task.pause(for: Self.interval) else { return }
                await monitor.attempt(.logCopies) {
                    if let neighbour = neighbour() { await copyRound(to: neighbour) }
                }
            } while pending.withLock({ $0.staysAwake() })
        }
    }

    /// Copies the remaining output, taking about `limit` at most.
    ///
    /// This may overlap with a round of ``run(under:)``; a neighbour stores each line only once.
    func finish(within limit: Duration) async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.runFinalRounds() }
            group.addTask { await Task.pause(for: limit) }
            await group.next()
            group.cancelAll()
        }
        let left = await countUncopied()
        if left > 0, neighbour() != nil { log.warning("copies.unfinished", ["logs": "\(left)"]) }
    }

    private func countUncopied() async -> Int {
        let runs = pending.withLock { Array($0.copies.keys) }
        guard !runs.isEmpty else { return 0 }
        let lengths = await ifSuccessful { try await logs.lengths(of: runs) }
        return lengths.map { logsWithNewOutput(by: $0).count } ?? runs.count
    }

    private func runFinalRounds() async {
        while !Task.isCancelled, let neighbour = neighbour() {
            await copyRound(to: neighbour)
            if await countUncopied() == 0 { return }
            await Task.pause(for: .milliseconds(200))
        }
    }

    /// Copies all output added since the last round; the round ends if the neighbour is silent.
    func copyRound(to neighbour: Neighbour) async {
        let due = pending.withLock { $0.beginRound(to: neighbour.name) }
        let refused = pending.withLock { exchange(&$0.refused, with: 0) }
        if refused > 0 { log.warning("copies.queue-full", ["logs": "\(refused)"]) }
        guard !due.isEmpty,
            let lengths = await ifSuccessful({ try await logs.lengths(of: Array(due.keys)) }),
            await copyShortLogs(among: due, lengths, to: neighbour)
        else { return }
        var rest = logsWithNewOutput(by: lengths)[...]
        await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<Self.concurrency {
                guard let (run, copy) = rest.popFirst() else { break }
                group.addTask { await self.copy(run, copy, to: neighbour) }
            }
            while let didRespond = await group.next() {
                if !didRespond { rest = [] }  // Start no more copies in this round.
                guard let (run, copy) = rest.popFirst() else { continue }
                group.addTask { await self.copy(run, copy, to: neighbour) }
            }
        }
    }

    /// Sends the complete, short logs in batches, and returns whether the neighbour responded.
    ///
    /// If it refuses a batch, as releases before 0.3.0 do, those logs are sent individually.
    private func copyShortLogs(
        among due: [RunID: PendingCopies.Copy],
        _ lengths: [RunID: LogLength],
        to neighbour: Neighbour
    ) async -> Bool {
        var rest = lengths.filter { run, length in
            length.isComplete && length.end > 0 && length.end <= WholeLog.byteLimit
                && due[run]?.offset == 0
        }.sorted { $0.key < $1.key }[...]
        while !rest.isEmpty {
            var runs: [RunID] = []
            var bytes: Int64 = 0
            while runs.count < Self.batchLogs, bytes < Self.batchBytes, let next = rest.popFirst() {
                runs.append(next.key)
                bytes += next.value.end
            }
            let pages = await ifSuccessful {
                try await logs.firstPages(of: runs, limit: WholeLog.byteLimit)
            }
            let batch = runs.compactMap { run -> WholeLog? in
                guard let page = pages?[run], let copy = due[run] else { return nil }
                return WholeLog(page, of: run, job: copy.job, keep: copy.keep)
            }
            guard !batch.isEmpty else { continue }
            let body: Value = [
                "logs": .array(batch.map(\.value)), "origin": .string(origin.text),
                "runs": .array(batch.map { .of($0.keep.runs) }),
                "failed": .array(batch.map { .bool($0.hasFailed) }),
            ]
            guard let response = await post(body, at: "/v1/copies", to: neighbour) else {
                return false
            }
            guard response.status == 200 else { break }
            logChange(of: neighbour, failure: nil)
            pending.withLock { for log in batch { $0.copies[log.run] = nil } }
        }
        return true
    }

    /// Returns the logs whose output or end the neighbour still lacks, and stops tracking those
    /// that ended empty.
    private func logsWithNewOutput(by lengths: [RunID: LogLength]) -> [(RunID, PendingCopies.Copy)]
    {
        pending.withLock(\.copies).compactMap { run, copy in
            guard let length = lengths[run] else { return nil }
            if length.isComplete, length.end == 0 {
                // Nothing was printed, so nothing is lost: most short runs cost no request.
                pending.withLock { $0.copies[run] = nil }
                return nil
            }
            return length.end > copy.offset || length.isComplete ? (run, copy) : nil
        }
    }

    /// Sends one log's new output, and returns whether the neighbour responded.
    private func copy(
        _ run: RunID,
        _ copy: PendingCopies.Copy,
        to neighbour: Neighbour
    ) async -> Bool {
        let target = "/v1/copies/\(PercentCoding.encode(run.text))"
        let settings = """
            bytes=\(max(0, copy.keep.logBytes))&age=\(max(0, copy.keep.age.components.seconds))\
            &job=\(PercentCoding.encode(copy.job.text))
            """
        var offset = copy.offset
        for _ in 0..<Self.pagesPerRound {
            let page = await ifSuccessful {
                try await logs.read(run, from: offset, limit: Self.pageBytes)
            }
            guard let page, page.next > offset || page.isComplete else { break }
            let path = "\(target)?from=\(offset)&\(settings)"
            let body = page.value.with([
                "origin": .string(origin.text), "runs": .of(copy.keep.runs),
            ])
            guard let reply = await post(body, at: path, to: neighbour) else { return false }
            let value = reply.status == 200 ? JSON.parseIfValid(reply.body) : nil
            guard let end = value?["end"]?.integer, end >= 0 else {
                logChange(of: neighbour, failure: "HTTP \(reply.status)")
                break
            }
            logChange(of: neighbour, failure: nil)
            let isDone = page.isComplete && end >= page.end
            pending.withLock {
                if isDone { $0.copies[run] = nil } else { $0.copies[run]?.offset = end }
            }
            if isDone || end == offset { break }  // With the same end, the neighbour took nothing.
            offset = end
        }
        return true
    }

    private func post(
        _ body: Value,
        at path: String,
        to neighbour: Neighbour
    ) async -> HTTPClientResponse? {
        let address = neighbour.address
        let response = await ifSuccessful {
            try await client.send("POST", path, to: address, body: body, within: .seconds(5))
        }
        if response == nil { logChange(of: neighbour, failure: "nothing") }
        return response
    }

    /// Logs when a neighbour begins to fail or accepts copies again; a `nil` failure is a success.
    private func logChange(of neighbour: Neighbour, failure: String?) {
        let fails = failure != nil
        guard isFailing.withLock({ exchange(&$0, with: fails) }) != fails else { return }
        if let failure {
            log.warning("copies.refused", ["by": neighbour.name.text, "answer": failure])
        } else {
            log.info("copies.taken", ["by": neighbour.name.text])
        }
    }
}
