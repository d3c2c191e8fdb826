internal import JobList
internal import LockLease
internal import Manifests
internal import Messages
internal import Operations
internal import Vocabulary

/// Finds obligations for one health scan: starts, kills and other actions that are overdue.
struct ObligationFinder {
    /// The maximum number of obligations tracked at once, per tenant and kind.
    private static let tenantShare = 100
    /// How often in a row nodes may claim a run and give it back before it counts as stuck.
    private static let giveBackLimit = 5
    /// How recent the last of those claims must be.
    private static let giveBackWindow = Duration.seconds(30)

    private let host: any NotifierHost
    /// The work that the previous scan found overdue.
    private let former: Set<Obligation.Work>
    private let formerByJob: [UID: [Obligation]]
    /// The jobs that already have an open `overdue` incident.
    private let jobsWithIncident: Set<ObjectKey>
    private let now: Instant
    /// Work that became due after this time is too recent to examine.
    private let cutoff: Instant

    init(
        _ host: any NotifierHost,
        following former: [Obligation],
        listed jobsWithIncident: Set<ObjectKey>,
        at now: Instant
    ) {
        self.host = host
        self.former = Set(former.map(\.work))
        formerByJob = Dictionary(grouping: former, by: \.uid)
        self.jobsWithIncident = jobsWithIncident
        self.now = now
        cutoff = now - host.timings.obligationDelay
    }

    /// Returns all overdue starts and catch-ups, and overdue work of the snapshot's jobs and runs.
    func obligations(in snapshot: ScanSnapshot) async throws -> [Obligation] {
        let all =
            try await snapshot.jobs.flatMap { $0.obligations(by: cutoff) }
            + repeatedGiveBacks(snapshot.jobs) + overdueRuns(snapshot.runs.map(\.run))
            + stuckCatchUps()
            + snapshot.jobs.compactMap { job in job.missingPing.flatMap { job.obligation($0) } }
        let outboxes = snapshot.jobs.filter { $0.isPaused && $0.spec?.isOutbox == true }
            .compactMap { $0.obligation(.pausedOutbox($0.uid)) }
        // Excused work is kept only if it was in the last scan too, and its job has an incident.
        let owed = (all + outboxes).filter {
            !$0.isExcused || (former.contains($0.work) && jobsWithIncident.contains($0.job))
        }
        return Dictionary(grouping: owed, by: \.work.kind).values.flatMap {
            tenantSample(of: $0) { ($0.job, $0.work) }
        }
    }

    /// Some of the jobs whose starts the store would allow, and that have long been due.
    func jobsToDiagnose(among due: [PendingStart]) -> [UID] {
        tenantSample(of: due.filter { $0.notBefore <= cutoff }) { ($0.name, .start($0.key)) }
            .map(\.key.job)
    }

    /// The scheduled time from the last scan if still unclaimed, even after a schedule edit.
    func stillUnclaimed(of job: UID, after cursor: Instant) -> Instant? {
        for case .scheduledTime(let key) in formerByJob[job, default: []].map(\.work)
        where cursor < key.scheduledTime {
            return key.scheduledTime
        }
        return nil
    }

    /// Finds runs that keep being given back, for which no single attempt is ever overdue.
    private func repeatedGiveBacks(_ jobs: [JobSnapshot]) async throws -> [Obligation] {
        let suspects = jobs.filter {
            !$0.isPaused && ($0.waitingAttempt > Self.giveBackLimit || formerByJob[$0.uid] != nil)
        }
        guard !suspects.isEmpty else { return [] }
        let recent = try await host.store.recentRuns(
            of: suspects.map(\.uid),
            count: Self.giveBackLimit
        ).runs
        return suspects.compactMap { job in
            let ended = (recent[job.uid] ?? []).filter { !$0.state.isOpen }
            // Stuck means many attempts, the last one recent and without a Pod, and none begun.
            guard let last = ended.first,
                last.key.attempt >= Self.giveBackLimit, last.values.pod == nil,
                last.claimedAt.duration(to: now) < Self.giveBackWindow,
                !ended.contains(where: \.hasBegun)
            else { return nil }
            let time = ended.map(\.key.scheduledTime).min() ?? last.key.scheduledTime
            let key = RunKey(job: job.uid, scheduledTime: time)
            return job.obligation(.start(key), cause: Reasons.overdue.returned(last.ending.reason))
        }
    }

    /// Finds the `open` runs that should have been killed, timed out or taken over by now.
    private func overdueRuns(_ open: [RunRecord]) async throws -> [Obligation] {
        let old = open.filter { $0.claimedAt <= cutoff && !$0.isUnwatched }
        guard !old.isEmpty else { return [] }
        let living = Set(
            try await host.store.sessions().filter { $0.isLive && !$0.isGone }.map(\.id)
        )
        let profiles = try await host.store.profiles(
            of: Set(old.filter { $0.values.pod != nil }.map(\.session))
        )
        var found: [Obligation] = []
        for (uid, runs) in Dictionary(grouping: old, by: \.key.job) {
            let record = try await host.replica.record(uid: uid)
            // The run of a deleted job still has to be killed or taken over.
            let spec =
                record.flatMap { JobDocument.salvage($0.body) }?.job.spec
                ?? JobSpec(task: .shell(ShellTask(command: "")))
            found += runs.compactMap { run in
                let owed = Obligation(
                    ofOpen: run,
                    spec,
                    editedAt: record?.updatedAt ?? .epoch,
                    isOrphaned: !living.contains(run.session),
                    stuckOn: profiles[run.session]?.stuckPods[run.id.text],
                    blockedBy: profiles[run.session]?.blockedPods[run.id.text],
                    by: cutoff
                )
                // A run keeps its timeout when its job is edited or deleted.
                return owed ?? formerByJob[uid]?.first { $0.work == .timeout(run.id) }
            }
        }
        return found
    }

    private func stuckCatchUps() async throws -> [Obligation] {
        var found: [Obligation] = []
        for (window, name, cause) in try await host.operations.windows.stuckCatchUps() {
            guard let record = try await host.replica.record(name), let job = record.validJob else {
                continue
            }
            // Without an obstacle, the job may just be waiting for its upstream jobs.
            guard cause != nil || job.spec.flow.after.isEmpty else { continue }
            let work = Obligation.Work.catchUp(window: window)
            found.append(Obligation(work, of: name, uid: record.uid, job.spec, cause: cause))
        }
        return found
    }

    /// Limits `items` per tenant: previously found ones first, then a random sample for fairness.
    private func tenantSample<Item>(
        of items: [Item],
        by identity: (Item) -> (job: ObjectKey, work: Obligation.Work)
    ) -> [Item] {
        var candidates = items.shuffled()
        _ = candidates.partition { !former.contains(identity($0).work) }  // New work goes last.
        var share = RoundShare(limit: Self.tenantShare)
        return candidates.filter { share.take(for: identity($0).job.tenant) }
    }
}
