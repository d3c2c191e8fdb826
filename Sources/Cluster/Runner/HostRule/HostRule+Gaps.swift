// Finds where a host rule (the owner's limits on tasks) isolates tenants less than expected.

internal import Vocabulary

extension HostRule {
    /// A likely mistake in the host rule.
    package enum Gap: Equatable, Sendable {
        /// The rule has per-tenant settings, but no `serve` line to keep other tenants out.
        case noServeLine
        /// The tenant has settings, but is missing from the `serve` line.
        case unserved(tenant: String)
        /// The tenant has no Unix user of its own.
        case sharedUser(tenant: String)
    }

    /// The likely mistakes; empty unless some tenant has its own users, secrets, images or mounts.
    package var gaps: [Gap] {
        let givesAny = tenants.values.contains { $0 != TenantRule(sites: $0.sites) }
        guard givesAny else { return [] }
        guard let names = served.names else { return [.noServeLine] }
        let unserved = tenants.keys.filter { !names.contains($0) }.sorted()
        let sharing = names.filter { tenants[$0]?.users.isEmpty != false }.sorted()
        return unserved.map(Gap.unserved) + sharing.map(Gap.sharedUser)
    }
}
