// Finds the jobs whose last run failed, without relying on the node that sends alerts.

internal import Notifier
internal import JobIndex
internal import LockLease
internal import MemberAPI
internal import Vocabulary

/// Where a master looks up the last runs of failing jobs.
enum LastFailures {
    /// Queries the store, at a cost that grows with the number of jobs.
    ///
    /// This suits one-off requests, because it does not wait for the cache to be filled. Sharded
    /// jobs, and requests for all tenants, still use the cache.
    case store
    /// The master's cache, which is kept current from events; for callers that poll.
    case memory

    /// Returns each job's last run if that run failed, for `tenant` or, if `nil`, for all tenants.
    ///
    /// `known` has the IDs of runs that the caller does not need, which may be left out.
    func runs(
        of tenant: String?,
        besides known: Set<String>,
        _ master: MasterContext
    ) async throws -> [RunRecord] {
        let now = master.clock.now
        guard self == .store, let tenant else {
            let jobs = try await master.upcoming.summaries(of: tenant, withNext: false, at: now)
            return try await cachedFailures(among: jobs, besides: known, master)
        }
        // The store judges a job by its newest run, which may be a shard that succeeded.
        let shardedJobs = await master.upcoming.shardedJobs(of: tenant, at: now).jobs
        let shards = try await cachedFailures(among: [shardedJobs], besides: known, master)
        return try await master.store.lastFailures(in: tenant) + shards
    }

    /// Finds in the cache the `jobs` whose last run failed, and reads those runs from the store.
    private func cachedFailures(
        among jobs: [[String: JobSummary]],
        besides known: Set<String>,
        _ master: MasterContext
    ) async throws -> [RunRecord] {
        let last = try await master.lastRuns(of: jobs)
        var newest: [UID] = []
        var failedShards: [RunID] = []  // Those that are not their job's newest run.
        for job in jobs.lazy.flatMap(\.values) {
            guard let run = last[job.uid] ?? nil, RunState.failures.contains(run.state),
                !known.contains(run.id.text)
            else { continue }
            if run.id == run.newest { newest.append(job.uid) } else { failedShards.append(run.id) }
        }
        var found = try await master.facts.lastEnds(of: newest)
        for id in failedShards {
            if let run = try await master.store.run(id) { found.append(run) }
        }
        return found
    }
}

extension MasterContext {
    /// Looks up what alerts are based on, such as how the last runs of jobs ended.
    var facts: FactFinder { FactFinder(store: store, replica: replica, schedules: schedules) }
}
