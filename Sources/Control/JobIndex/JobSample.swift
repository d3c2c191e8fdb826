internal import Vocabulary

/// Chooses at most `limit` of the jobs that are added, whatever their order; pure.
///
/// Tenants take turns, each with its jobs by name, so that a large tenant cannot hide the others.
package struct JobSample {
    private let limit: Int
    /// Each tenant's candidates; once they were cut back, names that sort after `last` are ignored.
    private var tenants: [String: (jobs: [JobSummary], last: String?)] = [:]
    private var total = 0

    package init(limit: Int) { self.limit = limit }

    /// The number of added jobs that are not among ``jobs``.
    package var omitted: Int { max(0, total - limit) }

    /// The chosen jobs, by tenant and name.
    package var jobs: [JobSummary] {
        let inTurns = TenantTurns.ordered(tenants.values.map { first(of: $0.jobs) }, by: \.key)
        return inTurns.prefix(limit).sorted { $0.key < $1.key }
    }

    package mutating func add(_ job: JobSummary) {
        total += 1
        let tenant = job.key.tenant
        if let last = tenants[tenant]?.last, last < job.key.name { return }
        tenants[tenant, default: ([], nil)].jobs.append(job)
        // Cutting back now and then spares sorting a million jobs at each scrape.
        guard let jobs = tenants[tenant]?.jobs, jobs.count >= 2 * limit else { return }
        let kept = first(of: jobs)
        tenants[tenant] = (kept, kept.last?.key.name)
    }

    private func first(of jobs: [JobSummary]) -> [JobSummary] {
        Array(jobs.sorted { $0.key.name < $1.key.name }.prefix(limit))
    }
}
