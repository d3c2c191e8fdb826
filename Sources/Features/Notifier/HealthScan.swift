// Raises incidents from health scans: periodic checks for problems that produce no event.

internal import Gossip
internal import LockLease
internal import Messages
internal import Operations
internal import Verdicts
internal import Vocabulary

/// Pure state kept between scans, for conditions that may soon open or close an incident.
struct HealthScan {
    /// The number of jobs, runs and incidents examined per scan.
    static let pageSize = 400

    /// The flags that every node reports while the store is unavailable.
    private static let storeOutageFlags: MemberFlags = [.sessionLost, .resultsDelayed, .stale]
    /// The number of scans to wait after a store outage before alerting on a node.
    private static let reconnectGraceScans = 5
    private static let maxJobsNamedInReason = 5

    private let timings: Timings
    /// The number of consecutive scans in which each member reported any of `storeOutageFlags`.
    private var scansCutOff: [NodeName: Int] = [:]
    /// The id after which the next page of incidents begins; `nil` to start over.
    private var lastIncident: String?
    /// When each app that jobs need was first seen without a worker.
    private var appsWithoutWorker: [Incident.Topic: Instant] = [:]
    /// The apps in `appsWithoutWorker` that some job needed during this pass over all jobs.
    private var neededApps: Set<Incident.Topic> = []
    /// The open `late` and `no-node` incidents whose job no longer has a start waiting.
    ///
    /// They stay open for one more scan, because an event may yet show that the run has begun.
    private var lapsed: Set<Incident.Topic> = []
    /// When each job with a waiting start was last seen to have a node, if that was recently.
    private var lastHadNode: [UID: Instant] = [:]

    /// The jobs for which a fast clock has stored future times, with the latest such time.
    private var ahead: [ObjectKey: Instant] = [:]
    /// The jobs in `ahead` that were seen during this pass over all jobs.
    private var seenAhead: Set<ObjectKey> = []
    private var hasSeenAllJobs = false

    private var overdue: OverdueWatch

    init(_ timings: Timings) {
        self.timings = timings
        overdue = OverdueWatch(timings)
    }

    /// Returns the next page of open incidents to check, and advances past it.
    mutating func nextIncidents(among alerts: AlertMachine) -> [Incident] {
        let ids = alerts.open.values.filter { id in lastIncident.map { id > $0 } ?? true }
            .sorted().prefix(Self.pageSize)
        lastIncident = ids.count == Self.pageSize ? ids.last : nil
        return ids.compactMap { alerts.incidents[$0] }
    }

    /// Processes the members' health, which is available even if the rest of the scan fails.
    mutating func recordMemberHealth(
        _ members: [Member],
        failing checks: [FailedCheck]?,
        listed problems: [ListedProblem]?,
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        // Masters show the default tenant's member incidents to tenants that have none.
        let tenants = Set(alerts.rules.policies.keys).union([Tenancy.standard]).sorted()
        alerts.record(ignoringStoreOutage(members, alerts), for: tenants, at: now)
        if let checks { alerts.record(checks, of: members, for: tenants, at: now) }
        if let problems { alerts.record(problems, for: tenants, at: now) }
    }

    /// Opens, updates and closes incidents in `alerts` according to what one scan found.
    mutating func applyScan(
        _ snapshot: ScanSnapshot,
        _ members: [Member],
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        for failure in snapshot.failures { alerts.handleEnd(failure) }
        for end in snapshot.timerEnds { alerts.recordLeftovers(of: end) }
        for (id, subject) in snapshot.subjects { alerts.record(subject, of: id, at: now) }
        alerts.recordRefusals(in: snapshot, at: now)
        alerts.record(dropped: snapshot.dropped, at: now)
        for (run, job) in snapshot.runs { alerts.record(open: run, of: job, at: now) }
        let tags = Set(members.filter(\.isPresent).flatMap(\.tags.keys))
        for job in snapshot.jobs { applyJob(job, tags: tags, into: &alerts, at: now) }
        overdue.apply(snapshot.obligations, into: &alerts, at: now)
        for topic in alerts.open.keys {
            if topic.kind == .noWorker, tags.contains(AppName(topic.subject, in: topic.tenant).tag)
            {
                alerts.recover(topic, at: now)
            } else if topic.kind == .noWorker, snapshot.isRoundOver, !neededApps.contains(topic) {
                alerts.close(topic, as: .deleted, at: now)
            } else if topic.kind == .channelTrouble,
                alerts.rules.channel(topic.subject, in: topic.tenant) == nil
            {
                alerts.close(topic, as: .deleted, at: now)
            }
        }
        lapsed = lapsed.filter { alerts.open[$0] != nil }
        lastHadNode = lastHadNode.filter { $1.duration(to: now) < timings.missingNode }
        applyTimesAhead(snapshot, into: &alerts, at: now)
        guard snapshot.isRoundOver else { return }
        appsWithoutWorker = appsWithoutWorker.filter { neededApps.contains($0.key) }
        neededApps = []
    }

