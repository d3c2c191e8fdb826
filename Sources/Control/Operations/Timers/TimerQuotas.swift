// Each tenant's limit on timers, and which tenants have reached it.

package import LockLease
internal import Manifests
package import Vocabulary

extension LeaseStore {
    /// The tenant's `timers` quota, or else the store's limit; `nil` means unlimited.
    func timerQuota(of tenant: String) async throws -> Int? {
        try await Ledger(self).tenant(tenant).spec.quotas[.timers] ?? timerLimit
    }

    /// Finds the tenants that have reached their timer quota, and returns each one's limit.
    ///
    /// The key is the tenant's job with the most timers, so that the problem is reported only once.
    ///
    /// - Complexity: One read of the store for each tenant that has timers; with `tenant`, only
    ///   that one is checked.
    package func fullTimerQuotas(
        in summary: TimerSummary,
        of tenant: String? = nil
    ) async throws -> [UID: Int] {
        var full: [UID: Int] = [:]
        let byTenant = Dictionary(grouping: summary.jobs, by: \.value.name?.tenant)
        for case (let name?, let jobs) in byTenant where tenant.isNil(or: name) {
            let totals = jobs.map { ($1.total, $0) }
            do {
                guard let quota = try await timerQuota(of: name),
                    totals.reduce(0, { $0 + $1.0 }) >= quota, let (_, job) = totals.max(by: <)
                else { continue }
                full[job] = quota
            } catch  where error.problem.kind != .unavailable {
                // One unreadable tenant must not hide the problems of all the others.
            }
        }
        return full
    }
}
