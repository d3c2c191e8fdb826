// The commands under `timer`.

internal import API
internal import CommandTable
internal import Documents
internal import Manifests
internal import Vocabulary

/// Commands for timers: one-off starts of a job, each with its own key, time and payload.
struct Timers: CommandHandler {
    static let job = Noun.job.argument("The job that the timer starts")
    static let key = Argument("KEY", "Your name for the timer, such as an order's number")
    static let newKey = Argument(
        "KEY",
        "Your name for the timer, such as an order's number; by default a random one",
        count: .optional
    )
    static let time = TimeOption.future("at", "When the timer is due, such as 18:00")
    static let delay = Option.duration("in", "The delay until the timer is due, instead of --at")
    static let payload = Option.text("payload", "JSON", "JSON data to pass to the task")
    static let group = Option.text("group", "NAME", "The group in which it waits for its turn")
    static let replace = Option.flag("replace", "Replace an existing timer with this key")
    static let latest = TimeOption.future(
        "not-after",
        "With --replace: a deadline beyond which replacing the timer cannot postpone it"
    )
    static let state = Option.state("Only timers in this state", among: TimerState.words)
    static let whyOption = Option.text("timer", "KEY", "Explain what happened to this timer")
        .excluding("at")

    let session: Session

    func set() async throws(Failure) {
        var body = try dueTime().request
        if let text = given.text(Self.payload) {
            guard JSON.portable(text) != nil else {
                // Parse it again only to find out whether a duplicate key is the cause.
                do throws(DocumentError) { _ = try JSON.parse(rounding: Array(text.utf8)) } catch {
                    if case .duplicateKey(let name, _) = error.kind {
                        throw .usage("--payload has the field \(name.quoted) twice. Remove one")
                    }
                }
                throw .invalid("--payload", text, expected: "JSON, such as '{\"order\": 4711}'")
            }
            body.payload = .verbatim(String(text.trimmingPrefix("\u{FEFF}")))
        }
        let parameters = try given.assignments(StartCommands.parameter)
        if !parameters.isEmpty { body.parameters = .object(parameters.mapValues(Value.string)) }
        body.group = given.text(Self.group)
        if given.has(Self.replace) { body.existing = OpenEnum(.replace) }
        body.latest = try session.time(Self.latest).map { .at($0) }
        let key =
            given.values(Self.newKey).first ?? String(UInt64.random(in: 0 ... .max), radix: 36)
        let request = Endpoints.setTimer(try TimerPath(checking: key, of: given.job), body: body)
        let view = try await api.changeOnce(request).response
        for warning in view.warnings { session.warn(warning.text.sanitized) }
        let due = view.due.map(times.withWeekday) ?? ""
        let summary =
            view.result.known == .kept
            ? "already exists and is still \(view.state?.text ?? ""); use --replace to replace it"
            : "is due \(due)"
        session.report("timer \(view.key.sanitized) \(summary)", object: view.value, as: view.key)
    }

    func move() async throws(Failure) {
        let path = try TimerPath(checking: given.value(Self.key), of: given.job)
        let view = try await api.changeOnce(Endpoints.moveTimer(path, body: dueTime())).response
        let due = view.due.map { " to \(times.withWeekday($0))" } ?? ""
        let summary = "timer \(view.key.sanitized) is moved\(due)"
        session.report(summary, object: view.value, as: view.key)
    }

    private func dueTime() throws(Failure) -> TimerMove {
        var time = TimerMove()
        time.at = try session.time(Self.time)
        time.delay = given.duration(Self.delay)
        guard (time.at == nil) != (time.delay == nil) else {
            throw .usage("Set the timer's due time with either --in, as in --in 30m, or --at")
        }
        return time
    }

    func show() async throws(Failure) { try await show(given.value(Self.key), of: given.job) }

