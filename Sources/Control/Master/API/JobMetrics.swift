internal import JobIndex
internal import MemberAPI
internal import Vocabulary

/// Metrics of when scheduled jobs last succeeded and are next due, and how their last runs ended.
///
/// The facts come from the master's index, so a scrape does not query the store for each job.
struct JobMetrics: Sendable {
    private let jobs: [JobSummary]
    private let omitted: Int
    private let lastRuns: [UID: LastRuns.Run?]
    private let successes: [UID: Instant]

    /// Collects the facts of the jobs that match `terms`, in `tenant` or else in all tenants.
    ///
    /// - Throws: If the store does not respond, or the index is not ready.
    init(
        _ master: MasterContext,
        matching terms: JobQuery,
        in tenant: String?,
        within filter: AppFilter
    ) async throws {
        var sample = JobSample(limit: Metric.jobLimit)
        try await master.forEachJob(matching: terms, in: tenant, within: filter) {
            if $0.job.isScheduled { sample.add($0.job) }
        }
        let now = master.clock.now
        let jobs = try await master.upcoming.renewed(sample.jobs, at: now)
        self.jobs = jobs
        omitted = sample.omitted
        lastRuns = try await master.lastRuns(of: [
            Dictionary(jobs.map { ($0.uid.text, $0) }) { first, _ in first }
        ])
        successes = try await master.lastRuns.successes(of: jobs.map(\.uid), at: now)
    }

    /// Adds the samples to `page`; a job without a success gets 0, so that a rule can find it.
    func add(to page: inout MetricsPage) {
        for job in jobs {
            let seconds = successes[job.uid]?.unixSeconds ?? 0
            page.add(.lastSuccess, count: seconds, job.key.tenant, job.key.name)
        }
        let ended = jobs.compactMap { job in (lastRuns[job.uid] ?? nil).map { (job.key, $0) } }
        for (key, run) in ended {
            page.add(.lastOutcome, 1, key.tenant, key.name, run.state.rawValue)
        }
        for (key, run) in ended {
            let duration = run.claimed.duration(to: run.finished)
            page.add(.lastDuration, max(0, duration / .seconds(1)), key.tenant, key.name)
        }
        for job in jobs {
            guard let next = job.next else { continue }
            page.add(.nextTime, count: next.unixSeconds, job.key.tenant, job.key.name)
        }
        page.add(.omittedJobs, count: omitted)
    }
}
