// Pages through jobs and open runs for health scans, the periodic checks for stuck or late work.

internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import Membership
internal import Messages
internal import Operations
internal import Platform
package import Vocabulary

/// Reads the data for a ``HealthScan``; each scan covers one page, and a round covers all jobs.
struct ScanReader: Sendable {
    /// The maximum number of replica pages per scan, each of at most a megabyte.
    private static let readLimit = 4
    /// The maximum number of pages of due jobs checked per scan.
    private static let cursorPages = 20
    /// The maximum number of open runs read per scan.
    private static let runLimit = 5_000
    /// The interval between checks for failures without events, as left by upgrades and restores.
    private static let auditInterval = Duration.seconds(600)

    private let host: any NotifierHost
    private let schedules: JobSchedules
    private let facts: FactFinder
    private var lastJob: ObjectKey?
    private var lastRun: RunID?
    private var runsInRound = 0
    private var upcoming = UpcomingTimes()
    /// The revision up to which edits of the job list have been read.
    private var revision: Revision?
    /// The overdue work from the last scan, whose jobs and runs are rechecked out of turn.
    private var obligations: [Obligation] = []
    /// Whether this round is an audit, which reads each job's last run for unreported failures.
    private var isAuditRound = false
    private var lastAuditStart: MonotonicInstant?

    init(_ host: any NotifierHost, schedules: JobSchedules, facts: FactFinder) {
        self.host = host
        self.facts = facts
        self.schedules = schedules
    }

    /// Restarts the round, since a new notifier has not seen the jobs before `lastJob`.
    mutating func restart() {
        lastJob = nil
        isAuditRound = false
        lastAuditStart = nil
        revision = nil
    }

    /// Queues for the next scan the jobs whose runs were given back without starting.
    mutating func record(_ events: [RunEvent]) {
        for case .ended(let run, _) in events where run.state == .returned {
            upcoming.markOutdated([run.name])
        }
    }

    /// Reads the data for one scan, and advances to the next page of jobs and open runs.
    ///
    /// Besides the page, it covers jobs with overdue work or timer problems, and the subjects of
    /// `incidents`. `watched` are the jobs that have an incident.
    mutating func snapshot(
        of incidents: [Incident],
        watching watched: Set<ObjectKey>
    ) async throws -> ScanSnapshot {
        var snapshot = ScanSnapshot()
        for incident in incidents {
            snapshot.subjects[incident.id] = try await subject(of: incident)
        }
        snapshot.refusals = try await refusals()
        snapshot.dropped = try await host.operations.backups.droppedWork()
        let members = try await host.workingMembers()
        let summary = try await host.store.timerSummary()
        let timers = try await TimerIncident.all(
            in: summary,
            on: host,
            among: members,
            lateness: host.timings.overdueWork
        )
        let overdue = incidents.filter { $0.topic.kind == .overdue }
        let runs =
            try await longRunningTimers(in: summary)
            + nextRuns(
                with: obligations.compactMap(\.run)
                    + overdue.compactMap { $0[.run].map { RunID($0) } }
            )
        var specs: [UID: JobSpec] = [:]
        for job in Set(runs.map(\.key.job)) { specs[job] = try await host.replica.jobSpec(of: job) }
        snapshot.runs = runs.reversed().map { ($0, specs[$0.key.job]) }
        let now = SystemClock.monotonic
        if lastJob == nil {
            // A new round is an audit if none has begun within `auditInterval`.
            isAuditRound = lastAuditStart.map { $0.duration(to: now) >= Self.auditInterval } ?? true
            if isAuditRound { lastAuditStart = now }
        }
        let urgent =
            obligations.map(\.job) + overdue.compactMap(\.topic.job)
            + timers.keys.shuffled().prefix(HealthScan.pageSize)
        let page = try await nextJobs()
        snapshot.isRoundOver = lastJob == nil
        let cutoff = SystemClock.wall - host.timings.obligationDelay
        let finder = ObligationFinder(
            host,
            following: obligations,
            listed: Set(overdue.compactMap(\.topic.job)),
            at: SystemClock.wall
        )
        try await markEditedJobs()
        let outlook = try await host.store.startOutlook(perJob: 1)
        let records = try await records(
            page,
            and: jobsDue(before: cutoff).union(urgent),
            finder.jobsToDiagnose(among: outlook.due)
        )
        snapshot.jobs = try await JobScan(host: host, schedules: schedules, members: members)
            .snapshots(of: records, outlook, watching: watched, finder)
        try await addTimers(timers, of: incidents, in: summary, to: &snapshot.jobs)
        snapshot.timerEnds = try await timerEnds(of: snapshot.jobs, in: summary)
        for entry in snapshot.jobs.flatMap(\.upcomingTimes) { upcoming.add(entry, after: cutoff) }
        obligations = try await finder.obligations(in: snapshot)
        snapshot.obligations = obligations
        if isAuditRound { snapshot.failures = try await lastFailures(of: page) }
        return snapshot
    }

