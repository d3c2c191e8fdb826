internal import API
internal import CommandTable
internal import Vocabulary

/// Commands that show, retry and kill one scheduled time of a chain, and approve or refuse runs.
struct Chains: CommandHandler {
    static let scheduledTime = TimeOption.past(
        "at",
        "The scheduled time to show, such as yesterday 03:00"
    )
    static let reason = Option.reason("The reason for your decision, which is stored with the run")

    let session: Session

    /// Draws the upstream and downstream jobs of a job.
    func graph() async throws(Failure) {
        let name = given.job
        let query = GraphQuery(at: try session.time(Self.scheduledTime))
        show(try await api.get(Endpoints.graph(name, query: query)))
    }

    /// Draws the chain of a run, with the state of each job.
    func tree() async throws(Failure) {
        show(try await api.get(Endpoints.tree(RunID(given.run))))
    }

    /// Retries the failed jobs of a run's chain, for `run retry --graph`.
    func retry() async throws(Failure) -> ExitCode {
        let request = Endpoints.retryChain(RunID(given.run))
        return try await sendAndReport(request, to: "retry", done: "will be run again")
    }

    /// Kills the runs of a chain, for `run kill --graph`; the caller asks for confirmation.
    func kill() async throws(Failure) -> ExitCode {
        let request = Endpoints.killChain(RunID(given.run))
        return try await sendAndReport(request, to: "kill", done: "kill requested")
    }

    /// Sends `request` and lists the affected jobs or, with `--wait`, waits for the chain to end.
    private func sendAndReport(
        _ request: EndpointRequest<ChainActionView>,
        to verb: String,
        done: String
    ) async throws(Failure) -> ExitCode {
        let answer = try await api.change(request).response
        for warning in answer.warnings { session.warn(warning.text.sanitized) }
        guard !given.flag("wait") else {
            let end = try await waitForOutcome(of: RunID(given.run), session.deadline())
            if case .chain(let tree, _) = end { show(tree) }
            return end.wentWell ? .done : .runFailed
        }
        let jobs = answer.jobs
        session.report(
            jobs.isEmpty
                ? "there is nothing to \(verb)" : "\(done): \(jobs.joined(separator: ", "))",
            object: answer.value,
            as: jobs.map { "job/\($0)" }
        )
        return .done
    }

    /// Waits until `job`, or else the whole chain, has finished for the scheduled time of `run`.
    func waitForOutcome(
        of run: RunID,
        only job: String? = nil,
        _ deadline: Deadline
    ) async throws(Failure) -> StartOutcome {
        var poller = RetryingPoller(session, deadline)
        while true {
            if let tree = try await poller.get(Endpoints.tree(run)) {
                let steps = tree.items.filter { job == nil || $0.name == job }
                if !steps.contains(where: \.isInProgress) {
                    return .chain(tree, wentWell: steps.allSatisfy(\.content.isHealthy))
                }
            }
            try await poller.pause(while: "the chain is still running: rota run tree \(run)")
        }
    }

    /// Returns the outcome of a request to start `job` that never produced a run.
    ///
    /// This happens, for example, when the job turns out to have zero shards.
    ///
    /// - Returns: `nil` while `graph` shows the job as unfinished.
    /// - Throws: If the job failed without a run, or its start was cancelled.
    static func outcomeWithoutRun(
        of job: String,
        in graph: GraphView
    ) throws(Failure) -> StartOutcome? {
        let step = graph.items.first { $0.name == job }
        if step?.isInProgress == true { return nil }
        // `run` is null if the job has no run. A run that the graph shows is an earlier attempt.
        let hasNullRun = step?.run == .some(.none)
        guard let step, hasNullRun, let state = step.end else {
            throw Failure(
                .runFailed,
                "job/\(job) did not run: its start was cancelled before a node claimed it",
                next: "rota job run \(job)"
            )
        }
        let message = "job/\(job) \(state.rawValue) without a run: \(step.note ?? "")"
        guard state.isSuccessful else { throw Failure(.runFailed, message) }
        return .nothingToRun(step: step.value, message: message)
    }

    /// Runs `run approve` or `run refuse`.
    func decide() async throws(Failure) {
        let verb = given.path[1]
        let endpoint = verb == "approve" ? Endpoints.approveRun : Endpoints.refuseRun
        let id = given.run
        let body = ApprovalRequest { $0.reason = given.text(Self.reason) }
        let run = try await api.change(endpoint(RunID(id), body: body)).response
        session.report("run \(id) is \(verb)d", object: run.value, as: "run/\(id)")
    }

    func show(_ graph: Encoded<GraphView>) {
        let picture = GraphRenderer(graph.content)
        let titles = picture.jobs.map { "job/\($0.name)" }
        switch given.text(GlobalOption.output) {
        case "dot": session.print(picture.dot)
        case "svg": session.print(picture.svg)
        default:
            let text = format.text(of: graph.value, as: titles)
            session.print(text ?? times.localized(picture.text))
        }
    }
}
