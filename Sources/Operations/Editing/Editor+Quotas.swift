// The quotas that edits are held to: jobs, room for logs, and tokens.

internal import Documents
internal import JobList
internal import LockLease
package import Manifests
package import Vocabulary

extension Editor {
    static let tenants = "tenant/"

    /// What is set for a tenant; one read of the store.
    package func tenant(_ name: String) async throws(Problem) -> TenantSpec {
        try TenantSpec(try await Ledger(store).value(Self.tenants + name) ?? [:])
    }

    /// Refuses `edits` of one tenant that would take it over a quota; what adds nothing passes.
    ///
    /// - Returns: Writes by which the commit fails if another master has added something meanwhile.
    func admit(_ edits: [ObjectEdit]) async throws(Problem) -> [LedgerWrite] {
        guard
            let first = edits.first(where: {
                $0.body != nil && [.job, .token].contains($0.key.kind)
            })
        else { return [] }
        let isToken = first.key.kind == .token
        let name =
            isToken ? (try? JSON.parse(first.body ?? []))?.text("tenant") ?? "" : first.key.tenant
        let turn = "local/edits/" + name
        let found = try await Ledger(store).values([Self.tenants + name, turn])
        let limits = try TenantSpec(found[Self.tenants + name] ?? [:]).quotas
        let quotas = (isToken ? [Quota.tokens] : [.jobs, .logBytes]).filter { limits[$0] != nil }
        guard !quotas.isEmpty else { return [] }
        try await catchUp()
        for quota in quotas {
            var more = 0
            for edit in edits where edit.key.kind == first.key.kind {
                more +=
                    quota.use(by: edit.body)
                    - quota.use(by: try? await replica.record(edit.key)?.body)
            }
            guard more > 0, let limit = limits[quota] else { continue }
            let used = try await use(of: quota, in: name)
            guard used + more > limit else { continue }
            throw Problem(
                .quota,
                "Tenant \(name) has the quota \(quota.rawValue)=\(quota.words(limit)) and uses "
                    + "\(quota.words(used)); this would add \(quota.words(more)).",
                hint: "rota tenant set \(name) \(quota.rawValue)=\(quota.words(used + more))",
                extra: ["quota": .string(quota.rawValue), "limit": .of(limit), "used": .of(used)]
            )
        }
        return LedgerWrite.replace(turn, found[turn], by: .string(RequestID.random.text))
    }

    /// Returns once this member's copy has all that the store had at the call.
    func catchUp() async throws(Problem) {
        let head: Revision
        do throws(StoreError) { head = try await store.identify().head.revision } catch {
            throw Problem(error)
        }
        // A pull is shared, and fails for all if the caller who makes it is cancelled.
        var pulls = 0
        while await replica.position().revision < head {
            guard pulls < 3 else {
                throw Problem(
                    .unavailable,
                    "This master's list is behind the store's.",
                    hint: "rota doctor"
                )
            }
            pulls += 1
            _ = await tailer.catchUp()
        }
    }

    /// How much of `quota` a tenant uses now.
    ///
    /// - Complexity: O(what is counted); for the room of logs every job is read.
    package func use(of quota: Quota, in tenant: String) async throws(Problem) -> Int {
        var sum = 0
        switch quota {
        case .jobs:
            do throws(ReplicaError) {
                sum = try await replica.count(kind: .job, tenant: tenant)
            } catch { throw Problem(.unavailable, error.description) }
        case .logBytes:
            try await replica.forEach(.job, in: tenant) {
                sum = min(1 << 60, sum + quota.use(by: $0.body))
            }
        case .tokens:
            try await replica.forEach(.token, in: "system") {
                sum += TokenScope($0)?.tenant == tenant ? 1 : 0
            }
        case .running, .starts:
            var open = RunFilter()
            (open.tenant, open.states, open.limit) = (tenant, [.open], .max)
            do throws(StoreError) {
                sum =
                    quota == .running
                    ? try await store.runs(open).count
                    : try await store.starts(of: tenant, at: clock.now)
            } catch { throw Problem(error) }
        }
        return sum
    }
}

extension Quota {
    /// How much of it one object takes.
    fileprivate func use(by body: [UInt8]?) -> Int {
        guard let body, !body.isEmpty else { return 0 }
        guard self == .logBytes else { return 1 }
        let keep = JobDocument.salvage(body)?.job.spec.keep ?? Retention()
        return Int(min(0x1p48, Double(keep.logBytes) * Double(keep.runs)))
    }
}
