// Paged reads of the replica.

package import JobList
package import Vocabulary

extension Replica {
    /// The object at `key` in this member's replica; `nil` only if there is none.
    package nonisolated func object(_ key: ObjectKey) async throws -> ObjectRecord? {
        try await record(key)
    }

    /// The next objects of a kind in key order, from this member's replica.
    ///
    /// A `nil` tenant selects all tenants, and cannot be combined with the filter of an app.
    package nonisolated func page(
        of kind: ObjectKind,
        in tenant: String?,
        within filter: AppFilter = .all,
        after: ObjectKey?,
        limit: Int
    ) async throws -> [ObjectRecord] {
        guard let app = filter.app else {
            return try await records(kind: kind, tenant: tenant, after: after, limit: limit)
        }
        guard let tenant else { return [] }
        // `APP` is read by itself, as names such as `APP-2` lie between it and those under `APP/`.
        let key = ObjectKey(tenant: tenant, kind: kind, name: app)
        let first = after.map { $0 >= key } == true ? nil : try await object(key)
        let start = ObjectKey(tenant: tenant, kind: kind, name: max(after?.name ?? "", app + "/"))
        let rest = try await page(of: kind, in: tenant, after: start, limit: limit)
        let found = (first.map { [$0] } ?? []) + rest
        return Array(found.filter { !$0.isDeleted && filter.admits($0.key.name) }.prefix(limit))
    }

    /// One page of a tenant's objects of a kind, starting after the name in `cursor`.
    package nonisolated func page(
        of kind: ObjectKind,
        in tenant: String,
        within filter: AppFilter = .all,
        behind cursor: String?,
        limit: Int
    ) async throws -> ListPage<ObjectRecord> {
        var found = ListPage<ObjectRecord>(limit: limit)
        var after = cursor.map { ObjectKey(tenant: tenant, kind: kind, name: $0) }
        repeat {
            let records = try await page(
                of: kind,
                in: tenant,
                within: filter,
                after: after,
                limit: limit + 1
            )
            for record in records {
                guard found.add(record, bytes: record.body.count, cursor: record.key.name) else {
                    return found
                }
            }
            after = records.last?.key
        } while after != nil
        return found
    }

    /// The tenants that have a job, with one read for each.
    package nonisolated func tenantsWithJobs() async throws -> [String] {
        var tenants: [String] = []
        // No name has a tilde, which sorts after all its characters.
        while let next = try await page(
            of: .job,
            in: nil,
            after: tenants.last.map { ObjectKey(tenant: $0, kind: .job, name: "~") },
            limit: 1
        ).first, next.key.tenant != tenants.last {
            tenants.append(next.key.tenant)
        }
        return tenants
    }

    /// Calls `visit` with every object of a kind in a tenant, in name order.
    package nonisolated func forEach(
        _ kind: ObjectKind,
        in tenant: String?,
        _ visit: (ObjectRecord) -> Void
    ) async throws {
        var after: ObjectKey?
        repeat {
            let page = try await page(of: kind, in: tenant, after: after, limit: 1_000)
            for record in page { visit(record) }
            after = page.last?.key
        } while after != nil
    }
}
