// Jobs as one caller sees them.

internal import API
internal import CronEval
internal import Fields
internal import Gossip
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Vocabulary

/// Adds to a job's record what the master knows of its runs and its schedule.
struct JobViewer {
    let master: MasterContext
    /// The caller, whose role decides whether the secret UUIDs of ping jobs are shown.
    let viewer: Principal
    var detail = JobDetailQuery()
    private let defaults = TenantDefaults()

    /// How many of the newest runs each view is to list.
    var runCount: Int { detail.runCount ?? 0 }

    func view(_ record: ObjectRecord) async throws -> JobView {
        let recent = try await master.recentRuns(of: [record], count: runCount)
        let cursors = try await master.store.cursors(of: [record.uid])
        return try await view(record, recent, cursor: cursors[record.uid], at: master.clock.now)
    }

    /// Builds a job's view; that of an unreadable job shows the stored spec and the error.
    func view(
        _ record: ObjectRecord,
        _ recent: RecentRuns,
        cursor: Instant?,
        at now: Instant
    ) async throws -> JobView {
        let runs = recent.runs[record.uid] ?? []
        let status = try await status(ofRuns: runs, lost: recent.lost)
        var (view, job) = stored(record, with: status, at: now)
        guard let job else { return view }
        let schedule = try await master.schedules.schedule(of: record, job)
        let pause = job.pause(at: now)
        if !job.spec.ignoredFields().isEmpty {
            let given = try await defaults.of(record.key.tenant, from: master.editor)
            view.status.codedWarnings += job.spec.ignoredFields(besides: given)
        }
        if let last = runs.first, view.status.last?.state.known == .open {
            view.status.last?.approval = RunView.Approval(last, of: job.spec)
        }
        if case .ping = job.spec.task, pause == nil {
            let pings = try await master.store.pingState(of: record.uid)
            view.status.pingStart = pings.started
            if !pings.isWatched {
                view.status.codedWarnings.append(Reasons.warnings.pingNotWatched())
            }
        }
        // If the job's times are already decided far into the future, the next start follows them.
        let ahead = schedule == nil ? nil : cursor.flatMap { job.decided(by: $0, aheadOf: now) }
        if let ahead {
            view.status.codedWarnings.append(Reasons.warnings.decidedAhead(ahead, record.key.name))
        }
        view.status.warnings = view.status.codedWarnings.map(\.text)
        view.status.next =
            try await pause == nil ? next(of: record.uid, job, schedule, ahead ?? now) : nil
        view.status.scheduleText = job.spec.scheduleText(for: schedule, in: detail.wording.language)
        view.status.codedScheduleText = job.spec.reasonInstead(of: schedule)
        return view
    }

    /// The part of the view that comes from `record` alone, without further reads.
    fileprivate func stored(
        _ record: ObjectRecord,
        with status: JobView.Status = JobView.Status(),
        at now: Instant
    ) -> (view: JobView, job: Job?) {
        var view = JobView()
        view.head = ObjectHead(record)
        view.status = status
        var job: Job?
        do throws(FieldErrors) {
            job = try JobDocument.decodeBody(record.body)
        } catch {
            view.spec = SpecTree(ObjectDocument.spec(of: record) ?? .null)
            view.unreadable = error.description
            view.status.pause = ObjectDocument.pause(of: record).map(Encoded.init(reading:))
            let reason = Reasons.due.specUnreadable(error.errors.first?.reason)
            view.status.scheduleText = reason.text
            view.status.codedScheduleText = reason
        }
        if let job {
            view.spec = SpecTree(job.spec.encoded)
            view.status.pause = job.pause(at: now).map { Encoded(PauseView($0)) }
            view.status.plannedPauses = job.plannedPauses.filter { $0.since > now }.map(
                PauseView.init
            )
            view.status.followers = job.links.followers.keys.sorted().filter(
                viewer.filter(in: record.key.tenant).admits
            )
            view.status.codedWarnings = job.spec.warnings(ofJob: record.uid)
            view.status.warnings = view.status.codedWarnings.map(\.text)
        }
        if !viewer.seesPingUUIDs(in: record.key.tenant) {
            view.spec.value = PingUUID.hidden(inSpec: view.spec.value)
        }
        return (view, job)
    }

