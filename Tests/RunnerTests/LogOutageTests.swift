// Output during an outage of the log store is buffered, retried, and never stored twice.

import Foundation
import LockLease
import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.tags(.integration), .serialized)
struct LogOutageTests {
    private let sink = FlakySink()

    @Test func `a new runner removes its predecessor's report of a failure at once`() throws {
        let former = try RunFixture()
        let file = URL(filePath: RunnerFile.logFailure.path(in: former.folder))
        let folder = file.deletingLastPathComponent()
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try Data("down".utf8).write(to: file)
        let next = try RunFixture(folder: former.folder)
        withExtendedLifetime((former, next)) {
            #expect(!FileManager.default.fileExists(atPath: file.path))
        }
    }

    /// A task that goes on when the file is there.
    private func waiting(for file: String, then rest: String) -> RunOrder {
        .shell("echo before; while [ ! -e \(file) ]; do sleep 0.02; done; \(rest)") { spec in
            spec.keep.logBytes = 8 << 20
        }
    }

    @Test(arguments: [FlakySink.Availability.unavailable, .losingResponses])
    func `output during a store outage is stored once, in order`(
        _ availability: FlakySink.Availability
    ) async throws {
        let fixture = try RunFixture(sink: sink)
        let file = fixture.folder + "/go"
        // The outage begins once the 7 bytes of "before\n" are stored.
        let order = waiting(for: file, then: "seq 1 2000; sleep 0.3; seq 2001 4000")
        await fixture.manager.start(order)
        try await requireEventually {
            (try? await sink.read(order.grant.run, from: 0, limit: 9))?.end == 7
        }
        sink.availability = availability
        try Data().write(to: URL(filePath: file))
        #expect(try await fixture.report(of: order).state == .succeeded)
        try await requireEventually { sink.tries >= 3 }
        #expect(await fixture.manager.hasFailedAppend)
        sink.availability = .working
        let expected = ["out before"] + (1...4_000).map { "out \($0)" }
        #expect(try await fixture.log(of: order) == expected)
    }

    @Test func `excess output keeps its head and tail, and does not block the run`()
        async throws
    {
        sink.availability = .unavailable
        let fixture = try RunFixture(sink: sink)
        let order = RunOrder.shell("seq 1 700000; echo end") { $0.keep.logBytes = 64 << 20 }
        #expect(try await fixture.run(order).state == .succeeded)
        sink.availability = .working
        let lines = try await fixture.log(of: order)
        #expect(lines.prefix(3) == ["out 1", "out 2", "out 3"])
        #expect(lines.suffix(2) == ["out 700000", "out end"])
        let notes = lines.filter { $0.hasPrefix("note ") }
        #expect(notes.count == 1 && notes[0].contains("bytes are missing here"))
        let reportedMissing = notes.first.flatMap { Int($0.split(separator: " ")[1]) }
        // A line counts without its prefix "out " and with its newline; the last one has 4 bytes.
        let kept = lines.filter { $0.hasPrefix("out ") }.reduce(0) { $0 + $1.utf8.count - 3 }
        let printed = (1...700_000).reduce(4) { $0 + "\($1)".utf8.count + 1 }
        #expect(reportedMissing == printed - kept)
    }

    @Test func `a log that cannot be closed is closed later, and its run is kept until then`()
        async throws
    {
        sink.availability = .refusingToClose
        let fixture = try RunFixture(sink: sink)
        let order = RunOrder.shell("echo a")
        #expect(try await fixture.run(order).state == .succeeded)
        try await requireEventually {
            (try? await sink.read(order.grant.run, from: 0, limit: 9))?.end == 2
        }
        #expect(await fixture.manager.isWriting)
        #expect(fixture.journal == [order.grant.run.text])
        sink.availability = .working
        #expect(try await fixture.log(of: order) == ["out a"])
        try await requireEventually { fixture.journal.isEmpty }
    }

    @Test func `a log that a runner reported and did not close is closed by the next`()
        async throws
    {
        sink.availability = .refusingToClose
        let first = try RunFixture(sink: sink)
        let order = RunOrder.shell("echo a")
        _ = try await first.run(order)
        try await requireEventually {
            (try? await sink.read(order.grant.run, from: 0, limit: 9))?.end == 2
        }
        // The first runner keeps retrying at a sink that stays unavailable.
        let second = try RunFixture(sink: sink.logs, folder: first.folder)
        #expect(await second.manager.adoptOrphans() == 0)
        let log = try await second.log(of: order)
        #expect(
            log == ["out a", "note the runner stopped before it had written all of this log"]
        )
        #expect(await second.manager.reported.map(\.report.state) == [.succeeded])
        await second.manager.recorded(order.grant.run)
        try await requireEventually { second.journal.isEmpty }
        // A log that was closed properly gets no such note from the next runner.
        let whole = RunOrder.shell("echo b")
        await second.manager.start(whole)
        #expect(try await second.log(of: whole) == ["out b"])
        let third = try RunFixture(sink: sink.logs, folder: first.folder)
        await third.manager.adoptOrphans()
        try await requireEventually { await !third.manager.isWriting }
        #expect(try await third.log(of: whole) == ["out b"])
    }
}

/// One log and an unavailable sink, with a clock that the test controls.
@Suite struct RunLogTests {
    private let run = RunID("01RUN0000000000000000000A")
    private var now = MonotonicInstant(sinceBoot: .seconds(1))
    private let log = RunLog(job: UID("a1"), keep: Retention())
    private var memoryShare = 1_000
    private let outage = LogError.unavailable("test")

