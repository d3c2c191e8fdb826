// Hands the output of this node's runs to one neighbour, so that it is not lost with this node.

internal import Documents
internal import HTTPClient
internal import HTTPService
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary

/// Copies logs to a neighbour, once a second, only what grew, and short ones together.
final class LogCopier: Sendable {
    /// A node that copies can be handed to.
    struct Neighbour: Equatable, Sendable {
        let name: NodeName
        /// Where it serves HTTP, `host:port`.
        let address: String
    }

    private static let interval = Duration.seconds(1)
    /// A page of empty lines is some fifty times as long on the wire.
    private static let pageBytes = 32_768
    /// How much of one log goes in one turn, so that others get theirs.
    private static let pagesPerTurn = 128
    private static let parallel = 8
    /// A request with short logs is full with so many, or with so many bytes of text.
    private static let batchLogs = 500
    private static let batchBytes: Int64 = 256 << 10
    /// What is offered again after a start: some seconds of a burst, and little of the room that a
    /// neighbour has for copies.
    private static let resumed = ClosedLog.Reach(
        age: .seconds(LogCopies.ageInSeconds),
        count: 5_000,
        bytes: 32 << 20
    )

    private let list = Mutex(PendingCopies())
    private let bell = Mailbox<Void>()
    private let timerRuns = Mutex<[RunID: Retention]>([:])
    private let isFailing = Mutex(false)
    private let logs: any LogReader
    private let client: MemberClient
    private let neighbour: @Sendable () -> Neighbour?
    private let log: DaemonLog

    /// Nothing is copied before ``run(under:)``.
    ///
    /// `neighbour`: Who keeps its copies now, if anybody does.
    init(
        logs: any LogReader,
        client: MemberClient,
        neighbour: @escaping @Sendable () -> Neighbour?,
        log: DaemonLog
    ) {
        self.logs = logs
        self.client = client
        self.neighbour = neighbour
        self.log = log
    }

    /// Most runs of timers have no log, so theirs are copied only once they have ended with one.
    func track(_ order: RunOrder) {
        let grant = order.grant
        guard grant.cause.timer == nil else {
            return timerRuns.withLock { $0[grant.run] = order.spec.keep }
        }
        add(grant.run, job: grant.key.job, keep: order.spec.keep)
    }

    private func add(_ run: RunID, job: UID, keep: Retention) {
        let wasAsleep = list.withLock { list in
            list.add(run, job: job, keep: keep)
            return !exchange(&list.isAwake, with: true)
        }
        if wasAsleep { bell.post(()) }
    }

    /// Its log will be complete soon.
    func ended(_ report: RunReport) {
        if let keep = timerRuns.withLock({ $0.removeValue(forKey: report.run) }) {
            guard !report.isSilent else { return }
            add(report.run, job: report.key.job, keep: keep)
        }
        ended(report.run)
    }

    func ended(_ run: RunID) {
        list.withLock { $0.ended(run) }
    }

    /// Takes up the logs that this node's former life may not have copied to their end.
    private func resume() async {
        guard let file = logs as? SQLiteLogReader else { return }
        do throws(LogError) {
            for closed in try await file.lastClosed(Self.resumed, at: SystemClock.wall) {
                add(closed.run, job: closed.job, keep: closed.keep)
                ended(closed.run)
            }
        } catch {
            log.warning("copies.not-resumed", ["error": "\(error)"])
        }
    }

    /// Copies until the task is cancelled.
    func run(under monitor: ActivityMonitor) async {
        await resume()
        for await _ in bell {
            repeat {
                guard await Task.pause(for: Self.interval) else { return }
                await monitor.attempt("log-copies", isSlow: true) {
                    if let neighbour = neighbour() { await turn(to: neighbour) }
                }
            } while list.withLock({ $0.staysAwake() })
        }
    }