    /// Keeps one incident open for each tenant that has jobs whose times are decided ahead.
    private mutating func applyTimesAhead(
        _ snapshot: ScanSnapshot,
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        for job in snapshot.jobs {
            ahead[job.key] = job.aheadUntil
            if job.aheadUntil != nil { seenAhead.insert(job.key) }
        }
        if snapshot.isRoundOver {
            let seen = exchange(&seenAhead, with: [])
            (ahead, hasSeenAllJobs) = (ahead.filter { seen.contains($0.key) }, true)
        }
        let byTenant = Dictionary(grouping: ahead, by: \.key.tenant)
        for (tenant, jobs) in byTenant {
            let names = jobs.map(\.key.name).sorted()
            let named = Array(names.prefix(Self.maxJobsNamedInReason))
            let more = names.count > named.count ? names.count - named.count : nil
            let until = jobs.map(\.value).max() ?? now
            let reason = Reasons.overdue.decidedAhead(named, more, until)
            let topic = Incident.Topic(.decidedAhead, "schedules", in: tenant)
            alerts.raise(wait: Incident(topic, since: now, reason: ""), because: reason, at: now)
        }
        for topic in alerts.open.keys
        where topic.kind == .decidedAhead && hasSeenAllJobs && byTenant[topic.tenant] == nil {
            alerts.recover(topic, at: now)
        }
    }

    /// Returns `members` without the flags left over from a recent store outage.
    private mutating func ignoringStoreOutage(
        _ members: [Member],
        _ alerts: AlertMachine
    ) -> [Member] {
        let cutOff = members.filter { !$0.flags.isDisjoint(with: Self.storeOutageFlags) }
        scansCutOff = Dictionary(cutOff.map { ($0.name, scansCutOff[$0.name, default: 0] + 1) }) {
            $1
        }
        return members.map { member in
            var member = member
            // A member that already has such an incident keeps its flags, so that it stays open.
            let isKnown = [Incident.Kind.sessionLost, .endsLate, .listDiverged].contains {
                alerts.open[.init($0, member.name.text, in: Tenancy.standard)] != nil
            }
            if !isKnown, scansCutOff[member.name, default: 0] < Self.reconnectGraceScans {
                member.flags.subtract(Self.storeOutageFlags)
            }
            return member
        }
    }

    /// Updates one job's incidents; the members' gossip `tags` name the apps that have workers.
    private mutating func applyJob(
        _ job: JobSnapshot,
        tags: Set<String>,
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        guard let spec = job.spec else {
            let reason = Reasons.incidents.jobUnreadable()
            return alerts.raise(job.incident(.unreadable, reason, since: now, at: now), at: now)
        }
        alerts.recover(job.topic(.unreadable), at: now)
        if !spec.endsLeftoversByDefault { alerts.close(job.topic(.leftovers), as: .ended, at: now) }
        alerts.recordSettings(of: job.key, spec)
        alerts.recordRecipients(of: job.key, spec, at: now)
        if let failure = job.timers {
            let incident = job.incident(.timers, failure.reason, since: failure.since, at: now)
            alerts.raise(incident, because: failure.reason, causes: failure.causes, at: now)
        } else if job.isPaused {
            // Late timers are still waiting during a pause, so this is not a recovery.
            alerts.close(job.topic(.timers), as: .paused, at: now)
        } else if job.timersAfterProblem == .succeeded {
            alerts.recover(job.topic(.timers), at: now)
        } else if job.timersAfterProblem == .dismissed {
            alerts.close(job.topic(.timers), as: .ended, at: now)
        }
        var cause = job.cause
        if let app = WorkerRequirement(of: spec.task, in: job.key.tenant)?.app, !job.isPaused,
            !tags.contains(app.tag)
        {
            cause = recordMissingWorker(app, &alerts, at: now)
        }
        if job.hasNode { alerts.recover(job.topic(.noNode), at: now) }
        if job.hasNode, !job.waits.isEmpty { lastHadNode[job.uid] = now }
        for (kind, wait) in [(Incident.Kind.late, job.lateWait), (.noNode, job.waits.first)] {
            let topic = job.topic(kind)
            let isUnresolved = alerts[topic] != nil && alerts[topic]?.healthySince == nil
            if wait != nil || !isUnresolved {
                lapsed.remove(topic)
            } else if job.isPaused || lapsed.contains(topic) {
                // The start no longer waits, but never began. Unless the job is paused, this is
                // the second scan to find that; see `lapsed`.
                alerts.close(topic, as: job.isPaused ? .paused : .ended, at: now)
            } else {
                lapsed.insert(topic)
            }
        }
        applyWaits(of: job, spec, causedBy: job.hasNode ? nil : cause, into: &alerts, at: now)
    }

