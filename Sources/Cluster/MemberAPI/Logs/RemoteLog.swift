// The log of a run on the node that holds it, or on one that has a copy.

internal import API
internal import Documents
internal import Fields
internal import HTTPClient
internal import HTTPService
internal import LogSink
internal import Platform
internal import Vocabulary

/// Reads a log page by page from a node, so that a browser or CLI never needs to reach that node.
///
/// Pages are asked for as the reader takes them: a slow reader costs no memory here, and a cut
/// connection to the node is taken up again at the same offset.
struct RemoteLog: LogReader {
    /// Where on a node the log is.
    enum Place: Equatable, Sendable {
        /// With the node that ran it.
        case own
        /// With another, as far as it came before the first one, named here, was gone.
        case copy(of: NodeName)
    }

    /// Who is asked.
    let node: NodeName
    let place: Place
    /// In whose share the node counts a wait.
    private let tenant: String?
    private let address: String
    private let client: MemberClient
    /// Whether the log may still come, if it is not there: a run has none before it has printed
    /// something or is over.
    private let isAwaited: @Sendable () async throws(LogError) -> Bool

    init(
        node: NodeName,
        at address: String,
        _ place: Place,
        _ origin: LogOrigin,
        tenant: String? = nil,
        isAwaited: @escaping @Sendable () async throws(LogError) -> Bool = { false }
    ) {
        self.isAwaited = isAwaited
        self.node = node
        self.place = place
        self.tenant = tenant
        self.address = address
        client = origin.client
    }

    func read(_ run: RunID, from offset: Int64, limit: Int) async throws(LogError) -> LogPage {
        let page = try await stored(run, from: offset, limit: limit, patience: .seconds(5))
        guard case .copy(let holder) = place else { return page }
        return Self.noting(page, from: offset, holder, node, at: SystemClock.wall)
    }

    /// A page as the node has it; waits at most `patience` for it.
    func stored(
        _ run: RunID,
        from offset: Int64,
        limit: Int,
        patience: Duration
    ) async throws(LogError) -> LogPage {
        // A node of release 0.1.0 passes over `packed`, and answers a document.
        let query =
            "log?offset=\(offset)&limit=\(min(limit, LogPage.readingBytes))"
            + "&packed=\(min(limit, LogPage.copyingBytes))"
        let answer: HTTPAnswer
        do throws(LogError) {
            answer = try await self.answer(of: run, query, patience)
        } catch .noSuchLog(let run) {
            guard try await isAwaited() else { throw .noSuchLog(run) }
            return LogPage(lines: [], next: 0, end: 0, isComplete: false, missing: 0..<0)
        }
        let isPacked = answer.headers.contains { $0.value == LogPage.packedType }
        let page =
            isPacked
            ? LogPage(packed: answer.body) : JSON.parseIfValid(answer.body).flatMap(LogPage.init)
        guard let page, Self.isAnswer(page, from: offset) else {
            throw .unavailable("\(address) answered no page of a log")
        }
        return page
    }

    /// Whether `page` leads on from `offset`: one that leads back would be read for ever.
    static func isAnswer(_ page: LogPage, from offset: Int64) -> Bool {
        page.next >= min(offset, page.end)
    }

    /// The last page of a copy that is not complete says so, and is the end of it: nobody knows
    /// when more will come.
    static func noting(
        _ page: LogPage,
        from offset: Int64,
        _ holder: NodeName,
        _ node: NodeName,
        at now: Instant
    ) -> LogPage {
        guard page.next >= page.end, !page.isComplete else { return page }
        let text = """
            \(holder), which holds this log, does not answer; \(node) has a copy up to byte \
            \(page.end)
            """
        // Who has had it all is not told again.
        let isNews = page.next > offset
        let note = LogLine(stream: .note, at: now, text: Array(text.utf8))
        return LogPage(
            lines: page.lines + (isNews ? [(page.end, note)] : []),
            next: page.next,
            end: page.end,
            isComplete: true,
            missing: page.missing
        )
    }

    func facts(of run: RunID) async throws(LogError) -> RunFacts {
        try await facts(of: run, patience: .seconds(1))
    }

    func facts(of run: RunID, patience: Duration) async throws(LogError) -> RunFacts {
        guard let facts = RunFacts(try await value(of: run, "facts", patience)) else {
            throw .unavailable("\(address) answered no facts of a run")
        }
        return facts
    }

    /// Has the node look, which spares the way of the whole log.
    func search(_ run: RunID, _ question: LogQuestion) async throws(LogError) -> LogHitsView {
        do throws(LogError) {
            let hits = try await value(of: run, "log:search?\(question.query)", .seconds(60))
            return LogHitsView(lenient: hits)
        } catch .noSuchLog(let run) {
            guard try await isAwaited() else { throw .noSuchLog(run) }
            return LogHitsView()
        }
    }

    func wait(for run: RunID, beyond offset: Int64, timeout: Duration) async {
        let wait = min(timeout, .seconds(25))
        var query = "log?offset=\(offset)&limit=0&wait=\(wait.milliseconds)"
        if let tenant {
            query += "&\(ConnectionShares.relayedTenant)=\(PercentCoding.encode(tenant))"
        }
        let status = await ifSuccessful { try await ask(run, query, .seconds(30)).status }
        // Nobody is to ask in a tight loop: the node is away, or the run has printed nothing yet.
        if status != 200 {
            await Task.pause(for: .milliseconds(status == 404 ? 50 : 500))
        }
    }

    private func value(
        of run: RunID,
        _ query: String,
        _ patience: Duration
    ) async throws(LogError) -> Value {
        let body = try await answer(of: run, query, patience).body
        guard let value = JSON.parseIfValid(body) else {
            throw .unavailable("\(address) answered no JSON")
        }
        return value
    }

    private func answer(
        of run: RunID,
        _ query: String,
        _ patience: Duration
    ) async throws(LogError) -> HTTPAnswer {
        let answer = try await ask(run, query, patience)
        guard answer.status != 404 else { throw .noSuchLog(run) }
        guard answer.status == 200 else {
            let cause = JSON.parseIfValid(answer.body)?["detail"]?.string.map {
                ": \($0.cut(to: 500))"
            }
            throw .unavailable("\(address) answered HTTP \(answer.status)\(cause ?? "")")
        }
        return answer
    }

    private func ask(
        _ run: RunID,
        _ query: String,
        _ patience: Duration
    ) async throws(LogError) -> HTTPAnswer {
        let folder = place == .own ? "member/runs" : "copies"
        let path = "/v1/\(folder)/\(PercentCoding.encode(run.text))/\(query)"
        return try await send("GET", path, patience: patience)
    }

    /// Calls the node as a member of its cluster.
    func send(
        _ method: String,
        _ path: String,
        body: Value? = nil,
        patience: Duration
    ) async throws(LogError) -> HTTPAnswer {
        do {
            return try await client.send(method, path, to: address, body: body, within: patience)
        } catch {
            throw .unavailable("\(error)")
        }
    }
}
