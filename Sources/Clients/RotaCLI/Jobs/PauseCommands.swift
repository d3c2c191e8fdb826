internal import API
internal import CommandTable
internal import CronEval
internal import Manifests
internal import Vocabulary

/// The commands `job pause`, `job resume` and `job reopen`.
///
/// Pausing a job interrupts its chain. A serial chain processes only one scheduled time at once.
struct PauseCommands: CommandHandler {
    static let reason = Option.reason("The reason for the pause, shown to other users")
    /// The options `--from`, `--until` and `--for`, which set when the pause starts and ends.
    static let term = PeriodOptions(allowsLaterStart: true)
    static let onlyReason = Option.reason(
        "End only the pause with this reason, and keep any others"
    )
    static let planned = Option.flag("planned", "Cancel planned pauses that have not started yet")
    static let continuing = Option.flag(
        "continue",
        "Also continue the chains of dependent jobs that stopped at the paused job"
    )
    .excluding(planned.name)

    private static let noun = ObjectNoun(.job)
    /// The maximum number of interrupted scheduled times that are listed per job.
    private static let shownLimit = 5

    let session: Session

    func pause() async throws(Failure) {
        var body = PauseRequest()
        body.reason = given.text(Self.reason)
        body.start = try session.start(of: Self.term)
        body.until = try session.end(of: Self.term, from: body.start)
        guard body.start == nil || body.until != nil else {
            throw .usage("A pause with --from needs an end. Give --until or --for")
        }
        let request = { Endpoints.pauseJob($0, query: $1, body: body) }
        let jobs = try await changeAll(by: request, or: { $0.pause = body }) { job in
            let status = job.status
            let affected = status.blockedJobs.map { "; this affects \($0.joined(separator: ", "))" }
            if let start = body.start, let end = body.until {
                let span = "from \(times.absolute(start)) until \(times.absolute(end))"
                return "will be paused \(span)\(affected ?? "")"
            }
            let end = status.pause?.until.map { " until \(times.withWeekday($0))" } ?? ""
            if let affected { return "paused" + end + affected }
            guard let pause = status.pause, pause.parts.count > 1 else { return "paused" + end }
            return "is paused: \(pause.reasons)"
        }
        for job in jobs {
            session.printWarnings(job.status.warnings, about: Self.noun.title(job.head.name))
            warnIfZonesDiffer(of: job, during: body)
        }
    }

    /// Warns if the pause's times were parsed in the user's zone, and the job's UTC offset differs.
    private func warnIfZonesDiffer(of job: JobView, during pause: PauseRequest) {
        let (zone, own) = (job.spec.read().timeZone, times.zone)
        guard !given.has(GlobalOption.zone), !given.has(GlobalOption.utc) else { return }
        func differs(_ option: TimeOption?, _ time: Instant?) -> Bool {
            guard let time, let option, let text = given.text(option.option) else { return false }
            return TimeReader.dependsOnZone(text)
                && session.zones.offset(at: time, in: zone)
                    != session.zones.offset(at: time, in: own)
        }
        guard differs(Self.term.start, pause.start) || differs(Self.term.end, pause.until) else {
            return
        }
        let undo =
            "rota job resume \(job.head.name)" + (pause.start == nil ? "" : " --planned")
            + (pause.reason.map { " --reason \($0.shellQuoted)" } ?? "")
        let text =
            "The pause's times were read in \(own), but \(Self.noun.title(job.head.name)) "
            + "runs in \(zone). If you meant that zone: \(undo), "
            + "then pause with --zone \(zone)"
        session.warn(text.sanitized)
    }

