internal import API
internal import CommandTable
internal import Vocabulary

/// The commands `next` and `why`, which show what starts next, and why a job did or did not run.
struct Upcoming: CommandHandler {
    static let end = TimeOption.future("until", "Only starts up to this time, such as 06:00")
    static let dueTime = TimeOption.past("at", "The scheduled time to explain, such as 06:00")
    static let matching = Option.repeated(
        "match",
        "TEXT",
        "Only jobs whose name contains this text"
    )
    static let onNode = Noun.node.repeatedOption("Only starts expected on this node")
    static let isEach = Option.flag("each", "List every start of each job, not only the next one")

    private typealias Start = UpcomingView.Start

    /// The maximum number of requests while a master is still scanning up to millions of jobs.
    private static let requestLimit = 20

    let session: Session

    func next() async throws(Failure) {
        if let name = given.argument("JOB") {
            return try await printNextTimes(name)
        }
        let limit = given.number(RotaTable.limit) ?? 20
        let (found, isComplete) = try await soonest(of: limit)
        let starts = Array(found.prefix(limit))
        if let text = format.text(ofAll: starts, as: { "job/\($0.job)" }) {
            return session.print(text)
        }
        if !isComplete {
            session.printNote(
                "Not all jobs have been scanned yet, so other jobs may start before the "
                    + "listed ones."
            )
        }
        guard !starts.isEmpty else {
            session.printNote("Nothing is due.")
            await NodeNotice.warnIfUnknown(nodes: given.texts(Self.onNode), session)
            return
        }
        session.print(table(starts.map(\.content)))
    }

    func why() async throws(Failure) {
        let name = given.job
        if let key = given.text(Timers.whyOption) {
            return try await Timers(session: session).show(key, of: name)
        }
        var query = WhyQuery()
        query.at = try session.time(Self.dueTime)
        let verdict = try await api.get(Endpoints.why(name, query: query))
        let comparer = RunDiffCommand(session: session)
        let section = AttentionSection(session: session)
        let isAboutNow = query.at == nil && !verdict.isDeleted
        let problems = isAboutNow ? await section.problems(ofJob: name)?.items ?? [] : []
        // The verdict is printed first, since the comparison may have to wait for a node.
        if format.isForPeople {
            let log = LastLogLine(session: session)
            printWhyLines(section.lines(of: problems, job: name, at: verdict.at))
            let problemRun = problems.compactMap(\.lastRun).last
            if let problemRun { await log.print(ofFailureIn: [problemRun]) }
            // The verdict arrives as finished text, so a line that repeats a problem's fix can be
            // recognized only by how it begins.
            let shownFixes = problems.map { "fix       \($0.hint):" }
            printWhyLines(verdict.lines.filter { !shownFixes.contains(where: $0.hasPrefix) })
            let isLogShown = verdict.runs.unresolvedFailure?.id == problemRun?.id
            if !isLogShown { await log.print(ofFailureIn: verdict.runs) }
            if isAboutNow {
                let history = ScheduledTimes(session: session)
                await history.printEarlierProblem(of: name, before: verdict.at)
            }
        }
        let diff = await comparer.comparison(ofFailureIn: verdict.runs)
        var document = diff.map { verdict.value.with(["comparison": $0.value]) } ?? verdict.value
        if !problems.isEmpty {
            document = document.with(["problems": .array(problems.map(\.value))])
        }
        if !session.printDocument(document, as: ["job/\(name)"]), let diff {
            session.print(comparer.summary(of: diff.content))
        }
    }

    private func printWhyLines(_ lines: [String]) {
        let text = lines.map { times.localized($0.sanitized) + "\n" }.joined()
        session.printWrapped(text, indent: 10)
    }

