// Kills runs and cancels pending starts.

internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// The commands `run kill` and `job cancel`.
enum KillCommands {
    static let grace = Option.duration(
        "grace",
        "The time between TERM and KILL; overrides the job's setting"
    )

    /// Kills a run; with `--wait`, it returns ``ExitCode/done`` only if the end is confirmed.
    static func kill(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let id = given.run
        guard !WaitingStarts.isID(id) else { return try await cancel(start: id, session) }
        guard !given.flag("graph") else { return try await killChain(of: id, session) }
        var run = try await session.api.get(Endpoints.run(RunID(id)))
        while let next = run.successor { run = try await session.api.get(Endpoints.run(next)) }
        guard isOpen(run.content) else {
            if UnconfirmedEndWarning(run.content) == nil {
                session.printNote("run \(id) has ended already: \(run.state.text.sanitized)")
            }
            session.printDocument(run.value, as: [run.title])
            try warnIfUnconfirmed(of: run, session)
            return .done
        }
        let ordered = try await requestKill(of: run.content, session)
        if let counts = run.shards?.counts, counts.count - counts.ended > 1 {
            session.printNote(
                """
                This kills one shard; the others keep running. To kill all: rota kill \(id) --graph
                """
            )
        }
        guard given.flag("wait") else {
            session.report("kill requested for run \(id)", object: ordered.value, as: "run/\(id)")
            try warnIfUnconfirmed(of: ordered, session)
            return .done
        }
        let deadline = session.deadline()
        var ended = try await StartCommands.waitForEnd(of: RunID(id), deadline, session)
        while let next = ended.successor {
            ended = try await StartCommands.waitForEnd(of: next, deadline, session)
        }
        if let unconfirmed = UnconfirmedEndWarning(ended.content) {
            session.printDocument(ended.value, as: [ended.title])
            throw unconfirmed.failure()
        }
        session.report(
            "run \(id) has ended: \(ended.state.text), \(ended.exitText)",
            object: ended.value,
            as: "run/\(id)"
        )
        return .done
    }

    /// Whether `run` is open, as a lost run is until takeover; a kill then prevents its next
    /// attempt.
    private static func isOpen(_ run: RunView) -> Bool {
        run.state == .open || run.state == .lost && run.finished == nil
    }

    private static func requestKill(
        of run: RunView,
        _ session: Session
    ) async throws(Failure) -> Encoded<RunView> {
        let id = session.invocation.run
        let age = TimeText.short(run.claimed.duration(to: session.world.clock.now))
        try session.confirm("Kill run \(id) of job/\(run.job) on \(run.node), running for \(age)")
        let body = KillRequest { $0.grace = session.invocation.duration(grace) }
        return try await session.api.changeOnce(Endpoints.killRun(RunID(id), body: body)).response
    }

    /// Warns if the end of `run` is in doubt; with `--wait` that is a failure.
    private static func warnIfUnconfirmed(
        of run: Encoded<RunView>,
        _ session: Session
    ) throws(Failure) {
        let isAwaited = session.invocation.flag("wait")
        guard let unconfirmed = UnconfirmedEndWarning(run.content) else { return }
        guard !isAwaited else { throw unconfirmed.failure() }
        session.printNote("run \(unconfirmed.id) is \(unconfirmed.state), but may still be running")
        session.printNote(unconfirmed.warning)
    }

    private static func killChain(
        of id: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        let given = session.invocation
        guard given.duration(grace) == nil else {
            throw .usage("--grace cannot be used with --graph: each job uses its own grace period")
        }
        try session.confirm("Kill the whole chain of run \(id)")
        let deadline = session.deadline()
        _ = try await Chains.kill(session)
        guard given.flag("wait") else { return .done }
        // The tree shows one run of each job, and any part or earlier attempt may be in doubt.
        let tree = try await session.api.get(Endpoints.tree(RunID(id)))
        var unconfirmedEnds: [UnconfirmedEndWarning] = []
        for job in tree.items where job.state != nil {
            let query = RunFilterQuery { $0.scheduledTime = tree.scheduledTime }
            let runs = Endpoints.runsOfJob(job.name, query: query)
            for run in try await session.api.list(runs) where !run.wentWell {
                let ended = try await StartCommands.waitForEnd(of: run.id, deadline, session)
                if let unconfirmed = UnconfirmedEndWarning(ended.content) {
                    unconfirmedEnds.append(unconfirmed)
                }
            }
        }
        if let first = unconfirmedEnds.first {
            throw first.failure(andOthers: unconfirmedEnds.count - 1)
        }
        return .done
    }

    private static func cancel(
        start id: String,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        try session.confirm("Cancel pending start \(id)")
        let start = try await session.api.change(Endpoints.cancelTrigger(id)).response.items.first
        session.report(
            "start \(id) of job/\(start?.job ?? "") is cancelled",
            object: start?.value ?? .null,
            as: "start/\(id)"
        )
        return .done
    }

    static func cancel(_ session: Session) async throws(Failure) -> ExitCode {
        let names = try await ObjectNoun(.job).chosenNames(session)
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        for name in names {
            let response = try await cancelStarts(of: name, session)
            let change = "job/\(name): \(response.items.count.counted("start")) cancelled"
            report.add(change, object: response.value, as: "job/\(name)")
        }
        return .done
    }

    /// Cancels a job's starts in batches, and returns the last response with all cancelled starts.
    private static func cancelStarts(
        of name: String,
        _ session: Session
    ) async throws(Failure) -> Encoded<CancelledView> {
        let batch = Endpoints.cancelTriggers(
            name,
            query: BatchQuery { $0.limit = PageLimits.items }
        )
        var cancelled: [Encoded<TriggerView>] = []
        // Stop at the initial total: new starts could otherwise keep this loop going forever.
        var total: Int?
        var hasShownProgress = false
        defer { if hasShownProgress { session.showProgress("") } }
        while true {
            let response: Encoded<CancelledView>
            do throws(Failure) {
                response = try await session.api.change(batch).response
            } catch {
                // Masters of release 0.2.0 reject `limit`, and cancel all starts at once.
                guard error.why.hasPrefix("There is no parameter") else { throw error }
                response = try await session.api.change(Endpoints.cancelTriggers(name)).response
            }
            cancelled += response.items
            let left = response.left ?? 0
            total = total ?? cancelled.count + left
            guard left > 0, cancelled.count < total ?? 0 else {
                if left > 0 {
                    session.printNote(
                        "job/\(name): \(left) more arrived meanwhile and are still waiting"
                    )
                }
                return response.changed { $0.items = cancelled }
            }
            session.showProgress("job/\(name): \(cancelled.count) cancelled, \(left) left")
            hasShownProgress = true
        }
    }
}
