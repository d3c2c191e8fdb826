// How a node hands copies of its logs to a neighbour, and what the neighbour keeps.

import LogFixtures
import Documents
import Foundation
import HTTPService
import LockLease
import LogSink
import MemberAPI
import Platform
import Runner
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite(.tags(.integration)) struct LogCopierTests {
    private let reader = CountingReader()

    private func copier(beside neighbour: LogCopier.Neighbour? = nil) -> LogCopier {
        LogCopier(
            origin: NodeName("n1"),
            logs: reader,
            client: MemberClient { "" },
            neighbour: { neighbour },
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
    }

    private func neighbour(at port: Int) -> LogCopier.Neighbour {
        LogCopier.Neighbour(name: NodeName("n2"), address: "127.0.0.1:\(port)")
    }

    /// Makes `count` runs with a line of output each, and has `copier` track them.
    ///
    /// A line is two bytes with its newline, so a neighbour that has it all answers `"end": 2`.
    private func trackRuns(_ count: Int, for copier: LogCopier) async throws -> [RunOrder] {
        var orders: [RunOrder] = []
        for _ in 0..<count {
            let order = RunOrder.shell("true") { $0.keep.age = .seconds(90) }
            let run = order.grant.run
            try await reader.logs.open(run, job: order.grant.key.job, keep: order.spec.keep)
            _ = try await reader.logs.append(
                [LogLine(stream: .out, at: .epoch, text: [0x61])],
                to: run
            )
            copier.track(order)
            orders.append(order)
        }
        return orders
    }

    @Test func `a neighbour that does not respond is not asked again in this round`() async throws {
        let copier = copier()
        _ = try await trackRuns(40, for: copier)
        // Nobody listens there.
        await copier.copyRound(to: neighbour(at: 1))
        #expect(reader.reads <= 8)  // The copier sends up to eight logs concurrently.
    }

    @Test func `only logs that grew are read, and the job's age limit goes with them`()
        async throws
    {
        let queries = Mutex<[String]>([])
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            queries.withLock { $0.append(request.parameter("age") ?? "") }
            let page = (try? JSON.parse(request.body)).flatMap { LogPage($0) }
            return .json(["end": .integer(page?.end ?? -1)])
        }
        let copier = copier()
        let orders = try await trackRuns(40, for: copier)
        await copier.copyRound(to: neighbour(at: server.port))
        #expect(queries.withLock { $0 } == Array(repeating: "90", count: 40))
        let before = reader.reads
        await copier.copyRound(to: neighbour(at: server.port))
        #expect(reader.reads == before)
        let more = LogLine(stream: .out, at: .epoch, text: [0x62])
        _ = try await reader.logs.append([more], to: orders[7].grant.run)
        try await reader.logs.close(orders[9].grant.run)
        await copier.copyRound(to: neighbour(at: server.port))
        // Only the log that grew and the one that was closed are sent again.
        #expect(queries.withLock { $0.count } == 42)
        // What grew is read once more, to see that there is no more of it.
        #expect(reader.reads <= before + 3)
        server.stop()
    }

    /// `expected` has the number of logs in each request's batch; 0 is a log that is sent alone.
    ///
    /// A batch holds at most 500 logs.
    @Test(arguments: [(501, true, [500, 1]), (3, false, [3, 0, 0, 0])])
    func `short logs are batched, but sent one by one to an older release`(
        count: Int,
        takesBatches: Bool,
        expected: [Int]
    ) async throws {
        let sizes = Mutex<[Int]>([])
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            let logs = ((try? JSON.parse(request.body))?.items("logs") ?? []).compactMap {
                WholeLog($0)
            }
            sizes.withLock { $0.append(logs.count) }
            // An older release answers a batch with 404, and accepts logs that are sent alone.
            return takesBatches || logs.isEmpty
                ? .json(["end": 2]) : HTTPResponse(status: 404, headers: [], body: .bytes([]))
        }
        let copier = copier()
        for order in try await trackRuns(count, for: copier) {
            try await reader.logs.close(order.grant.run)
        }
        // Nobody listens there, so all are left for the next turn.
        await copier.copyRound(to: neighbour(at: 1))
        for _ in 1...2 { await copier.copyRound(to: neighbour(at: server.port)) }
        #expect(sizes.withLock { $0 } == expected)
        server.stop()
    }

    @Test func `a node that stops asks its neighbour again, and waits for no missing log`()
        async throws
    {
        let requests = Atomic(0)
        let server = try HTTPServer(settings: HTTPServerSettings()) { _ in
            requests.add(1, ordering: .relaxed).newValue > 2
                ? .json(["end": 2]) : HTTPResponse(status: 503, headers: [], body: .bytes([]))
        }
        let copier = copier(beside: neighbour(at: server.port))
        try await reader.logs.close(trackRuns(1, for: copier)[0].grant.run)
        // This run has no log.
        copier.track(.shell("true"))
        await copier.finish(within: .seconds(600))
        let count = requests.load(ordering: .relaxed)
        #expect(count == 3)  // Two requests get 503, and the third succeeds.
        server.stop()
    }

    @Test
    func `a burst copies the logs that their job keeps, and those of failed and open runs`()
        async throws
    {
        let folder = try TestFolder()
        let own = try SQLiteLogSink(path: folder.path("logs.db"))
        let keep = modified(Retention()) { $0.runs = 5 }
        let runs = (10_000..<10_100).map { RunID("R\($0)") }
        let (failed, open) = (runs[1], runs[2])
        let logs = runs.map { run in
            let job = UID(run == runs[0] ? "quiet" : "busy")
            return modified(WholeLog(LogBatch(), of: run, job: job, keep: keep)) {
                $0.hasFailed = run == failed
            }
        }
        var pending = PendingCopies()
        for log in logs {
            var copy = PendingCopies.Copy(job: log.job, keep: keep)
            copy.roundsSinceEnd = log.run == open ? nil : 0
            copy.isSuccessfulTimer = ![failed, open].contains(log.run)
            pending.add(copy, of: log.run)
        }
        let sent = Set(pending.beginRound(to: NodeName("n2")).keys)
        try await own.add(logs)
        // Of the 100 logs, the quiet job's, the failed one and the busy job's newest five stay.
        #expect(try await own.prune(NodeRetention().policy(at: SystemClock.wall)).count == 93)
        let kept = try await own.storedLengths(of: runs).keys
        #expect(sent == Set(kept).union([open]))
        withExtendedLifetime(folder) {}
    }

    @Test func `a burst between two rounds leaves room for the logs of failed timers`() async throws
    {
        let copier = copier()
        func end(_ state: RunState) -> RunID {
            let order = RunOrder.order(
                .shell(ShellTask(command: "true")),
                cause: .timer(TimerKey("a"))
            ) {
                $0.keep.runs = 100_000
            }
            copier.track(order)
            copier.recordEnd(RunReport(order.grant, state, nil, .unexplained))
            return order.grant.run
        }
        // Successful timers may fill only part of the limit, so the later failure still fits.
        let first = end(.failed)
        for _ in 0..<PendingCopies.limit { _ = end(.succeeded) }
        let failed = [first, end(.failed)]
        for run in failed {
            try await reader.logs.open(run, job: UID("job"), keep: Retention())
            _ = try await reader.logs.append(
                [LogLine(stream: .out, at: .epoch, text: [97])],
                to: run
            )
        }
        let paths = Mutex<[String]>([])
        let server = try HTTPServer(settings: HTTPServerSettings()) { request in
            paths.withLock { $0.append(request.path) }
            return .json(["end": 2])
        }
        await copier.copyRound(to: neighbour(at: server.port))
        for run in failed { #expect(paths.withLock { $0.contains { $0.contains(run.text) } }) }
        server.stop()
    }

    @Test func `copies beyond the limit of their origin are not copied again`() async throws {
        let folder = try TestFolder()
        let logCopies = try LogCopies(dataFolder: folder.path(""))
        var keep = Retention()
        keep.runs = 1
        let runs = (0..<LogCopies.margin + 3).map { RunID("R\(10_000 + $0)") }
        try await logCopies.store(
            runs.map { WholeLog(LogBatch(), of: $0, job: UID("a"), keep: keep) }
        )
        // `keep.runs + margin` copies stay, but only `keep.runs` of them are listed as held.
        #expect(try await logCopies.prune(at: SystemClock.wall) == 2)
        #expect(try await logCopies.sink.runsWithoutOrigin(limit: 1) == Array(runs.suffix(1)))
        try await logCopies.sink.setOrigin(NodeName("n1"), of: runs)
        // Without `replacing`, this must leave the recorded origin as it is.
        try await logCopies.sink.setOrigin(nil, of: runs, replacing: false)
        #expect(try await logCopies.sink.origins() == [NodeName("n1")])
        let held = try await logCopies.sink.heldLogs(of: NodeName("n1"), margin: LogCopies.margin)
        #expect(held.map(\.run) == Array(runs.suffix(1)) && held.first?.keep == keep)
        withExtendedLifetime(folder) {}
    }

    @Test func `one tenant's copies do not push out another's`() async throws {
        let folder = try TestFolder()
        let logCopies = try LogCopies(dataFolder: folder.path(""))
        let line = LogLine(stream: .out, at: .epoch, text: [0x61])
        let page = LogPage(
            lines: [(offset: 0, line: line)],
            next: 2,
            end: 2,
            isComplete: true,
            missing: 0..<0
        )
        for (index, job) in ["quiet", "loud", "loud", "loud"].enumerated() {
            _ = try await logCopies.store(
                page,
                from: 0,
                of: RunID("R\(index)"),
                job: UID(job),
                keep: Retention()
            )
        }
        // Each job is its own tenant here, and four bytes hold two of the four logs.
        let removed = try await logCopies.prune(at: SystemClock.wall, totalBytes: 4) { jobs in
            Dictionary(uniqueKeysWithValues: jobs.map { ($0, $0.text) })
        }
        #expect(removed == 2)
        #expect(try await logCopies.reader.read(RunID("R0"), from: 0, limit: 10).end == 2)
        withExtendedLifetime(folder) {}
    }

    @Test func `a restored log stays as long as its job keeps runs`() async throws {
        let folder = try TestFolder()
        let restored = RestoredLogs(path: folder.path("restored.db"))
        try await SQLiteLogSink(path: restored.path).add(
            ["audit", "plain"].map {
                WholeLog(LogBatch(), of: RunID($0), job: UID($0), keep: Retention())
            }
        )
        // `audit` is kept for 365 days, and `plain` for the default of 30.
        for (days, expected) in [(29, ["audit", "plain"]), (31, ["audit"]), (366, [])] {
            try await restored.prune(at: SystemClock.wall.advanced(by: .seconds(days * 86_400))) {
                _ in
                [UID("audit"): .seconds(365 * 86_400)]
            }
            for run in ["audit", "plain"] {
                #expect(await (restored.reader(of: RunID(run)) != nil) == expected.contains(run))
            }
        }
        withExtendedLifetime(folder) {}
    }

    @Test func `a run that printed nothing costs no request`() async throws {
        let asked = Mutex(0)
        let server = try HTTPServer(settings: HTTPServerSettings()) { _ in
            asked.withLock { $0 += 1 }
            return .json(["end": 0])
        }
        let copier = copier()
        let order = RunOrder.shell("true")
        let run = order.grant.run
        try await reader.logs.open(run, job: order.grant.key.job, keep: order.spec.keep)
        copier.track(order)
        await copier.copyRound(to: neighbour(at: server.port))
        try await reader.logs.close(run)
        await copier.copyRound(to: neighbour(at: server.port))
        #expect(asked.withLock { $0 } == 0 && reader.reads == 0)
        server.stop()
    }

    @Test func `a copy is deleted with its job's logs`() async throws {
        let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let logCopies = try LogCopies(dataFolder: folder)
        for (name, seconds) in [("short", 60), ("long", 86_400 * 365)] {
            let page = LogPage(
                lines: [(offset: 0, line: LogLine(stream: .out, at: .epoch, text: [0x61]))],
                next: 2,
                end: 2,
                isComplete: true,
                missing: 0..<0
            )
            var keep = Retention()
            keep.age = .seconds(seconds)
            let run = RunID("01RUN\(name)")
            #expect(
                try await logCopies.store(page, from: 0, of: run, job: UID(name), keep: keep) == 2
            )
        }
        let now = SystemClock.wall
        // `prune` returns how many it removed: `short` after a minute, and `long` after a year.
        #expect(try await logCopies.prune(at: now.advanced(by: .seconds(30))) == 0)
        #expect(try await logCopies.prune(at: now.advanced(by: .seconds(120))) == 1)
        #expect(try await logCopies.prune(at: now.advanced(by: .seconds(86_400 * 364))) == 0)
        #expect(try await logCopies.prune(at: now.advanced(by: .seconds(86_400 * 366))) == 1)
    }

    @Test func `only a missing log is reported as not found`() {
        let run = RunID("01RUN")
        #expect(Problem(LogError.noSuchLog(run)).kind == .notFound)
        for error in [LogError.unavailable("x"), .full("x"), .closed(run), .misconfigured("x")] {
            #expect(Problem(error).kind == .unavailable)
        }
    }
}

/// Counts how often lines are read.
private final class CountingReader: LogReader {
    let logs = InMemoryLogSink()
    private let count = Mutex(0)

    var reads: Int { count.withLock { $0 } }

    func read(
        _ run: RunID,
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> LogPage {
        count.withLock { $0 += 1 }
        return try await logs.read(run, from: offset, limit: limit)
    }

    func lengths(of runs: [RunID]) async throws(LogError) -> [RunID: LogLength] {
        try await logs.lengths(of: runs)
    }

    func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await logs.facts(of: run)
    }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {}
}
