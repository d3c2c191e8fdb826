internal import Vocabulary

/// Chooses the logs to remove from an SQL log store that is over its limit; performs no I/O.
///
/// Tenants share the limit by `FairShare.level`, and a tenant's jobs share its part likewise. Only
/// a job beyond its share loses logs, its oldest first. Open logs count but cannot be removed, so
/// the store may stay over its limit.
struct LogShares {
    /// The space that the logs of one job take.
    struct Use {
        let job: String
        let tenant: String
        var bytes: Int64
    }

    /// A closed log.
    struct Log {
        let id: ExpiredLog
        let job: String
        let bytes: Int64
        let closedAt: Int64
    }

    /// A log, with the bytes that its job or tenant takes just before the log is removed.
    private typealias Ranked = (log: Log, groupBytes: Int64)

    /// Maps jobs to tenants; earlier releases ignore this table, so it needs no new schema version.
    static let table = "log_tenant(job text PRIMARY KEY, tenant text NOT NULL)"
    /// How many of a job's oldest logs are considered at once.
    static let logsPerJob = 100
    private static let jobsAtOnce = 100

    private let limit: Int64
    private var total: Int64
    private var bytesByTenant: [String: Int64]
    private let tenantShare: Int64
    /// The jobs that were beyond their shares.
    private var jobs: [String: (use: Use, share: Int64)] = [:]
    /// Those of them that may have more to remove, the one with the largest surplus last.
    private var pending: [String] = []

    init(_ uses: [Use], limit: Int64) {
        let byTenant = Dictionary(grouping: uses, by: \.tenant)
        self.limit = limit
        bytesByTenant = byTenant.mapValues { $0.reduce(0) { $0 + $1.bytes } }
        total = bytesByTenant.values.reduce(0, +)
        tenantShare = FairShare.level(of: limit, among: Array(bytesByTenant.values))
        for own in byTenant.values {
            let share = FairShare.level(of: tenantShare, among: own.map(\.bytes))
            for use in own where use.bytes > share { jobs[use.job] = (use, share) }
        }
        pending = bySurplus
    }

    private var bySurplus: [String] {
        jobs.map { (surplus: $1.use.bytes - $1.share, job: $0) }.sorted(by: <).map(\.job)
    }

    /// The jobs whose oldest closed logs ``choose(among:)`` needs next; none once it is done.
    var nextJobs: [String] { total > limit ? pending.suffix(Self.jobsAtOnce) : [] }

    /// The job that is furthest beyond its share, if the store stays a tenth over its limit.
    var offender: UID? { total - limit > limit / 10 ? bySurplus.last.map { UID($0) } : nil }

    /// Returns which to remove of `logs`, the oldest ``logsPerJob`` of each of ``nextJobs``.
    ///
    /// A log is removed only while its job, its tenant and the whole store all take too much.
    mutating func choose(among logs: [Log]) -> [Log] {
        let askedJobs = nextJobs
        // With equal ranks of 0, each job's logs are ordered by age alone.
        let beyondJobShares = Self.ranked(logs.map { ($0, 0) }, by: \.job) { job in
            jobs[job].map { ($0.use.bytes, $0.share) }
        }
        let beyondTenantShares = Self.ranked(
            beyondJobShares,
            by: { jobs[$0.job]?.use.tenant ?? "" }
        ) { tenant in
            bytesByTenant[tenant].map { ($0, tenantShare) }
        }
        var chosen: [Log] = []
        for (log, _) in beyondTenantShares.sorted(by: Self.goesFirst) where total > limit {
            total -= log.bytes
            jobs[log.job]?.use.bytes -= log.bytes
            if let tenant = jobs[log.job]?.use.tenant { bytesByTenant[tenant]? -= log.bytes }
            chosen.append(log)
        }
        // A job that loses every log that was offered may have more to lose.
        let counts = Dictionary(chosen.map { ($0.job, 1) }, uniquingKeysWith: +)
        pending =
            pending.dropLast(askedJobs.count) + askedJobs.filter { counts[$0] == Self.logsPerJob }
        return chosen
    }

    /// Returns the logs that each group must lose to fit its share, ranked anew by its own size.
    private static func ranked(
        _ logs: [Ranked],
        by group: (Log) -> String,
        space: (String) -> (bytes: Int64, share: Int64)?
    ) -> [Ranked] {
        Dictionary(grouping: logs) { group($0.log) }.flatMap { name, logs -> [Ranked] in
            guard case (var bytes, let share)? = space(name) else { return [] }
            return logs.sorted(by: goesFirst).compactMap { log, _ in
                defer { bytes -= log.bytes }
                return bytes > share ? (log, bytes) : nil
            }
        }
    }

    /// Orders logs for removal: those of the largest group first, and then the oldest.
    private static func goesFirst(_ one: Ranked, _ other: Ranked) -> Bool {
        (other.groupBytes, one.log.closedAt, one.log.id.run)
            < (one.groupBytes, other.log.closedAt, other.log.id.run)
    }
}
