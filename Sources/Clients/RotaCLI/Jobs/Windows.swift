// Commands for maintenance windows, the planned periods in which some jobs are paused.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

struct Windows: CommandHandler {
    private static let id = Noun.window.argument("The window's id, as shown by window list")
    private static let jobs = Noun.job.argument(ObjectNoun.selectionHelp, count: .several)
    private static let period = PeriodOptions(allowsLaterStart: true)
    private static let reason = Option.reason("The reason for the window")
    private static let catchUp = Option.flag(
        "catch-up",
        "Catch up the missed runs when the window ends"
    )
    private static let noAlerts = Option.flag(
        "no-alerts",
        "Also silence alerts for matching jobs and nodes"
    )
    private static let giveUp = Option.flag(
        "give-up",
        "End the window without catching up the remaining missed runs"
    )
    private static let plan = Option.flag("plan", "Only show which jobs and runs would be affected")

    static let commands: [Verb] = [
        Command.list("window", "List maintenance windows").handled(by: Windows.list),
        Command(
            "window show",
            "Show one window",
            arguments: [id],
            examples: [Example("rota window show 5be0c1d2a7")]
        ).handled(by: Windows.show),
        Command(
            "window add",
            "Pause jobs for a period, and skip or catch up their runs",
            arguments: [jobs],
            options: period.options + [reason, catchUp, noAlerts, plan],
            examples: [Example("rota window add 'db/*' --from 22:00 --for 2h --catch-up")]
        ).handled(by: Windows.add),
        Command(
            "window rm",
            "Cancel a planned window, or end an open one now",
            arguments: [id],
            options: [giveUp, RotaTable.confirmed],
            examples: [Example("rota window rm 5be0c1d2a7")]
        ).handled(by: Windows.remove),
    ]

    let session: Session

    func list() async throws(Failure) {
        let windows = try await api.list(Endpoints.windows())
        try session.list(windows, in: columns(times.relative), ifEmpty: "No window is planned.")
    }

    func show() async throws(Failure) {
        let window = try await api.find(.window, given.value(Self.id), in: Endpoints.windows())
        var facts = FactSheet(columns(times.inFull), of: window.content)
        facts.add("by", window.author)
        for silence in window.silences { facts.add("silence", silence) }
        facts.add("behind", window.jobsToCatchUp?.joined(separator: ", "))
        facts.add("last error", window.catchUpFailure?.text)
        session.print(window.value, as: window.title, facts: facts)
    }

    func add() async throws(Failure) {
        var body = WindowRequest()
        body.jobs = given.values(Self.jobs)
        body.from = try session.start(of: Self.period)
        guard let end = try session.end(of: Self.period, from: body.from) else {
            throw .usage("A maintenance window needs an end time. Give --until or --for")
        }
        body.until = end
        body.reason = given.text(Self.reason) ?? ""
        body.catchesUp = given.has(Self.catchUp)
        body.silencesAlerts = given.has(Self.noAlerts)
        let query = DryRunQuery(isDryRun: given.has(Self.plan))
        let window = try await api.change(Endpoints.addWindow(query: query, body: body)).response
        let names = window.paused ?? body.jobs
        let bounds = [window.plan.from ?? end, end].map(session.times.absolute)
        let effect =
            "\(ObjectNoun(.job).titles(names)) from \(bounds[0]) until \(bounds[1]); "
            + "\(window.starts.counted("start")) to \(body.catchesUp ? "catch up" : "skip")"
        if given.has(Self.plan) {
            let text = format.text(of: window.value, as: names.map { "job/\($0)" })
            session.print(text ?? "The window would pause \(effect.sanitized)\n")
        } else {
            session.report("\(window.title) pauses \(effect)", window)
        }
        for warning in window.warnings { session.warn(warning.text.sanitized) }
        if body.catchesUp {
            session.printNote(
                "If a regular run is due during the catch-up, the job's overlap policy applies."
            )
        }
    }

    func remove() async throws(Failure) {
        let window = try await api.find(.window, given.value(Self.id), in: Endpoints.windows())
        let question =
            switch window.state.known {
            case .open, .catchingUp: window.plan.catchesUp ? "End and catch up" : "End"
            case .planned, .over, nil: "Delete"
            }
        let query = WindowEndQuery { $0.abandonsCatchUp = given.has(Self.giveUp) }
        try session.confirm("\(query.abandonsCatchUp ? "Give up" : question) \(window.title)")
        let change = try await api.change(Endpoints.endWindow(window.id, query: query))
        guard change.response.state == .catchingUp else {
            return session.report(window.title, "deleted", change)
        }
        session.report(window.title, "has ended and is catching up", change)
        session.printNote("To stop catching up missed runs: rota window rm \(window.id) --give-up")
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<WindowView>] {
        [
            ListColumn(.fixed("WINDOW")) { $0.id },
            ListColumn(.fixed("STATE").of(WindowView.State.allCases.map(\.rawValue))) {
                $0.state.text
            },
            ListColumn(.fixed("FROM")) { $0.plan.from.map(time) },
            ListColumn(.fixed("UNTIL")) { time($0.plan.until) },
            ListColumn(.fixed("STARTS")) { $0.plan.catchesUp ? "catch up" : "skip" },
            ListColumn(.elastic("JOBS")) { $0.plan.jobs.joined(separator: ", ") },
            ListColumn(.elastic("REASON")) { $0.plan.reason },
        ]
    }
}

extension WindowView: Titled {
    var title: String { "window/\(id)" }
}
