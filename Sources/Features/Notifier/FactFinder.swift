// Looks up the context needed to interpret run events.

internal import CronEval
package import JobList
package import LockLease
internal import Manifests
package import Messages
package import Operations
package import Vocabulary

/// Builds ``RunFact`` values: run events with the job data needed to open or close incidents.
package struct FactFinder: Sendable {
    private typealias StoredJob = (record: ObjectRecord, job: Job)
    /// The jobs that were looked up; a stored `nil` means that the job is deleted or unreadable.
    private typealias KnownJobs = [UID: StoredJob?]

    private static let jobsPerStoreQuery = 500

    private let store: any LeaseStore
    private let replica: Replica
    private let schedules: JobSchedules

    package init(store: any LeaseStore, replica: Replica, schedules: JobSchedules) {
        self.store = store
        self.replica = replica
        self.schedules = schedules
    }

    /// Converts events to facts, leaving out those that cannot matter for alerts.
    ///
    /// A job matters if it is `watched`, if one of `events` may open an incident for it, or if a
    /// policy of its tenant reports every finished run.
    func batches(
        of events: [RunEventBatch],
        watching watched: Set<ObjectKey>,
        _ rules: MessageRules
    ) async throws(StoreError) -> [RoundInput.Batch] {
        let all = events.flatMap(\.events)
        let wanted = watched.union(all.filter(\.mayOpenIncident).map(\.name))
        let steps = try await steps(of: all.compactMap(\.skippedStep))
        var known: KnownJobs = [:]
        var batches: [RoundInput.Batch] = []
        for batch in events {
            var facts: [RunFact] = []
            for event in batch.events
            where wanted.contains(event.name) || rules.wantsRunNotices(of: event.name.tenant) {
                switch event {
                case .claimed(let run): facts.append(.started(run))
                case .ended(let run, let consequence):
                    facts.append(.ended(try await end(run, consequence, &known)))
                case .skipped(let uid, let name, let range):
                    let skip = SkippedTimes(
                        range,
                        of: name,
                        uid: uid,
                        job: try await job(uid, &known)?.job.spec,
                        step: event.skippedStep.flatMap { steps[$0]?.end },
                        at: batch.at
                    )
                    facts.append(.skipped(skip))
                }
            }
            batches.append(RoundInput.Batch(facts, position: batch.position, at: batch.at))
        }
        return batches
    }

    /// Returns the latest finished run of each of `jobs`.
    package func lastEnds(of jobs: Set<ObjectKey>) async throws(StoreError) -> [RunRecord] {
        var uids: [UID] = []
        for key in jobs.sorted() {
            let record = try await readingReplica { try await replica.record(key) }
            if let record { uids.append(record.uid) }
        }
        return try await lastEnds(of: uids)
    }

    package func lastEnds(of uids: [UID]) async throws(StoreError) -> [RunRecord] {
        let recent = try await recentRuns(of: uids)
        return uids.compactMap { recent[$0]?.first { !$0.state.isOpen } }
    }

    /// Infers from current store data whether a retry or other shards follow each of `runs`.
    package func ends(_ runs: [RunRecord], at now: Instant) async throws(StoreError) -> [RunEnd] {
        // A run from a time when the clock was ahead sorts as the newest, although it is not.
        let runs = runs.filter { !$0.claimedAt.isAhead(of: now) }
        // Read pending starts before runs, or an attempt claimed in between would be in neither.
        let failing = Set(runs.filter { !$0.state.isSuccessful }.map(\.key.job))
        var following = try await store.waitingRepetitions(of: failing.sorted()).map(\.key)
        let recent = try await recentRuns(of: Array(Set(runs.map(\.key.job))))
        following += recent.values.joined().map(\.key)
        // The highest attempt number that is known for each scheduled time and shard.
        let attempts = Dictionary(following.map { ($0.firstAttempt, $0.attempt) }) { max($0, $1) }
        let steps = try await steps(of: runs.filter(\.cause.isShard).map(\.key))
        var known: KnownJobs = [:]
        var ends: [RunEnd] = []
        for run in runs {
            let consequence: RunConsequence =
                if (attempts[run.key.firstAttempt] ?? 0) > run.key.attempt {
                    .attempt
                } else if let step = steps[run.key] {
                    step.isFinished ? .finished(step.state) : .shardsPending
                } else {
                    .finished(run.state)
                }
            ends.append(try await end(run, consequence, &known))
        }
        return ends
    }

    private func end(
        _ run: RunRecord,
        _ consequence: RunConsequence,
        _ known: inout KnownJobs
    ) async throws(StoreError) -> RunEnd {
        guard let (record, job) = try await job(run.key.job, &known) else {
            return RunEnd(run, consequence, job: nil)
        }
        // Which schedule of a list fired matters only if they set different parameters.
        let schedulesDiffer = Set(job.spec.flow.scheduleParameters).count > 1
        let schedule = try await readingReplica {
            schedulesDiffer ? try await schedules.schedule(of: record, job) : nil
        }
        let number = schedule?.alternative(naming: run.key.scheduledTime)
        var end = RunEnd(run, consequence, job: job.spec, schedule: number)
        end.isDrained = try await readingReplica { try await isDrained(run) }
        return end
    }

    /// Whether a drain killed `run`; such a kill is attributed to the drain's author.
    private func isDrained(_ run: RunRecord) async throws -> Bool {
        guard run.state == .killed, let kill = run.kill,
            let drain = try await replica.record(NodeDocument.key(of: run.node)),
            let deadline = NodeDocument.deadline(drain.body)
        else { return false }
        return kill.author == drain.author && deadline <= kill.requestedAt
    }

    /// Reads a job from this member's copy of the job list, caching the answer in `known`.
    private func job(_ uid: UID, _ known: inout KnownJobs) async throws(StoreError) -> StoredJob? {
        if let found = known[uid] { return found }
        let record = try await readingReplica { try await replica.record(uid: uid) }
        let found = record.flatMap { record in
            JobDocument.salvage(record.body).map { (record, $0.job) }
        }
        known.updateValue(found, forKey: uid)
        return found
    }

    /// Turns a replica read error into a store error.
    ///
    /// An unreadable job must not count as deleted, or its failure would raise no alert.
    private func readingReplica<Answer>(
        _ read: () async throws -> Answer
    ) async throws(StoreError) -> Answer {
        do { return try await read() } catch {
            throw .unavailable("this member's copy of the job list: \(error)")
        }
    }

    private func recentRuns(of jobs: [UID]) async throws(StoreError) -> [UID: [RunRecord]] {
        var runs: [UID: [RunRecord]] = [:]
        for chunk in jobs.slices(ofAtMost: Self.jobsPerStoreQuery) {
            runs.merge(try await store.recentRuns(of: Array(chunk), count: 1).runs) { $1 }
        }
        return runs
    }

    /// Reads the combined state of all attempts and shards for each scheduled time in `keys`.
    private func steps(of keys: [RunKey]) async throws(StoreError) -> [RunKey: FlowStep] {
        var steps: [RunKey: FlowStep] = [:]
        for chunk in keys.slices(ofAtMost: 100) {
            let found = try await store.steps(of: Array(chunk))
            for (key, step) in zip(chunk, found) { steps[key] = step }
        }
        return steps
    }
}

extension RunKey {
    fileprivate var firstAttempt: Self {
        Self(job: job, scheduledTime: scheduledTime, shard: shard)
    }
}

extension RunEvent {
    var mayOpenIncident: Bool {
        switch self {
        case .claimed: false
        case .ended(let run, _):
            RunState.failures.contains(run.state) || run.state == .killed
                || run.ending.hasEndedLeftovers
        case .skipped: true
        }
    }

    /// The scheduled time that a chain skipped, if that is what this event reports.
    fileprivate var skippedStep: RunKey? {
        guard case .skipped(let job, _, let range) = self, range.reason == .after else {
            return nil
        }
        return RunKey(job: job, scheduledTime: range.through)
    }
}
