// Derives a job's health from the outcomes of its runs and scheduled times.

package import Vocabulary

/// A finished run, with the context needed to interpret its outcome.
package struct RunEnd: Sendable {
    package let run: RunRecord
    /// What follows the run: another attempt, other shards, or nothing.
    package let consequence: RunConsequence
    /// The job's spec; `nil` if the job was deleted, or the run was not worth the lookup.
    package let job: JobSpec?
    /// The index of the schedule that triggered the run, if the job has several.
    package let schedule: Int?
    /// Whether the run was killed by a drain deadline, rather than by a request for this run.
    package var isDrained = false

    package init(
        _ run: RunRecord,
        _ consequence: RunConsequence,
        job: JobSpec?,
        schedule: Int? = nil
    ) {
        self.run = run
        self.consequence = consequence
        self.job = job
        self.schedule = schedule
    }

    var time: Instant { run.finishedAt ?? run.claimedAt }

    /// Whether this outcome alone determines the job's health.
    package var decidesHealth: Bool { isSuccess || isFailure }

    /// Whether all work for the run's scheduled time has finished successfully.
    var isSuccess: Bool {
        switch consequence {
        case .finished(let state): state.isSuccessful
        case .attempt, .shardsPending: false
        case .unrecorded: run.state.isSuccessful
        }
    }

    /// Whether the run failed and will not be retried.
    var isFailure: Bool {
        guard RunState.failures.contains(run.state) else { return false }
        return switch consequence {
        case .finished, .shardsPending: true
        case .attempt: false
        case .unrecorded: !seemsRetried
        }
    }

    /// Whether all work for the run's scheduled time has finished, with the outcome killed.
    var isKill: Bool {
        consequence == .finished(.killed) || (consequence == .unrecorded && run.state == .killed)
    }

    /// Guesses whether a retry follows, since members of release 0.2.0 do not report that.
    ///
    /// After both a failure and a node loss, it may return `false` one attempt early.
    private var seemsRetried: Bool {
        guard let job, run.kill == nil else { return false }
        if case .approval = job.task, run.state != .lost { return false }
        if case .worker = job.task, run.reason.hasSuffix(RunRecord.noRetrySuffix) { return false }
        if run.state == .lost { return run.key.attempt <= job.nodeLoss.limit }
        return job.retries.remaining(after: run.key.attempt - 1) > 0
    }

    /// The key of this run's schedule in an incident's `failures`.
    fileprivate var scheduleKey: String { schedule.map { "\($0)" } ?? "" }

    /// Whether this successful run resolves an earlier failure in the schedule `scheduleKey`.
    ///
    /// It must be the run with the fencing token `fence`, which was taken for lost, or a later one.
    /// If the job's schedules pass different parameters, it must also be of that schedule, unless
    /// that was removed.
    fileprivate func fixes(_ scheduleKey: String, fence: Int) -> Bool {
        guard run.fence.rawValue >= fence else { return false }
        guard let other = Int(scheduleKey), let inputs = job?.flow.scheduleParameters,
            Set(inputs).count > 1
        else { return true }
        return other == schedule || other >= inputs.count
    }
}

/// A range of skipped scheduled times, with the context needed to interpret it.
package struct SkippedTimes: Sendable {
    package let range: SkipRange
    package let name: ObjectKey
    package let uid: UID
    package let job: JobSpec?
    /// How that scheduled time has ended, if its chain (its `after` jobs) caused the skip.
    package let step: StepEnd?
    /// The time of the skip, by the store's clock.
    package let time: Instant

    package init(
        _ range: SkipRange,
        of name: ObjectKey,
        uid: UID,
        job: JobSpec?,
        step: StepEnd? = nil,
        at time: Instant
    ) {
        self.range = range
        self.name = name
        self.uid = uid
        self.job = job
        self.step = step
        self.time = time
    }

    fileprivate func incident(_ kind: Incident.Kind, _ reason: String) -> Incident {
        var incident = Incident(.init(kind, of: name), since: time, reason: reason, job: job)
        incident.job = uid
        incident[.instant] = range.through.description
        return incident
    }
}

extension AlertMachine {
    /// A job counts as failing once this many runs in a row were killed to start a newer run.
    private static let replacementLimit = 3

