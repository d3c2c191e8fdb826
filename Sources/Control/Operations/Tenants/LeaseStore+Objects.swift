// Finds objects directly in the store, without a replica.

package import LockLease
package import Vocabulary

extension LeaseStore {
    private static var objectsAtOnce: Int { 200 }

    /// The first matching object or tombstone of any tenant and kind.
    func firstObject(
        where isWanted: (ObjectRecord) -> Bool
    ) async throws(StoreError) -> ObjectRecord? {
        var last: ObjectKey?
        repeat {
            let page = try await snapshot(after: last, limit: Self.objectsAtOnce).records
            if let found = page.first(where: isWanted) { return found }
            last = page.last?.key
        } while last != nil
        return nil
    }

    /// The first `limit` matching objects of a kind in `tenant`, by name, including tombstones.
    ///
    /// - Complexity: One read of the store per 200 objects scanned.
    package func objects(
        of kind: ObjectKind,
        in tenant: String,
        limit: Int = .max,
        where isWanted: (ObjectRecord) -> Bool
    ) async throws(StoreError) -> [ObjectRecord] {
        var found: [ObjectRecord] = []
        var after = ObjectKey(tenant: tenant, kind: kind, name: "")
        while found.count < limit {
            let page = try await snapshot(after: after, limit: Self.objectsAtOnce).records
            let own = page.prefix { $0.key.tenant == tenant && $0.key.kind == kind }
            found += own.filter(isWanted)
            guard let last = own.last, own.count == page.count else { break }
            after = last.key
        }
        return Array(found.prefix(limit))
    }
}