    /// The job's next start, taking its cooldown into account.
    private func next(
        of uid: UID,
        _ job: Job,
        _ schedule: Schedule?,
        _ now: Instant
    ) async throws -> Instant? {
        guard let length = job.spec.flow.cooldown else { return job.next(after: now, by: schedule) }
        let stored = try await master.store.ledger(Cooldown.key(uid))
        let end = Cooldown(stored).end(of: length, at: now)
        guard end > now else { return job.next(after: now, by: schedule) }
        // A time that comes due during the cooldown starts when the cooldown ends.
        return job.next(after: end - length, by: schedule).map { max($0, end) }
    }

    /// Builds a job's status from its `runs`, which must be newest first.
    private func status(ofRuns runs: [RunRecord], lost: Set<RunID>) async throws -> JobView.Status {
        let views = runs.prefix(max(1, runCount)).map { RunView($0, isLost: lost.contains($0.id)) }
        var status = JobView.Status()
        status.openRuns = runs.count(where: \.state.isOpen)
        status.last = views.first
        if let last = runs.first, last.cause.isShard {
            let representative = try await master.store.representativeRun(for: last)
            if representative != last { status.last = RunView(representative) }
            status.last?.shards = try await RunViewer(master: master).shards(of: [last])[
                last.key.unsharded
            ]
        }
        if runCount > 0 { status.runs = views.map(JobView.BriefRun.init) }
        return status
    }
}

/// Caches each tenant's defaults for the duration of one request.
private actor TenantDefaults {
    private var known: [String: [String: Value]] = [:]

    func of(_ tenant: String, from editor: Editor) async throws -> [String: Value] {
        if let defaults = known[tenant] { return defaults }
        let defaults = try await editor.tenant(tenant).defaults
        known[tenant] = defaults
        return defaults
    }
}

extension MasterContext {
    /// The response for a job whose spec was saved, with a preview of its schedule.
    func reply(
        withSaved saved: WrittenObject,
        to request: APIRequest<some PathParameters, DryRunQuery, some Payload>
    ) async throws -> Reply<JobView> {
        let record = saved.record
        return try await reply(
            withJob: record,
            to: request,
            status: saved.status,
            warnings: saved.warnings
        ) { view in
            guard view.unreadable == nil else { return }
            let job = try Editor.decode(record)
            let start = try await editor.firstOpenTime(of: record.uid, job)
            view.status.preview = try await schedules.schedule(of: record, job).map {
                ScheduleView($0, of: job, at: clock.now, startingAfter: start)
            }
        }
    }

    /// The response for a job that was or would be changed; `complete` adds to the view.
    ///
    /// Once the change is committed, a failed read is only a warning.
    func reply(
        withJob record: ObjectRecord,
        to request: APIRequest<some PathParameters, DryRunQuery, some Payload>,
        status: Int = 200,
        warnings: [Reason] = [],
        complete: (inout JobView) async throws -> Void = { _ in }
    ) async throws -> Reply<JobView> {
        let viewer = JobViewer(master: self, viewer: request.call.principal)
        var job = viewer.stored(record, at: clock.now).view
        do {
            job = try await viewer.view(record)
            // A run may still be alive on a node that is lost or cut off.
            if job.status.last?.state.known == .lost
                || gossip.members.contains(where: \.mayBeCutOff)
            {
                job.status.codedWarnings += await overlapWarnings(
                    of: record.uid,
                    within: request.call.filter
                )
            }
            // An edit that ends the schedule may leave starts waiting; a new job has none.
            if job.status.next == nil, job.status.pause == nil, record.version > Version(1) {
                job.status.codedWarnings += await waitingWarnings(of: record)
            }
            job.status.codedWarnings += await withdrawalWarnings(of: record)
            try await complete(&job)
        } catch {
            guard !request.query.isDryRun else { throw error }
            job.status.codedWarnings.append(Reasons.warnings.statusIncomplete(error.problem.reason))
        }
        job.isDryRun = request.query.isDryRun
        job.status.codedWarnings += warnings
        job.status.warnings = job.status.codedWarnings.map(\.text)
        return .changed(job, request.query, status: status, headers: record.versionHeaders)
    }
}