    /// Resolves the incidents that were open because the job of `run` had not started.
    package mutating func handleStart(_ run: RunRecord) {
        lastWaits[run.name] = nil
        if let id = open[run.topic(.overdue)], !run.isMark { incidents[id]?.hasSeenStart = true }
        for kind in [Incident.Kind.late, .notStarted, .noNode] {
            // An incident about overlap stays open, or it would flap with every start of the job.
            guard let incident = self[run.topic(kind)], incident[.overlap] == nil,
                kind != .notStarted || incident.since <= run.claimedAt
            else { continue }
            // A run reported by pings is backdated to its start ping.
            let time = max(run.claimedAt, run.key.scheduledTime)
            if run.isMark { close(incident.topic, as: .ended, at: time) }  // A mark is no recovery.
            recover(incident.topic, at: time)
        }
    }

    /// Processes a finished run; repeating the call has no effect.
    ///
    /// A job becomes unhealthy with a failure that is not retried. It recovers when all shards
    /// succeed for a scheduled time of the same schedule that started after that failure.
    package mutating func handleEnd(_ end: RunEnd) {
        let run = end.run
        forgetFormerJob(of: run.name, current: run.key.job, at: end.time)
        endWait(of: run)
        // A run that began after the last skip for overlap has succeeded, so the job has recovered.
        if let overlap = self[run.topic(.notStarted)]?[.overlap].flatMap(Instant.init(rfc3339:)),
            overlap < run.claimedAt, run.state.isSuccessful
        {
            recover(run.topic(.notStarted), at: end.time)
        }
        // The only run that was taken for lost has turned out to have another outcome.
        if run.state != .lost, !run.state.isSuccessful, let loss = self[run.topic(.lost)],
            run.ending.replacesLoss, loss[.run] == run.id.text, loss.count == 1
        {
            change(loss.topic) { $0[.end] = run.state.rawValue }
            close(loss.topic, as: .ended, at: end.time)
        }
        if run.state.isSuccessful { recordLeftovers(of: end) }
        let isReplaced = run.state == .killed && run.kill?.author == KillOrder.replaceAuthor
        // Count the runs in a row that were replaced; any other outcome resets the count.
        let awaitsShards = end.consequence == .shardsPending
        if !awaitsShards { replaced[run.name] = isReplaced ? (replaced[run.name] ?? 0) + 1 : nil }
        if !awaitsShards, let count = replaced[run.name], count >= Self.replacementLimit {
            recordFailure(end, reason: Reasons.incidents.alwaysReplaced(count).text)
        } else if end.isDrained {
            recordFailure(end, reason: Reasons.incidents.killedByDrain(run.node).text)
        } else if end.isFailure {
            recordFailure(end, reason: run.reason)
        } else if end.isSuccess {
            recordSuccess(end)
        } else if end.isKill {
            queueNotice(.killed, end)
        }
    }

    /// Opens an incident if Rota killed a successful run's leftovers by default, or else closes it.
    package mutating func recordLeftovers(of end: RunEnd) {
        let (run, topic) = (end.run, end.run.topic(.leftovers))
        guard let job = end.job else { return }
        // A run that ended before the incident's last occurrence changes nothing.
        if let known = self[topic], end.time < known.last { return }
        guard run.ending.hasEndedLeftovers, job.endsLeftoversByDefault else {
            // Another shard of the same time may have left processes.
            let isSameTime = self[topic]?[.instant] == run.key.scheduledTime.description
            if !run.ending.hasEndedLeftovers, !isSameTime { recover(topic, at: end.time) }
            return
        }
        let reason = Reasons.incidents.leftoversUnstated(run.reason).text
        let incident = Incident(topic, since: end.time, reason: reason, run: run, job: job)
        guard let known = self[topic] else { return raise(incident, at: end.time) }
        if known[.run] != run.id.text { addOccurrence(incident) }
    }

    /// Closes the incidents that say that `run` takes too long or waits for approval.
    package mutating func endWait(of run: RunRecord) {
        let time = run.finishedAt ?? run.claimedAt
        for topic in [run.topic(.tooLong), run.topic(.approval)]
        where self[topic]?[.run] == run.id.text {
            if topic.kind == .tooLong, run.state.isSuccessful {
                recover(topic, at: time)
            } else {
                change(topic) { $0[.end] = run.state.rawValue }
                close(topic, as: .ended, at: time)
            }
        }
    }

