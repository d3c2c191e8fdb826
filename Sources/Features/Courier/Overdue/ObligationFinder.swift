// Reads what is past its time, and leaves out the waiting that somebody has asked for.

internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import Messages
internal import Operations
internal import Verdicts
internal import Vocabulary

/// Finds the obligations of one patrol.
struct ObligationFinder {
    /// So many of a tenant's obligations of one kind are followed at a time.
    private static let tenantShare = 100
    /// A run that was given back this often in a row counts as one start that does not begin.
    private static let giveBackLimit = 5

    private let host: any CourierHost
    private let former: Set<Obligation.Work>
    private let formerJobs: Set<UID>
    private let listed: Set<ObjectKey>
    private let now: Instant
    private let cutoff: Instant
    private var hindrances: HindranceSight

    /// `former`: What the last patrol has found.
    ///
    /// `listed`: The jobs that are listed as overdue.
    init(
        _ host: any CourierHost,
        following former: [Obligation],
        listed: Set<ObjectKey>,
        at now: Instant
    ) {
        self.host = host
        self.former = Set(former.map(\.work))
        formerJobs = Set(former.map(\.uid))
        self.listed = listed
        self.now = now
        cutoff = now.advanced(by: .zero - host.timings.obligationDelay)
        hindrances = HindranceSight(
            store: host.store,
            replica: host.replica,
            editor: host.operations.editor,
            members: host.members
        )
    }

    /// Those of all waiting starts and windows, and of the jobs and runs in `sight`.
    mutating func obligations(in sight: Sight) async throws -> [Obligation] {
        try await ofStarts() + ofSchedules(sight.jobs) + ofGiveBacks(sight.jobs)
            + ofRuns(sight.runs.map(\.run)) + ofWindows()
    }

    /// The store offers only starts whose back-off is over and for which `overlap` has room.
    private mutating func ofStarts() async throws -> [Obligation] {
        let due = try await host.store.dueTriggers(perJob: 1).filter { $0.notBefore <= cutoff }
        var found: [Obligation] = []
        for start in share(of: due, by: { ($0.name, .start($0.key)) }) {
            guard let job = await hindrances.job(start.name)?.job,
                !(job.isPaused(at: now) && start.cause.waitsInPause)
            else { continue }
            var mayWait = try await isHindered(start.name, at: start.key.instant)
            if !mayWait { mayWait = try await awaitsTurn(start, of: job) }
            found += unstarted(
                Obligation(.start(start.key), of: start.name, uid: start.key.job, job.spec),
                mayWait: mayWait
            )
        }
        return found
    }

    private mutating func ofSchedules(_ jobs: [JobSight]) async throws -> [Obligation] {
        let due = jobs.compactMap { job in
            job.unclaimed.flatMap {
                $0 <= cutoff ? (job: job, key: RunKey(job: job.uid, instant: $0)) : nil
            }
        }
        var found: [Obligation] = []
        for (job, key) in share(of: due, by: { ($0.job.key, .scheduledTime($0.key)) }) {
            guard let spec = job.spec else { continue }
            let mayWait = try await isHindered(job.key, at: key.instant)
            found += unstarted(
                Obligation(.scheduledTime(key), of: job.key, uid: job.uid, spec),
                mayWait: mayWait
            )
        }
        return found
    }

    /// Each attempt of such a run is punctual, so that no single start is ever overdue.
    private func ofGiveBacks(_ jobs: [JobSight]) async throws -> [Obligation] {
        let suspects = jobs.filter {
            !$0.isPaused && ($0.waitingAttempt > Self.giveBackLimit || formerJobs.contains($0.uid))
        }
        guard !suspects.isEmpty else { return [] }
        let recent = try await host.store.recentRuns(
            of: suspects.map(\.uid),
            count: Self.giveBackLimit
        ).runs
        return suspects.compactMap { job in
            let ended = (recent[job.uid] ?? []).filter { !$0.state.isOpen }
            guard let spec = job.spec, let last = ended.first,
                last.key.attempt >= Self.giveBackLimit, last.values.pod == nil,
                last.claimedAt.duration(to: now) < .seconds(30),
                ended.allSatisfy({ $0.state == .returned })
            else { return nil }
            let key = RunKey(
                job: job.uid,
                instant: ended.map(\.key.instant).min() ?? last.key.instant
            )
            return Obligation(
                .start(key),
                of: job.key,
                uid: job.uid,
                spec,
                cause: Reasons.overdue.givenBack(last.ending.reason)
            )
        }
    }

