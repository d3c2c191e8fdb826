// Commands that list runs and show a single run.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

struct RunReading: CommandHandler {
    static let since = TimeOption.since("Only runs due since this time, such as 1d")
    static let start = TimeOption.past("from", "The same as --since")
    static let end = TimeOption.past("to", "Only runs due up to this time")
    static let jobs = Noun.job.repeatedOption(
        "Only the runs of this job, or of a selection such as '*-backup'"
    )
    static let states = Option.runStates(
        RunState.words + [TriggerView.waiting, RunView.approvalWord]
    )
    static let failed = Option.flag("failed", "The same as --state failed,timed-out,lost")
    static let nodes = Noun.node.repeatedOption("Only runs on this node")
    static let eachShard = Option.flag(
        "parts",
        "Show one line per shard instead of one per scheduled time"
    )

    let session: Session

    /// The jobs that `--job` selects; empty without that option.
    static func selectedJobs(_ session: Session) async throws(Failure) -> [String] {
        let words = session.invocation.texts(jobs)
        let names = try await ObjectNoun(.job).expanding(words, session)
        // Each job takes a request, so patterns are limited; any number of jobs may be named.
        let jobLimit = 200
        guard names.count <= max(jobLimit, words.count) else {
            throw .usage(
                "--job selects \(names.count) jobs. Select at most \(jobLimit), or leave it out"
            )
        }
        return names
    }

    func list() async throws(Failure) {
        if given.has(ScheduledTimes.option) {
            return try await ScheduledTimes(session: session).list()
        }
        let limit = given.number(RotaTable.limit) ?? RotaTable.defaultLimit
        let stateWords = given.texts(Self.states)
        guard !stateWords.contains(TriggerView.waiting) else {
            return try await WaitingStarts(session: session).list()
        }
        var retentionSettings: Set<String> = []
        // State and node filters apply to single shards, and machine output lists every run.
        let shardOptions = [Self.eachShard, Self.states, Self.failed, Self.nodes]
        let groupsShards = format.isForPeople && !shardOptions.contains(where: given.has)
        let rows = { table($0, groupingShards: groupsShards) }
        var seenTimes: Set<String> = []
        // The API lists runs that await approval as open, so other open runs are dropped here.
        let wantsAllOpen = stateWords.contains { OpenEnum<RunState>(text: $0) == .open }
        let wantsOnlyApprovals = stateWords.contains(RunView.approvalWord) && !wantsAllOpen
        let found = try await api.list(
            each: queries().map { Endpoints.runs(query: $0) },
            by: \.id,
            limit: limit,
            keeping: session.filter(over: rows),
            omitting: { run in
                if wantsOnlyApprovals, run.state == .open { return run.approval == nil }
                guard groupsShards, run.shards != nil else { return false }
                let isFirstShard = seenTimes.insert("\(run.scheduledTime) \(run.job)").inserted
                return !isFirstShard  // One row stands for all shards of a scheduled time.
            },
            atEnd: { if let setting = $0.setting { retentionSettings.insert(setting) } }
        )
        // Ids begin with a timestamp, so this matches the order in which the API lists runs.
        let runs = Array(found.sorted { $0.id > $1.id }.prefix(limit))
        session.print(runs, as: \.title, ifEmpty: "There are no such runs.") { rows($0) }
        if runs.isEmpty, format.isForPeople {
            await NodeNotice.warnIfUnknown(nodes: given.texts(Self.nodes), session)
        }
        if stateWords == [RunState.failed.word], !given.has(Self.failed), format.isForPeople {
            session.printNote("To include runs that timed out or were lost, use --failed.")
        }
        if stateWords.contains(RunState.skipped.word), format.isForPeople {
            let job = given.texts(Self.jobs).first ?? "JOB"
            session.printNote(
                "A skipped scheduled time has no run. Try: rota run list --job \(job) --times"
            )
        }
        for setting in retentionSettings.sorted() {
            let summary = setting.split(separator: "=").joined(separator: " is ")
            session.printNote("Older runs are no longer kept: \(summary).")
        }
    }

    /// Returns one query per combination of job and node, since the API accepts one of each.
    private func queries() async throws(Failure) -> [RunsQuery] {
        var query = RunsQuery()
        query.filter = try statesAndTimes()
        return [query]
            .varying(\.job, over: try await Self.selectedJobs(session))
            .varying(\.filter.node, over: given.texts(Self.nodes).map(NodeName.init))
    }

    /// Returns the filter for `--state`, `--failed` and the time options.
    func statesAndTimes() throws(Failure) -> RunFilterQuery {
        let failedStates = given.has(Self.failed) ? RunState.failures.map(\.word).sorted() : []
        var query = RunFilterQuery()
        query.states = (given.texts(Self.states) + failedStates).map { word in
            word == RunView.approvalWord ? OpenEnum(.open) : OpenEnum(text: word)
        }
        query.from = try startTime()
        query.to = try session.time(Self.end, from: query.from)
        return query
    }

    /// Returns the earliest scheduled time to include, from `--since` or `--from`.
    func startTime() throws(Failure) -> Instant? {
        guard !given.has(Self.since.option) || !given.has(Self.start.option) else {
            throw .usage("--since and --from cannot be used together. Use one of them")
        }
        return try session.time(given.has(Self.since.option) ? Self.since : Self.start)
    }

