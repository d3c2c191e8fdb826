// Finds the jobs and runs that match a filter.

internal import API
internal import JobIndex
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

extension MasterContext {
    /// Calls `visit` for each matching job of `tenant`, or of all, with the data to sort by.
    ///
    /// - Complexity: O(jobs), in memory.
    func forEachJob(
        matching terms: JobQuery,
        in tenant: String?,
        within filter: AppFilter,
        for order: JobOrder = .name,
        _ visit: (JobFacts) -> Void
    ) async throws {
        let jobs = try await upcoming.summaries(
            of: tenant,
            withNext: terms.needsNext || order == .next,
            at: clock.now
        )
        let needsLast = terms.needsRuns || order == .last
        let last = needsLast ? try await lastRuns(of: jobs) : [:]
        let running = Dictionary(
            grouping: terms.needsRuns ? try await openRuns(in: tenant) : [],
            by: \.key.job
        )
        for table in jobs {
            for job in table.values where filter.admits(job.key.name) {
                var facts = JobFacts(job: job)
                if needsLast { facts.last = last[job.uid] ?? nil }
                if !running.isEmpty { facts.running = running[job.uid]?.map(\.node) ?? [] }
                if terms.matches(facts) { visit(facts) }
            }
        }
    }

    /// The jobs that match the text of some `terms`, in no order.
    func jobs(
        matching terms: String = "",
        in tenant: String?,
        within filter: AppFilter
    ) async throws -> [JobSummary] {
        var found: [JobSummary] = []
        try await forEachJob(
            matching: try JobQuery(terms, at: clock.now),
            in: tenant,
            within: filter
        ) {
            found.append($0.job)
        }
        return found
    }

    /// The job called `name`, or its tombstone, since a deleted job's runs are kept for longer.
    func jobOrTombstone(_ name: String, in tenant: String) async throws -> ObjectRecord {
        let key = ObjectKey(tenant: tenant, kind: .job, name: name)
        if let record = try await editor.tenancy.objectOrTombstone(key) { return record }
        // For a missing job, `record` throws the error that suggests a similar name.
        return try await editor.record(key)
    }

    func runs(_ filter: RunFilter) async throws -> [RunRecord] {
        try await editor.tenancy.runs(filter)
    }

    /// The newest runs of `job`, optionally only those of one scheduled time or in some states.
    func runs(
        of job: UID,
        at time: Instant? = nil,
        states: Set<RunState> = [],
        limit: Int
    ) async throws -> [RunRecord] {
        try await runs(.matching(job: job, states: states, from: time, through: time, limit: limit))
    }

    /// All open runs of `tenant`, or of all tenants, newest first and without a limit.
    func openRuns(in tenant: String?) async throws -> [RunRecord] {
        try await store.openRuns { $0.tenant = tenant }
    }
}
