// Commands that preview a retry or set a run's outcome manually.

internal import API
internal import CommandTable
internal import Vocabulary

/// The commands `run retry --plan` and `run mark`.
struct Repairs: CommandHandler {
    static let again = Option.flag(
        "again",
        "Rerun the job, all its shards and its downstream jobs, even those that succeeded"
    )
    static let plan = Option.flag("plan", "Only show which jobs would run again, without retrying")
    static let outcome = Argument(
        "STATE",
        "The outcome to record",
        from: .choices(MarkRequest.End.exposedCases.map(\.word))
    )
    static let job = Noun.job.option(
        "Mark this job instead; it must be in the run's chain and have no run of its own"
    )
    static let result = Option.repeated("set", "NAME=VALUE", "A result to pass to downstream jobs")
    static let force = Option.flag(
        "force",
        "Mark the run even if a run for another scheduled time may have overwritten its data"
    )

    let session: Session

    func plan(_ ids: [String]) async throws(Failure) -> ExitCode {
        let plans = try await plans(ids)
        for warning in plans.flatMap(\.warnings) { session.warn(warning.text.sanitized) }
        let titles = plans.flatMap { $0.jobs + $0.following }.map { "job/\($0)" }
        let value = plans.count == 1 ? plans[0].value : .array(plans.map(\.value))
        session.print(
            format.text(of: value, as: titles)
                ?? plans.map { render($0.content) }.joined(separator: "\n")
        )
        return .done
    }

    /// On a terminal, asks before a retry to which one of Rota's safeguards would not apply.
    func confirmUnchecked(_ ids: [String]) async throws(Failure) {
        guard !given.has(RotaTable.confirmed), session.canPrompt else { return }
        // An old master has no plans; for a missing run, the retry has the better error.
        let warnings = try await ifFound { try await plans(ids) }?.flatMap(\.warnings) ?? []
        guard !warnings.isEmpty else { return }
        for warning in warnings { session.warn(warning.text.sanitized) }
        try session.confirm("Retry anyway")
    }

    private func plans(_ ids: [String]) async throws(Failure) -> [Encoded<RetryPlanView>] {
        var query = RetryPlanQuery()
        query.isRerun = given.has(Self.again)
        query.includesChain = given.has(StartCommands.graph)
        var plans: [Encoded<RetryPlanView>] = []
        for id in ids {
            plans.append(try await api.get(Endpoints.planRetry(RunID(id), query: query)))
        }
        return plans
    }

    private func render(_ plan: RetryPlanView) -> String {
        let details = [plan.attempt.map { "attempt \($0)" }, plan.shards?.counted("shard")]
        let first = plan.jobs.isEmpty ? ["nothing"] : plan.jobs + details.compactMap(\.self)
        let facts = FactSheet([
            "due": times.withWeekday(plan.scheduledTime),
            "runs": first.joined(separator: ", "),
            "then": plan.following.joined(separator: ", "),
            "paused": plan.paused.joined(separator: ", "),
        ])
        return facts.text(styler: styler)
    }

    /// Records an outcome that the user chooses, so that the jobs that wait for it can continue.
    func mark() async throws(Failure) {
        var body = MarkRequest()
        body.end = OpenEnum(text: given.value(Self.outcome))
        body.job = given.text(Self.job)
        body.reason = given.text(Chains.reason)
        body.isForced = given.has(Self.force)
        body.results = try given.assignments(Self.result)
        let request = Endpoints.markRun(RunID(given.run), body: body)
        let mark = try await api.changeOnce(request).response
        let scheduledTime = times.withWeekday(mark.scheduledTime)
        session.report("job/\(mark.job) marked as \(mark.state.text) for \(scheduledTime)", mark)
    }
}

extension Invocation {
    /// Parses the `KEY=VALUE` values of `option`; the last value for a key wins.
    func assignments(_ option: Option) throws(Failure) -> [String: String] {
        var values: [String: String] = [:]
        for word in texts(option) {
            guard let sign = word.firstIndex(of: "=") else {
                let name = option.short.map { "-\($0)" } ?? "--\(option.name)"
                throw .invalid(name, word, expected: "KEY=VALUE")
            }
            values[String(word[..<sign])] = String(word[sign...].dropFirst())
        }
        return values
    }
}
