internal import Vocabulary

/// Fixed per-tenant limits on what members read in full, which apply even without a quota.
package enum TenantLimit: String, CaseIterable, Sendable {
    /// Includes acknowledgements.
    case silences
    case windows
    case drains = "drained hosts and workers"
    /// The application servers that have registered to receive runs.
    case executors
    case apps = "apps that have declared jobs"

    /// The maximum number of items per tenant.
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
        case .apps:
            "Reuse an existing app's name, or delete the jobs of an app that is no longer used"
        }
    }

    /// Throws if `tenant`, which has `present` items, has no capacity for another.
    func requireCapacity(beside present: Int, in tenant: String) throws {
        guard present >= count else { return }
        throw Problems.tenants.overLimit(tenant, count, rawValue, hint)
    }
}
