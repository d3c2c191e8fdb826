// One page of the list after another.

package import JobList
package import Vocabulary

extension Replica {
    /// The next objects of a kind in the order of their keys, from this member's copy.
    ///
    /// `tenant`: `nil` for everybody's.
    package nonisolated func page(
        of kind: ObjectKind,
        in tenant: String?,
        after: ObjectKey?,
        limit: Int
    ) async throws(Problem) -> [ObjectRecord] {
        do throws(ReplicaError) {
            return try await records(kind: kind, tenant: tenant, after: after, limit: limit)
        } catch {
            throw Problem(.unavailable, error.description)
        }
    }

    /// Hands over every object of a kind in a tenant, in the order of their names.
    package nonisolated func forEach(
        _ kind: ObjectKind,
        in tenant: String,
        _ visit: (ObjectRecord) -> Void
    ) async throws(Problem) {
        var after: ObjectKey?
        repeat {
            let page = try await page(of: kind, in: tenant, after: after, limit: 1_000)
            for record in page { visit(record) }
            after = page.last?.key
        } while after != nil
    }
}
