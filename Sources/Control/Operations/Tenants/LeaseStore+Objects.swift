// The objects of one kind and tenant, as the store has them.

package import LockLease
package import Vocabulary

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
