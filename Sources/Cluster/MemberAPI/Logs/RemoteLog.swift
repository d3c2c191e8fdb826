internal import API
internal import Documents
internal import Fields
internal import HTTPClient
internal import LogSink
internal import Platform
internal import Vocabulary

/// Reads a log page by page from its node, a node with a copy, or the shared log store.
///
/// Pages are fetched on demand: a slow reader costs no memory here, and a dropped connection to the
/// node resumes at the same offset.
struct RemoteLog: LogReader {
    /// Whether a node holds the original log or a copy.
    enum Location: Equatable, Sendable {
        /// The original, on the node that ran the run.
        case own
        /// A copy on another node, with whatever was copied before the named node went down.
        case copy(of: NodeName)
        /// The original in the shared log store, whose node has gone without closing it.
        case abandoned
    }

    /// How long a read of one page may take, unless the caller says otherwise.
    static let readTimeout = Duration.seconds(5)
    private static let searchTimeout = Duration.seconds(60)
    /// The longest that a node is asked to hold a long poll, and the timeout of that request.
    private static let longestWait = Duration.seconds(25)
    private static let waitTimeout = Duration.seconds(30)
    /// The page of a log to which nothing has been written.
    static let emptyPage = LogPage(lines: [], next: 0, end: 0, isComplete: false, missing: 0..<0)

    let node: NodeName
    let address: String
    let client: MemberClient
    /// The tenant against whose connection limit the node counts a long poll.
    var tenant: String?
    var location = Location.own
    /// Whether the log may still appear or grow; a run has none until it prints something or ends.
    var isAwaited: @Sendable () async throws(LogError) -> Bool = { false }
    /// The shared log store, if the log is read from there and the node is not contacted.
    var shared: (any LogReader)?

    func read(_ run: RunID, from offset: Int64, limit: Int) async throws(LogError) -> LogPage {
        let page = try await fetchPage(run, from: offset, limit: limit)
        if case .copy(let holder) = location {
            return Self.addingCopyNote(page, from: offset, holder, node, at: SystemClock.wall)
        }
        // At the end of a shared log that can no longer grow, complete it with a note.
        let isLastPage = page.next >= page.end
        guard shared != nil, !page.isComplete, isLastPage, await cannotGrow() else { return page }
        let text = "\(node) did not finish this log; the log store has it up to byte \(page.end)"
        let hasOutput = page.next > offset
        let needsNote = hasOutput || page.end == 0
        return Self.completing(page, note: needsNote ? text : nil, at: SystemClock.wall)
    }

    /// Whether the log is known to be no longer awaited; `false` if that cannot be determined.
    func cannotGrow() async -> Bool { await ifAvailable({ try await isAwaited() }) == false }

    /// Fetches the smallest first page, which gives the log's length and whether it is complete.
    func head(of run: RunID, timeout: Duration = readTimeout) async throws(LogError) -> LogPage {
        try await fetchPage(run, from: 0, limit: 1, timeout: timeout)
    }

    /// Fetches a page exactly as the node stores it.
    func fetchPage(
        _ run: RunID,
        from offset: Int64,
        limit: Int,
        timeout: Duration = readTimeout
    ) async throws(LogError) -> LogPage {
        if let shared {
            do throws(LogError) {
                let limit = min(limit, LogPage.copyingBytes)
                return try await withLogStoreTimeout(timeout) {
                    try await shared.read(run, from: offset, limit: limit)
                }
            } catch {
                guard case .noSuchLog = error, location == .abandoned else { throw error }
                return Self.emptyPage
            }
        }
        // `packed` limits a binary page. A node of 0.1.0 ignores it, and sends JSON up to `limit`.
        let query =
            "log?offset=\(offset)&limit=\(min(limit, LogPage.readingBytes))"
            + "&packed=\(min(limit, LogPage.copyingBytes))"
        let response: HTTPClientResponse
        do throws(LogError) {
            response = try await self.response(of: run, query, timeout)
        } catch .noSuchLog(let run) {
            guard try await isAwaited() else { throw .noSuchLog(run) }
            return Self.emptyPage
        }
        let isPacked = response.headers.contains { $0.value == LogPage.packedType }
        let page =
            isPacked
            ? LogPage(packed: response.body)
            : JSON.parseIfValid(response.body).flatMap(LogPage.init)
        guard let page, Self.isValidPage(page, from: offset) else {
            throw .unavailable("\(address) returned an invalid log page")
        }
        return page
    }

