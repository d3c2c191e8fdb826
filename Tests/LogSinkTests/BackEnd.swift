// Every back end of the log, so that one suite runs over all of them.

import Foundation
import LogFixtures
import LogSink
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// A back end under test, with a clock that tests advance.
enum BackEnd: Sendable {
    case memory
    case sqlite
    case postgres

    /// Those that store anything.
    static let real: [Self] = [.sqlite, .postgres]
    static let allCases: [Self] = [.memory] + real

    func make(in folder: TemporaryFolder, clock: TestClock = TestClock()) throws -> any LogSink {
        switch self {
        case .memory: InMemoryLogSink { clock.now }
        case .sqlite: try SQLiteLogSink(path: folder.path + "/logs.db") { clock.now }
        case .postgres: try PostgresLogSink(url: PostgresServer.freshURL(), clock: { clock.now })
        }
    }
}

final class TestClock: Sendable {
    private let time = Mutex(Instant(unixSeconds: 1_000_000))

    var now: Instant { time.withLock { $0 } }

    func advance(by duration: Duration) {
        time.withLock { $0 = $0.advanced(by: duration) }
    }
}

/// A folder that goes away with the test.
final class TemporaryFolder: Sendable {
    let path: String

    init() throws {
        path = FileManager.default.temporaryDirectory.path + "/rota-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    }

    deinit {
        try? FileManager.default.removeItem(atPath: path)
    }

    /// What the files in it take.
    var bytes: Int {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
        return names.reduce(0) { sum, name in
            let attributes = try? FileManager.default.attributesOfItem(atPath: "\(path)/\(name)")
            return sum + (attributes?[.size] as? Int ?? 0)
        }
    }
}

extension LogSink {
    /// All lines that are kept, page by page.
    func everything(
        of run: RunID,
        pageLimit: Int = 1_000
    ) async throws -> [(offset: Int64, line: LogLine)] {
        var lines: [(offset: Int64, line: LogLine)] = []
        var offset: Int64 = 0
        while true {
            let page = try await read(run, from: offset, limit: pageLimit)
            lines += page.lines
            if page.next >= page.end { return lines }
            offset = page.next
        }
    }
}

/// Alternates two writers of one log; the first has buffered lines whenever it detects the other.
func expectLinesOfBoth(
    _ one: some LogSink,
    _ other: some LogSink,
    in run: RunID,
    of job: UID
) async throws {
    try await one.open(run, job: job, keep: .of(bytes: 4_000))
    var expected: [String] = []
    _ = try await one.append((0..<600).map { .out("filling \($0)") }, to: run)
    for number in 0..<30 {
        // The log is beyond its limit, so a batch that closely follows another is buffered.
        for text in ["one \(number)", "waiting \(number)"] {
            _ = try await one.append([.out(text)], to: run)
        }
        _ = try await other.append([.out("other \(number)")], to: run)
        // A read makes `other` store its buffered line at once.
        _ = try await other.read(run, from: 0, limit: 0)
        expected += ["one \(number)", "waiting \(number)", "other \(number)"]
    }
    try await one.close(run)
    let lines = try await one.everything(of: run).map(\.line.string)
    // Older lines may have been evicted by the size limit, so only the newest are required.
    #expect(Set(expected.suffix(60)).isSubset(of: lines))
}
