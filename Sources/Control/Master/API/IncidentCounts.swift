internal import API
internal import LockLease
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// Metrics of ``CurrentIncidents`` entries by tenant and kind, and of the state of the timers.
struct IncidentCounts: Sendable {
    private var byTenant: [String: [Incident.Kind: Int]] = [:]
    private var timers: TimerSummary
    private let deliveries: [ObjectKey: [DeliveryResult: Int]]

    /// Counts for `tenant`, or for all tenants if it is `nil`.
    ///
    /// - Throws: If the store does not respond.
    init(_ master: MasterContext, of tenant: String?, within filter: AppFilter) async throws {
        deliveries = try await master.operations.deliveries.counts(in: tenant).filter {
            filter.admits($0.key.name)
        }
        timers = try await master.editor.timerSummary()
        timers.jobs = timers.jobs.filter {
            $1.name.map { tenant.isNil(or: $0.tenant) && filter.admits($0.name) } == true
        }
        for name in try await master.tenants(tenant) { byTenant[name] = [:] }
        for topic in try await CurrentIncidents(master, of: tenant).entries.map(\.incident.topic)
        where filter.isConcerned(by: topic) {
            byTenant[topic.tenant, default: [:]][topic.kind, default: 0] += 1
        }
    }

    /// Adds the counts to `page`, including zeros, so that a missing sample always means unknown.
    func add(to page: inout MetricsPage) {
        for (tenant, counts) in byTenant.sorted(by: { $0.key < $1.key }) {
            for kind in Incident.Kind.allCases where kind.needsAction {
                page.add(.troubles, count: counts[kind] ?? 0, tenant, kind.rawValue)
            }
        }
        for (key, counts) in deliveries.sorted(by: { $0.key < $1.key }) {
            for result in DeliveryResult.allCases {
                page.add(.deliveries, count: counts[result] ?? 0, key.tenant, key.name, result.word)
            }
        }
        let jobs = timers.jobs.values.compactMap { job in job.name.map { ($0, job) } }.sorted {
            $0.0 < $1.0
        }
        for (key, job) in jobs {
            for state in TimerState.allCases {
                page.add(
                    .timers,
                    count: job.counts[state] ?? 0,
                    key.tenant,
                    key.name,
                    state.rawValue
                )
            }
        }
        for (key, job) in jobs {
            let delay = job.oldest[.waiting]?.duration(to: timers.clock) ?? .zero
            page.add(.timerDelay, max(0, delay / .seconds(1)), key.tenant, key.name)
        }
    }
}
