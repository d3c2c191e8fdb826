// Commands that list jobs and show a single job.

internal import API
internal import CommandTable
internal import CronEval
internal import Fields
internal import Manifests
internal import Vocabulary

struct JobReading: CommandHandler {
    static let matching = Option.repeated(
        "match",
        "TEXT",
        "Only jobs whose name or description contains this text"
    )
    static let selection = Noun.job.argument(ObjectNoun.selectionHelp, count: .any)
    static let labelled = Option.repeated("label", "TEXT", "Only jobs with this label")
    static let order = Option.text(
        "sort",
        "ORDER",
        "Sort by name, next, last or updated; a leading - reverses, as in -next"
    )

    let session: Session

    func list() async throws(Failure) {
        let queries = [JobsQuery()]
            .varying(\.text, over: given.texts(Self.matching))
            .varying(\.search.filter, over: given.texts(RowFilter.option))
            .varying(\.search.sort, over: given.texts(Self.order))
        guard queries.count == 1 || !given.has(Self.order) else {
            throw .usage("--sort cannot be used with more than one --match")
        }
        // A plain name that is not a job was probably meant as a search, so it is refused.
        for name in given.values(Self.selection) where JobSelector.isName(name) {
            guard try await session.objectIfAny(.job, name) == nil else { continue }
            let next = "rota job list --match \(name.shellQuoted.sanitized)"
            throw .usage("there is no job \(name.quoted). Give a pattern, or search", next: next)
        }
        let labels = given.texts(Self.labelled).map { "label:" + $0 }
        let terms = given.values(Self.selection) + labels
        let limit = given.number(RotaTable.limit) ?? .max
        var jobs = try await api.list(
            each: queries.map { Endpoints.jobs(query: $0) },
            by: \.head.name,
            limit: terms.isEmpty ? limit : .max
        )
        let selector = JobSelector(terms)
        if !terms.isEmpty { jobs.removeAll { !selector.matches($0.content.candidate) } }
        // A single response is already sorted; merged responses are not.
        if queries.count > 1 { jobs.sort { $0.head.name < $1.head.name } }
        let isUnfiltered = queries == [JobsQuery()] && terms.isEmpty
        let noJobsYet =
            "There are no jobs yet.\n  Try: rota job add hello --every 1m --shell 'echo hello'"
        let none = isUnfiltered ? noJobsYet : "No job matches."
        session.print(Array(jobs.prefix(limit)), as: \.title, ifEmpty: none, table: table)
    }

    func show() async throws(Failure) {
        let job = try await session.object(.job, given.value(RotaTable.jobName))
        let view = JobView(lenient: job.value)
        ObjectNoun.print(job, beginningWith: facts(view), session)
        guard format.isForPeople else { return }
        let history = await ScheduledTimes(session: session).newestPage(of: job.head.name)
        // A master without the history cannot select the problems of one job either.
        if history != nil { await AttentionSection(session: session).print(ofJob: job.head.name) }
        let spec = view.spec.read()
        if spec.timers != nil || spec.hook != nil {
            await Timers(session: session).printFailed(of: job.head.name)
        }
        if let history { ScheduledTimes(session: session).printRecent(history) }
    }

    private func table(_ jobs: [JobView]) -> TextTable {
        let columns: [ListColumn<JobView>] = [
            ListColumn(.elastic("NAME")) { Cell($0.head.name, .bold) },
            ListColumn(.fixed("STATE")) { $0.cell },
            ListColumn(.fixed("NEXT")) { times.relative($0.status.next) },
            ListColumn(.fixed("LAST")) { times.relative($0.status.last?.claimed) },
            ListColumn(.elastic("WHEN")) { Cell($0.scheduleText(session)) },
        ]
        let wide: [ListColumn<JobView>] = [
            ListColumn(.fixed("SCHEDULE")) { $0.spec.read().schedule },
            ListColumn(.fixed("ZONE")) { Cell($0.spec.read().timeZone) },
            ListColumn(.fixed("VERSION")) { "\($0.head.version)" },
            ListColumn(.fixed("REVISION")) { $0.head.revision.description },
            ListColumn(.fixed("OWNER")) { Cell($0.spec.read().owner) },
        ]
        return TextTable(format == .wide ? columns + wide : columns, of: jobs)
    }

    private func facts(_ job: JobView) -> FactSheet {
        let status = job.status
        var facts = FactSheet(["job": job.head.name, "state": job.state])
        if let pause = status.pause {
            let until = pause.until.map { ", until \(times.absolute($0))" } ?? ""
            facts.add("paused", "\(pause.reasons) since \(times.absolute(pause.since))\(until)")
        }
        for pause in status.plannedPauses {
            let until = pause.until.map { " until \(times.absolute($0))" } ?? ""
            facts.add(
                "planned",
                "pause from \(times.absolute(pause.since))\(until)"
                    + (pause.reasons.isEmpty ? "" : ": \(pause.reasons)")
            )
        }
        facts.add("when", job.scheduleText(session))
        facts.add("started", status.pingStart.map(times.inFull))
        facts.add("next", status.next.map(times.inFull))
        facts.add("last", status.last.map { "\($0.combinedStateWord)  \($0.id)" })
        facts.add("shards", status.last?.shards?.summary)
        facts.add("approval", status.last?.approval?.terms(times.absolute))
        for warning in status.warnings { facts.add("warning", warning) }
        return facts
    }
}

extension JobView {
    fileprivate var title: String { "job/\(head.name)" }

    /// Describes the job's schedule, with its time zone if that differs from the user's.
    func scheduleText(_ session: Session) -> String {
        let spec = spec.read()
        var text = spec.schedule
        if case .ping(let ping) = spec.task { text = ping.schedule }
        // The schedule string may override the spec's time zone.
        let parsed = text.flatMap { text in
            ifValid {
                try Schedule(parsing: text, zone: spec.timeZone, in: session.zones, seed: "")
            }
        }
        let zone = text == nil ? nil : parsed?.zoneName ?? spec.timeZone
        return session.times.schedule(status.scheduleText, in: zone)
    }

    /// One word for the job's state: paused, awaiting approval, running, or how its last run ended.
    ///
    /// A job without a last run shows `new`, or `timers` if timers start it.
    fileprivate var state: String {
        if status.pause != nil { return "paused" }
        if status.last?.approval != nil { return RunView.approvalWord }
        if status.openRuns > 0 || status.pingStart != nil { return RunState.runningName }
        // Timer runs are stored with their timers, so a job without a last run may not be new.
        return status.last?.combinedStateWord ?? (spec.read().timers == nil ? "new" : "timers")
    }

    /// The job's state, or its shards' summary if one failed and it is neither paused nor running.
    fileprivate var cell: Cell {
        guard status.pause == nil, status.openRuns == 0, let shards = status.last?.shards,
            shards.counts.failed > 0
        else { return StateSign.cell(state) }
        return StateSign.bad.cell(shards.summary)
    }
}

extension Session {
    func job(_ name: String) async throws(Failure) -> Encoded<JobView> {
        try await api.get(Endpoints.job(name))
    }
}
