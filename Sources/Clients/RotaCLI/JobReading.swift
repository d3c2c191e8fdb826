// Lists of jobs, and single ones.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that read jobs.
enum JobReading {
    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let queries = [JobsQuery()]
            .varying(\.text, over: given.texts("match"))
            .varying(\.search.filter, over: given.texts("filter"))
            .varying(\.search.sort, over: given.texts("sort"))
        guard queries.count == 1 || !given.flag("sort") else {
            throw .usage("--sort goes with one --match at most")
        }
        let labels = given.texts("label")
        let limit = given.number("limit") ?? .max
        var jobs = try await session.api.list(
            each: queries.map { Endpoints.jobs(query: $0) },
            by: \.head.name,
            limit: labels.isEmpty ? limit : .max
        )
        if !labels.isEmpty {
            jobs.removeAll { !$0.spec.read().labels.contains(where: labels.contains) }
        }
        // One answer is in order already; several have to be put in order.
        if queries.count > 1 { jobs.sort { $0.head.name < $1.head.name } }
        let isAll = queries == [JobsQuery()] && labels.isEmpty
        let first =
            "There are no jobs yet.\n  Try: rota job add hello --every 1m --shell 'echo hello'"
        session.print(
            Array(jobs.prefix(limit)),
            as: \.title,
            orSay: isAll ? first : "No job matches."
        ) { table($0, session) }
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let job = try await session.job(session.invocation.argument("JOB") ?? "")
        let text = session.settings.format.text(of: job.value, as: [job.title])
        session.print(text ?? page(job.content, session))
        return .done
    }

    private static func table(_ jobs: [JobView], _ session: Session) -> TextTable {
        let isWide = session.settings.format == .wide
        var table = TextTable(
            [.elastic("NAME"), .fixed("STATE"), .fixed("NEXT"), .fixed("LAST"), .elastic("WORDS")]
                + (isWide
                    ? [
                        .fixed("SCHEDULE"), .fixed("ZONE"), .fixed("VERSION"), .fixed("REVISION"),
                        .fixed("OWNER"),
                    ] : [])
        )
        for job in jobs {
            let status = job.status
            var row = [
                Cell(job.head.name, .bold), StateSign.cell(status.state),
                Cell(session.times.near(status.next)),
                Cell(session.times.near(status.last?.claimed)),
                Cell(status.words),
            ]
            if isWide {
                let spec = job.spec.read()
                row += [
                    Cell(spec.schedule ?? "-"), Cell(spec.timeZone), Cell("\(job.head.version)"),
                    Cell(job.head.revision.description), Cell(spec.owner),
                ]
            }
            table.rows.append(row)
        }
        return table
    }

    private static func page(_ job: JobView, _ session: Session) -> String {
        let head = job.head
        let status = job.status
        let paint = session.settings.paint
        var lines: [(String, String)] = [("job", head.name), ("state", status.state)]
        if let pause = status.pause {
            let since = " since \(session.times.absolute(pause.since))"
            let until = pause.until.map { ", until \(session.times.absolute($0))" } ?? ""
            lines.append(("paused", pause.reasons + since + until))
        }
        lines.append(("when", status.words))
        if let next = status.next {
            let near = session.times.isRelative ? " (\(session.times.near(next)))" : ""
            lines.append(("next", session.times.withWeekday(next) + near))
        }
        if let run = status.last { lines.append(("last", "\(run.state.text)  \(run.id)")) }
        lines.append(("version", "\(head.version), revision \(head.revision)"))
        lines.append(("edited", "\(session.times.absolute(head.updated)) by \(head.author)"))
        lines += status.warnings.map { ("warning", $0) }
        var text = ""
        for (key, value) in lines where !value.isEmpty {
            let gap = String(repeating: " ", count: max(1, 9 - key.count))
            text += paint.apply(.dim, key) + gap + value.plain + "\n"
        }
        return text + paint.apply(.dim, "spec") + "\n" + indented(job.spec.value)
    }

    private static func indented(_ spec: Value) -> String {
        Wire.yaml(spec).split(separator: "\n", omittingEmptySubsequences: false).dropLast()
            .map { $0.isEmpty ? "\n" : "  \(String($0).plain)\n" }.joined()
    }
}

extension JobView {
    fileprivate var title: String { "job/\(head.name)" }
}

extension JobView.Status {
    /// One word: paused, running, or how the last run ended.
    fileprivate var state: String {
        if pause != nil { return "paused" }
        return openRuns > 0 ? RunState.runningWord : last?.state.text ?? "new"
    }
}

extension Session {
    /// The job called `name`; if there is none, the failure names the nearest.
    func job(_ name: String) async throws(Failure) -> Written<JobView> {
        try await get(Endpoints.job(name), aboutJob: name)
    }

    /// The answer to a `question` about a job; if there is none, the failure names the nearest.
    func get<Answer>(
        _ question: Question<Answer>,
        aboutJob name: String
    ) async throws(Failure) -> Written<Answer> {
        do throws(Failure) {
            return try await api.get(question)
        } catch {
            throw await suggesting(nearestTo: name, on: error)
        }
    }

    /// `failure` with the nearest job's name, if it says that there is no such job.
    func suggesting(nearestTo name: String, on failure: Failure) async -> Failure {
        let alike = Endpoints.jobs(query: JobsQuery(containing: String(name.prefix(3))))
        guard failure.code == .notFound, failure.next.isEmpty,
            let jobs = try? await api.list(alike, limit: PageLimits.items),
            let near = name.nearest(among: jobs.map(\.head.name))
        else { return failure }
        return Failure(
            .notFound,
            failure.what,
            why: failure.why,
            next: near,
            requestID: failure.requestID
        )
    }
}