    /// Whether `page` continues from `offset`; one that points backwards would loop forever.
    static func isValidPage(_ page: LogPage, from offset: Int64) -> Bool {
        page.next >= min(offset, page.end)
    }

    /// Completes the last page of a partial copy with a note, as more may not arrive for a while.
    static func addingCopyNote(
        _ page: LogPage,
        from offset: Int64,
        _ holder: NodeName,
        _ node: NodeName,
        at now: Instant
    ) -> LogPage {
        guard page.next >= page.end, !page.isComplete else { return page }
        let text = """
            \(holder), which holds this log, does not respond; \(node) has a copy up to byte \
            \(page.end)
            """
        let hasOutput = page.next > offset
        return completing(page, note: hasOutput ? text : nil, at: now)
    }

    private static func completing(_ page: LogPage, note: String?, at now: Instant) -> LogPage {
        var lines = page.lines
        if let note {
            lines.append((page.end, LogLine(stream: .note, at: now, text: Array(note.utf8))))
        }
        return LogPage(
            lines: lines,
            next: page.next,
            end: page.end,
            isComplete: true,
            missing: page.missing
        )
    }

    /// The progress and results that the run's task printed.
    func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await facts(of: run, timeout: .seconds(1))
    }

    func facts(of run: RunID, timeout: Duration) async throws(LogError) -> RunFacts {
        if let shared {
            return try await withLogStoreTimeout(timeout) { try await shared.facts(of: run) }
        }
        guard let facts = RunFacts(try await value(of: run, "facts", timeout)) else {
            throw .unavailable("\(address) returned invalid run details")
        }
        return facts
    }

    /// Runs the search on the node, which avoids transferring the whole log.
    func search(_ run: RunID, _ question: LogSearchOptions) async throws(LogError) -> LogHitsView {
        do throws(LogError) {
            if let shared {
                let hits: Value = try await withLogStoreTimeout(Self.searchTimeout) {
                    try await shared.search(run, for: question.needle, limit: question.limit).value
                }
                return LogHitsView(lenient: hits)
            }
            let hits = try await value(of: run, "log:search?\(question.query)", Self.searchTimeout)
            return LogHitsView(lenient: hits)
        } catch .noSuchLog(let run) {
            if location == .abandoned { return LogHitsView() }
            guard try await isAwaited() else { throw .noSuchLog(run) }
            return LogHitsView()
        }
    }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        if let shared {
            // The next read reports a log store that does not respond.
            return await bestEffort {
                try await withLogStoreTimeout(timeout) {
                    await shared.wait(for: run, beyond: offset, timeout: timeout)
                }
            }
        }
        let wait = min(timeout, Self.longestWait)
        var query = "log?offset=\(offset)&limit=0&wait=\(wait.milliseconds)"
        if let tenant {
            query += "&\(ConnectionShares.relayedTenant)=\(PercentCoding.encode(tenant))"
        }
        let status = await ifSuccessful { try await fetch(run, query, Self.waitTimeout).status }
        // Avoid a tight loop while the node is unavailable or the run has printed nothing yet.
        if status != 200 {
            await Task.pause(for: .milliseconds(status == 404 ? 50 : 500))
        }
    }

    private func value(
        of run: RunID,
        _ query: String,
        _ timeout: Duration
    ) async throws(LogError) -> Value {
        let body = try await response(of: run, query, timeout).body
        guard let value = JSON.parseIfValid(body) else {
            throw .unavailable("\(address) returned invalid JSON")
        }
        return value
    }

    private func response(
        of run: RunID,
        _ query: String,
        _ timeout: Duration
    ) async throws(LogError) -> HTTPClientResponse {
        let response = try await fetch(run, query, timeout)
        guard response.status != 404 else { throw .noSuchLog(run) }
        guard response.status == 200 else {
            let cause = JSON.parseIfValid(response.body)?["detail"]?.string.map {
                ": \($0.truncated(to: 500))"
            }
            throw .unavailable("\(address) returned HTTP \(response.status)\(cause ?? "")")
        }
        return response
    }

    private func fetch(
        _ run: RunID,
        _ query: String,
        _ timeout: Duration
    ) async throws(LogError) -> HTTPClientResponse {
        let folder = location == .own ? "member/runs" : "copies"
        let path = "/v1/\(folder)/\(PercentCoding.encode(run.text))/\(query)"
        do {
            return try await client.send("GET", path, to: address, within: timeout)
        } catch {
            throw .unavailable("\(error)")
        }
    }
}
