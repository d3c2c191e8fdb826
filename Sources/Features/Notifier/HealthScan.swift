// Raises incidents from health scans: periodic checks for problems that produce no event.

package import Gossip
package import Messages
internal import Operations
package import Vocabulary

/// Pure state kept between scans, for conditions that may soon open or close an incident.
struct HealthScan {
    /// The number of jobs, runs and incidents examined per scan.
    static let pageSize = 400

    /// The flags that every node reports while the store is unavailable.
    private static let storeOutageFlags: MemberFlags = [.sessionLost, .resultsDelayed, .stale]
    /// The number of scans to wait after a store outage before alerting on a node.
    private static let reconnectGraceScans = 5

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

    private var overdue: OverdueWatch

    init(_ timings: Timings) {
        self.timings = timings
        overdue = OverdueWatch(timings)
    }

    /// Returns the next page of open incidents to check.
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
        into alerts: inout AlertMachine,
        at now: Instant
    ) {
        // Masters show the default tenant's member incidents to tenants that have none.
        let tenants = Set(alerts.rules.policies.keys).union([Tenancy.standard]).sorted()
        alerts.record(ignoringStoreOutage(members, alerts), for: tenants, at: now)
        if let checks { alerts.record(checks, of: members, for: tenants, at: now) }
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
        guard snapshot.isRoundOver else { return }
        appsWithoutWorker = appsWithoutWorker.filter { neededApps.contains($0.key) }
        neededApps = []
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
            let isKnown = [Incident.Kind.sessionLost, .endsLate, .listDiverged].contains {
                alerts.open[.init($0, member.name.text, in: Tenancy.standard)] != nil
            }
            if !isKnown, scansCutOff[member.name, default: 0] < Self.reconnectGraceScans {
                member.flags.subtract(Self.storeOutageFlags)
            }
            return member
        }
    }

    /// Updates one job's incidents; `tags` are the members' gossip tags, which name apps with
    /// workers.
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
        if let failure = job.timers {
            let incident = job.incident(.timers, failure.reason, since: failure.since, at: now)
            alerts.raise(incident, because: failure.reason, causes: failure.causes, at: now)
        } else if job.isPaused {
            // Late timers are still waiting during a pause, so this is not a recovery.
            alerts.close(job.topic(.timers), as: .paused, at: now)
        } else {
            alerts.recover(job.topic(.timers), at: now)
        }
        var cause = job.cause
        if let app = WorkerRequirement(of: spec.task, in: job.key.tenant)?.app, !job.isPaused,
            !tags.contains(app.tag)
        {
            cause = recordMissingWorker(app, &alerts, at: now)
        }
        if job.hasNode { alerts.recover(job.topic(.noNode), at: now) }
        if job.hasNode, job.due != nil { lastHadNode[job.uid] = now }
        for (kind, since) in [(Incident.Kind.late, job.overdue?.since), (.noNode, job.due)] {
            let topic = job.topic(kind)
            if since != nil || alerts[topic] == nil || alerts[topic]?.healthySince != nil {
                lapsed.remove(topic)
            } else if job.isPaused || !lapsed.insert(topic).inserted {
                // The start is no longer waiting, but never began.
                alerts.close(topic, as: job.isPaused ? .paused : .ended, at: now)
            }
        }
        for var incident in startIncidents(of: job, alerts.rules, at: now) {
            if !job.hasNode { incident.cause = cause }
            alerts.raise(incident, at: now)
        }
    }

    /// The incidents for a start of `job` that is late, was missed, or has no eligible node.
    private func startIncidents(
        of job: JobSnapshot,
        _ rules: MessageRules,
        at now: Instant
    ) -> [Incident] {
        guard let wait = job.longestWait else { return [] }
        func incident(_ kind: Incident.Kind, _ why: Reason, _ wait: JobSnapshot.Wait) -> Incident {
            modified(job.incident(kind, why, since: wait.since, at: now)) {
                $0[.instant] = wait.scheduledTime.description
            }
        }
        let (due, time) = wait
        var found: [Incident] = []
        if let overdue = job.overdue {
            let reason = Reasons.incidents.startOverdue(overdue.scheduledTime, job.key.name)
            let late = incident(.late, reason, overdue)
            let delay = overdue.since.duration(to: now)
            if delay >= Incident.lateThreshold || rules.matches(late, at: now) {
                found.append(late)
            }
            if job.isMissed { found.append(incident(.notStarted, reason, overdue)) }
        }
        // A start that was queued before its node restarted has not lacked a node all that time.
        let unplacedFor = max(due, lastHadNode[job.uid] ?? due).duration(to: now)
        if !job.hasNode, !found.isEmpty || unplacedFor >= timings.missingNode {
            let reason =
                job.ineligibility.map { Reasons.incidents.noNodeEligible(time, $0.text) }
                ?? Reasons.incidents.noNodeMatches(time)
            found.append(incident(.noNode, reason, wait))
        }
        return found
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

extension Member {
    /// The member's problems according to gossip.
    package var failures: [(kind: Incident.Kind, reason: Reason)] {
        guard isPresent else {
            let sentence =
                role == .master ? Reasons.incidents.masterFailed : Reasons.incidents.memberFailed
            return state == .failed ? [(.nodeDown, sentence())] : []
        }
        var failures: [(kind: Incident.Kind, reason: Reason)] = []
        if flags[.runnerUnresponsive] {
            failures.append((.runnerSilent, Reasons.ineligibility.nodeRunnerSilent()))
        }
        if flags[.sessionLost] {
            failures.append((.sessionLost, Reasons.incidents.sessionUnrenewed()))
        }
        if flags[.stale] { failures.append((.listDiverged, Reasons.ineligibility.listTooOld())) }
        if flags[.diskFull] { failures.append((.diskFull, Reasons.incidents.diskFull())) }
        if flags[.clockSkewed] { failures.append((.clockOff, Reasons.incidents.clockSkewed())) }
        if flags[.resultsDelayed] { failures.append((.endsLate, Reasons.incidents.endsLate())) }
        return failures
    }
}

extension AlertMachine {
    /// The open incidents about members that come from gossip, and not from their own checks.
    private var gossipedTopics: [Incident.Topic] {
        open.keys.filter { $0.kind.subject == .member && $0.kind != .checkFailed }
    }

    /// Updates the incidents about `members`, separately for each of `tenants`.
    fileprivate mutating func record(_ members: [Member], for tenants: [String], at now: Instant) {
        let known = Dictionary(members.map { ($0.name.text, $0) }) { $1 }
        // A member that gossip has forgotten has not necessarily recovered.
        for topic in gossipedTopics {
            guard let member = known[topic.subject] else { continue }
            if member.state == .left {
                close(topic, as: .deleted, at: now)
            } else if member.state == .alive,
                !member.failures.contains(where: { $0.kind == topic.kind })
            {
                recover(topic, at: now)
            }
        }
        for member in members {
            for (kind, reason) in member.failures {
                for tenant in tenants {
                    let topic = Incident.Topic(kind, member.name.text, in: tenant)
                    raise(Incident(topic, since: now, reason: reason.text), at: now)
                }
            }
        }
    }

    /// Processes all failing checks; only the default tenant sees their cluster-level details.
    fileprivate mutating func record(
        _ checks: [FailedCheck],
        of members: [Member],
        for tenants: [String],
        at now: Instant
    ) {
        let known = Dictionary(members.map { ($0.name.text, $0) }) { $1 }
        let failing = Dictionary(grouping: checks, by: \.member.text)
        for topic in open.keys where topic.kind == .checkFailed && failing[topic.subject] == nil {
            if known[topic.subject]?.isPresent == true {
                recover(topic, at: now)
            } else {
                close(topic, as: .ended, at: now)
            }
        }
        // Checks also fail for problems that gossip reports sooner, as other incident kinds.
        let listed = Set(gossipedTopics.map(\.subject))
        for (name, failures) in failing where known[name]?.state != .failed {
            let isEphemeral = known[name]?.isEphemeral == true
            let hasStopped =
                isEphemeral ? known[name]?.state != .alive : known[name]?.state == .left
            var seen: Set<String> = []
            let current = failures.filter {
                !hasStopped || $0.mattersAfterStop(isEphemeral: isEphemeral)
            }
            let reasons = current.filter {
                !($0.mayBeGossiped && listed.contains(name))
                    && (seen.insert($0.name).inserted || $0.isIndependent)
            }.map(\.reason)
            guard !reasons.isEmpty else { continue }
            // Each note nests the stored reason further, so their number is limited.
            let details = reasons.dropFirst().prefix(7).reduce(reasons[0]) { $0.adding(note: $1) }
            for tenant in tenants {
                let seesDetails = tenant == Tenancy.standard
                raise(
                    Incident(.init(.checkFailed, name, in: tenant), since: now, reason: ""),
                    because: seesDetails ? details : Reasons.incidents.checkFails(),
                    causes: seesDetails ? seen.sorted() : [],
                    at: now
                )
            }
        }
    }

    /// Keeps an incident open for each job or app whose incoming requests were refused.
    fileprivate mutating func recordRefusals(in snapshot: ScanSnapshot, at now: Instant) {
        var over = Set(open.keys.filter { $0.kind == .refused || $0.kind == .declarationRefused })
        for (refused, job) in snapshot.refusals {
            let kind: Incident.Kind = refused.job == nil ? .declarationRefused : .refused
            let topic = Incident.Topic(kind, refused.subject, in: refused.tenant)
            over.remove(topic)
            let incident = Incident(topic, since: now, reason: "", job: job)
            raise(incident, because: refused.summary, causes: [refused.reason.code], at: now)
        }
        for topic in over { close(topic, as: .ended, at: now) }
    }

    /// Keeps an incident open for each tenant whose pending work was dropped by a restore.
    fileprivate mutating func record(dropped: [String: Reason], at now: Instant) {
        for topic in open.keys where topic.kind == .restore && dropped[topic.tenant] == nil {
            close(topic, as: .ended, at: now)
        }
        for (tenant, reason) in dropped {
            let incident = Incident(DroppedWork.topic(in: tenant), since: now, reason: "")
            raise(incident, because: reason, causes: [], at: now)
        }
    }

    /// Updates the incident `id` from the current state of its subject.
    package mutating func record(_ subject: ScanSnapshot.Subject, of id: String, at now: Instant) {
        guard let incident = incidents[id], incident.closed == nil else { return }
        guard case .job(let uid, let isPaused, let ended) = subject, incident.job ?? uid == uid
        else {
            // A run can outlive its job.
            if incident.topic.kind == .overdue, incident[.run] != nil { return }
            return close(incident.topic, as: .deleted, at: now)
        }
        if isPaused, incident.topic.kind == .notStarted, incident[.cut] == nil {
            return close(incident.topic, as: .paused, at: now)
        }
        record(isPaused: isPaused, of: incident.topic)
        if let ended { endWait(of: ended) }
    }

    /// Raises incidents for an unfinished run; only policies define how long is too long.
    package mutating func record(open run: RunRecord, of job: JobSpec?, at now: Instant) {
        guard let job else { return }
        func incident(_ kind: Incident.Kind, _ reason: Reason) -> Incident {
            Incident(run.topic(kind), since: run.claimedAt, reason: reason.text, run: run, job: job)
        }
        // A takeover takes only seconds, even during an upgrade.
        if run.isUnwatched,
            (run.values.pod?.unwatchedSince ?? now).duration(to: now) >= .seconds(60)
        {
            raise(incident(.lost, Reasons.endings.podUnwatched()), at: now)
        }
        var length = Reasons.incidents.stillRunning(run.node)
        if case .approval = job.task {
            raise(incident(.approval, Reasons.incidents.approvalWanted(run.id)), at: now)
            length = Reasons.incidents.stillWaiting(run.id)
        }
        guard
            rules.policies[run.name.tenant]?.contains(where: { $0.kinds.contains(.tooLong) })
                == true,
            case let tooLong = incident(.tooLong, length), rules.matches(tooLong, at: now)
        else { return }
        raise(tooLong, at: now)
    }

    package mutating func apply(_ fact: RunFact) {
        switch fact {
        case .started(let run): handleStart(run)
        case .ended(let end): handleEnd(end)
        case .skipped(let skip): handleSkip(skip)
        }
    }
}
