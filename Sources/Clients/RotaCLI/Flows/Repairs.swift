// Commands that preview a retry or set a run's outcome manually.

internal import API
internal import CommandTable
internal import Vocabulary

/// The commands `run retry --plan` and `run mark`.
enum Repairs {
    static let again = Option.flag(
        "again",
        "Rerun even if the run succeeded, along with its downstream jobs"
    )
    static let plan = Option.flag("plan", "Only show what would run")
    static let outcome = Argument(
        "STATE",
        "The outcome to record",
        from: .choices(MarkRequest.End.exposedCases.map(\.word))
    )
    static let job = Noun.job.option("Mark another job in the run's chain, one that has no run")
    static let result = Option.repeated("set", "NAME=VALUE", "A result to pass to downstream jobs")
    static let force = Option.flag(
        "force",
        "Mark it even if its serial chain has since run for another scheduled time"
    )

    /// Shows what a retry of each of the runs would do.
    static func plan(_ ids: [String], _ session: Session) async throws(Failure) -> ExitCode {
        var query = RetryPlanQuery()
        query.isRerun = session.invocation.has(again)
        query.includesChain = session.invocation.has(StartCommands.graph)
        var plans: [Encoded<RetryPlanView>] = []
        for id in ids {
            plans.append(try await session.api.get(Endpoints.planRetry(RunID(id), query: query)))
        }
        let titles = plans.flatMap { $0.jobs + $0.following }.map { "job/\($0)" }
        let value = plans.count == 1 ? plans[0].value : .array(plans.map(\.value))
        session.print(
            session.settings.format.text(of: value, as: titles)
                ?? plans.map { render($0.content, session) }.joined(separator: "\n")
        )
        return .done
    }

    private static func render(_ plan: RetryPlanView, _ session: Session) -> String {
        let details = [plan.attempt.map { "attempt \($0)" }, plan.shards?.counted("shard")]
        let first = plan.jobs.isEmpty ? ["nothing"] : plan.jobs + details.compactMap(\.self)
        let facts = FactSheet([
            "due": session.times.withWeekday(plan.scheduledTime),
            "runs": first.joined(separator: ", "),
            "then": plan.following.joined(separator: ", "),
            "paused": plan.paused.joined(separator: ", "),
        ])
        return facts.text(styler: session.settings.styler)
    }

    static func mark(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var body = MarkRequest()
        body.end = OpenEnum(text: given.value(outcome))
        guard body.end?.known != nil else {
            throw .usage(
                "STATE cannot be \(given.value(outcome).quoted). Expected succeeded or skipped"
            )
        }
        body.job = given.text(job)
        body.reason = given.text(Chains.reason)
        body.isForced = given.has(force)
        body.results = try given.assignments(result)
        let question = Endpoints.markRun(RunID(given.run), body: body)
        let mark = try await session.api.changeOnce(question).response
        let scheduledTime = session.times.withWeekday(mark.scheduledTime)
        session.report(
            "job/\(mark.job) marked as \(mark.state.text) for \(scheduledTime)",
            object: mark.value,
            as: mark.title
        )
        return .done
    }
}

extension Invocation {
    /// Parses the `KEY=VALUE` values of `option`; the last value for a key wins.
    func assignments(_ option: Option) throws(Failure) -> [String: String] {
        var values: [String: String] = [:]
        for word in texts(option) {
            guard let sign = word.firstIndex(of: "=") else {
                let name = option.short.map { "-\($0)" } ?? "--\(option.name)"
                throw .usage("\(name) cannot be \(word.quoted). Expected KEY=VALUE")
            }
            values[String(word[..<sign])] = String(word[sign...].dropFirst())
        }
        return values
    }
}
