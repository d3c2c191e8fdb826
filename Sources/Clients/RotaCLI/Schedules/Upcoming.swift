// Shows upcoming starts, and explains why a job did or did not run.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// The commands `next` and `why`.
enum Upcoming {
    static let end = TimeOption(
        "until",
        looking: .forward,
        "Only starts up to this time, such as 06:00"
    )
    static let dueTime = TimeOption(
        "at",
        looking: .back,
        "The scheduled time to explain, such as 06:00"
    )
    static let matching = Option.repeated(
        "match",
        "TEXT",
        "Only jobs whose name contains this text"
    )
    static let labelled = Option.repeated("label", "TEXT", "Only jobs with this label")
    static let onNode = Noun.node.repeatedOption("Only starts expected on this node")
    static let isEach = Option.flag("each", "List every start of each job, not only the next one")

    private typealias Start = UpcomingView.Start

    /// The maximum number of requests while a master is still scanning up to millions of jobs.
    private static let requestLimit = 20

    static func next(_ session: Session) async throws(Failure) -> ExitCode {
        if let name = session.invocation.argument("JOB") {
            return try await oneJob(name, session)
        }
        let limit = session.invocation.number(RotaTable.limit) ?? 20
        let (found, isComplete) = try await soonest(of: limit, session)
        let starts = Array(found.prefix(limit))
        if let text = session.settings.format.text(ofAll: starts, as: { "job/\($0.job)" }) {
            session.print(text)
            return .done
        }
        if !isComplete {
            session.printNote(
                "Not all jobs have been scanned yet, so others may start before these."
            )
        }
        guard !starts.isEmpty else {
            session.printNote("Nothing is due.")
            await NodeNotice.warnIfUnknown(nodes: session.invocation.texts(onNode), session)
            return .done
        }
        session.print(table(starts.map(\.content), session))
        return .done
    }

    static func why(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("JOB") ?? ""
        if let key = session.invocation.text(Timers.whyOption) {
            return try await Timers.show(key, of: name, session)
        }
        var query = WhyQuery()
        query.at = try session.time(dueTime)
        let verdict = try await session.api.get(Endpoints.why(name, query: query))
        if !session.printDocument(verdict.value, as: ["job/\(name)"]) {
            let lines = verdict.lines.map { session.times.localized($0.sanitized) + "\n" }
            session.printWrapped(lines.joined(), indent: 10)
        }
        return .done
    }

    /// Prints the first few upcoming starts for `status`, if there are any.
    static func printFirst(_ session: Session) async throws(Failure) {
        let starts = try await soonest(UpcomingQuery { $0.limit = 5 }, session).items
        guard !starts.isEmpty else { return }
        session.print("\n" + session.settings.styler.apply(.bold, "NEXT") + "\n")
        let jobWidth = starts.map(\.job.sanitized.displayWidth).max() ?? 0
        let timeWidth = starts.map { absolute($0.scheduledTime, session).displayWidth }.max() ?? 0
        for start in starts {
            var cells = [absolute(start.scheduledTime, session).rightPadded(to: timeWidth)]
            if session.times.isRelative {
                cells.append(session.times.relative(start.scheduledTime).rightPadded(to: 8))
            }
            cells += [
                start.job.sanitized.rightPadded(to: jobWidth),
                scheduleText(of: start.content, session).sanitized,
            ]
            session.print("  \(cells.joined(separator: "  "))\n")
        }
    }

    /// Returns the next starts that match the options, and whether all jobs were scanned.
    private static func soonest(
        of limit: Int,
        _ session: Session
    ) async throws(Failure) -> (starts: [Encoded<Start>], isComplete: Bool) {
        let given = session.invocation
        var query = UpcomingQuery()
        query.limit = limit
        query.until = try session.time(end)
        query.listsEveryStart = given.has(isEach)
        let queries = [query]
            .varying(\.text, over: given.texts(matching))
            .varying(\.label, over: given.texts(labelled))
            .varying(\.node, over: given.texts(onNode).map(NodeName.init))
        var starts: [Encoded<Start>] = []
        var seen: Set<String> = []
        var isComplete = true
        for query in queries {
            let response = try await soonest(query, session)
            if !response.isComplete { isComplete = false }
            starts += response.items.filter {
                seen.insert("\($0.job) \($0.scheduledTime)").inserted
            }
        }
        // A single response is already sorted; merged responses are not.
        if queries.count > 1 { starts.sort { $0.scheduledTime < $1.scheduledTime } }
        return (starts, isComplete)
    }

    /// Returns the next starts of all jobs, soonest first.
    ///
    /// When first queried, a master scans only a few thousand jobs per request.
    private static func soonest(
        _ query: UpcomingQuery,
        _ session: Session
    ) async throws(Failure) -> UpcomingView {
        var response = UpcomingView()
        var scanned: Int?
        for _ in 0..<requestLimit {
            response = try await session.api.get(Endpoints.upcoming(query: query)).content
            guard !response.isComplete, response.jobs != scanned else { break }
            scanned = response.jobs
            session.printNote("\(response.jobs.counted("job")) scanned so far")
        }
        return response
    }

    private static func table(_ starts: [Start], _ session: Session) -> TextTable {
        let isWide = session.settings.format == .wide
        var table = TextTable(
            [.fixed("NEXT"), .fixed("LEFT"), .fixed("NODE")] + (isWide ? [.fixed("THEN")] : [])
                + [.elastic("JOB"), .elastic("WHEN")]
        )
        for start in starts {
            let others = start.nodes.dropFirst().map(\.text).joined(separator: ",")
            var row = [
                Cell(absolute(start.scheduledTime, session)),
                Cell(TimeText.short(session.times.now.duration(to: start.scheduledTime))),
                start.nodes.first.map { Cell($0.text) } ?? Cell("none", .warning),
            ]
            if isWide { row.append(Cell(others.isEmpty ? "-" : others)) }
            table.rows.append(
                row + [Cell(start.job, .bold), Cell(scheduleText(of: start, session))]
            )
        }
        return table
    }

    private static func oneJob(
        _ name: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        var query = InstantsQuery()
        query.count = session.invocation.number(RotaTable.limit) ?? 5
        query.to = try session.time(end)
        let job = try await session.job(name)
        let due = try await session.api.get(Endpoints.scheduledTimesOfJob(name, query: query))
        if session.printDocument(due.value, as: ["job/\(name)"]) { return .done }
        guard !due.items.isEmpty else {
            session.printNote("Nothing is due.")
            return .done
        }
        let times = session.times(in: job.spec.read().timeZone)
        var table = TextTable([.fixed("NEXT"), .fixed("LEFT")])
        table.rows = due.items.map { next in
            [
                Cell(session.times.isRelative ? times.withWeekday(next) : times.iso(next)),
                Cell(TimeText.short(times.now.duration(to: next))),
            ]
        }
        session.print(table)
        return .done
    }

    private static func scheduleText(of start: Start, _ session: Session) -> String {
        session.times.schedule(start.scheduleDescription, in: start.timeZone)
    }

    private static func absolute(_ time: Instant, _ session: Session) -> String {
        session.times.isRelative ? session.times.withWeekday(time) : session.times.iso(time)
    }
}