    func resume() async throws(Failure) {
        var body = ResumeRequest()
        body.reason = given.text(Self.onlyReason)
        body.cancelsPlanned = given.has(Self.planned)
        let isContinuing = given.has(Self.continuing)
        var before: [String: JobView] = [:]
        func request(_ name: String, _ query: DryRunQuery) async -> EndpointRequest<JobView> {
            // The response does not say whether the job was paused, so read the job first.
            if session.settings.describesWork {
                before[name] = await ifAvailable { try await session.job(name).content }
            }
            return Endpoints.resumeJob(name, query: query, body: body)
        }
        // Returns a message if `--reason` matched no pause, so that the pauses are unchanged.
        func unmatchedReasonText(_ job: JobView) -> String? {
            guard let reason = body.reason, let old = before[job.head.name]?.status,
                old.pause?.reason == job.status.pause?.reason,
                old.pause?.parts.count == job.status.pause?.parts.count,
                old.plannedPauses.count == job.status.plannedPauses.count
            else { return nil }
            let kind = body.cancelsPlanned ? "planned" : "current"
            let rest = job.status.pause.map { "; it is still paused: \($0.reasons)" } ?? ""
            return "has no \(kind) pause with the reason \(reason.quoted)\(rest)"
        }
        let jobs = try await changeAll(
            by: request,
            or: { $0.resume = body },
            whyUnchanged: unmatchedReasonText
        ) { job in
            let status = job.status
            let plannedText = status.plannedPauses.count.counted("planned pause")
            guard !body.cancelsPlanned else { return "has \(plannedText)" }
            let rest =
                status.plannedPauses.isEmpty
                ? "" : "; it has \(plannedText), which you can cancel with --planned"
            if let pause = status.pause { return "is paused: \(pause.reasons)" }
            let isUnchanged = before[job.head.name]?.head.version == job.head.version
            return (isUnchanged ? "was not paused" : "resumed") + rest
        }
        for job in jobs {
            session.printWarnings(job.status.warnings, about: Self.noun.title(job.head.name))
        }
        for job in jobs where !job.status.skippedByPause.isEmpty {
            try await offerToContinue(job, isContinuing: isContinuing)
        }
    }

    func reopen() async throws(Failure) {
        let request = { Endpoints.reopenJob($0, query: $1) }
        _ = try await changeAll(by: request, or: nil) { job in
            let next = job.status.next.map { "; it runs next at \(times.absolute($0))" } ?? ""
            // This warning remains while future times still count as run or skipped.
            let isDecided = job.status.codedWarnings.contains {
                $0.code == Reasons.warnings.decidedAhead.code
            }
            return (isDecided ? "does not repeat times that may have run" : "follows the clock")
                + next
        }
    }

    /// Lists the scheduled times whose chain the pause interrupted, and offers to continue them.
    private func offerToContinue(_ view: JobView, isContinuing: Bool) async throws(Failure) {
        let (job, interrupted) = (view.head.name, view.status.skippedByPause)
        var list = interrupted.prefix(Self.shownLimit).map(times.iso).joined(separator: ", ")
        let further = interrupted.count - Self.shownLimit
        if further > 0 { list += ", and \(further) more" }
        let count = interrupted.count.counted("scheduled time")
        session.printNote(
            "The pause interrupted the chain at job/\(job.sanitized) for \(count): \(list)"
        )
        var isWanted = isContinuing
        if !isWanted, session.canPrompt {
            isWanted =
                ifSuccessful { try session.confirm("Continue the interrupted chains") } != nil
        }
        guard isWanted else {
            var overtaken = 0
            for time in interrupted where await adviseIfOvertaken(time, at: job) {
                overtaken += 1
            }
            guard overtaken < interrupted.count else { return }
            let rest = overtaken == 0 ? "them" : "the rest"
            return session.printNote(
                "  To continue \(rest): rota job resume \(job.sanitized) --continue"
            )
        }
        var failure: Failure?
        var done = 0
        for time in interrupted {
            do throws(Failure) {
                try await continueChain(with: time, from: job)
                done += 1
            } catch  where error.code == .conflict {
                let warning = "The chain for \(times.iso(time)) was not continued. \(error.detail)"
                session.warn(warning.sanitized)
                _ = await adviseIfOvertaken(time, at: job)
                failure = error
            }
        }
        session.printNote("job/\(job.sanitized) continues for \(done.counted("scheduled time"))")
        if let failure { throw failure }
    }