    /// Prints the first few upcoming starts for `status`, if there are any.
    func printFirst() async throws(Failure) {
        let starts = try await soonest(UpcomingQuery { $0.limit = 5 }).items
        guard !starts.isEmpty else { return }
        session.print("\n" + styler.apply(.bold, "NEXT") + "\n")
        let jobWidth = starts.map(\.job.sanitized.displayWidth).max() ?? 0
        let timeWidth = starts.map { times.inList($0.scheduledTime).displayWidth }.max() ?? 0
        for start in starts {
            var cells = [times.inList(start.scheduledTime).rightPadded(to: timeWidth)]
            if times.isRelative {
                cells.append(times.relative(start.scheduledTime).rightPadded(to: 8))
            }
            cells += [
                start.job.sanitized.rightPadded(to: jobWidth),
                scheduleText(of: start.content).sanitized,
            ]
            session.print("  \(cells.joined(separator: "  "))\n")
        }
    }

    /// Returns the next starts that match the options, and whether all jobs were scanned.
    private func soonest(
        of limit: Int
    ) async throws(Failure) -> (starts: [Encoded<Start>], isComplete: Bool) {
        var query = UpcomingQuery()
        query.limit = limit
        query.until = try session.time(Self.end)
        query.listsEveryStart = given.has(Self.isEach)
        let queries = [query]
            .varying(\.text, over: given.texts(Self.matching))
            .varying(\.label, over: given.texts(JobReading.labelled))
            .varying(\.node, over: given.texts(Self.onNode).map(NodeName.init))
        var starts: [Encoded<Start>] = []
        var seen: Set<String> = []
        var isComplete = true
        for query in queries {
            let response = try await soonest(query)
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
    /// A master at first scans a few thousand jobs per request, so this repeats while it advances.
    private func soonest(_ query: UpcomingQuery) async throws(Failure) -> UpcomingView {
        var response = UpcomingView()
        var lastScannedCount: Int?
        for _ in 0..<Self.requestLimit {
            response = try await api.get(Endpoints.upcoming(query: query)).content
            guard !response.isComplete, response.jobs != lastScannedCount else { break }
            lastScannedCount = response.jobs
            session.printNote("\(response.jobs.counted("job")) scanned so far")
        }
        return response
    }

    private func table(_ starts: [Start]) -> TextTable {
        var columns: [ListColumn<Start>] = [
            ListColumn(.fixed("NEXT")) { times.inList($0.scheduledTime) },
            ListColumn(.fixed("LEFT")) { times.left(until: $0.scheduledTime) },
            ListColumn(.fixed("NODE")) {
                $0.nodes.first.map { Cell($0.text) } ?? Cell("none", .warning)
            },
            ListColumn(.fixed("THEN")) { $0.nodes.dropFirst().map(\.text).joined(separator: ",") },
            ListColumn(.elastic("JOB")) { Cell($0.job, .bold) },
            ListColumn(.elastic("WHEN")) { Cell(scheduleText(of: $0)) },
        ]
        if format != .wide { columns.removeAll { $0.column.heading == "THEN" } }
        return TextTable(columns, of: starts)
    }

    private func printNextTimes(_ name: String) async throws(Failure) {
        var query = InstantsQuery()
        query.count = given.number(RotaTable.limit) ?? 5
        query.to = try session.time(Self.end)
        let job = try await session.job(name)
        let due = try await api.get(Endpoints.scheduledTimesOfJob(name, query: query))
        if session.printDocument(due.value, as: ["job/\(name)"]) { return }
        guard !due.items.isEmpty else { return session.printNote("Nothing is due.") }
        let times = session.times(in: job.spec.read().timeZone)
        let rows = due.items.map { [times.inList($0), times.left(until: $0)] }
        session.print(TextTable([.fixed("NEXT"), .fixed("LEFT")], texts: rows))
    }

    private func scheduleText(of start: Start) -> String {
        times.schedule(start.scheduleDescription, in: start.timeZone)
    }
}

extension TimeText {
    /// Formats `time` with its weekday if the session shows relative times, or else as ISO 8601.
    fileprivate func inList(_ time: Instant) -> String {
        isRelative ? withWeekday(time) : iso(time)
    }

    fileprivate func left(until time: Instant) -> String { Self.short(now.duration(to: time)) }
}