    /// The jobs of `page`, and the others that have these `names` or `uids`.
    private func records(
        _ page: [ObjectRecord],
        and names: Set<ObjectKey>,
        _ uids: [UID]
    ) async throws -> [ObjectRecord] {
        var records = page
        for key in names.subtracting(page.map(\.key)) {
            if let record = try await host.replica.record(key) { records.append(record) }
        }
        for uid in Set(uids).subtracting(records.map(\.uid)) {
            if let record = try await host.replica.record(uid: uid) { records.append(record) }
        }
        return records
    }

    /// Sets each job's timer problem or, if only its incident remains, the timers' later outcome.
    private func addTimers(
        _ problems: [ObjectKey: TimerIncident],
        of incidents: [Incident],
        in summary: TimerSummary,
        to jobs: inout [JobSnapshot]
    ) async throws(StoreError) {
        let open = Dictionary(incidents.map { ($0.topic, $0.last) }) { $1 }
        for (index, job) in jobs.enumerated() {
            jobs[index].timers = problems[job.key]
            guard problems[job.key] == nil, let last = open[.init(.timers, of: job.key)] else {
                continue
            }
            jobs[index].timersAfterProblem = try await host.store.timerOutcome(
                of: job.uid,
                since: last,
                in: summary
            )
        }
    }

    /// Queues the jobs edited since the last scan, so that their next due time is read again.
    private mutating func markEditedJobs() async throws {
        let head = await host.replica.position().revision
        do {
            let batches = try await host.replica.changes(
                after: revision ?? head,
                limit: HealthScan.pageSize
            )
            revision = batches.last?.position.revision ?? head
            upcoming.markOutdated(batches.flatMap(\.records).map(\.key).filter { $0.kind == .job })
        } catch {
            guard case .compacted = error else { throw error }
            // The regular round will still reach the edited jobs.
            revision = head
        }
    }

    /// Returns jobs with a due time neither run nor skipped, and some whose next time is unknown.
    private mutating func jobsDue(before cutoff: Instant) async throws(StoreError) -> Set<ObjectKey>
    {
        var behind: [ObjectKey] = []
        for _ in 0..<Self.cursorPages where behind.count < HealthScan.pageSize {
            let due = upcoming.take(before: cutoff, limit: HealthScan.pageSize)
            guard !due.isEmpty else { break }
            let cursors = try await host.store.cursors(of: Array(Set(due.map(\.uid))))
            for entry in due {
                // Take a job whose recheck is due, or whose cursor (if any) is before its time.
                if !entry.isScheduled || (cursors[entry.uid] ?? .endOfTime) < entry.time {
                    behind.append(entry.job)
                } else {
                    upcoming.markOutdated([entry.job])
                }
            }
        }
        return Set(behind + upcoming.takeOutdated(limit: HealthScan.pageSize))
    }

    /// The last finished run of each job in `page`, if it failed.
    private func lastFailures(of page: [ObjectRecord]) async throws -> [RunEnd] {
        var last: [RunRecord] = []
        for run in try await facts.lastEnds(of: page.map(\.uid)) {
            last.append(try await host.store.representativeRun(for: run))
        }
        return try await facts.ends(
            last.filter { RunState.failures.contains($0.state) },
            at: SystemClock.wall
        )
    }

    /// The next page of open runs, and those of `others` that are still open.
    ///
    /// Pages grow during a round, so that many open runs make it only a little longer.
    private mutating func nextRuns(with others: [RunID]) async throws(StoreError) -> [RunRecord] {
        let limit = min(Self.runLimit, max(HealthScan.pageSize, runsInRound))
        var runs = try await host.store.runs(
            .matching(states: [.open], before: lastRun, limit: limit)
        )
        lastRun = runs.count == limit ? runs.last?.id : nil
        runsInRound = lastRun == nil ? 0 : runsInRound + runs.count
        for id in Set(others).subtracting(runs.map(\.id)) {
            if let run = try await host.store.anyRun(id), run.state.isOpen { runs.append(run) }
        }
        return runs
    }

