// The route that searches the logs of many runs for a string.

internal import API
internal import Documents
internal import MemberAPI
internal import Platform
internal import Vocabulary

/// `GET /v1/runs:search`; the nodes search the logs that they hold.
struct RunSearchRoutes: RouteGroup {
    /// The limits on runs and time per request, after which the client must follow the cursor.
    private static let runLimit = 200
    private static let timeout = Duration.seconds(2)
    private static let logsAtOnce = 8

    let master: MasterContext

    var routes: [Route] { Route(Endpoints.searchRuns, .role(.reader), search) }

    private func search(
        _ request: APIRequest<Nothing, RunSearchQuery, Nothing>
    ) async throws -> RunSearchView {
        let query = request.query
        var logQuery = LogSearchQuery()
        logQuery.text = query.text
        logQuery.caseMode = query.caseMode
        logQuery.limit = 3
        let logSearch = try LogSearchOptions(logQuery)
        let finder = try await RunFinder(query.runs, request.call, master)
        let (runs, next) = try await finder.runs(limit: Self.runLimit)
        var tally = SearchTally(limit: query.runs.filter.page.limit ?? 50)
        let deadline = SystemClock.monotonic + Self.timeout
        repeat {
            let batch = runs.dropFirst(tally.searched).prefix(Self.logsAtOnce)
            let hits = await batch.concurrentResults {
                await master.logs.hits(of: logSearch, in: $0)
            }
            for run in batch { tally.add(run, hits[run.id]) }
        } while tally.searched < runs.count && !tally.isFull && SystemClock.monotonic < deadline

        var view = RunSearchView()
        let shown = try await finder.views(of: tally.found.map(\.run))
        view.items = zip(shown, tally.found).map { run, found in
            var item = RunSearchView.Item()
            item.run = run
            item.hits = found.lines.hits
            item.count = found.lines.count
            return Encoded(item)
        }
        view.next = (tally.searched < runs.count ? tally.last?.id : next)?.text
        view.searched = tally.searched
        view.reached = tally.last?.claimedAt
        view.unread = tally.unread
        view.partial = tally.partial
        return view
    }
}

/// Accumulates search results run by run, until the page is full.
struct SearchTally {
    private let limit: Int
    private var bytes = 0
    private(set) var found: [(run: RunRecord, lines: LogHitsView)] = []
    private(set) var searched = 0
    /// The number of runs whose log could not be read.
    private(set) var unread = 0
    /// The number of runs whose log was searched with parts missing.
    private(set) var partial = 0
    private(set) var last: RunRecord?

    init(limit: Int) { self.limit = limit }

    var isFull: Bool { found.count >= limit || bytes >= PageLimits.bytes / 2 }

    /// Adds a run's hits unless the page is full; `lines` is `nil` if its log could not be read.
    mutating func add(_ run: RunRecord, _ lines: LogHitsView?) {
        guard !isFull else { return }
        searched += 1
        last = run
        if lines == nil { unread += 1 }
        if lines?.missing?.isEmpty == false { partial += 1 }
        guard let lines, lines.count > 0 else { return }
        found.append((run, lines))
        bytes += JSON.bytes(lines.value).count
    }
}
