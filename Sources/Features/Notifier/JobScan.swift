internal import Gossip
internal import LockLease
internal import Operations
internal import Platform
internal import Verdicts
internal import Vocabulary

/// Builds a ``JobSnapshot`` of each job, with one dry run for all those whose work is waiting.
struct JobScan {
    /// Scheduled times that are younger are being claimed, and not worth a dry run.
    private static let claimTime = Duration.seconds(1)

    let host: any NotifierHost
    let schedules: JobSchedules
    let members: [Member]

    /// The snapshots of `records`; `watched` are the jobs that have an incident.
    func snapshots(
        of records: [ObjectRecord],
        _ outlook: PendingStartOutlook,
        watching watched: Set<ObjectKey>,
        _ finder: ObligationFinder
    ) async throws -> [JobSnapshot] {
        guard !records.isEmpty else { return [] }
        // Take the time first, so a run claimed during the reads does not look unclaimed.
        let now = SystemClock.wall
        let cursors = try await host.store.cursors(of: records.map(\.uid))
        let waiting = outlook.waitingJobs
        var snapshots: [JobSnapshot] = []
        var (busy, work) = ([UID: (name: ObjectKey, job: Job)](), [UID: [Diagnosis.Work]]())
        for record in records {
            guard let job = record.validJob else {
                snapshots.append(JobSnapshot(unreadable: record))
                continue
            }
            var snapshot = JobSnapshot(record.key, uid: record.uid, job, at: now)
            if let cursor = cursors[record.uid] {
                let schedule = try await schedules.schedule(of: record, job)
                if !snapshot.isPaused {
                    snapshot.unclaimed =
                        finder.stillUnclaimed(of: record.uid, after: cursor)
                        ?? job.firstUnclaimed(after: cursor, by: schedule)
                }
                if schedule != nil {
                    let calendars = try await schedules.calendars.all(
                        of: job,
                        in: record.key.tenant
                    )
                    let end = calendars.values.map(\.lastChange).reduce(cursor, max)
                    snapshot.aheadUntil = job.decided(by: end, aheadOf: outlook.clock)
                }
            }
            let ping = try await addPings(of: record, job, to: &snapshot, at: now)
            var due: [Diagnosis.Work] = []
            if let time = snapshot.unclaimed, time + Self.claimTime < now {
                due.append(.scheduledTime(time))
            }
            if let ping, ping + Self.claimTime < now { due.append(.ping(ping)) }
            if !due.isEmpty || waiting.contains(record.uid) {
                (busy[record.uid], work[record.uid]) = ((record.key, job), due)
            }
            if watched.contains(record.key) {
                let placement = Placement(
                    of: record.uid,
                    job.spec,
                    tenant: record.key.tenant,
                    among: members
                )
                snapshot.record(placement, among: members)
            }
            snapshots.append(snapshot)
        }
        let waits = try await WaitReader(store: host.store, replica: host.replica, members: members)
            .waits(of: busy)
        return snapshots.map { snapshot in
            guard let facts = waits[snapshot.uid] else { return snapshot }
            return modified(snapshot) { $0.record(facts, with: work[$0.uid] ?? []) }
        }
    }

    /// Adds the deadlines of a job that reports by pings, and returns when the next ping is due.
    private func addPings(
        of record: ObjectRecord,
        _ job: Job,
        to snapshot: inout JobSnapshot,
        at now: Instant
    ) async throws -> Instant? {
        guard
            let pings = try await PingDeadlines(of: record, job, zones: host.zones, in: host.store)
        else { return nil }
        snapshot.pingDeadline = pings.earliest(at: now)
        if let due = pings.missedFirstPing(by: now) {
            snapshot.missingPing = .firstPing(record.uid, due)
        } else if pings.isMissed(by: now) {
            snapshot.missingPing = .missingPing(record.uid)
        }
        return pings.nextPing
    }
}