    func show() async throws(Failure) {
        let id = given.run
        let run = try await api.get(Endpoints.run(RunID(id)))
        session.print(run.value, as: "run/\(id)") { render(run.content) }
    }

    /// Returns a table of `runs`; with `groupingShards`, a shard's row summarizes all shards of its
    /// scheduled time and shows the id of a failed one.
    func table(_ runs: [RunView], groupingShards: Bool = false) -> TextTable {
        let isWide = format == .wide
        let showsShards = !groupingShards && runs.contains { $0.shard != Shard.whole.description }
        var table = TextTable(
            [
                .fixed("RUN"), .elastic("JOB"),
                .fixed("STATE").of(RunState.words + [RunView.approvalWord]), .fixed("NODE"),
                .fixed("STARTED"), .fixed("TOOK"), .fixed("EXIT"),
            ]
                + (isWide
                    ? [.fixed("CAUSE"), .fixed("DUE"), .fixed("FENCE"), .elastic("REASON")] : [])
                + (showsShards ? [.fixed("SHARD")] : [])
        )
        for run in runs {
            let job = Cell(run.job, .bold)
            let started = Cell(times.relative(run.claimed))
            var row = [
                Cell(run.id.text), job, StateSign.cell(run.stateWord), Cell(run.node.text),
                started, Cell(run.durationText), Cell(run.exitText),
            ]
            if groupingShards, let shards = run.shards {
                row = [
                    Cell((shards.failedRun ?? run.id).text), job, shards.state.cell, Cell("-"),
                    started, Cell("-"), Cell(shards.summary),
                ]
            }
            if isWide {
                row += [
                    Cell(run.origin.summary), Cell(times.iso(run.scheduledTime)),
                    Cell("\(run.fence)"), Cell(run.reason),
                ]
            }
            table.rows.append(row + (showsShards ? [Cell(run.shard)] : []))
        }
        return table
    }

    /// Formats the details of `run` for `run show`, with one label and value per line.
    private func render(_ run: RunView) -> String {
        var lines = [
            ("run", run.id.text), ("job", run.job), ("state", run.stateWord),
            ("reason", run.reason == run.exitText ? "" : run.reason), ("exit", run.exitText),
            ("node", run.node.text),
            ("cause", run.origin.summary), ("due", times.withWeekday(run.scheduledTime)),
            ("started", times.withWeekday(run.claimed)),
        ]
        if let end = run.finished { lines.append(("ended", times.withWeekday(end))) }
        lines.append(("took", run.durationText))
        if let progress = run.progress {
            let text = progress.text.isEmpty ? "" : " \(progress.text)"
            lines.append(("progress", "\(progress.percent)%\(text)"))
        }
        if let approval = run.approval {
            lines += [
                ("question", approval.question), ("approval", approval.terms(times.withWeekday)),
                ("try", "rota run approve \(run.id), or refuse"),
            ]
        }
        // The chain's parameters are shown only where they differ from the run's own.
        let inherited = run.startParameters.filter { run.parameters[$0.key] != $0.value }
        let values = [
            ("parameter", run.parameters), ("chain", inherited), ("given", run.givenResults),
            ("result", run.results),
        ]
        for (label, values) in values {
            lines += values.sorted { $0.key < $1.key }.map { (label, "\($0)=\($1)") }
        }
        lines += run.dropped.map { ("dropped", "\($0.name): \($0.why)") }
        if let mark = run.mark, mark.run != run.id {
            lines.append(("marked", "\(mark.state.text) by \(mark.author): \(mark.run)"))
        }
        lines.append(("attempt", "\(run.attempt)"))
        if run.shard != Shard.whole.description { lines.append(("shard", run.shard)) }
        if let shards = run.shards {
            let other = shards.failedRun.flatMap { $0 == run.id ? nil : ": rota run show \($0)" }
            lines.append(("shards", shards.summary + (other ?? "")))
        }
        lines += [("fencing token", "\(run.fence)"), ("revision", run.revision.description)]
        if let pod = run.pod { lines.append(("pod", pod)) }
        if let trace = run.traceID { lines.append(("trace id", trace)) }
        if let kill = run.kill { lines.append(("kill", "requested by \(kill.author)")) }
        if let unconfirmed = UnconfirmedEndWarning(run) {
            lines += [("warning", unconfirmed.detail), ("try", unconfirmed.hint)]
        }
        var facts = FactSheet()
        for (label, value) in lines where value != "-" { facts.add(label, value) }
        return facts.text(styler: styler, fitting: session.outputWidth)
    }
}

extension RunView: Titled {
    var title: String { "run/\(id)" }

    var durationText: String {
        durationMilliseconds.map { TimeText.elapsed(milliseconds: $0) } ?? "-"
    }

    /// The state with the exit status, if there is one, as in `failed, exit 1`.
    var endText: String { state.text + (exit == nil ? "" : ", \(exitText)") }

    /// `exit 1`, `signal 9`, `HTTP 503`, or a dash.
    var exitText: String {
        guard let exit else { return "-" }
        return switch exit.kind.known {
        case .code: "exit \(exit.number)"
        case .signal: "signal \(exit.number)"
        case .http: "HTTP \(exit.number)"
        case nil: "\(exit.kind.text) \(exit.number)"
        }
    }
}

extension CauseView {
    /// The cause with its detail, such as `manual ada`.
    var summary: String {
        let cause = word == "part" ? "shard" : word
        return detail.isEmpty ? cause : "\(cause) \(detail)"
    }
}
