// Warnings for users who start a job, or change when it starts.

internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

extension MasterContext {
    /// The number of a job's latest runs that are searched for one that may still be alive.
    private static let searchedRuns = 5
    /// How long after an edit a response still counts as the response to that edit.
    private static let editResponseTime = Duration.seconds(15)

    /// Warns of runs of `job` or its downstream jobs that may be alive on an unreachable node.
    ///
    /// A node that is cut off ends its task before the job's next scheduled run, but it cannot
    /// learn of a manual start in the meantime.
    func overlapWarnings(of job: UID, within filter: AppFilter) async -> [Reason] {
        await warnings {
            let jobs = try await chain(from: job)
            let recent = try await store.recentRuns(of: jobs, count: Self.searchedRuns)
            let silent = gossip.members.filter(\.mayBeCutOff).map(\.name)
            return jobs.compactMap { uid -> Reason? in
                let runs = recent.runs[uid, default: []].filter { filter.admits($0.name.name) }
                // Only a lost run that is no older than the last scheduled run counts.
                let lost = runs.first { $0.mayBeAlive || $0.cause == .schedule }
                let cutOff = runs.first {
                    $0.state.isOpen && !$0.outlivesNode && silent.contains($0.node)
                }
                guard let run = lost?.mayBeAlive == true ? lost : cutOff else { return nil }
                return Reasons.warnings.lostRunMayBeAlive(run.id, run.name.name, run.node)
            }
        }
    }

    /// Warns that a retry of the run `id` repeats work that has succeeded, where that may surprise.
    func repetitionWarnings(of id: RunID, within filter: AppFilter) async -> [Reason] {
        await warnings {
            guard let run = try await store.run(id) else { return [] }
            var found =
                run.ending.lateState == .succeeded ? [Reasons.warnings.lostRunSucceeded(id)] : []
            for job in try await chain(from: run.key.job) {
                guard let spec = try await replica.jobSpec(of: job), spec.task.kind == .http,
                    job == run.key.job || spec.isFollower
                else { continue }
                // The shards that succeeded do not run again in the retry of a failure.
                let success = try await runs(of: job, at: run.key.scheduledTime, limit: 50).first {
                    $0.state == .succeeded && !$0.values.isMarkedOutcome
                        && (job != run.key.job || $0.key.shard == run.key.shard)
                }
                if let success, filter.admits(success.name.name) {
                    found.append(Reasons.warnings.idempotencyKeyRepeated(success.name.name))
                }
            }
            return found
        }
    }

    /// `job` and all jobs downstream of it.
    private func chain(from job: UID) async throws -> [UID] {
        var found: Set<UID> = []
        var next: Set = [job]
        while !next.isEmpty {
            found.formUnion(next)
            let definitions = try await replica.definitions(of: Array(next)).values
            next = Set(try definitions.flatMap { try $0.get().links.followers.values })
            next.subtract(found)
        }
        return found.sorted()
    }

    /// Warns of starts that still wait although the job's schedule has ended.
    func waitingWarnings(of job: ObjectRecord) async -> [Reason] {
        await warnings {
            let periods = try JobDocument.decodeBody(job.body).periods
            guard periods.contains(where: { $0.schedule != nil }) else { return [] }
            let count = try await store.pendingStarts(of: job.uid).count
            return count == 0 ? [] : [Reasons.warnings.startsStillWait(count, job.key.name)]
        }
    }

    /// Warns of a run that was waiting out its jitter when an edit removed it from the schedule.
    func withdrawalWarnings(of record: ObjectRecord) async -> [Reason] {
        await warnings {
            let (job, now) = (try JobDocument.decodeBody(record.body), clock.now)
            guard job.eras.contains(where: { $0.rules.jitter > .zero }),
                let withdrawn = try await operations.backfills.timeline(of: record, job)
                    .withdrawnStart(scheduledBy: now),
                // Warn only in response to the edit that removed the run.
                withdrawn.editedAt == job.eras.last?.until,
                withdrawn.editedAt.duration(to: now) < Self.editResponseTime
            else { return [] }
            return [Reasons.warnings.startCancelled(withdrawn.scheduledAt, record.key.name)]
        }
    }

    /// Runs `find` and only logs its errors, since the request has already taken effect.
    private func warnings(_ find: () async throws -> [Reason]) async -> [Reason] {
        do { return try await find() } catch {
            log.warning("warnings.unavailable", ["error": "\(error)"])
            return []
        }
    }
}

extension RunRecord {
    fileprivate var mayBeAlive: Bool { state == .lost && ending.unconfirmedEnd != nil }
}
