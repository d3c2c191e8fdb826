// Prints, tails and follows the logs of runs.

internal import API
internal import CommandTable
internal import Synchronization
internal import Vocabulary

struct LogReading: CommandHandler {
    private static let pageBytes = 1 << 20
    /// The first page is smaller, so that a log of any size starts printing immediately.
    private static let firstPageBytes = 1 << 16
    /// The factor by which the end of a log is read further back if it has too few lines.
    private static let tailGrowth: Int64 = 16
    /// How many lines a search prints at most.
    private static let hitLimit = 1_000

    let session: Session

    func logs() async throws(Failure) {
        let id = given.run
        if format == .name { return session.print("run/\(id)\n") }
        if let text = given.text("grep") { return try await search(text, in: id) }
        let lines = given.number("lines")
        let writer = LogWriter(session, tailLimit: lines, LogForm(format))
        if let lines {
            try await tail(of: id, lines, writer)
        } else if !given.flag("follow") {
            try await read(id, from: 0, writer)
            writer.release()
        }
        if given.flag("follow") {
            let deadline = Deadline(nil, session.system.clock)
            try await follow(id, to: writer, wasReached: lines != nil, until: deadline)
        }
        writer.finish()
        if writer.isEmpty,
            let run = await ifAvailable({ try await api.get(Endpoints.run(RunID(id))) }),
            let note = await LastLogLine(session: session).emptyLogNote(of: run.content)
        {
            session.printNote("The log \(note).")
        }
        if given.flag("follow") { try await followSuccessors(of: RunID(id)) }
    }

    /// Follows the logs of any later runs that took over the run's Kubernetes Pod.
    private func followSuccessors(of first: RunID) async throws(Failure) {
        guard await ifAvailable({ try await api.get(Endpoints.run(first)) })?.pod != nil
        else { return }
        let deadline = Deadline(nil, session.system.clock)
        var id = first
        while let next = try await StartCommands(session: session).waitForEnd(of: id, deadline)
            .successor
        {
            id = next
            let writer = LogWriter(session, LogForm(format))
            try await follow(id.text, to: writer, until: deadline)
            writer.finish()
        }
    }

    private func search(_ text: String, in id: String) async throws(Failure) {
        guard !text.isEmpty else { throw .usage("--grep needs a string to search for") }
        var query = LogSearchQuery()
        query.text = text
        query.limit = Self.hitLimit
        let response = try await api.get(Endpoints.searchLog(RunID(id), query: query))
        let writer = LogWriter(session, LogForm(format))
        let hits = response.hits
        writer.write(response.content)
        writer.finish()
        let count = response.count
        if let summary = writer.summary(ofHits: hits.count, of: count) {
            session.printNote(summary)
        }
        if count > hits.count, writer.selectedStream != nil {
            let option = given.flag("stderr") ? "--stderr" : "--stdout"
            session.printNote(
                """
                  To see all matches: rota run logs \(id) \(option) | grep -F -e \(text.shellQuoted)
                """
            )
        }
    }

    /// Prints the last `count` lines, reading ever larger suffixes of the log until it has enough.
    private func tail(of id: String, _ count: Int, _ writer: LogWriter) async throws(Failure) {
        var size = Int64(Self.firstPageBytes)
        while true {
            try await read(id, from: -size, writer)
            guard writer.bufferedCount < count, size < (writer.trailer?.end ?? 0) else { break }
            writer.restart()
            size *= Self.tailGrowth
        }
        writer.release()
    }

    /// Passes the log from `start` onward to `writer`; a negative `start` counts from the end.
    private func read(_ id: String, from start: Int64, _ writer: LogWriter) async throws(Failure) {
        func fetch(from offset: Int64, limit: Int) -> Task<Result<[UInt8], Failure>, Never> {
            Task {
                do throws(Failure) {
                    var query = writer.query(from: offset)
                    query.limit = limit
                    let request = Endpoints.log(RunID(id), query: query)
                    let type = writer.acceptsRawChunks ? LogEntry.segmentsType : nil
                    return .success(try await api.bytes(request, preferring: type))
                } catch { return .failure(error) }
            }
        }
        var offset = start
        var nextPage = Optional(fetch(from: start, limit: Self.firstPageBytes))
        while let download = nextPage.take() {
            let page = LogResponse(try await download.value.get())
            // Fetch the next page while this one prints; mostly raw output gets larger pages.
            if let trailer = page.trailer, trailer.next > offset, trailer.next < trailer.end {
                offset = trailer.next
                nextPage = fetch(from: offset, limit: (page.isDense ? 4 : 1) * Self.pageBytes)
            }
            writer.write(page)
            guard page.trailer != nil else {
                throw Failure(
                    .unreachable,
                    "The download of the log of run \(id) was cut off at or after byte \(offset)",
                    why: "The response is incomplete; the master may have been stopped.",
                    next: "run the command again"
                )
            }
        }
    }

    /// Follows the log of `run` to its end, reconnecting if the connection drops.
    ///
    /// It gives up after too many consecutive attempts with no new line. `wasReached` says whether
    /// a master has already answered this command; until one has, failures are not retried.
    func follow(
        _ run: String,
        to writer: LogWriter,
        wasReached: Bool = true,
        until deadline: Deadline
    ) async throws(Failure) {
        var budget = RetryBudget(wasReached: wasReached)
        while true {
            let splitter = Mutex(LogLineSplitter())
            let before = writer.count
            var failure = Failure(
                .unreachable,
                "The log stream of run \(run) was interrupted and could not be resumed",
                next: "rota run logs \(run) -f"
            )
            do throws(Failure) {
                var query = writer.query(from: writer.prepareToResume())
                query.follows = true
                let request = Endpoints.log(RunID(run), query: query)
                let response = try await session.api.stream(request, until: deadline) { bytes in
                    writer.write(splitter.withLock { $0.append(bytes) })
                }
                if response != nil { writer.write(splitter.withLock { $0.unterminated }) }
                if writer.hasEnded { return }
                budget.wasReached = true
            } catch {
                failure = error
            }
            if writer.count > before { budget = RetryBudget() } else { try budget.count(failure) }
            try await deadline.pause(RetryBudget.pause, while: "run \(run) is still running")
        }
    }
}

/// Splits a byte stream into lines incrementally.
struct LogLineSplitter: Sendable {
    /// The buffer limit for one line, in bytes, far above the API's own line limit.
    private static let limit = 8 << 20

    private var rest: [UInt8] = []

    mutating func append(_ bytes: [UInt8]) -> [[UInt8]] {
        var lines: [[UInt8]] = []
        var start = bytes.startIndex
        while let end = bytes[start...].firstIndex(of: 0x0A) {
            lines.append(rest + bytes[start..<end])
            rest = []
            start = end + 1
        }
        if rest.count < Self.limit { rest += bytes[start...] }
        return lines
    }

    /// The last line, if the stream has ended without a newline.
    var unterminated: [[UInt8]] { rest.isEmpty ? [] : [rest] }
}
