// Time-limited log reads for responses about many runs, which one slow node must not delay.

package import API
package import LogSink
package import Vocabulary
internal import Platform

/// The last lines of a log.
package struct LogTail: Sendable {
    package var lines: [(offset: Int64, line: LogLine)] = []
    /// Whether `lines` is the run's entire output.
    package var isWhole = true
}

extension LogProxy {
    private static let timeout = Duration.seconds(5)

    /// Searches the log of `run`; `nil` if it cannot be read within 5 s.
    package func hits(of search: LogSearchOptions, in run: RunRecord) async -> LogHitsView? {
        guard !run.values.isMarkedOutcome else { return LogHitsView() }
        return await Self.withTimeout {
            await locator.tryRead(at: run, ifEmpty: LogHitsView()) {
                try await $0.search(run.id, search)
            }
        }
    }

    /// The lines in about the last `bytes` of a log; `nil` if they cannot be read within 5 s.
    package func tail(of run: RunRecord, bytes: Int) async -> LogTail? {
        guard !run.values.isMarkedOutcome else { return LogTail() }
        return await Self.withTimeout {
            await locator.tryRead(at: run, ifEmpty: LogTail()) {
                try await $0.tail(of: run.id, bytes: bytes)
            }
        }
    }

    /// The lines in at most about the first `bytes` of a log; `nil` if not read within 5 s.
    package func firstLines(
        of run: RunRecord,
        bytes: Int
    ) async -> [(offset: Int64, line: LogLine)]? {
        await Self.withTimeout {
            await locator.tryRead(at: run, ifEmpty: []) {
                try await $0.fetchPage(run.id, from: 0, limit: bytes).lines
            }
        }
    }

    /// The last log line of each of `runs` that has one and whose node responds within 5 s.
    package func lastLines(of runs: some Sequence<RunRecord>) async -> [RunID: String] {
        await runs.concurrentResults { run in await Self.withTimeout { await lastLine(of: run) } }
    }

    private static func withTimeout<Answer: Sendable>(
        _ read: @escaping @Sendable () async -> Answer?
    ) async -> Answer? {
        await withTaskGroup(of: Answer?.self) { group in
            group.addTask { await read() }
            group.addTask {
                await Task.pause(for: timeout)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }
}

extension RemoteLog {
    fileprivate func tail(of run: RunID, bytes: Int) async throws(LogError) -> LogTail {
        let first = try await head(of: run)
        let start = max(0, first.end - Int64(bytes))
        var tail = LogTail()
        tail.isWhole = start == 0 && first.missing.isEmpty && (first.isComplete || location == .own)
        var offset = start
        while offset < first.end {
            let page = try await fetchPage(run, from: offset, limit: bytes)
            guard page.next > offset else { break }
            tail.lines += page.lines
            offset = page.next
        }
        // The first line may be partial.
        if start > 0 { tail.lines = Array(tail.lines.dropFirst()) }
        return tail
    }
}

extension Sequence<RunRecord> {
    /// Calls `read` for all runs at once, and returns the results that are not `nil`.
    package func concurrentResults<Output: Sendable>(
        _ read: @escaping @Sendable (RunRecord) async -> Output?
    ) async -> [RunID: Output] {
        await withTaskGroup(of: (RunID, Output?).self) { group in
            for run in self { group.addTask { (run.id, await read(run)) } }
            var results: [RunID: Output] = [:]
            for await (id, result) in group { results[id] = result }
            return results
        }
    }
}
