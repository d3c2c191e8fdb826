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
    static let keys = Argument(
        "KEY",
        "The timers' keys; or select timers with --state",
        count: .any
    )
    static let time = TimeOption.future("at", "When the timer is due, such as 18:00")
    static let delay = Option.duration("in", "The delay until the timer is due, instead of --at")
    static let payload = Option.text("payload", "JSON", "JSON data to pass to the task")
    static let replace = Option.flag("replace", "Replace an existing timer with this key")
    static let latest = TimeOption.future(
        "not-after",
        "With --replace: a deadline beyond which replacing the timer cannot postpone it"
    )
    static let state = Option.state("Only timers in this state", among: TimerState.words)
    static let cancelState = Option.state(
        "Cancel all timers in this state",
        among: [TimerState.waiting, .failed, .expired].map(\.word)
    )
    static let retryState = Option.state(
        "Retry all timers in this state",
        among: [TimerState.failed, .expired].map(\.word)
    )
    /// The `--timer` option of `rota why`.
    static let whyOption = Option.text("timer", "KEY", "Explain what happened to this timer")
        .excluding(
            "at"
        )

    let session: Session

    func set() async throws(Failure) {
        var body = TimerRequest()
        body.at = try session.time(Self.time)
        body.delay = given.duration(Self.delay)
        guard (body.at == nil) != (body.delay == nil) else {
            throw .usage("Set the timer's due time with either --in, as in --in 30m, or --at")
        }
        if let text = given.text(Self.payload) {
            guard JSON.portable(text) != nil else {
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
        if given.has(Self.replace) { body.existing = OpenEnum(.replace) }
        body.latest = try session.time(Self.latest).map { .at($0) }
        let request = Endpoints.setTimer(try path(given.value(Self.key), of: given.job), body: body)
        let view = try await api.changeOnce(request).response
        for warning in view.warnings { session.warn(warning.text.sanitized) }
        let due = view.due.map(times.withWeekday) ?? ""
        let summary =
            view.result.known == .kept
            ? "already exists and is still \(view.state?.text ?? ""); use --replace to replace it"
            : "is due \(due)"
        session.report("timer \(view.key.sanitized) \(summary)", object: view.value, as: view.key)
    }

    func show() async throws(Failure) { try await show(given.value(Self.key), of: given.job) }

    func show(_ key: String, of job: String) async throws(Failure) {
        let timer = try await api.get(Endpoints.timer(try path(key, of: job)))
        var facts = FactSheet(columns(times.withWeekday).dropLast(), of: timer.content)
        facts.add("not after", timer.latest.map(times.withWeekday))
        let written = timer.payload.map { String(decoding: JSON.bytes($0), as: UTF8.self) }
        facts.add("payload", (timer.payloadText ?? written)?.sanitized.truncated(to: 400))
        facts.add("parameters", timer.parameters.sortedAssignments.joined(separator: " "))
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
    }

    func list() async throws(Failure) {
        let query = TimersQuery { $0.state = given.text(Self.state).map(OpenEnum.init(text:)) }
        let request = Endpoints.timers(given.value(Self.job), query: query)
        let timers = try await api.list(request, limit: given.number(RotaTable.limit) ?? 50)
        try session.list(timers, in: columns(times.relative), ifEmpty: "There are no such timers.")
        guard format.isForPeople, !timers.isEmpty else { return }
        let counts = try await api.get(request.adding(PageQuery(limit: 1))).more.counts
        let summary = TimerState.words.compactMap { word in
            counts[word].flatMap { $0 > 0 ? "\($0) \(word)" : nil }
        }
        session.printNote("Total: " + summary.joined(separator: ", "))
    }

    /// Warns if deleting `job` would discard waiting, running or failed timers.
    func warnOfDeleting(_ job: String) async throws(Failure) {
        let request = Endpoints.timers(job, query: TimersQuery()).adding(PageQuery(limit: 1))
        let counts = try await api.get(request).more.counts
        let open = TimerState.allCases.filter { !$0.isSettled }.map { counts[$0.word] ?? 0 }
        guard case let count = open.reduce(0, +), count > 0 else { return }
        session.printWarnings([Reasons.warnings.timersAlsoDeleted(count).text], about: "job/\(job)")
    }

    func cancel() async throws(Failure) { try await change(.cancel) }

    func retry() async throws(Failure) { try await change(.retry) }

    /// Returns a timer's path, validating `key` first: a key of dots would reach another route.
    private func path(_ key: String, of job: String) throws(Failure) -> TimerPath {
        guard TimerKey(checking: key) != nil else {
            throw .usage(
                """
                A timer key must be 1 to \(TimerKey.byteLimit) bytes of text, and cannot be only \
                dots
                """
            )
        }
        return TimerPath(key, of: job)
    }

    /// Cancels or retries the timers that the command selects by key or by state.
    ///
    /// A conflict on one key is thrown only after the other keys have been tried.
    private func change(_ operation: TimerItem.Operation) async throws(Failure) {
        let name = given.value(Self.job)
        let chosen = given.values(Self.keys)
        guard chosen.isEmpty == given.has(Self.state) else {
            throw .usage("Select timers either by their keys or with --state")
        }
        if let word = given.text(Self.state) { return try await change(operation, all: word) }
        var report = ChangeReport(of: chosen.count, session)
        defer { report.finish() }
        var refusal: Failure?
        for key in chosen { _ = try path(key, of: name) }
        for key in chosen {
            let endpoint = operation == .cancel ? Endpoints.cancelTimer : Endpoints.retryTimer
            do throws(Failure) {
                let view = try await api.change(endpoint(TimerPath(key, of: name))).response
                for warning in view.warnings { session.warn(warning.text.sanitized) }
                // Cancelling an unknown key succeeds, and blocks a timer that is set later.
                let cancelled =
                    view.due == nil
                    ? "does not exist; its key is now blocked, so setting it needs --replace"
                    : "is cancelled, and will never start"
                let summary = operation == .cancel ? cancelled : "will be tried again"
                report.add("timer \(key.sanitized) \(summary)", object: view.value, as: key)
            } catch  where error.code == .conflict {
                if let refusal { session.warn(refusal.why.sanitized) }
                refusal = error
            }
        }
        if let refusal { throw refusal }
    }

    /// Cancels or retries the timers whose state is named `word`, page by page.
    ///
    /// It stops after as many timers as had that state at first, so that it ends even if more
    /// arrive.
    private func change(_ operation: TimerItem.Operation, all word: String) async throws(Failure) {
        let job = given.job
        let request = Endpoints.timers(job, query: TimersQuery { $0.state = OpenEnum(text: word) })
        var page = try await api.get(request.adding(PageQuery(limit: PageLimits.items)))
        let total = page.more.counts[word] ?? 0
        if total > 0, operation == .cancel {
            try session.confirm("Cancel \(total.counted("\(word) timer")) of job/\(job)")
        }
        var results: [String: Int] = [:]
        var left = total
        while left > 0, !page.items.isEmpty {
            let body = TimerBatchRequest {
                $0.items = page.items.prefix(left).map { TimerItem(operation, $0.key) }
            }
            for item in try await api.change(Endpoints.changeTimers(job, body: body)).response
                .items
            {
                results[item.result.text, default: 0] += 1
                for warning in item.warnings { session.warn(warning.text.sanitized) }
            }
            left -= body.items.count
            session.showProgress("\(total - left) of \(total)")
            guard let cursor = page.next else { break }
            page = try await api.get(
                request.adding(PageQuery(limit: PageLimits.items, cursor: cursor))
            )
        }
        session.showProgress("")
        let late = results[TimerChangeView.Result.started.word].map {
            "; \($0) had already started and will not be retried"
        }
        let done = operation == .cancel ? "cancelled" : "will be tried again"
        let unchanged = [TimerChangeView.Result.nothingToRetry, .overQuota].map(\.word)
        let count = results.filter { !unchanged.contains($0.key) }.values.reduce(0, +)
        let summary = "\(count.counted("timer")) \(done)\(late ?? "")"
        session.report(summary, object: ["counts": .object(results.mapValues(Value.of))], as: [])
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<TimerView>] {
        [
            ListColumn(.elastic("KEY")) { $0.key },
            ListColumn(.fixed("STATE").of(TimerState.words)) { $0.state.cell },
            ListColumn(.fixed("DUE")) { time($0.due) },
            ListColumn(.fixed("ATTEMPTS")) { "\($0.attempts)" },
            ListColumn(.fixed("RUN")) { $0.run?.text },
        ]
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
