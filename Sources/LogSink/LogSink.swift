// The contract of a log store: the output of every run, while it runs and after.

package import Vocabulary

/// Stores the output of runs.
///
/// Offsets count the bytes a run has printed since its start, both streams together in the order
/// they arrived, each line with its newline. They never change, so a link to an offset survives
/// truncation.
///
/// A log keeps its head and its tail, half of its limit each, and reports the range missing between
/// them. The tail is dropped in whole groups of lines, so slightly less than the limit may be kept,
/// never more. The overhead is at most two bytes per line and a few dozen per group.
///
/// One caller's calls on one run take effect in order. A power failure may lose the last few
/// seconds. A process crash loses nothing that was appended, unless the log is over its limit and
/// growing fast: it then loses at most the last 40 ms, most of which the limit would have dropped.
///
/// One process at a time writes a run's log; any number of processes may read it meanwhile.
package protocol LogSink: LogReader {
    /// Whether logs go to a server, where they outlast this host.
    var isShared: Bool { get }
    /// Opens the log of `run`; opening it again changes nothing, even if it is closed.
    ///
    /// `keep` gives the bytes of text to keep (none if 0 or less), and how many logs of `job` to
    /// keep for how long. The count and age given for a job's newest run apply to all its logs.
    ///
    /// - Throws: ``LogError`` if the store cannot create the log.
    func open(_ run: RunID, job: UID, keep: Retention) async throws(LogError)
    /// Appends the lines of `batch` in order.
    ///
    /// Callers should batch, since one call costs as much as many thousand lines. A line is kept
    /// whole or not at all: one longer than half the limit is dropped and reported as missing.
    ///
    /// The lines of one call are kept together. `offset` is where they start, which makes retries
    /// safe: bytes that the log already has are skipped. `nil` appends at the log's end.
    ///
    /// - Returns: The offset after the last line.
    /// - Throws: ``LogError/noSuchLog(_:)``, ``LogError/closed(_:)``, ``LogError/gap(_:from:to:)``;
    ///   nothing is appended then. After ``LogError/unavailable(_:)`` from a server, it is unknown
    ///   whether anything was appended.
    func append(_ batch: LogBatch, to run: RunID, at offset: Int64?) async throws(LogError) -> Int64
    /// Replaces the stored progress and results of `run`, even if its log is closed.
    ///
    /// - Throws: ``LogError/noSuchLog(_:)``.
    func record(_ facts: RunFacts, of run: RunID) async throws(LogError)
    /// Marks the log complete and notifies following readers; closing it again changes nothing.
    ///
    /// With `hasFailed`, retention counts the log among those of failed runs.
    ///
    /// - Throws: ``LogError/noSuchLog(_:)``.
    func close(_ run: RunID, hasFailed: Bool) async throws(LogError)
    /// Opens, writes and closes each of `logs`, in one commit for all that are new.
    ///
    /// A partly stored log is completed, and a complete one is left unchanged.
    ///
    /// - Throws: ``LogError``; some or all may be stored then.
    func add(_ logs: [WholeLog]) async throws(LogError)
    /// Removes closed logs by age, per job by count, and by the sink's size.
    ///
    /// Each job is limited by the retention of its newest run, and all jobs by `policy`. The logs
    /// of failed runs are counted separately, so that no number of successes displaces them. Open
    /// logs are never removed.
    ///
    /// The work is done in small steps, so that other calls can proceed. Of the sinks that share a
    /// server, only one removes logs; call this on each once a minute.
    func prune(_ policy: LogRetention) async throws(LogError) -> PrunedLogs
}

extension LogSink {
    package var isShared: Bool { false }
}

/// Reads what runs printed, wherever it is kept.
package protocol LogReader: Sendable {
    /// Returns the lines from `offset` on, at most `limit` bytes of text, and the log's state.
    ///
    /// An offset inside a line returns the whole line, one inside the missing range starts at the
    /// first line after it, and one beyond the end returns nothing. A page holds at least one line
    /// if there is any, so a reader that continues at ``LogPage/next`` always makes progress.
    /// Seeking costs O(log n) in the size of the whole sink.
    ///
    /// - Throws: ``LogError/noSuchLog(_:)``.
    func read(_ run: RunID, from offset: Int64, limit: Int) async throws(LogError) -> LogPage
    /// Returns the progress and results of `run` that its writer has recorded so far.
    ///
    /// - Throws: ``LogError/noSuchLog(_:)``.
    func facts(of run: RunID) async throws(LogError) -> RunFacts
    /// Returns the length of each existing log of `runs`; cheap, since no line is read.
    func lengths(of runs: [RunID]) async throws(LogError) -> [RunID: LogLength]
    /// Returns the first page of each existing log of `runs`.
    func firstPages(of runs: [RunID], limit: Int) async throws(LogError) -> [RunID: LogPage]
    /// Waits until the log of `run` grows beyond `offset`, is closed or removed, at most `timeout`.
    ///
    /// Returns at once for a log that is not there. A waiting reader costs no thread.
    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async
}

