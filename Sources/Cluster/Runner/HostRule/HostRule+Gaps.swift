// Where a rule that keeps tenants apart does so less than its owner may think.

internal import Vocabulary

extension HostRule {
    /// A likely slip.
    package enum Gap: Equatable, Sendable {
        case noServeLine
        case unserved(tenant: String)
        case sharedUser(tenant: String)
    }

    /// By tenant; none if the rule gives no tenant anything of this host.
    package var gaps: [Gap] {
        let givesAny = tenants.values.contains { rule in
            var local = rule
            local.sites = []
            return local != TenantRule()
        }
        guard givesAny else { return [] }
        guard let names = served.names else { return [.noServeLine] }
        let unserved = tenants.keys.filter { !names.contains($0) }.sorted()
        let sharing = names.filter { tenants[$0]?.users.isEmpty != false }.sorted()
        return unserved.map(Gap.unserved) + sharing.map(Gap.sharedUser)
    }
}
