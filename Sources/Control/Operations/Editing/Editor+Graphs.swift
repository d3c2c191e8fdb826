// Edits of jobs that depend on others (`after`), or share a pool.

internal import Documents
internal import Gossip
internal import LockLease
package import Manifests
internal import Vocabulary

extension Editor {
    typealias Replacement = (edit: ObjectEdit, former: ObjectRecord?)

    /// Whether the edit is of a pool, or of a job with ``JobFlow`` settings such as `after`.
    static func touchesFlows(_ edit: ObjectEdit, _ former: ObjectRecord?) -> Bool {
        if case .put(_, let policy) = edit.change, policy?.flow != nil { return true }
        guard edit.key.kind == .job else { return edit.key.kind == .pool }
        return former?.salvagedJob.flatMap { JobFlow($0) } != nil
    }

    /// All jobs that `after` connects with the job `name`, without their tasks and parameters.
    ///
    /// - Complexity: One read of the store for each.
    package func graph(around name: String, tenant: String) async throws -> JobGraph {
        _ = try await job(name, tenant: tenant)  // Throws if there is no such job.
        return try JobGraph(try await linkedJobs(to: [name], in: tenant).mapValues(\.member))
    }

    /// Calls `commit` with `edits`, plus the edits that update the links of neighbouring jobs.
    ///
    /// Such edits are serialized per tenant, since two valid edits could together create a cycle.
    func linking(
        _ edits: [ObjectEdit],
        in tenant: String,
        commit: ([Replacement], [LedgerWrite]) async throws -> ChangeBatch
    ) async throws -> ChangeBatch {
        if edits.contains(where: { $0.body != nil }) { try requireSupport(for: .flows) }
        let key = LedgerKind.graphTurn.key(tenant)
        return try await Ledger.retrying {
            let guardValue = try await ledger.value(key)
            // Read `guardValue` first, so that a job joining a pool meanwhile fails the commit.
            try await requireUnused(after: edits)
            let linked = try await link(edits, in: tenant)
            var writes = try await poolWrites(for: edits, in: tenant)
            // The stored steps of a deleted job expire now.
            for case (let edit, let former?) in linked where edit.body == nil {
                writes.append(.expire(FlowStep.prefix(of: former.uid), at: clock.now))
            }
            do {
                return try await commit(linked, writes + LedgerWrite.renew(key, guardValue))
            } catch {
                // If another graph edit has changed `guardValue`, retry; rethrow any other error.
                guard error.problem.kind == .changed, try await ledger.value(key) != guardValue
                else { throw error }
                throw Problem.concurrentChange
            }
        }
    }

    func requireSupport(for feature: ClusterFeature) throws {
        let outdated = fleet.lacking(feature)
        guard outdated.isEmpty else { throw Problems.edits.releaseLacksEdit(outdated) }
    }

    /// Refuses `what` in the object `name` while a member lacks `feature`.
    func requireSupport(for feature: ClusterFeature, _ what: String, of name: String) throws {
        let old = fleet.lacking(feature)
        guard old.isEmpty else { throw Problems.edits.releaseLacksFeature(name, what, old, "read") }
    }

    /// Validates the dependency graph that `edits` would produce, and updates the jobs' links.
    ///
    /// Returns `edits` with the new links, then an edit for every other job whose links change.
    private func link(_ edits: [ObjectEdit], in tenant: String) async throws -> [Replacement] {
        var linked: [Replacement] = []
        for edit in edits { linked.append((edit, try await current(edit.sourceKey))) }
        let own = linked.filter { $0.edit.key.kind == .job }.map {
            EditedJob(edit: $0, former: $1, job: $0.job)
        }
        let stored = try await neighbours(of: own, in: tenant)
        var members = stored.mapValues(\.member)
        for one in own {
            members[one.edit.sourceKey.name] = nil  // The edit may rename the job.
            members[one.edit.key.name] = one.job.map { (one.former?.uid ?? one.edit.uid, $0) }
        }
        let graph = try JobGraph(members)
        try await checkParameters(in: graph, of: own, beside: stored)
        var relinked = graph.members.filter {
            $1.job.links != members[$0]?.job.links
        }
        var budget = CommitBudget()
        for index in linked.indices {
            let edit = linked[index].edit
            if edit.key.kind == .job, let member = relinked.removeValue(forKey: edit.key.name) {
                linked[index].edit = ObjectEdit(member, as: edit.key, expecting: edit.expecting)
            }
            try budget.add(linked[index].edit.body?.count ?? 0, replacing: linked[index].former)
        }
        // Exempt an edit of one job that adds nothing, since the user cannot split it further.
        let isLimited = edits.count > 1 || own.contains(where: \.grows)
        for (name, member) in relinked.sorted(by: { $0.key < $1.key }) {
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            guard let record = try await current(key), record.version == stored[name]?.version
            else { throw Problem.concurrentChange }
            var job = try Self.decode(record)
            job.links = member.job.links
            let edit = ObjectEdit((record.uid, job), as: key, expecting: .version(record.version))
            if isLimited { try budget.add(edit.body?.count ?? 0, replacing: record) }
            linked.append((edit, record))
        }
        return linked
    }