extension LogReader {
    package func firstPages(of runs: [RunID], limit: Int) async throws(LogError) -> [RunID: LogPage]
    {
        try await pages(of: runs, from: 0, limit: limit)
    }

    private func pages(
        of runs: [RunID],
        from offset: Int64,
        limit: Int
    ) async throws(LogError) -> [RunID: LogPage] {
        var pages: [RunID: LogPage] = [:]
        for run in runs {
            do throws(LogError) {
                pages[run] = try await read(run, from: offset, limit: limit)
            } catch .noSuchLog {
                continue
            }
        }
        return pages
    }

    /// Reads each log beyond its end, which returns no lines but reports its length and state.
    package func lengths(of runs: [RunID]) async throws(LogError) -> [RunID: LogLength] {
        try await pages(of: runs, from: .max, limit: 0)
            .mapValues { LogLength(end: $0.end, isComplete: $0.isComplete) }
    }
}

package struct LogLength: Equatable, Sendable {
    /// The offset after everything printed so far.
    package let end: Int64
    package let isComplete: Bool

    package init(end: Int64, isComplete: Bool) {
        self.end = end
        self.isComplete = isComplete
    }

    /// Whether a log of this length has everything that one of length `other` has.
    package func covers(_ other: Self) -> Bool {
        end >= other.end && (isComplete || !other.isComplete)
    }
}

/// Where a line came from.
package enum LogStream: String, Sendable, Hashable {
    case out
    case err
    /// Written by Rota itself, such as why a run was ended.
    case note
}

/// One line of output, without its newline.
package struct LogLine: Equatable, Sendable {
    package let stream: LogStream
    package let at: Instant
    /// The bytes as printed; not necessarily UTF-8.
    package let text: [UInt8]
    /// Whether the line has no newline.
    ///
    /// Either it was too long to buffer and continues in the stream's next line, or the task ended
    /// without a final newline.
    package let isOpen: Bool

    package init(stream: LogStream, at: Instant, text: [UInt8], isOpen: Bool = false) {
        self.stream = stream
        self.at = at
        self.text = text
        self.isOpen = isOpen
    }

    /// The exact bytes that were printed, with the newline if there was one.
    package var printed: [UInt8] { isOpen ? text : text + [Self.newline] }
}

/// The retention limits of a whole log store.
package struct LogRetention: Equatable, Sendable {
    /// The maximum time since a log was closed, even if its job would keep it longer.
    package var age: Duration
    /// How many logs a job keeps of failed runs, and how many of the rest, including open ones.
    package var runsPerJob: Int
    /// The limit on all text in the sink; above it, the largest tenant loses its oldest logs.
    package var totalBytes: Int64
    /// The time at which the logs' ages are measured.
    package var now: Instant
    /// The tenants of jobs, which the sink stores; all unassigned jobs count as one more tenant.
    package var tenants: [UID: String] = [:]

    package init(age: Duration, runsPerJob: Int, totalBytes: Int64, now: Instant) {
        self.age = age
        self.runsPerJob = runsPerJob
        self.totalBytes = totalBytes
        self.now = now
    }
}

package enum LogError: Error, Equatable, Sendable {
    /// The log never existed, or retention removed it.
    case noSuchLog(RunID)
    /// The log is complete, so nothing can be appended.
    case closed(RunID)
    case full(String)
    case unavailable(String)
    /// The server is up, but has no connection left for this process.
    case tooManyConnections(String)
    /// A batch that starts beyond the log's end: something before it is missing.
    case gap(RunID, from: Int64, to: Int64)
    /// The `log:` setting names no log store; the message says what to write instead.
    case misconfigured(String)

    /// The error of a writer that gives up because a second one keeps changing the log.
    static func contended(_ run: RunID) -> Self {
        .unavailable("another process keeps writing the log of run \(run)")
    }
}

extension LogError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noSuchLog(let run): "there is no log of run \(run); retention may have removed it"
        case .closed(let run): "the log of run \(run) is complete; nothing can be added to it"
        case .full(let why): "the disk for logs is full: \(why). Free up space or lower keep.log"
        case .unavailable(let why), .tooManyConnections(let why):
            "the log store is unavailable: \(why)"
        case .gap(let run, let end, let start):
            """
            the log of run \(run) ends at offset \(end), so nothing can be appended at offset \
            \(start)
            """
        case .misconfigured(let why): why
        }
    }
}

package struct PrunedLogs: Equatable, Sendable {
    package var count = 0
    /// The number of logs removed only because the sink was over its size limit.
    package var overLimit = 0
    /// The job whose open logs keep the sink well over that limit, if any do.
    package var offender: UID?

    package init() {}
}