    /// Hands over what is left, for about `limit` at most.
    ///
    /// It may meet a turn of ``run(under:)``; a neighbour takes each line once.
    func finish(within limit: Duration) async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.takeLastTurns() }
            group.addTask { await Task.pause(for: limit) }
            await group.next()
            group.cancelAll()
        }
        let left = await countUncopied()
        if left > 0, neighbour() != nil { log.warning("copies.unfinished", ["logs": "\(left)"]) }
    }

    private func countUncopied() async -> Int {
        let runs = list.withLock { Array($0.copies.keys) }
        guard !runs.isEmpty, let stands = await ifSuccessful({ try await logs.stands(of: runs) })
        else {
            return runs.count
        }
        return grown(by: stands).count
    }

    private func takeLastTurns() async {
        while !Task.isCancelled, let neighbour = neighbour() {
            await turn(to: neighbour)
            if await countUncopied() == 0 { return }
            await Task.pause(for: .milliseconds(200))
        }
    }

    /// Hands over what grew of all logs since the last turn; a neighbour that does not answer is
    /// left alone until the next one.
    func turn(to neighbour: Neighbour) async {
        let due = list.withLock { $0.turn(to: neighbour.name) }
        guard !due.isEmpty,
            let stands = await ifSuccessful({ try await logs.stands(of: Array(due.keys)) }),
            await copyShortLogs(among: due, stands, to: neighbour)
        else { return }
        var rest = grown(by: stands)[...]
        await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<Self.parallel {
                guard let (run, copy) = rest.popFirst() else { break }
                group.addTask { await self.copy(run, copy, to: neighbour) }
            }
            while let isAnswered = await group.next() {
                if !isAnswered { rest = [] }
                guard let (run, copy) = rest.popFirst() else { continue }
                group.addTask { await self.copy(run, copy, to: neighbour) }
            }
        }
    }

    /// Hands over the logs that are complete and short; answers whether the neighbour answers.
    ///
    /// Those that it refuses, as releases before 0.3.0 do, are left to go one by one.
    private func copyShortLogs(
        among due: [RunID: PendingCopies.Copy],
        _ stands: [RunID: LogLength],
        to neighbour: Neighbour
    ) async -> Bool {
        var rest = stands.filter { run, stand in
            stand.isComplete && stand.end > 0 && stand.end <= WholeLog.byteLimit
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
            let body: Value = ["logs": .array(batch.map(\.value))]
            guard let answer = await post(body, at: "/v1/copies", to: neighbour) else {
                return false
            }
            guard answer.status == 200 else { break }
            record(nil, neighbour)
            list.withLock { for log in batch { $0.done(log.run) } }
        }
        return true
    }

    /// The logs that have something the neighbour does not.
    private func grown(by stands: [RunID: LogLength]) -> [(RunID, PendingCopies.Copy)] {
        list.withLock(\.copies).compactMap { run, copy in
            guard let stand = stands[run] else { return nil }
            if stand.isComplete, stand.end == 0 {
                // Nothing was printed, so nothing is lost: most short runs cost no request.
                list.withLock { $0.done(run) }
                return nil
            }
            return stand.end > copy.offset || stand.isComplete ? (run, copy) : nil
        }
    }

    /// Hands over what grew of one log; answers whether the neighbour answers.
    private func copy(
        _ run: RunID,
        _ copy: PendingCopies.Copy,
        to neighbour: Neighbour
    ) async -> Bool {
        var offset = copy.offset
        for _ in 0..<Self.pagesPerTurn {
            guard
                let page = await ifSuccessful({
                    try await logs.read(run, from: offset, limit: Self.pageBytes)
                }),
                page.next > offset || page.isComplete
            else { return true }
            switch await send(page, from: offset, of: run, copy, to: neighbour) {
            case .nothing: return false
            case .refusal: return true
            case .end(let end):
                if page.isComplete, end >= page.end {
                    list.withLock { $0.done(run) }
                    return true
                }
                list.withLock { $0.reached(end, of: run) }
                guard end != offset else { return true }
                offset = end
            }
        }
        return true
    }

    private enum Answer {
        /// The neighbour's copy ends there.
        case end(Int64)
        case refusal
        case nothing
    }

    private func send(
        _ page: LogPage,
        from offset: Int64,
        of run: RunID,
        _ copy: PendingCopies.Copy,
        to neighbour: Neighbour
    ) async -> Answer {
        let keep = copy.keep
        let query = """
            from=\(offset)&bytes=\(max(0, keep.logBytes))\
            &age=\(max(0, keep.age.components.seconds))\
            &job=\(PercentCoding.encode(copy.job.text))
            """
        let path = "/v1/copies/\(PercentCoding.encode(run.text))?\(query)"
        guard let answer = await post(page.value, at: path, to: neighbour) else { return .nothing }
        let value = answer.status == 200 ? JSON.parseIfValid(answer.body) : nil
        guard let end = value?["end"]?.integer, end >= 0 else {
            record("HTTP \(answer.status)", neighbour)
            return .refusal
        }
        record(nil, neighbour)
        return .end(end)
    }

    private func post(_ body: Value, at path: String, to neighbour: Neighbour) async -> HTTPAnswer?
    {
        let answer = await ifSuccessful {
            try await client.send(
                "POST",
                path,
                to: neighbour.address,
                body: body,
                within: .seconds(5)
            )
        }
        if answer == nil { record("nothing", neighbour) }
        return answer
    }

    /// Tells when a neighbour begins to fail, and when it takes copies again.
    private func record(_ failure: String?, _ neighbour: Neighbour) {
        let isNews = isFailing.withLock { isFailing in
            defer { isFailing = failure != nil }
            return isFailing != (failure != nil)
        }
        guard isNews else { return }
        if let failure {
            log.warning("copies.refused", ["by": neighbour.name.text, "answer": failure])
        } else {
            log.info("copies.taken", ["by": neighbour.name.text])
        }
    }
}
