// How many timers each tenant may have.

package import LockLease
internal import Manifests
package import Vocabulary

/// Reads each tenant's quota `timers` once.
package struct TimerQuotas {
    private let store: any LeaseStore
    private var known: [String: Int?] = [:]

    package init(_ store: any LeaseStore) { self.store = store }

    /// Its own quota, or else the store's; `nil`: any number.
    package mutating func limit(of tenant: String) async throws(Problem) -> Int? {
        if let limit = known[tenant] { return limit }
        let limit = try await Ledger(store).tenant(tenant).spec.quotas[.timers] ?? store.timerLimit
        known[tenant] = .some(limit)
        return limit
    }
}
