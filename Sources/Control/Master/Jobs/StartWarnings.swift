// What somebody should know who starts a job, or changes when it starts.

internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

extension MasterParts {
    /// So many of a job's latest runs are searched for one that may still be alive.
    private static let searchedRuns = 5

    /// Names the runs of `job` and of its followers that may outlast their takeover.
    ///
    /// A node that is cut off ends its task before the job's next scheduled run, but it cannot know
    /// of a start that somebody asks for meanwhile.
    func overlapWarnings(of job: UID) async -> [Reason] {
        await warnings {
            let jobs = try await chain(from: job)
            let recent = try await store.recentRuns(of: jobs, count: Self.searchedRuns)
            let silent = gossip.members.filter(\.mayBeCutOff).map(\.name)
            return jobs.compactMap { uid -> Reason? in
                let runs = recent.runs[uid] ?? []
                let lost = runs.first { $0.mayBeAlive || $0.cause == .schedule }
                let cutOff = runs.first {
                    $0.state.isOpen && !$0.outlivesNode && silent.contains($0.node)
                }
                guard let run = lost?.mayBeAlive == true ? lost : cutOff else { return nil }
                return Reasons.warnings.lostRunMayBeAlive(run.id, run.name.name, run.node)
            }
        }
    }

    /// Tells somebody who repeats a lost run that it has done its work after all.
    func repetitionWarnings(of run: RunID) async -> [Reason] {
        await warnings {
            let hasSucceeded = try await store.run(run)?.ending.lateState == .succeeded
            return hasSucceeded ? [Reasons.warnings.lostRunSucceeded(run)] : []
        }
    }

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

    /// Tells of the starts of a job that outlast its schedule.
    func waitingWarnings(of job: ObjectRecord) async -> [Reason] {
        await warnings {
            let stretches = try JobDocument.decodeBody(job.body).stretches
            guard stretches.contains(where: { $0.schedule != nil }) else { return [] }
            let count = try await store.waitingTriggers(of: job.uid).count
            return count == 0 ? [] : [Reasons.warnings.startsStillWait(count, job.key.name)]
        }
    }

    /// Names a time that was waiting out its jitter, and that the schedule no longer has.
    func withdrawalWarnings(of record: ObjectRecord) async -> [Reason] {
        await warnings {
            let (job, now) = (try JobDocument.decodeBody(record.body), clock.now)
            guard job.eras.contains(where: { $0.rules.jitter > .zero }),
                let withdrawn = try await operations.timeline(of: record, job).withdrawnStart(
                    scheduledBy: now
                ),
                // Only the edit that has withdrawn it says so.
                withdrawn.editedAt == job.eras.last?.until,
                withdrawn.editedAt.duration(to: now) < .seconds(15)
            else { return [] }
            return [Reasons.warnings.startWithdrawn(withdrawn.scheduledAt, record.key.name)]
        }
    }

    /// The request has taken effect by now, so it does not fail for want of its warnings.
    private func warnings(_ find: () async throws -> [Reason]) async -> [Reason] {
        do { return try await find() } catch {
            log.warning("warnings.unavailable", ["error": "\(error)"])
            return []
        }
    }
}

extension RunRecord {
    fileprivate var mayBeAlive: Bool { state == .lost && ending.doubt != nil }
}
