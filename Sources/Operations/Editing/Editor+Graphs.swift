// Edits of jobs that are tied to others, by `after` or by a pool.

internal import Documents
internal import JobList
internal import LockLease
package import Manifests
package import Vocabulary

extension Editor {
    typealias Replacement = (ObjectEdit, ObjectRecord?)

    static func touchesFlows(_ edit: ObjectEdit, _ former: ObjectRecord?) -> Bool {
        if case .put(_, let gate) = edit.change, gate?.flow != nil { return true }
        guard edit.key.kind == .job else { return edit.key.kind == .pool }
        return former.flatMap { JobDocument.salvage($0.body) }.flatMap { JobFlow($0.job) } != nil
    }

    /// All jobs that `after` connects with the job `name`.
    ///
    /// - Complexity: One read of the store for each.
    package func graph(around name: String, tenant: String) async throws(Problem) -> JobGraph {
        _ = try await job(name, tenant: tenant)
        return try JobGraph(try await connected(to: [name], in: tenant).compactMapValues(\.member))
    }

    /// Has `commit` make `edits` together with the edits that keep their neighbours' links right.
    ///
    /// Such edits of one tenant take turns: two that are each sound could close a circle together.
    func linking(
        _ edits: [ObjectEdit],
        in tenant: String,
        commit: ([Replacement], [LedgerWrite]) async throws(Problem) -> ChangeBatch
    ) async throws(Problem) -> ChangeBatch {
        if edits.contains(where: { $0.body != nil }) { try demandUpdatedFleet() }
        let key = "local/graphs/" + tenant
        return try await Ledger.retrying { () async throws(Problem) in
            let turn = try await Ledger(store).value(key)
            let linked = try await link(edits, in: tenant)
            let writes =
                try await poolWrites(for: edits, in: tenant)
                + linked.compactMap { edit, former in
                    edit.body == nil
                        ? former.map { .expire(FlowStep.prefix(of: $0.uid), at: clock.now) } : nil
                }
            do throws(Problem) {
                return try await commit(
                    linked,
                    writes + LedgerWrite.replace(key, turn, by: .string(RequestID.random.text))
                )
            } catch {
                guard error.kind == .changed, try await Ledger(store).value(key) != turn else {
                    throw error
                }
                throw .overtaken
            }
        }
    }

    func demandUpdatedFleet() throws(Problem) {
        let outdated = fleet.ignoringFlows.map(\.text).joined(separator: ", ")
        guard outdated.isEmpty else {
            throw Problem(
                .conflict,
                "The release of \(outdated) does not know all that this edit says.",
                hint: "Update \(outdated) first"
            )
        }
    }

    private func link(
        _ edits: [ObjectEdit],
        in tenant: String
    ) async throws(Problem) -> [Replacement] {
        let own = edits.filter { $0.key.kind == .job }.map { (edit: $0, job: $0.job) }
        let named = own.flatMap {
            [$0.edit.key.name] + ($0.job?.spec.flow.after.keys.sorted() ?? [])
        }
        let stored = try await connected(to: named, in: tenant)
        var members = stored.compactMapValues(\.member)
        for (edit, job) in own {
            members[edit.key.name] = job.map { (stored[edit.key.name]?.uid ?? edit.uid, $0) }
        }
        let graph = try JobGraph(members)
        var relinked = graph.members.filter { $1.job.links != members[$0]?.job.links }
        var linked: [Replacement] = []
        for edit in edits {
            guard edit.key.kind == .job else {
                linked.append((edit, try await current(edit.key)))
                continue
            }
            let member = relinked.removeValue(forKey: edit.key.name)
            linked.append(
                (
                    member.map { ObjectEdit($0, as: edit.key, expecting: edit.expecting) } ?? edit,
                    stored[edit.key.name]
                )
            )
        }
        for (name, member) in relinked.sorted(by: { $0.key < $1.key }) {
            guard let record = stored[name] else { continue }
            _ = try Self.decode(record)
            linked.append(
                (ObjectEdit(member, as: record.key, expecting: .version(record.version)), record)
            )
        }
        return linked
    }

    private func connected(
        to names: [String],
        in tenant: String
    ) async throws(Problem) -> [String: ObjectRecord] {
        var found: [String: ObjectRecord] = [:]
        var (seen, rest) = (Set(names), Array(Set(names)))
        while let name = rest.popLast() {
            found[name] = try await current(ObjectKey(tenant: tenant, kind: .job, name: name))
            guard let links = found[name]?.member?.job.links else { continue }
            rest += [links.after.keys, links.followers.keys].joined().filter {
                seen.insert($0).inserted
            }
        }
        return found
    }

    /// Puts limits where claims find them; refuses a job whose pool would not be there.
    private func poolWrites(
        for edits: [ObjectEdit],
        in tenant: String
    ) async throws(Problem) -> [LedgerWrite] {
        let pools = edits.filter { $0.key.kind == .pool }
        for name in Set(edits.compactMap { $0.job?.spec.flow.pool }).subtracting(
            pools.map(\.key.name)
        ).sorted()
        where try await current(ObjectKey(tenant: tenant, kind: .pool, name: name)) == nil {
            throw Problem(
                .fieldInvalid,
                "There is no pool \(name.plain).",
                hint: "rota pool set \(name.plain) 3",
                faults: [.init(pointer: "#/spec/pool", detail: "there is no such pool")]
            )
        }
        for pool in pools where pool.body == nil {
            var user: String?
            try await catchUp()
            try await replica.forEach(.job, in: tenant) {
                if $0.member?.job.spec.flow.pool == pool.key.name { user = $0.key.name }
            }
            guard let user else { continue }
            throw Problem(
                .conflict,
                "The job \(user) uses the pool \(pool.key.name).",
                hint: "rota job edit \(user)"
            )
        }
        return pools.map { pool in
            PoolLimit.write(
                (try? JSON.parse(pool.body ?? []))?["spec"]?["limit"]?.integer.map { Int($0) },
                for: pool.key
            )
        }
    }
}

extension ObjectRecord {
    fileprivate var member: JobGraph.Member? { JobDocument.salvage(body).map { (uid, $0.job) } }
}

extension ObjectEdit {
    fileprivate var job: Job? { key.kind == .job ? body.flatMap(JobDocument.salvage)?.job : nil }

    fileprivate init(_ member: JobGraph.Member, as key: ObjectKey, expecting: EditExpectation) {
        self.init(
            key: key,
            expecting: expecting,
            uid: member.uid,
            change: .put(body: JobDocument.encodeBody(member.job), gate: JobGate(member.job))
        )
    }
}