    private func ofRuns(_ open: [RunRecord]) async throws -> [Obligation] {
        let old = open.filter { $0.claimedAt <= cutoff && !$0.isUnwatched }
        guard !old.isEmpty else { return [] }
        let living = Set(
            try await host.store.sessions().filter { $0.isLive && !$0.isGone }.map(\.id)
        )
        var found: [Obligation] = []
        for (uid, runs) in Dictionary(grouping: old, by: \.key.job) {
            guard let record = try await host.replica.record(uid: uid),
                let spec = JobDocument.salvage(record.body)?.job.spec
            else { continue }
            found += runs.compactMap {
                Obligation(
                    ofOpen: $0,
                    spec,
                    editedAt: record.updatedAt,
                    isOrphaned: !living.contains($0.session),
                    by: cutoff
                )
            }
        }
        return share(of: found) { ($0.job, $0.work) }
    }

    private mutating func ofWindows() async throws -> [Obligation] {
        var found: [Obligation] = []
        for (window, name, obstacle) in try await host.operations.stuckCatchUps() {
            guard let (uid, job) = await hindrances.job(name) else { continue }
            found.append(
                Obligation(.catchUp(window: window), of: name, uid: uid, job.spec, cause: obstacle)
            )
        }
        return found
    }

    /// Whether a limit that somebody has set holds the job back, or a lack that has its own
    /// incident.
    private mutating func isHindered(_ job: ObjectKey, at instant: Instant) async throws -> Bool {
        switch try await hindrances.hindrance(of: job) {
        case nil: false
        case .fullPool, .usedUp, .cooldown, .noNode, .noWorker: true
        case .busyChain(let other): other != instant
        case .pacedPool(let name, _):
            try await host.store.pacedUntil(
                of: ObjectKey(tenant: job.tenant, kind: .pool, name: name),
                at: now
            ) > cutoff
        }
    }

    /// Whether `start` waits for other times or shards of its own job or chain.
    private mutating func awaitsTurn(_ start: Trigger, of job: Job) async throws -> Bool {
        let (uid, cause) = (start.key.job, start.cause)
        let isSharded = job.spec.flow.shards != nil
        if cause.waitsItsTurn || cause == .catchUp || isSharded, try await !hindrances.isIdle(uid) {
            return true
        }
        guard !cause.isPart else { return false }
        if cause.waitsItsTurn, !hasFreeSlot(for: job.spec, uid, in: start.name.tenant) {
            return true
        }
        if isSharded, try await host.store.waitingTriggers(of: uid).contains(where: \.cause.isPart)
        {
            return true
        }
        // The times of a backfill pass through a chain one by one, also if it is not `serial`.
        guard !job.spec.isFollower, !job.links.followers.isEmpty,
            cause.waitsItsTurn || cause == .after || start.key.attempt > 1,
            case .chainBusy(let other)? = try await host.store.steer(.askTurn(uid), posting: [])
                .obstacle
        else { return false }
        return other != start.key.instant
    }

    /// `obligation` with its cause; none if it may wait, and is not listed already.
    private func unstarted(_ obligation: Obligation, mayWait: Bool) -> [Obligation] {
        guard !mayWait || former.contains(obligation.work) && listed.contains(obligation.job) else {
            return []
        }
        var found = obligation
        found.isExcused = mayWait
        if !hasFreeSlot(for: found.spec, found.uid, in: found.job.tenant) {
            found.cause = Reasons.overdue.slotsBusy()
        }
        return [found]
    }

    private func hasFreeSlot(for spec: JobSpec, _ job: UID, in tenant: String) -> Bool {
        let members = host.members
        let able = Set(Placement(of: job, spec, tenant: tenant, among: members).able)
        return members.contains {
            able.contains($0.name) && ($0.load.running < $0.load.slots || $0.load.slots == 0)
        }
    }

    /// Of each tenant, those that were found before, and others by chance so that all get their
    /// turn.
    private func share<Item>(
        of items: [Item],
        by identity: (Item) -> (job: ObjectKey, work: Obligation.Work)
    ) -> [Item] {
        Dictionary(grouping: items) { identity($0).job.tenant }.values.flatMap { own in
            var own = own.shuffled()
            _ = own.partition { !former.contains(identity($0).work) }
            return own.prefix(Self.tenantShare)
        }
    }
}
