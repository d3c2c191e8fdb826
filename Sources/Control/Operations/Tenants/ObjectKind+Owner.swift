// Whose each kind of object is.

internal import Documents
package import LockLease
package import Vocabulary

extension ObjectKind {
    /// Whose the objects of a kind are, and what the removal of a tenant makes of them.
    package enum Owner: Sendable {
        case cluster
        /// What a team has made for its own sake: the tenant is not removed while it has one.
        case tenantsWork
        /// What only serves that work, and is deleted with the tenant.
        case tenantsSetup
        /// Kept by the cluster for the tenant that its body names, which is not removed meanwhile.
        case namedInBody
    }

    package var owner: Owner {
        switch self {
        case .job, .calendar: .tenantsWork
        case .channel, .template, .policy, .pool: .tenantsSetup
        case .token: .namedInBody
        case .node, .member, .keyring: .cluster
        }
    }

    /// The tenant whose object has `key` and `body`; `nil` if it is the cluster's.
    static func tenant(of key: ObjectKey, body: [UInt8]) -> String? {
        switch key.kind.owner {
        case .cluster: return nil
        case .tenantsWork, .tenantsSetup: return key.tenant
        case .namedInBody:
            let name = (try? JSON.parse(body))?["tenant"]?.string
            return name == "*" ? nil : name
        }
    }
}

extension LeaseStore {
    /// The first `limit` wanted objects of a kind under `tenant`, tombstones included, by name.
    ///
    /// - Complexity: One read of the store for every 200 objects that are looked at.
    package func objects(
        of kind: ObjectKind,
        in tenant: String,
        limit: Int = .max,
        where isWanted: (ObjectRecord) -> Bool
    ) async throws(StoreError) -> [ObjectRecord] {
        var found: [ObjectRecord] = []
        var after = ObjectKey(tenant: tenant, kind: kind, name: "")
        while found.count < limit {
            let page = try await snapshot(after: after, limit: 200).records
            let own = page.prefix { $0.key.tenant == tenant && $0.key.kind == kind }
            found += own.filter(isWanted)
            guard let last = own.last, own.count == page.count else { break }
            after = last.key
        }
        return Array(found.prefix(limit))
    }
}
