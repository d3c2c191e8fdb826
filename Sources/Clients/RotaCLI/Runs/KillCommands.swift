internal import API
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// The commands `run kill` and `job cancel`, which kill runs and cancel pending starts.
struct KillCommands: CommandHandler {
    static let grace = Option.duration(
        "grace",
        "The time between TERM and KILL; overrides the job's setting"
    )

    static let all = Option.flag(
        "all-runs",
        "Kill all active runs of the jobs, also those of timers and of deleted jobs"
    )

    let session: Session

    private var starts: StartCommands { StartCommands(session: session) }

    /// Whether `invocation` is a kill with `--all-runs`, a selector or a pattern of job names.
    static func namesJobs(_ invocation: Invocation) -> Bool {
        guard invocation.path.last == "kill" else { return false }
        return ([all] + RotaTable.jobSelectors).contains(where: invocation.has)
            || !invocation.values(RotaTable.runID).allSatisfy(JobSelector.isName)
    }

    /// Kills a run; with `--wait`, it succeeds only if the end is confirmed.
    func kill() async throws(Failure) {
        let words = given.values(RotaTable.runID)
        guard !Self.namesJobs(given), words.count == 1, let id = words.first else {
            return try await killSeveral(words)
        }
        guard !WaitingStarts.isID(id) else { return try await cancel(start: id) }
        guard !given.flag("graph") else { return try await killChain(of: id) }
        let run = try await lastSuccessor(of: id)
        guard isOpen(run.content) else {
            if UnconfirmedEndWarning(run.content) == nil {
                session.printNote("run \(id) has ended already: \(run.state.text.sanitized)")
            }
            session.printDocument(run.value, as: [run.title])
            return try warnIfUnconfirmed(of: run)
        }
        let requested = try await requestKill(of: run.content)
        if let counts = run.shards?.counts, counts.count - counts.ended > 1 {
            session.printNote(
                """
                This kills one shard; the others keep running. To kill all: rota kill \(id) --graph
                """
            )
        }
        guard given.flag("wait") else {
            session.report("kill requested for run \(id)", object: requested.value, as: "run/\(id)")
            return try warnIfUnconfirmed(of: requested)
        }
        let ended = try await waitForLastEnd(of: RunID(id), session.deadline())
        if let unconfirmed = UnconfirmedEndWarning(ended.content) {
            session.printDocument(ended.value, as: [ended.title])
            throw unconfirmed.failure()
        }
        let summary = "run \(id) has ended: \(ended.endText)"
        session.report(summary, object: ended.value, as: "run/\(id)")
    }

    /// Kills the runs that `words` name, or all that are active in the jobs that they select.
    private func killSeveral(_ words: [String]) async throws(Failure) {
        let namesJobs = Self.namesJobs(given)
        guard !words.isEmpty || namesJobs else {
            throw .usage("RUN is missing: the id of a run, or a job's name")
        }
        guard !given.flag("graph") else {
            throw .usage("--graph takes one run, and cannot be used with --all-runs or a selection")
        }
        var runs: [Encoded<RunView>] = []
        var endedRuns: [Encoded<RunView>] = []
        var jobs: [String] = []
        if namesJobs {
            jobs = try await ObjectNoun(.job).chosenNames(by: words, session)
            runs = try await activeRuns(of: jobs, named: words)
        } else {
            if let start = words.first(where: WaitingStarts.isID) {
                throw .usage("\(start) is a pending start. Cancel it alone: rota kill \(start)")
            }
            for id in words.withoutDuplicates {
                let run = try await lastSuccessor(of: id)
                if isOpen(run.content) { runs.append(run) } else { endedRuns.append(run) }
                jobs.append(run.job)
            }
        }
        guard !runs.isEmpty else {
            if let text = format.text(ofAll: runs, as: \.title) { session.print(text) }
            for run in endedRuns { try warnIfUnconfirmed(of: run) }
            let titles = ObjectNoun(.job).titles(jobs.withoutDuplicates).sanitized
            let verb = Set(jobs).count == 1 ? "has" : "have"
            return session.printNote("\(titles) \(verb) no \(namesJobs ? "" : "such ")active runs.")
        }
        jobs = runs.map(\.job).withoutDuplicates
        try session.confirm("Kill \(runs.count.counted("run")) of \(ObjectNoun(.job).titles(jobs))")
        // Any count but 1 makes the report a list, which programs get even for one run.
        var report = ChangeReport(of: 0, session)
        defer { report.finish() }
        let body = KillRequest { $0.grace = given.duration(Self.grace) }
        let deadline = session.deadline()
        for run in runs {
            let requested = try await api.changeOnce(Endpoints.killRun(run.id, body: body)).response
            report.add("kill requested for run \(run.id)", object: requested.value, as: run.title)
        }
        if namesJobs {
            let pause = "rota job pause " + jobs.prefix(10).joined(separator: " ").sanitized
            session.printNote("Waiting work may start now. To prevent that: \(pause)")
        }
        if given.flag("wait") { try await requireEnds(of: runs.map(\.id), deadline) }
        for run in endedRuns { try warnIfUnconfirmed(of: run) }
    }

