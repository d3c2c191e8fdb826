// The small things of which every tenant may have the same number.

internal import Vocabulary

/// What members read as a whole, and what therefore has a limit whether or not one is set.
package enum TenantLimit: String, CaseIterable, Sendable {
    /// Acknowledgements are among them.
    case silences
    case drains = "drained hosts and workers"
    case executors

    package var count: Int {
        switch self {
        case .silences, .drains: 1_000
        case .executors: 2_000
        }
    }

    private var hint: String {
        switch self {
        case .silences: "rota silence list"
        case .drains, .executors: "rota worker list"
        }
    }

    /// Refuses one more where `tenant` has `present` already.
    func demandRoom(beside present: Int, in tenant: String) throws(Problem) {
        guard present >= count else { return }
        throw Problem(.quota, "Tenant \(tenant) has \(count) \(rawValue) already.", hint: hint)
    }
}
