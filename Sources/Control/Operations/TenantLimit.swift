// Fixed per-tenant limits on small objects.

internal import Vocabulary

/// Collections that members read in full, and that are therefore limited even without a quota.
package enum TenantLimit: String, CaseIterable, Sendable {
    /// Includes acknowledgements.
    case silences
    case windows
    case drains = "drained hosts and workers"
    case executors
    case apps = "apps that have declared jobs"

    package var count: Int {
        switch self {
        case .silences, .drains, .apps: 1_000
        case .windows: 100
        case .executors: 2_000
        }
    }

    private var hint: String {
        switch self {
        case .silences: "rota silence list"
        case .windows: "rota window list"
        case .drains, .executors: "rota worker list"
        case .apps: "Declare under the name of one of them, or delete the jobs of one that is gone"
        }
    }

    /// Throws if `tenant`, which has `present` items, has no room for another.
    func requireCapacity(beside present: Int, in tenant: String) throws(Problem) {
        guard present >= count else { return }
        throw Problems.tenants.overLimit(tenant, count, rawValue, hint)
    }
}