    private func activeRuns(
        of jobs: [String],
        named words: [String]
    ) async throws(Failure) -> [Encoded<RunView>] {
        // Match all active runs by name, since some may be of a deleted job whose name was reused.
        let all = try await ignoring(.notAllowed) {
            try await api.list(RunChoice.running.runs(of: nil))
        }
        let wasListRefused = all == nil
        let byJob = Dictionary(grouping: all ?? [], by: \.job)
        let open = RunFilterQuery { $0.states = [OpenEnum(.open)] }
        var runs: [Encoded<RunView>] = []
        for job in jobs {
            runs += byJob[job] ?? []
            // The request for one job reports a given name that does not exist.
            let mayBeMistyped = byJob[job] == nil && words.contains(job)
            guard wasListRefused || mayBeMistyped else { continue }
            runs += try await api.list(Endpoints.runsOfJob(job, query: open))
        }
        return runs
    }

    /// Waits for `runs` to end, and throws if the end of any cannot be confirmed.
    private func requireEnds(of runs: [RunID], _ deadline: Deadline) async throws(Failure) {
        var unconfirmedEnds: [UnconfirmedEndWarning] = []
        for run in runs {
            let ended = try await waitForLastEnd(of: run, deadline).content
            if let warning = UnconfirmedEndWarning(ended) { unconfirmedEnds.append(warning) }
        }
        if let first = unconfirmedEnds.first {
            // Several of `runs` may have led to the same successor.
            throw first.failure(andOthers: Set(unconfirmedEnds.map(\.id)).count - 1)
        }
    }

    /// Waits for `run` to end, and then for each later run that takes over its Kubernetes Pod.
    private func waitForLastEnd(
        of run: RunID,
        _ deadline: Deadline
    ) async throws(Failure) -> Encoded<RunView> {
        var ended = try await starts.waitForEnd(of: run, deadline)
        while let next = ended.successor { ended = try await starts.waitForEnd(of: next, deadline) }
        return ended
    }

    /// The run `id`, or the last of the later runs that have taken over its Kubernetes Pod.
    private func lastSuccessor(of id: String) async throws(Failure) -> Encoded<RunView> {
        var run = try await api.get(Endpoints.run(RunID(id)))
        while let next = run.successor { run = try await api.get(Endpoints.run(next)) }
        return run
    }

    /// Whether `run` can still be killed: it is running, or its node died and no other node has
    /// closed it yet, in which case a kill prevents its next attempt.
    private func isOpen(_ run: RunView) -> Bool {
        run.state == .open || (run.state == .lost && run.finished == nil)
    }

    private func requestKill(of run: RunView) async throws(Failure) -> Encoded<RunView> {
        let id = given.run
        let age = TimeText.short(run.claimed.duration(to: session.system.clock.now))
        try session.confirm("Kill run \(id) of job/\(run.job) on \(run.node), running for \(age)")
        let body = KillRequest { $0.grace = given.duration(Self.grace) }
        return try await api.changeOnce(Endpoints.killRun(RunID(id), body: body)).response
    }