    func show(_ key: String, of job: String) async throws(Failure) {
        let timer = try await api.get(Endpoints.timer(try TimerPath(checking: key, of: job)))
        // RUN and REASON, the last two columns, are shown in the table of runs below.
        var facts = FactSheet(columns(times.withWeekday).dropLast(2), of: timer.content)
        facts.add("group", timer.group?.sanitized)
        facts.add("not after", timer.latest.map(times.withWeekday))
        let written = timer.payload.map { String(decoding: JSON.bytes($0), as: UTF8.self) }
        facts.add("payload", (timer.payloadText ?? written)?.sanitized.truncated(to: 400))
        facts.add("parameters", timer.parameters.sortedAssignments.joined(separator: " "))
        facts.add("progress", timer.progress.map { "\($0.percent)% \($0.text.sanitized)" })
        let results = timer.results.sortedAssignments + (timer.hasIncompleteResults ? ["…"] : [])
        facts.add("results", results.joined(separator: " ").sanitized)
        facts.add("verdict", times.localized(timer.verdict))
        if [.failed, .expired].contains(timer.state.known) {
            facts.add("fix", "rota timer retry \(job) \(key.shellQuoted)")
        }
        session.print(timer.value, as: timer.key, facts: facts)
        guard format.isForPeople, let runs = timer.runs, !runs.isEmpty else { return }
        let columns: [ListColumn<RunView>] = [
            ListColumn(.fixed("RUN")) { $0.id.text },
            ListColumn(.fixed("ATTEMPT")) { "\($0.attempt)" },
            ListColumn(.fixed("STATE")) { $0.state.cell },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
        session.print("\n")
        session.print(TextTable(columns, of: runs))
        await LastLogLine(session: session).print(ofFailureIn: runs)
    }

    func list() async throws(Failure) {
        let query = try TimerFilters.query(in: session)
        let request = Endpoints.timers(given.value(Self.job), query: query)
        let limit = given.number(RotaTable.limit) ?? RotaTable.defaultLimit
        // One extra timer shows whether more match.
        let timers = try await api.list(request, limit: min(limit, .max - 1) + 1)
        try session.list(
            Array(timers.prefix(limit)),
            in: columns(times.relative),
            ifEmpty: "There are no such timers."
        )
        guard format.isForPeople, !timers.isEmpty else { return }
        let counts = try await counts(of: given.job)
        let summary = TimerState.words.compactMap { word in
            counts[word].flatMap { $0 > 0 ? "\($0) \(word)" : nil }
        }
        if timers.count > limit {
            session.printNote("More timers match; raise --limit to see them.")
        }
        session.printNote("All timers of the job: " + summary.joined(separator: ", "))
    }

    /// Prints the first few failed timers of `job`, for `rota job show`.
    func printFailed(of job: String) async {
        let query = TimersQuery { $0.state = OpenEnum(.failed) }
        let request = Endpoints.timers(job, query: query).adding(PageQuery(limit: 5))
        do throws(Failure) {
            let timers = try await api.get(request).items.map(\.content)
            guard !timers.isEmpty else { return }
            session.print("\nFailed timers (to list all: rota timer list \(job) --state failed)\n")
            session.print(TextTable(columns(times.relative), of: timers))
        } catch {
            session.warn("The job's timers could not be read: \(error.detail)")
        }
    }

    /// Warns if deleting `job` would discard waiting, running or failed timers.
    func warnOfDeleting(_ job: String) async throws(Failure) {
        let counts = try await counts(of: job)
        let open = TimerState.allCases.filter { !$0.isSettled }.map { counts[$0.word] ?? 0 }
        let count = open.reduce(0, +)
        guard count > 0 else { return }
        session.printWarnings([Reasons.warnings.timersAlsoDeleted(count).text], about: "job/\(job)")
    }

    private func counts(of job: String) async throws(Failure) -> [String: Int] {
        // Only the counts that accompany a page are needed, so the page is as small as possible.
        let request = Endpoints.timers(job, query: TimersQuery()).adding(PageQuery(limit: 1))
        return try await api.get(request).more.counts
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<TimerView>] {
        [
            ListColumn(.elastic("KEY")) { $0.key },
            ListColumn(.fixed("STATE").of(TimerState.words)) { $0.state.cell },
            ListColumn(.fixed("DUE")) { time($0.due) },
            ListColumn(.fixed("ATTEMPTS")) { "\($0.attempts)" },
            ListColumn(.fixed("RUN")) { $0.run?.text },
            ListColumn(.elastic("REASON")) { $0.reason },
        ]
    }
}

extension TimerPath {
    /// Creates a timer's path, validating `key` first: a key of dots would reach another route.
    init(checking key: String, of job: String) throws(Failure) {
        guard TimerKey(checking: key) != nil else {
            throw .usage(
                """
                A timer key must be 1 to \(TimerKey.byteLimit) bytes of text, and cannot be only \
                dots
                """
            )
        }
        self.init(key, of: job)
    }
}

extension TimerState: DisplayableState {
    var sign: StateSign {
        switch self {
        case .waiting: .other
        case .running: .active
        case .done: .good
        case .cancelled: .ended
        case .expired: .warning
        case .failed: .bad
        }
    }
}

extension TimerView: Titled {
    var title: String { key }
}