    /// Refuses edits that make a chain's copies of its parameters too large for one store request.
    ///
    /// When a chain's first job finishes, one transaction copies its schedule's parameters to the
    /// jobs that run after it.
    private func checkParameters(
        in graph: JobGraph,
        of own: [EditedJob],
        beside stored: [String: LinkedJob]
    ) async throws {
        var sizes = stored.mapValues(\.scheduleParameterBytes)
        for one in own { sizes[one.edit.key.name] = one.job?.spec.scheduleParameterBytes }
        let chains = Dictionary(grouping: graph.chainRoots.values, by: \.self)
        let grown = own.filter(\.grows).compactMap { graph.chainRoots[$0.edit.key.name] }
        let copies = grown.map { first in
            (first: first, bytes: chains[first, default: []].count * sizes[first, default: 0])
        }
        // Copies up to `reserve` always pass; larger ones must fit a request with `reserve` spare.
        let reserve = Limits.chainParameterBytes
        guard let largest = copies.max(by: { $0.bytes < $1.bytes }), largest.bytes > reserve,
            try await !ledger.acceptsRequest(ofBytes: largest.bytes + reserve)
        else { return }
        throw Problems.starts.scheduleParametersTooLarge(largest.first, largest.bytes)
    }

    /// The stored jobs that are connected to `own`, or will be.
    ///
    /// The size limit applies only to edits that add something, so that a graph which grew beyond
    /// it under an earlier release can be paused and dismantled.
    private func neighbours(
        of own: [EditedJob],
        in tenant: String
    ) async throws -> [String: LinkedJob] {
        let known = Dictionary(own.map { ($0.edit.key.name, $0.former) }) { first, _ in first }
        let named = own.flatMap {
            [$0.edit.key.name] + ($0.job?.spec.flow.after.keys.sorted() ?? [])
        }
        let isLimited = own.contains(where: \.grows)
        // A job costs a read of the store, however short it is.
        var budget = ByteBudget(Limits.graphBytes, minimumPart: 1_024)
        func count(_ body: [UInt8]) throws {
            guard isLimited, !budget.spend(body.count) else { return }
            throw Problems.edits.graphTooLarge(SizeText.format(budget.limit))
        }
        for body in own.compactMap(\.edit.body) { try count(body) }
        return try await linkedJobs(to: named, in: tenant, knowing: known, count: count)
    }

    /// The writes that copy the edited pools' limits to the ledger, where claims check them.
    ///
    /// Throws if an edited job names a pool that does not exist.
    private func poolWrites(
        for edits: [ObjectEdit],
        in tenant: String
    ) async throws -> [LedgerWrite] {
        let pools = edits.filter { $0.key.kind == .pool }
        let used = Set(edits.compactMap { $0.job?.spec.flow.pool })
        for name in used.subtracting(pools.map(\.key.name)).sorted()
        where try await current(ObjectKey(tenant: tenant, kind: .pool, name: name)) == nil {
            let problem = Problems.edits.poolMissing(name.sanitized)
            throw problem.at("#/spec/pool", Problems.edits.noSuchPool())
        }
        return pools.flatMap { pool in
            let spec = PoolSpec(body: pool.body)
            let limit = PoolLimit.write(spec?.limit, for: pool.key)
            let rate = PoolLimit.write(rate: spec?.rate, for: pool.key)
            let edited = PoolLimit.write(editedAt: spec == nil ? nil : clock.now, for: pool.key)
            return pool.expecting == .absent ? [limit, rate] : [limit, rate, edited]
        }
    }
}

/// A job that an edit itself puts or deletes.
private struct EditedJob {
    let edit: ObjectEdit
    let former: ObjectRecord?
    /// The job after the edit; `nil` if it is deleted.
    let job: Job?

    /// Whether the job is new, gets a longer spec, or gains a job in `after`.
    var grows: Bool {
        guard let spec = job?.spec else { return false }
        guard let old = former?.jobSpec else { return true }
        let size = { (spec: JobSpec) in JSON.bytes(JobDocument.encodeSpec(spec)).count }
        return size(spec) > size(old) || spec.flow.after.keys.contains { old.flow.after[$0] == nil }
    }
}

extension ObjectEdit {
    var job: Job? { key.kind == .job ? body.flatMap(JobDocument.salvage)?.job : nil }

    fileprivate init(_ member: JobGraph.Member, as key: ObjectKey, expecting: EditExpectation) {
        self.init(key: key, expecting: expecting, uid: member.uid, change: .storing(member.job))
    }
}

extension Limits {
    /// The most bytes of parameters that one start copies to the jobs of its chain.
    static let chainParameterBytes = 256 << 10
}