    /// Warns if `run` has ended but its task may still be running; with `--wait`, throws instead.
    private func warnIfUnconfirmed(of run: Encoded<RunView>) throws(Failure) {
        let isAwaited = given.flag("wait")
        guard let unconfirmed = UnconfirmedEndWarning(run.content) else { return }
        guard !isAwaited else { throw unconfirmed.failure() }
        session.printNote("run \(unconfirmed.id) is \(unconfirmed.state), but may still be running")
        session.printNote(unconfirmed.warning)
    }

    /// Kills the runs of all jobs that dependencies link to run `id`, for its scheduled time.
    private func killChain(of id: String) async throws(Failure) {
        guard given.duration(Self.grace) == nil else {
            throw .usage("--grace cannot be used with --graph: each job uses its own grace period")
        }
        try session.confirm("Kill the whole chain of run \(id)")
        let deadline = session.deadline()
        _ = try await Chains(session: session).kill()
        guard given.flag("wait") else { return }
        // The tree shows only one run per job, but any shard or earlier attempt may still run.
        let tree = try await api.get(Endpoints.tree(RunID(id)))
        var unfinished: [RunID] = []
        for job in tree.items where job.state != nil {
            let query = RunFilterQuery { $0.scheduledTime = tree.scheduledTime }
            let runs = try await api.list(Endpoints.runsOfJob(job.name, query: query))
            // Any run that did not succeed may be active, or have an unconfirmed end.
            unfinished += runs.filter { !$0.wentWell }.map(\.id)
        }
        try await requireEnds(of: unfinished, deadline)
    }

    private func cancel(start id: String) async throws(Failure) {
        try session.confirm("Cancel pending start \(id)")
        let start = try await api.change(Endpoints.cancelStart(id)).response.items.first
        session.report(
            "start \(id) of job/\(start?.job ?? "") is cancelled",
            object: start?.value ?? .null,
            as: "start/\(id)"
        )
    }

    /// Runs `job cancel`, which cancels every pending start of the selected jobs.
    func cancel() async throws(Failure) {
        let names = try await ObjectNoun(.job).chosenNames(session)
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        for name in names {
            let response = try await cancelStarts(of: name)
            let change = "job/\(name): \(response.items.count.counted("start")) cancelled"
            report.add(change, object: response.value, as: "job/\(name)")
        }
    }

    /// Cancels a job's starts in batches, and returns the last response with all cancelled starts.
    private func cancelStarts(of name: String) async throws(Failure) -> Encoded<CancelledView> {
        let batch = Endpoints.cancelStarts(name, query: BatchQuery { $0.limit = PageLimits.items })
        var cancelled: [Encoded<TriggerView>] = []
        // New starts could keep this loop going forever, so it stops at the initial total.
        var initialTotal: Int?
        var hasShownProgress = false
        defer { if hasShownProgress { session.clearProgress() } }
        while true {
            let response: Encoded<CancelledView>
            do throws(Failure) {
                response = try await api.change(batch).response
            } catch {
                // Masters of release 0.2.0 reject `limit`, and cancel all starts at once.
                guard error.why?.hasPrefix("There is no parameter") == true else { throw error }
                response = try await api.change(Endpoints.cancelStarts(name)).response
            }
            cancelled += response.items
            let left = response.left ?? 0
            let total = initialTotal ?? (cancelled.count + left)
            initialTotal = total
            guard left > 0, cancelled.count < total else {
                if left > 0 {
                    session.printNote(
                        "job/\(name): \(left) more starts arrived during the cancellation "
                            + "and are still waiting"
                    )
                }
                return response.changed { $0.items = cancelled }
            }
            session.showProgress("job/\(name): \(cancelled.count) cancelled, \(left) left")
            hasShownProgress = true
        }
    }
}
