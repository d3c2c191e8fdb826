// What comes next, and why not.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// The commands `next` and `why`.
enum Upcoming {
    private typealias Start = UpcomingView.Start

    /// How often a master is asked that has not looked at all jobs yet; a list may have millions.
    private static let patience = 20

    static func next(_ session: Session) async throws(Failure) -> ExitCode {
        if let name = session.invocation.argument("JOB") {
            return try await oneJob(name, session)
        }
        let limit = session.invocation.number("limit") ?? 20
        let (found, isComplete) = try await soonest(of: limit, session)
        let starts = Array(found.prefix(limit))
        if let text = session.settings.format.text(ofAll: starts, as: { "job/\($0.job)" }) {
            session.print(text)
            return .done
        }
        if !isComplete {
            session.note("Not all jobs have been looked at: there may be others before these.")
        }
        guard !starts.isEmpty else {
            session.note("Nothing is due.")
            await NodeNotice.tell(nodes: session.invocation.texts("node"), session)
            return .done
        }
        session.print(table(starts.map(\.content), session))
        return .done
    }

    static func why(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("JOB") ?? ""
        var query = WhyQuery()
        query.at = try session.invocation.instant("at")
        let verdict = try await session.get(Endpoints.why(name, query: query), aboutJob: name)
        session.print(
            session.settings.format.text(of: verdict.value, as: ["job/\(name)"])
                ?? verdict.lines.map { $0.plain + "\n" }.joined()
        )
        return .done
    }

    /// The part of `status` with the first few starts; nothing if there are none.
    static func printFirst(_ session: Session) async throws(Failure) {
        let starts = try await soonest(UpcomingQuery { $0.limit = 5 }, session).items
        guard !starts.isEmpty else { return }
        session.print("\n" + session.settings.paint.apply(.bold, "NEXT") + "\n")
        let jobWidth = starts.map(\.job.plain.displayWidth).max() ?? 0
        let timeWidth = starts.map { absolute($0.instant, session).displayWidth }.max() ?? 0
        for start in starts {
            var cells = [absolute(start.instant, session).filled(to: timeWidth)]
            if session.times.isRelative {
                cells.append(session.times.near(start.instant).filled(to: 8))
            }
            cells += [start.job.plain.filled(to: jobWidth), start.words.plain]
            session.print("  \(cells.joined(separator: "  "))\n")
        }
    }

    /// The next starts of what was asked for, and whether all jobs have been looked at.
    private static func soonest(
        of limit: Int,
        _ session: Session
    ) async throws(Failure) -> (starts: [Written<Start>], isComplete: Bool) {
        let given = session.invocation
        var query = UpcomingQuery()
        query.limit = limit
        query.until = try ScheduleQuestions.bound("until", session.times, session)
        query.isEach = given.flag("each")
        let queries = [query]
            .varying(\.text, over: given.texts("match"))
            .varying(\.label, over: given.texts("label"))
            .varying(\.node, over: given.texts("node").map(NodeName.init))
        var starts: [Written<Start>] = []
        var seen: Set<String> = []
        var isComplete = true
        for query in queries {
            let answer = try await soonest(query, session)
            if !answer.isComplete { isComplete = false }
            starts += answer.items.filter { seen.insert("\($0.job) \($0.instant)").inserted }
        }
        // One answer is in order already; several have to be put in order.
        if queries.count > 1 { starts.sort { $0.instant < $1.instant } }
        return (starts, isComplete)
    }

    /// The next starts of all jobs, the soonest first.
    ///
    /// A master that was not asked before looks at the jobs some thousands at a time.
    private static func soonest(
        _ query: UpcomingQuery,
        _ session: Session
    ) async throws(Failure) -> UpcomingView {
        var answer = UpcomingView()
        var lookedAt: Int?
        for _ in 0..<patience {
            answer = try await session.api.get(Endpoints.upcoming(query: query)).content
            guard !answer.isComplete, answer.jobs != lookedAt else { break }
            lookedAt = answer.jobs
            session.note("\(answer.jobs.counted("job")) looked at so far")
        }
        return answer
    }

    private static func table(_ starts: [Start], _ session: Session) -> TextTable {
        let isWide = session.settings.format == .wide
        var table = TextTable(
            [.fixed("NEXT"), .fixed("LEFT"), .fixed("NODE")] + (isWide ? [.fixed("THEN")] : [])
                + [.elastic("JOB"), .elastic("WORDS")]
        )
        for start in starts {
            let others = start.nodes.dropFirst().map(\.text).joined(separator: ",")
            var row = [
                Cell(absolute(start.instant, session)),
                Cell(TimeText.short(session.times.now.duration(to: start.instant))),
                start.nodes.first.map { Cell($0.text) } ?? Cell("none", .warning),
            ]
            if isWide { row.append(Cell(others.isEmpty ? "-" : others)) }
            table.rows.append(row + [Cell(start.job, .bold), Cell(start.words)])
        }
        return table
    }

    private static func oneJob(
        _ name: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let query = InstantsQuery { $0.count = session.invocation.number("limit") ?? 5 }
        let job = try await session.job(name)
        let due = try await session.api.get(Endpoints.instantsOfJob(name, query: query))
        if let text = session.settings.format.text(of: due.value, as: ["job/\(name)"]) {
            session.print(text)
            return .done
        }
        guard !due.items.isEmpty else {
            session.note("Nothing is due.")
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

    private static func absolute(_ instant: Instant, _ session: Session) -> String {
        session.times.isRelative ? session.times.withWeekday(instant) : session.times.iso(instant)
    }
}