    /// The runs of up to 100 running timers for each of up to 20 randomly chosen jobs.
    ///
    /// Only jobs with a timer that has been running for at least a tick are read.
    private func longRunningTimers(in summary: TimerSummary) async throws(StoreError) -> [RunRecord]
    {
        let cutoff = summary.clock - NotifierMachine.tickInterval
        var runs: [RunRecord] = []
        let busy = summary.jobs.filter { ($1.oldest[.running] ?? .endOfTime) <= cutoff }.keys
        for uid in busy.shuffled().prefix(20) {
            runs += try await host.store.openTimerRuns(of: uid, limit: 100).reversed()
        }
        return runs
    }

    /// For each job that has not set `leftovers`, a timer's run of the last ten minutes: if
    /// possible, one that has left processes behind.
    private func timerEnds(
        of jobs: [JobSnapshot],
        in summary: TimerSummary
    ) async throws(StoreError) -> [RunEnd] {
        let since = TimerPosition(at: summary.clock - .seconds(600), keyHash: TimerHash(0))
        var ends: [RunEnd] = []
        for job in jobs where job.spec?.endsLeftoversByDefault == true {
            guard summary.jobs[job.uid]?.counts[.done] != nil else { continue }
            let query = TimerQuery.page(job.uid, .done, after: since, limit: 20)
            let runs = try await host.store.timerPage(query, bytes: 1 << 20).timers.compactMap {
                $0.run.map($0.record)
            }
            guard let run = runs.last(where: \.ending.hasEndedLeftovers) ?? runs.last else {
                continue
            }
            ends.append(RunEnd(run, .finished(run.state), job: job.spec))
        }
        return ends
    }

    /// Returns the refused webhooks, pings and app declarations, except those of deleted jobs.
    private func refusals() async throws -> [(requests: RefusedRequests, job: JobSpec?)] {
        var found: [(requests: RefusedRequests, job: JobSpec?)] = []
        for refused in try await host.operations.rejections.listedRefusals() {
            var spec: JobSpec?
            if let key = refused.job {
                // A refusal that is older than the job belongs to a deleted job of the same name.
                guard let record = try await host.replica.record(key),
                    record.createdAt <= refused.at
                else { continue }
                spec = JobDocument.salvage(record.body)?.job.spec
            }
            found.append((refused, spec))
        }
        return found
    }

    /// Returns the next page of jobs; only an empty read, not a short one, marks the end.
    private mutating func nextJobs() async throws -> [ObjectRecord] {
        var page: [ObjectRecord] = []
        for _ in 0..<Self.readLimit where page.count < HealthScan.pageSize {
            let more = try await host.replica.records(
                kind: .job,
                tenant: nil,
                after: lastJob,
                limit: HealthScan.pageSize - page.count
            )
            lastJob = more.last?.key
            guard !more.isEmpty else { break }
            page += more
        }
        return page
    }

    /// The current state of the job or member that `incident` is about; `nil` if not checked.
    private func subject(of incident: Incident) async throws -> ScanSnapshot.Subject? {
        let topic = incident.topic
        if topic.kind.subject == .member {
            let name = NodeName(topic.subject)
            guard !host.members.contains(where: { $0.name == name }) else { return nil }
            let record = try await host.replica.record(MemberDocument.key(of: name))
            return MemberRemoval(record) == nil ? nil : .gone
        }
        guard let key = topic.job else { return nil }
        let record = try await host.replica.record(key)
        var run: RunRecord?
        if [.tooLong, .approval].contains(topic.kind), let id = incident[.run] {
            run = try await host.store.anyRun(RunID(id))
            // The run's record was pruned, so it finished long ago.
            guard run != nil else { return .gone }
        }
        return .init(record, ended: run?.state.isOpen == false ? run : nil, at: SystemClock.wall)
    }
}

extension ScanSnapshot.Subject {
    /// Derives a job's state from `record`; `ended` is its incident's run, if that has finished.
    package init(_ record: ObjectRecord?, ended: RunRecord? = nil, at now: Instant) {
        let job = record.flatMap { JobDocument.salvage($0.body) }?.job
        let isPaused = job?.isPaused(at: now) == true
        self = record.map { .job($0.uid, isPaused: isPaused, ended: ended) } ?? .gone
    }
}