    /// Returns whether it is too late to continue the chain that stopped at `job` for `time`.
    ///
    /// It is too late if the chain is serial and has since run for another scheduled time, which
    /// may have overwritten its data. In that case, prints how to rerun it from its first job.
    private func adviseIfOvertaken(_ time: Instant, at job: String) async -> Bool {
        let graph = await ifAvailable {
            try await api.get(Endpoints.graph(job, query: GraphQuery(at: time)))
        }
        let steps = graph?.content.items.map(\.content) ?? []
        let first = steps.first { $0.name == job }?.first ?? job  // The chain's first job.
        let chain = steps.filter { $0.name == first || $0.first == first }
        guard let run = chain.compactMap({ $0.run ?? nil }).first else { return false }
        // Retrying a downstream job's run would use another day's data.
        let command =
            run.job == first
            ? "run retry \(run.id)"
            : "job backfill \(first.sanitized) --from \(time) --to \(time)"
        let query = RetryPlanQuery { $0.includesChain = true }
        do throws(Failure) {
            // The plan is requested only to see whether the master refuses it as overtaken.
            _ = try await api.get(Endpoints.planRetry(run.id, query: query))
            return false
        } catch {
            guard error.response?["code"]?.string == ChainActionView.overtakenCode else {
                return false
            }
            session.printNote(
                "  \(times.iso(time)) cannot continue: its serial chain has since run for "
                    + "another scheduled time. To restart it: rota \(command) --again"
            )
            return true
        }
    }

    /// Continues the chain for `time`, waiting while a serial chain is busy with another time.
    private func continueChain(with time: Instant, from job: String) async throws(Failure) {
        let request = Endpoints.continueChain(job, query: GraphQuery(at: time))
        var hasPrinted = false
        while true {
            do throws(Failure) {
                _ = try await api.change(request)
                return
            } catch  where error.response?["code"]?.string == ChainActionView.busyCode {
                if !hasPrinted {
                    session.printNote(
                        """
                        \(times.iso(time)) must wait until its chain finishes running for \
                        another scheduled time
                        """
                    )
                }
                hasPrinted = true
            }
            await session.system.clock.wait(.milliseconds(500))
        }
    }

    /// Changes all selected jobs or none, and reports each result using `describe`.
    ///
    /// `request` changes one job, and `edit` says the same for a commit of several. In output for
    /// people, a text from `whyUnchanged` replaces the report of success.
    private func changeAll(
        by request: (String, DryRunQuery) async -> EndpointRequest<JobView>,
        or edit: ((inout EditsRequest.Item) -> Void)?,
        whyUnchanged: (JobView) -> String? = { _ in nil },
        describe: (JobView) -> String
    ) async throws(Failure) -> [JobView] {
        let names = try await Self.noun.chosenNames(session)
        let batch = ObjectBatch(noun: Self.noun, names: names, session: session)
        var report = ChangeReport(of: names.count, session)
        defer { report.finish() }
        var jobs: [JobView] = []
        func add(_ job: JobView, _ change: Changed<JobView>) {
            let title = Self.noun.title(job.head.name)
            if format.isForPeople, let why = whyUnchanged(job) {
                session.print("= \(title) \(why)".sanitized + "\n")
            } else {
                report.add(title, describe(job), change)
            }
            jobs.append(job)
        }
        // Several jobs get a dry run each, and then one commit; failing that, a request each.
        var previews: [Encoded<JobView>] = []
        if names.count > 1 {
            try await batch.checkAll { name throws(Failure) in
                let preview = try await api.change(request(name, DryRunQuery(isDryRun: true)))
                previews.append(preview.response)
            }
        }
        if let edit, let committed = try await batch.commit(edit) {
            for preview in previews {
                let document = await batch.document(after: preview.value)
                let job = Encoded<JobView>(reading: document)
                add(preview.content, Changed(response: job, revision: committed.revision))
            }
            return jobs
        }
        try await batch.oneByOne { _ in
            // The dry runs above have already checked every job.
        } changing: { name throws(Failure) in
            let change = try await api.change(request(name, DryRunQuery()))
            add(change.response.content, change)
        }
        return jobs
    }
}