    private mutating func print(_ text: String) {
        log.append(
            Array((text + "\n").utf8),
            from: .out,
            within: memoryShare,
            quietPeriod: .zero,
            at: now,
            .epoch
        )
    }

    /// Opens the log, and stores `text` as its first line.
    private mutating func begin(_ text: String) throws {
        let open = try next()
        log.succeeded(open, end: nil)
        print(text)
        let append = try next()
        log.succeeded(append, end: Int64(text.utf8.count + 1))
    }

    private mutating func next() throws -> RunLog.Work {
        let work = log.next(at: now)
        return try #require(work)
    }

    private func lines(_ work: RunLog.Work?) -> [String]? {
        guard case .append(let batch, at: _) = work else { return nil }
        return batch.lines.map { String(decoding: $0.text, as: UTF8.self) }
    }

    @Test mutating func `retries back off, and each sends the same batch at the same offset`()
        throws
    {
        try begin("first")
        print("second")
        var pauses: [Duration] = []
        for _ in 0..<10 {
            let work = try next()
            // The 6 bytes of "first\n" are stored already.
            guard case .append(_, at: 6) = work else {
                Issue.record("another place")
                return
            }
            #expect(lines(work) == ["second"])
            log.failed(work, outage, at: now, .epoch)
            #expect(log.next(at: now) == nil)
            print("later")
            let due = try #require(log.retryAt)
            pauses.append(now.duration(to: due))
            now = due
        }
        #expect(pauses.first == .milliseconds(100))
        #expect(zip(pauses, pauses.dropFirst()).allSatisfy { $0 <= $1 })
        #expect(pauses.last == .seconds(5))
    }

    @Test mutating func `a log is abandoned a minute after its run, and closed when possible`()
        throws
    {
        try begin("first")
        print("second")
        let end = now
        log.finish(at: now, .epoch)
        while let work = log.next(at: now) {
            log.failed(work, outage, at: now, .epoch)
            now = log.isComplete ? now : try #require(log.retryAt)
        }
        // The first retry after 60 seconds gives up, and retries are up to 5 seconds apart.
        #expect((60...66).contains(end.duration(to: now).components.seconds))
        #expect(log.isAbandoned && log.isComplete && log.lostBytes == 7)
        // The remnant finds the stored end, notes the 7 lost bytes of "second\n", and closes.
        let rest = log.remnant(at: .epoch)
        rest.finish(at: now, .epoch)
        guard let find = rest.next(at: now), case .findEnd = find else {
            Issue.record("find")
            return
        }
        rest.succeeded(find, end: 6)
        let said = rest.next(at: now)
        #expect(
            lines(said) == ["7 bytes are missing here: the log store did not accept them in time"]
        )
        guard let said, case .append(_, at: 6) = said else {
            Issue.record("append")
            return
        }
        rest.succeeded(said, end: 99)  // The new end does not matter here.
        guard case .close = rest.next(at: now) else {
            Issue.record("close")
            return
        }
    }

    @Test mutating func `output that a store has lost is reported, and the log continues`() throws {
        try begin("first")
        print("second")
        let work = try next()
        // The store has only 2 of the 6 bytes that it had accepted.
        log.failed(work, .gap(run, from: 2, to: 6), at: now, .epoch)
        now = try #require(log.retryAt)
        let again = log.next(at: now)
        guard case .append(_, at: 2) = again else {
            Issue.record("place")
            return
        }
        #expect(
            lines(again) == ["4 bytes are missing here: the log store lost them", "second"]
        )
        // The whole log is gone: another one is begun.
        log.failed(try #require(again), .noSuchLog(run), at: now, .epoch)
        now = try #require(log.retryAt)
        let open = try next()
        guard case .open = open else {
            Issue.record("open")
            return
        }
        log.succeeded(open, end: nil)
        let third = log.next(at: now)
        guard case .append(_, at: 0) = third else {
            Issue.record("place")
            return
        }
        #expect(lines(third)?.last == "second")
    }

    @Test mutating func `a log that is gone is not waited for`() throws {
        try begin("first")
        log.finish(at: now, .epoch)
        let close = try next()
        log.failed(close, .noSuchLog(run), at: now, .epoch)
        #expect(log.isComplete && log.lostBytes == 0)
    }

    @Test mutating func `a failing sink does not block the task, but a slow one does`()
        throws
    {
        try begin("first")
        // These 400,000 bytes exceed two batches of 192 KiB, at which the log counts as full.
        for _ in 0..<40 { print(String(repeating: "x", count: 9_999)) }
        // A full log stops the reading of output, which blocks the task.
        #expect(log.isFull && !log.hasCapacity)
        let work = try next()
        log.failed(work, outage, at: now, .epoch)
        for _ in 0..<30 { print(String(repeating: "x", count: 9_999)) }
        #expect(!log.isFull && log.hasCapacity)
        // After a failure, the log keeps only `memoryShare` bytes and the piece being filled.
        #expect(log.collector.pendingBytes <= 20_000)
        // With a larger share it holds more than two batches, and still does not count as full.
        memoryShare = 1 << 20
        for _ in 0..<90 { print(String(repeating: "x", count: 9_999)) }
        #expect(log.collector.pendingBytes > 400_000)
        #expect(!log.isFull && log.hasCapacity)
    }
}

extension RunManager {
    fileprivate var hasFailedAppend: Bool {
        logWriter.health.calls.failureCounts[.storeCall("append")] != nil
    }
}
