// The small things of which every tenant may have the same number.

internal import Vocabulary

/// What members read as a whole, and what therefore has a limit whether or not one is set.
package enum TenantLimit: String, CaseIterable, Sendable {
    /// Acknowledgements are among them.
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

    /// Refuses one more where `tenant` has `present` already.
    func demandRoom(beside present: Int, in tenant: String) throws(Problem) {
        guard present >= count else { return }
        throw Refusals.tenants.overLimit(tenant, count, rawValue, hint)
    }
}
