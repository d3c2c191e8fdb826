package import LogSink
package import Vocabulary

/// Reads the log of one run for a backup, from whichever node has it.
package struct LogBackup: Sendable {
    /// The page size, kept small because empty lines grow about fiftyfold on the wire.
    private static let pageBytes = 32_768

    /// The offsets still to read, excluding anything that an open run prints later.
    package private(set) var rest: Range<Int64>
    /// Why the end of the log is missing, if it is unfinished or only an incomplete copy was found.
    package private(set) var truncationReason: String?
    private let run: RunRecord
    private let remote: RemoteLog

    /// Finds the log of `run`, to read all of it, or the `rest` that an earlier reader left.
    ///
    /// - Throws: `notFound` if its node no longer keeps it; otherwise why no node was reachable.
    package init(of run: RunRecord, rest: Range<Int64>? = nil, _ origin: LogProxy) async throws {
        // A dead node may have had thousands of runs.
        let (remote, page) = try await origin.locator.find(run, asksAbsentNode: false)
        self.run = run
        self.remote = remote
        self.rest = rest ?? 0..<page.end
        if case .copy = remote.location, !page.isComplete {
            truncationReason = """
                The log of run \(run.id) is on \(run.node), which does not respond; \(remote.node) \
                has a copy up to byte \(page.end).
                """
        } else if remote.location == .abandoned {
            truncationReason = """
                \(run.node) did not finish the log of run \(run.id); the log store has it up to \
                byte \(page.end).
                """
        }
    }

    /// Reads the next page; call it at least once, and then until ``rest`` is empty.
    package mutating func next() async throws -> SavedLog {
        let offset = rest.lowerBound
        do throws(LogError) {
            let page = try await remote.fetchPage(run.id, from: offset, limit: Self.pageBytes)
            guard page.next > offset || rest.isEmpty, var part = LogPart(page, from: offset) else {
                throw .unavailable("\(remote.node) has only \(page.end) bytes of the log")
            }
            part.isLast = page.next >= rest.upperBound
            var saved = SavedLog(of: run, part)
            if offset == 0 { saved.facts = try await facts() }
            rest = min(page.next, rest.upperBound)..<rest.upperBound
            return saved
        } catch {
            throw LogLocator.problem(error, of: run, in: remote)
        }
    }

    /// The progress and results that the run's task printed.
    private func facts() async throws(LogError) -> RunFacts {
        do throws(LogError) {
            return try await remote.facts(of: run.id, timeout: RemoteLog.readTimeout)
        } catch .noSuchLog {
            // The run has printed nothing yet.
            return RunFacts()
        }
    }
}
