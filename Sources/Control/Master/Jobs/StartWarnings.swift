// What somebody should know who starts a job, or changes when it starts.

internal import LockLease
internal import Manifests
internal import Operations
internal import Platform
internal import Vocabulary

extension MasterParts {
    /// So many of a job's latest runs are searched for one that may still be alive.
    private static let searchedRuns = 20

    /// Names a lost run of `job` whose task nobody has seen end.
    ///
    /// A node that is cut off ends its task before the job's next scheduled run, but it cannot know
    /// of a start that somebody asks for meanwhile.
    func overlapWarnings(of job: UID) async -> [Reason] {
        await warnings { () async throws(Problem) in
            var filter = RunFilter()
            filter.job = job
            filter.limit = Self.searchedRuns
            for run in try await runs(filter) {
                if run.state == .lost, run.ending.doubt != nil {
                    return [Reasons.warnings.lostRunMayBeAlive(run.id, run.node)]
                }
                if run.cause == .schedule || run.cause == .after { break }
            }
            return []
        }
    }

    /// Tells of the starts of a job that outlast its schedule.
    func waitingWarnings(of job: ObjectRecord) async -> [Reason] {
        await warnings { () async throws(Problem) in
            let waiting = try await ask { store async throws(StoreError) in
                try await store.waitingTriggers(of: job.uid)
            }
            let count = waiting.count(where: \.cause.isOfSchedule)
            return count == 0 ? [] : [Reasons.warnings.startsStillWait(count, job.key.name)]
        }
    }

    /// The request has taken effect by now, so it does not fail for want of its warnings.
    private func warnings(_ find: () async throws(Problem) -> [Reason]) async -> [Reason] {
        do { return try await find() } catch {
            log.warning("warnings.unavailable", ["error": "\(error)"])
            return []
        }
    }
}