    /// Closes a deleted job's failure incidents, which do not apply to a new job of the same name.
    private mutating func forgetFormerJob(of name: ObjectKey, current uid: UID, at time: Instant) {
        for kind in [Incident.Kind.failed, .lost] {
            guard let incident = self[.init(kind, of: name)], !incident.job.isNil(or: uid),
                incident.last < time
            else { continue }
            close(incident.topic, as: .deleted, at: time)
        }
    }

    /// Queues a success notice, and marks the job healthy if the run resolves all its failures.
    private mutating func recordSuccess(_ end: RunEnd) {
        let run = end.run
        queueNotice(.succeeded, end)
        for topic in [run.topic(.failed), run.topic(.lost)] {
            // Both timestamps come from the store's clock, never from the notifier's.
            guard let incident = self[topic], incident.last <= end.time else { continue }
            // A backfill, or the last shard of an older time, may be claimed after the failed run.
            if run.cause.isShard || run.cause.isBackfill,
                let failed = incident[.instant].flatMap(Instant.init(rfc3339:)),
                !failed.isAhead(of: end.time),
                run.key.scheduledTime < failed
            {
                continue
            }
            // Release 0.2.0 reports each shard alone, so another shard's success is no recovery.
            if end.consequence == .unrecorded, let shard = incident[.shard],
                shard != run.key.shard.description,
                shard.hasSuffix("/\(run.key.shard.count)")
            {
                continue
            }
            let left = incident.failures.filter { !end.fixes($0.key, fence: $0.value) }
            if left != incident.failures { change(topic) { $0.failures = left } }
            guard left.isEmpty else { continue }
            guard run.isMark else {
                recover(topic, at: end.time)
                continue
            }
            // A person has dismissed the failure, and nothing has shown that the job works.
            change(topic) { ($0[.markedBy], $0[.end]) = (run.cause.detail, run.state.rawValue) }
            close(topic, as: .ended, at: end.time)
        }
    }

    /// Opens a `failed` or `lost` incident for the run's job, or adds to the one that is open.
    private mutating func recordFailure(_ end: RunEnd, reason: String) {
        let run = end.run
        guard let job = end.job else { return }
        let topic = run.topic(run.state == .lost || end.isDrained ? .lost : .failed)
        let fence = Int(run.fence.rawValue)
        var incident = Incident(topic, since: end.time, reason: reason, run: run, job: job)
        incident.failures = [end.scheduleKey: fence]
        if run.ending.reason?.code == Reasons.endings.nodeLost.code {
            incident.cause = Incident.Topic(.nodeDown, run.node.text, in: topic.tenant)
        }
        guard let known = self[topic] else { return raise(incident, at: end.time) }
        // The id derives from the run, so a known id means that this run has opened an incident.
        let isCounted = incidents[incident.id] != nil || known[.run] == run.id.text
        let isNewestFailure = (known.failures[end.scheduleKey] ?? .min) < fence
        let isBeforeRecovery = end.time < (known.healthySince ?? .epoch)
        guard !isCounted, isNewestFailure, !isBeforeRecovery else { return }
        // Count one failure per scheduled time, however many shards fail.
        let isSameTime = run.cause.isShard && known[.instant] == incident[.instant]
        addOccurrence(incident, counting: !isSameTime)
        if !isSameTime { queueNotice(topic.kind, end) }
    }

    /// Brings the incidents that runs of `job` have opened up to date with an edit of its `spec`.
    package mutating func recordSettings(of job: ObjectKey, _ spec: JobSpec) {
        for kind in [Incident.Kind.failed, .lost, .notStarted] {
            guard let known = self[.init(kind, of: job)] else { continue }
            let updated = modified(known) { $0.record(spec) }
            if updated != known { change(known.topic) { $0 = updated } }
        }
    }

    private mutating func addOccurrence(_ again: Incident, counting counts: Bool = true) {
        let again = attributed(again, at: again.since)
        raise(again, at: again.since)
        let policies = rules.policies[again.topic.tenant] ?? []
        recordRepetition(of: again.topic) { incident in
            if counts { incident.count += 1 }
            (incident.facts, incident.codedReason) = (again.facts, again.codedReason)
            incident.cause = again.cause
            incident.failures.merge(again.failures) { $1 }
            // If every level was tried and none reached, start over: the channel may work by now.
            guard incident.listeners.isEmpty, incident.pendingListeners.isEmpty else { return }
            incident.isAudienceFull = false
            for policy in policies
            where incident.progress[policy.name]?.levels == policy.levels.count {
                incident.progress[policy.name] = nil
            }
        }
    }

