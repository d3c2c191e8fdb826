import LogFixtures
import LogSink
import TestSupport
import Testing
import Vocabulary

/// Guards against a short log that reads otherwise than a long one, or has a line twice.
@Suite struct `A log that is stored whole` {
    private let folder: TemporaryFolder
    private let job = UID("a1")

    init() throws { folder = try TemporaryFolder() }

    /// A log with both streams, bytes that are not UTF-8, and no newline after its seventh line.
    private func log(_ name: String, lines: Int, limit: Int = 10_000) -> WholeLog {
        var batch = LogBatch()
        for number in 0..<lines {
            let stream: LogStream = number.isMultiple(of: 3) ? .err : .out
            let text: [UInt8] = [0xFF] + Array("\(number)".utf8)
            batch.append(
                LogLine(
                    stream: stream,
                    at: Instant(unixSeconds: Int64(number)),
                    text: text,
                    isOpen: number == 6
                )
            )
        }
        return WholeLog(batch, of: RunID(name), job: job, keep: .of(bytes: limit))
    }

    @Test(arguments: BackEnd.allCases)
    func `reads as one that was written in steps`(_ backEnd: BackEnd) async throws {
        let sink = try backEnd.make(in: folder)
        var logs = [0, 1, 7, 900].flatMap { lines in
            [0, 64, 10_000].map { log("R\(lines)-\($0)", lines: lines, limit: $0) }
        }
        logs[4].facts.results = ["rows": "2"]  // Any one log with facts will do.
        try await sink.add(logs)
        for log in logs {
            let twin = RunID("T\(log.run)")
            try await sink.open(twin, job: job, keep: log.keep)
            _ = try await sink.append(log.lines, to: twin)
            try await sink.close(twin)
            let pages = try await sink.firstPages(of: [log.run, twin], limit: 1 << 20)
            #expect(pages.count == 2 && pages[log.run]?.value == pages[twin]?.value)
            #expect(try await sink.facts(of: log.run) == log.facts)
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `has each line once, whatever was there before`(_ backEnd: BackEnd) async throws {
        let sink = try backEnd.make(in: folder)
        let logs = ["begun", "new"].map { log($0, lines: 5) }
        try await sink.open(logs[0].run, job: job, keep: logs[0].keep)
        _ = try await sink.append(log("begun", lines: 2).lines, to: logs[0].run)
        for _ in 1...2 {
            try await sink.add(logs)
            for log in logs {
                let page = try await sink.read(log.run, from: 0, limit: 1_000)
                #expect(WholeLog(page, of: log.run, job: job, keep: log.keep) == log)
            }
        }
    }

    @Test(arguments: BackEnd.allCases)
    func `is pruned by count, age and total size`(_ backEnd: BackEnd) async throws {
        let clock = TestClock()
        let sink = try backEnd.make(in: folder, clock: clock)
        var logs = (1...6).map { log("R\($0)", lines: 1) }
        // The newest log's limits apply to the job. Of six logs, the count limit leaves five, the
        // total size three, and the age none; `prune` counts those that it has removed.
        logs[5].keep.runs = 5
        logs[5].keep.age = .seconds(60)
        try await sink.add(logs)
        var policy = LogRetention(
            age: .seconds(999),
            runsPerJob: 99,
            totalBytes: 999,
            now: clock.now
        )
        #expect(try await sink.prune(policy).count == 1)
        policy.totalBytes = Int64(3 * logs[0].lines.size)
        #expect(try await sink.prune(policy).count == 2)
        policy.now = clock.now.advanced(by: .seconds(61))
        #expect(try await sink.prune(policy).count == 3)
    }

    @Test(arguments: [0, 1, 30, 100, 5_000, 1 << 20])
    func `has the same first page whether it is read alone or with others`(limit: Int) async throws
    {
        let logs = [0, 1, 99, 3_000].flatMap { lines in
            [0, 64, 4_096, 1 << 20].map { log("R\(lines)-\($0)", lines: lines, limit: $0) }
        }
        try await BackEnd.sqlite.make(in: folder).add(logs)
        let reader = SQLiteLogReader(path: folder.path + "/logs.db")
        let pages = try await reader.firstPages(of: logs.map(\.run), limit: limit)
        for log in logs {
            let alone = try await reader.read(log.run, from: 0, limit: limit)
            #expect(pages[log.run]?.value == alone.value, "\(log.run)")
        }
    }

    @Test func `is copied whole only if nothing of it is missing`() async throws {
        let logs = [log("all", lines: 7), log("cut", lines: 99, limit: 64), log("long", lines: 99)]
        try await BackEnd.sqlite.make(in: folder).add(logs)
        let pages = try await SQLiteLogReader(path: folder.path + "/logs.db").firstPages(
            of: [RunID("none")] + logs.map(\.run),
            limit: 100
        )
        // `none` has no page, `cut` exceeded its size limit, and `long` does not fit in its page.
        #expect(pages.count == 3)
        #expect(
            pages.compactMap { WholeLog($1, of: $0, job: job, keep: logs[0].keep) } == [logs[0]]
        )
    }

    @Test func `is stored with its origin, even if its copy has been begun`() async throws {
        let sink = try SQLiteLogSink(path: folder.path + "/copies.db", holdsCopies: true)
        let logs = [log("new", lines: 2), log("begun", lines: 2)]
        try await sink.open(logs[1].run, job: job, keep: logs[1].keep)
        try await sink.add(logs, from: NodeName("n1"))
        #expect(try await sink.storedLengths(of: logs.map(\.run)).count == 2)
        #expect(try await sink.origins() == [NodeName("n1")])
        #expect(try await sink.runsWithoutOrigin(limit: 9).isEmpty)
    }

    @Test func `is transferred with its exact bytes and its limits`() throws {
        var sent = log("R", lines: 9, limit: 77)
        sent.keep.age = .seconds(90)
        let taken = try #require(WholeLog(sent.value))
        #expect(taken.run == sent.run && taken.job == job && taken.lines == sent.lines)
        #expect(taken.keep.logBytes == 77 && taken.keep.age == .seconds(90))
    }

    /// A range is encoded as its stream, its time and its bytes in base64.
    @Test(
        arguments: [
            // These have no bytes, an unknown stream, a time out of range, and invalid base64.
            ["out", 0], ["in", 0, "YQ=="], ["out", .integer(.max), "YQ=="], ["out", 0, "?"],
        ] as [Value]
    )
    func `is refused with an impossible range`(stretch: Value) {
        // The fields are the run, the job, the size limit, the age limit and the ranges.
        #expect(WholeLog(["R", "J", 1, 1, [["out", 0, "YQ=="]]]) != nil)
        #expect(WholeLog(["R", "J", 1, 1, [stretch]]) == nil)
    }
}
