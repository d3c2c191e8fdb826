// Opens and closes the incidents that follow directly from what a health scan has read.

internal import Gossip
package import Messages
internal import Operations
internal import Verdicts
package import Vocabulary

extension AlertMachine {
    /// The open incidents about members that come from gossip, and not from their own checks.
    private var gossipedTopics: [Incident.Topic] {
        open.keys.filter {
            $0.kind.subject == .member && ![.checkFailed, .memberTrouble].contains($0.kind)
        }
    }

    /// Updates the incidents about `members`, separately for each of `tenants`.
    mutating func record(_ members: [Member], for tenants: [String], at now: Instant) {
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
    mutating func record(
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
        let gossipedMembers = Set(gossipedTopics.map(\.subject))
        for (name, failures) in failing where known[name]?.state != .failed {
            let isEphemeral = known[name]?.isEphemeral == true
            let hasStopped =
                isEphemeral ? known[name]?.state != .alive : known[name]?.state == .left
            var checkNames: Set<String> = []
            var reasons: [Reason] = []
            for check in failures {
                if hasStopped, !check.mattersAfterStop(isEphemeral: isEphemeral) { continue }
                if check.mayBeGossiped, gossipedMembers.contains(name) { continue }
                // One reason per check is enough, unless its failures have separate causes.
                let isFirstOfName = checkNames.insert(check.name).inserted
                if isFirstOfName || check.isIndependent { reasons.append(check.reason) }
            }
            guard !reasons.isEmpty else { continue }
            // Each note nests the stored reason further, so their number is limited.
            let details = reasons.dropFirst().prefix(7).reduce(reasons[0]) { $0.adding(note: $1) }
            for tenant in tenants {
                let seesDetails = tenant == Tenancy.standard
                raise(
                    Incident(.init(.checkFailed, name, in: tenant), since: now, reason: ""),
                    because: seesDetails ? details : Reasons.incidents.checkFails(),
                    causes: seesDetails ? checkNames.sorted() : [],
                    at: now
                )
            }
        }
    }

    /// Keeps an incident open for each problem that a master lists, in its tenant or all `tenants`.
    mutating func record(_ problems: [ListedProblem], for tenants: [String], at now: Instant) {
        var over = Set(open.keys.filter(ListedProblem.covers))
        for problem in problems {
            for tenant in problem.tenant.map({ [$0] }) ?? tenants {
                let topic = Incident.Topic(problem.kind, problem.subject, in: tenant)
                over.remove(topic)
                let incident = Incident(topic, since: now, reason: "")
                raise(wait: incident, because: problem.reason, at: now)
            }
        }
        for topic in over { recover(topic, at: now) }
    }

    /// Keeps an incident open for each job or app whose incoming requests were refused.
    mutating func recordRefusals(in snapshot: ScanSnapshot, at now: Instant) {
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
    mutating func record(dropped: [String: Reason], at now: Instant) {
        for topic in open.keys
        where topic == DroppedWork.topic(in: topic.tenant) && dropped[topic.tenant] == nil {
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
        guard case .job(let uid, let isPaused, let ended) = subject, incident.job.isNil(or: uid)
        else {
            // The job is gone or has been recreated, but a run can outlive its job.
            if incident.topic.kind == .overdue, incident[.run] != nil { return }
            return close(incident.topic, as: .deleted, at: now)
        }
        // A pause closes the incident, unless the pause itself made the job miss its turn (`cut`).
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
        let unwatchedFor = (run.values.pod?.unwatchedSince ?? now).duration(to: now)
        if run.isUnwatched, unwatchedFor >= .seconds(60) {
            raise(incident(.lost, Reasons.endings.podUnwatched()), at: now)
        }
        var tooLongReason = Reasons.incidents.stillRunning(run.node)
        if case .approval = job.task {
            raise(incident(.approval, Reasons.incidents.approvalWanted(run.id)), at: now)
            tooLongReason = Reasons.incidents.stillWaiting(run.id)
        }
        let policies = rules.policies[run.name.tenant] ?? []
        guard policies.contains(where: { $0.kinds.contains(.tooLong) }),
            case let tooLong = incident(.tooLong, tooLongReason), rules.matches(tooLong, at: now)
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