    /// Queues a report of the finished run, if a policy subscribes to every run.
    private mutating func queueNotice(_ kind: Incident.Kind, _ end: RunEnd) {
        let run = end.run
        guard rules.wantsRunNotices(of: run.name.tenant), let job = end.job else { return }
        let reason = run.reason.isEmpty ? run.state.rawValue : run.reason
        notices.append(
            Incident(run.topic(kind), since: end.time, reason: reason, run: run, job: job)
        )
    }

    /// Processes skipped scheduled times; skips that users asked for open no incident.
    package mutating func handleSkip(_ skip: SkippedTimes) {
        guard let incident = skipIncident(in: skip) else { return }
        guard let known = self[incident.topic] else { return raise(incident, at: skip.time) }
        if known.last < skip.time { addOccurrence(incident) }
    }

    private func skipIncident(in skip: SkippedTimes) -> Incident? {
        guard let job = skip.job else { return nil }
        let time = skip.range.through
        switch skip.range.reason {
        case .superseded, .cancelled: return nil
        // With a cooldown, runs drift against the schedule, so even short ones sometimes overlap.
        case .overlap where job.flow.cooldown != nil: return nil
        case .after: return chainIncident(in: skip, job)
        case .paused:
            guard job.isFollower else { return nil }
            var incident = skip.incident(.notStarted, Reasons.incidents.chainPaused(time).text)
            // This fact hides the incident for as long as the job stays paused.
            incident[.cut] = "yes"
            incident.isPaused = true
            return incident
        case .overlap, .misfire, .window, .limit, .store, .history, .quota:
            let why = skip.range.reason.rawValue
            let reason = Reasons.incidents.timeSkipped(time, why, skip.name.name)
            var incident = skip.incident(.notStarted, reason.text)
            switch skip.range.reason {
            case .overlap:
                incident[.overlap] = skip.time.description
                guard let (wait, due, _) = lastWaits[skip.name], due < time else { break }
                incident.describe(
                    Reasons.overdue.skippedBehindWait(time, due, wait, skip.name.name)
                )
            case .store: incident.cause = .store(in: skip.name.tenant)
            default:
                guard let wait = lastWaits[skip.name]?.reason else { break }
                incident.describe(Reasons.overdue.skippedAfterWait(time, why, wait, skip.name.name))
            }
            return incident
        }
    }

    /// Returns the incident, if any, for a scheduled time that the job's chain skipped.
    ///
    /// An upstream job with a different outcome is a branch not taken, or has its own incident.
    private func chainIncident(in skip: SkippedTimes, _ job: JobSpec) -> Incident? {
        guard let step = skip.step else { return nil }
        if step.state == .failed { return skip.incident(.failed, step.reason) }
        guard !step.hasBegun, step.state != .killed,
            let slow = job.flow.after.keys.sorted().first(where: {
                !step.endedUpstream.contains($0)
            })
        else { return nil }
        let time = skip.range.through
        let reason =
            step.reason.isEmpty
            ? Reasons.incidents.upstreamLate(time, slow)
            : Reasons.incidents.timeSkipped(time, skip.range.reason.rawValue, skip.name.name)
        var incident = skip.incident(.notStarted, reason.text)
        incident.cause = Incident.Kind.allCases.lazy.filter(\.isOfJob)
            .map { Incident.Topic($0, slow, in: skip.name.tenant) }.first { open[$0] != nil }
        return incident
    }
}

extension Incident.Topic {
    package init(_ kind: Incident.Kind, of job: ObjectKey) {
        self.init(kind, job.name, in: job.tenant)
    }

    static func store(in tenant: String) -> Self {
        Self(.storeTrouble, Incident.storeSubject, in: tenant)
    }

    /// The key of the job that the subject names, or `nil` if the topic is not about a job.
    package var job: ObjectKey? {
        kind.isOfJob ? ObjectKey(tenant: tenant, kind: .job, name: subject) : nil
    }
}

extension RunRecord {
    package func topic(_ kind: Incident.Kind) -> Incident.Topic { .init(kind, of: name) }

    /// Whether a person has declared this outcome; it is inferred because events omit `values`.
    fileprivate var isMark: Bool { session == .unowned && node.text.isEmpty }
}

extension JobSpec {
    /// Whether Rota would end processes that outlive the command only because that is the default.
    package var endsLeftoversByDefault: Bool {
        if case .shell(let task) = task { !task.statesLeftovers } else { false }
    }
}
