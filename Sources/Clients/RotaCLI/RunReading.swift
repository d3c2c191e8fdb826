// Lists of runs, and single ones.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that read runs.
enum RunReading {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let limit = given.number("limit") ?? 50
        guard !given.texts("state").contains(TriggerView.waiting) else {
            return try await WaitingStarts.list(session)
        }
        var trimming: Set<String> = []
        let found = try await session.api.list(
            each: queries(session).map { Endpoints.runs(query: $0) },
            by: \.id,
            limit: limit,
            atEnd: { if let setting = $0.setting { trimming.insert(setting) } }
        )
        // An id begins with its time, so that this is the order in which the API lists them.
        let runs = Array(found.sorted { $0.id > $1.id }.prefix(limit))
        session.print(runs, as: \.title, orSay: "There are no such runs.") { table($0, session) }
        if runs.isEmpty, session.settings.format.isForPeople {
            await NodeNotice.tell(nodes: given.texts("node"), session)
        }
        for setting in trimming.sorted() {
            let words = setting.split(separator: "=").joined(separator: " is ")
            session.note("Older runs are no longer kept: \(words).")
        }
        return .done
    }

    /// One for each job and node that is named, since the API takes one of each.
    private static func queries(_ session: Session) throws(Failure) -> [RunsQuery] {
        let given = session.invocation
        let troubles = given.flag("failed") ? RunState.troubles.map(\.word).sorted() : []
        var query = RunsQuery()
        query.filter.states = (given.texts("state") + troubles).map(Word.init(text:))
        query.filter.from = try beginning(session)
        query.filter.to = try ScheduleQuestions.bound("to", session.times, session)
        return [query]
            .varying(\.job, over: given.texts("job"))
            .varying(\.filter.node, over: given.texts("node").map(NodeName.init))
    }

    /// The earliest time at which the runs were due.
    private static func beginning(_ session: Session) throws(Failure) -> Instant? {
        guard let age = session.invocation.duration("since") else {
            return try ScheduleQuestions.bound("from", session.times, session)
        }
        guard !session.invocation.flag("from") else {
            throw .usage("--since and --from exclude each other. Give one of them")
        }
        return max(.epoch, session.times.now.advanced(by: .zero - age))
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.run
        let run = try await session.api.get(Endpoints.run(RunID(id)))
        session.print(
            session.settings.format.text(of: run.value, as: ["run/\(id)"])
                ?? page(run.content, session)
        )
        return .done
    }

    static func table(_ runs: [RunView], _ session: Session) -> TextTable {
        let isWide = session.settings.format == .wide
        var table = TextTable(
            [
                .fixed("RUN"), .elastic("JOB"), .fixed("STATE"), .fixed("NODE"),
                .fixed("STARTED"), .fixed("TOOK"), .fixed("EXIT"),
            ]
                + (isWide
                    ? [.fixed("CAUSE"), .fixed("DUE"), .fixed("FENCE"), .elastic("REASON")] : [])
        )
        for run in runs {
            var row = [
                Cell(run.id.text), Cell(run.job, .bold), StateSign.cell(run.state.text),
                Cell(run.node.text), Cell(session.times.near(run.claimed)), Cell(run.took),
                Cell(run.exitWords),
            ]
            if isWide {
                row += [
                    Cell(run.origin.words), Cell(session.times.iso(run.instant)),
                    Cell("\(run.fence)"), Cell(run.reason),
                ]
            }
            table.rows.append(row)
        }
        return table
    }

    private static func page(_ run: RunView, _ session: Session) -> String {
        let times = session.times
        var lines = [
            ("run", run.id.text), ("job", run.job), ("state", run.state.text),
            ("reason", run.reason), ("exit", run.exitWords), ("node", run.node.text),
            ("cause", run.origin.words), ("due", times.withWeekday(run.instant)),
            ("started", times.withWeekday(run.claimed)),
        ]
        if let end = run.finished { lines.append(("ended", times.withWeekday(end))) }
        lines.append(("took", run.took))
        if let progress = run.progress {
            let text = progress.text.isEmpty ? "" : " \(progress.text)"
            lines.append(("progress", "\(progress.percent)%\(text)"))
        }
        for (name, value) in run.results.sorted(by: { $0.key < $1.key }) {
            lines.append(("result", "\(name)=\(value)"))
        }
        lines.append(("attempt", "\(run.attempt)"))
        if run.shard != Shard.whole.description { lines.append(("shard", run.shard)) }
        lines += [("fence", "\(run.fence)"), ("revision", run.revision.description)]
        if let kill = run.kill { lines.append(("kill", "ordered by \(kill.author)")) }
        if let doubt = EndInDoubt(run) {
            lines += [("warning", doubt.detail), ("try", doubt.hint)]
        }
        return lines.filter { !$0.1.isEmpty && $0.1 != "-" }.map { key, value in
            let gap = String(repeating: " ", count: max(1, 10 - key.count))
            return session.settings.paint.apply(.dim, key) + gap + value.plain + "\n"
        }.joined()
    }
}

extension RunView {
    /// As `-o name` prints it.
    var title: String { "run/\(id)" }

    /// Its duration, or a dash.
    var took: String { durationMilliseconds.map { TimeText.took(milliseconds: $0) } ?? "-" }

    /// `exit 1`, `signal 9`, `HTTP 503`, or a dash.
    var exitWords: String {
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
    /// Such as `manual ada`.
    var words: String { detail.isEmpty ? word : "\(word) \(detail)" }
}