    /// Raises `late`, `not-started` and `no-node`, each once a wait has passed its threshold.
    private func applyWaits(
        of job: JobSnapshot,
        _ spec: JobSpec,
        causedBy cause: Incident.Topic?,
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        func incident(_ kind: Incident.Kind, _ why: Reason, _ wait: Diagnosis) -> Incident {
            modified(job.incident(kind, why, since: wait.since, at: now)) {
                $0[.instant] = wait.scheduledTime.description
                $0.cause = cause
            }
        }
        func reason(_ wait: Diagnosis) -> Reason {
            Reasons.overdue.late(wait.scheduledTime, wait.reason, job.key.name)
        }
        var hasRaisedLateOrNotStarted = false
        if let wait = job.lateWait, case let late = incident(.late, reason(wait), wait),
            wait.since.duration(to: now) >= Incident.lateThreshold
                || alerts.rules.matches(late, at: now)
        {
            alerts.raise(wait: late, because: reason(wait), at: now)
            hasRaisedLateOrNotStarted = true
        }
        // If a run of the job itself is in the way, the skip says all there is.
        if let wait = job.lateWait, !wait.isImminent, wait.obstacle != .refused(.overlap) {
            alerts.record(wait: wait.reason, due: wait.scheduledTime, of: job.key, at: now)
        }
        if let wait = job.waits.first(where: { $0.work == .scheduledTime($0.scheduledTime) }),
            wait.since + spec.startDeadline < now
        {
            let missed = incident(.notStarted, reason(wait), wait)
            alerts.raise(modified(missed) { $0.describe(reason(wait)) }, at: now)
            hasRaisedLateOrNotStarted = true
        }
        guard let wait = job.waits.first, !job.hasNode else { return }
        // A start that was queued before its node restarted has not lacked a node all that time.
        let unplacedFor = max(wait.since, lastHadNode[job.uid] ?? wait.since).duration(to: now)
        guard hasRaisedLateOrNotStarted || unplacedFor >= timings.missingNode else { return }
        let why =
            job.ineligibility.map { Reasons.incidents.noNodeEligible(wait.scheduledTime, $0.text) }
            ?? Reasons.incidents.noNodeMatches(wait.scheduledTime)
        alerts.raise(incident(.noNode, why, wait), at: now)
    }

    /// Records that a job needs `app`, which has no worker, and returns the incident's topic.
    private mutating func recordMissingWorker(
        _ app: AppName,
        _ alerts: inout AlertMachine,
        at now: Instant
    ) -> Incident.Topic {
        let topic = Incident.Topic(.noWorker, app.name, in: app.tenant)
        let since = appsWithoutWorker[topic] ?? now
        appsWithoutWorker[topic] = since
        neededApps.insert(topic)
        if since.duration(to: now) >= timings.missingWorker {
            let reason = Reasons.incidents.appHasNoWorker(app.name)
            alerts.raise(Incident(topic, since: since, seen: now, reason: reason.text), at: now)
        }
        return topic
    }
}

extension JobSnapshot {
    fileprivate func topic(_ kind: Incident.Kind) -> Incident.Topic { .init(kind, of: key) }

    fileprivate func incident(
        _ kind: Incident.Kind,
        _ reason: Reason,
        since: Instant,
        at now: Instant
    ) -> Incident {
        let base = Incident(topic(kind), since: since, seen: now, reason: reason.text, job: spec)
        return modified(base) { $0.job = uid }
    }
}
