// Validates edits to the job list, commits them to the store, and announces them.

package import CronEval
internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

/// Reads the current job list and commits edits, which are in force once their commit returns.
package struct Editor: Sendable {
    let store: any LeaseStore
    let replica: Replica
    /// Applies the store's changes to `replica`, this member's copy of the job list.
    let tailer: StoreTailer
    package let zones: ZoneCatalog
    /// The time that edits are stamped with.
    package let clock: any EditTime
    /// The cluster's members: tells which features they support, and announces commits to them.
    let fleet: any Fleet
    let calendarCache: CalendarCache

    var ledger: Ledger { Ledger(store) }
    package var schedules: JobSchedules { JobSchedules(calendars: calendarCache, zones: zones) }

    package var tenancy: Tenancy { Tenancy(store, fleet: fleet) }

    /// Commits `edits` for `caller`, or computes their result in a dry run.
    ///
    /// It refuses edits that cannot be read back, are too large, reach beyond the caller's app or
    /// exceed a quota, and writes the audit log, so that no operation can forget any of these.
    ///
    /// `known` lists the errors that the stored object already has, which are tolerated.
    func change(
        _ edits: [ObjectEdit],
        as caller: Caller,
        _ intent: Intent,
        tolerating known: [FieldError] = [],
        posting writes: [LedgerWrite] = []
    ) async throws -> ChangeBatch {
        let edits = inCompatibleForm(edits)
        var budget = CommitBudget()
        var steps: [Replacement] = []
        for edit in edits {
            let record = try await replaced(by: edit)
            try budget.add(edit.body?.count ?? 0, replacing: record)
            steps.append((edit, record))
        }
        for edit in edits { try Self.checkBody(edit, tolerating: known) }
        try await checkApp(steps, of: caller)
        try await checkReleases(steps)
        try checkJitter(steps)
        try await checkTimers(steps, by: caller)
        try await checkReferences(steps)
        try Self.checkCredentials(steps)
        guard steps.contains(where: Self.touchesFlows) else {
            try await requireUnused(after: edits)
            return try await change(steps, guarded: writes, as: caller, intent)
        }
        try await checkHandovers(steps)
        return try await linking(edits, in: caller.tenant) { linked, guards in
            try checkFollowersOfTimers(linked)
            let all = try await guards + writes + pingWrites(for: linked) + stepWrites(for: linked)
            return try await change(linked, guarded: all, as: caller, intent)
        }
    }

    /// Checks quotas, then commits the validated `steps` with audit entries, or dry-runs them.
    ///
    /// `ownGuards` are further ledger writes for the same commit, which fails if their conditions
    /// no longer hold.
    private func change(
        _ steps: [Replacement],
        guarded ownGuards: [LedgerWrite],
        as caller: Caller,
        _ intent: Intent
    ) async throws -> ChangeBatch {
        let edits = steps.map(\.edit)
        guard case .change(let id) = intent else {
            // This is a dry run. Like a commit, it reports the tenants that it would create.
            try await tenancy.announce(edits.growingTenants)
            _ = try await admit(edits)  // This throws if a quota would be exceeded.
            return try await plan(edits, author: caller.author)
        }
        let trail = EditTrail(by: caller.source, at: clock.now)
        let writes = steps.flatMap(trail.writes)
        func attempt() async throws -> ChangeBatch {
            let additions = try await tenancy.admit(to: edits.growingTenants)
            let origins = try await originalWrites(for: steps, besides: ownGuards)
            let forms = try await PayloadForms(editor: self).writes(for: steps, by: caller)
            let guards = try await admit(edits) + ownGuards + additions + origins + forms
            do {
                return try await commit(edits, id: id, as: caller, posting: guards + writes)
            } catch  where error.problem.kind == .tooLarge {
                // etcd allows 1.5 MiB per request, so retry with a single short audit entry.
                let summary = trail.summary(of: edits)
                return try await commit(edits, id: id, as: caller, posting: guards + summary)
            }
        }
        // A caller that passes its own conditional writes must rebuild them, so it retries itself.
        return ownGuards.isEmpty ? try await Ledger.retrying(attempt) : try await attempt()
    }

    /// The record that `edit` replaces, which is usually found in this member's replica.
    private func replaced(by edit: ObjectEdit) async throws -> ObjectRecord? {
        if edit.expecting == .absent { return nil }
        if let record = await ifSuccessful({ try await replica.record(edit.key) }),
            edit.expecting == .version(record.version)
        {
            return record
        }
        return try await current(edit.sourceKey)
    }

    /// Commits or dry-runs a single edit, and returns the resulting record.
    func change(
        _ edit: ObjectEdit,
        as caller: Caller,
        _ intent: Intent,
        tolerating known: [FieldError] = []
    ) async throws -> ObjectRecord {
        let batch = try await change([edit], as: caller, intent, tolerating: known)
        guard let record = batch.records.first else {
            throw Problems.edits.commitEmpty()
        }
        return record
    }

    /// Commits `edits` as one revision and announces it.
    ///
    /// The store records `id`, so a retry changes nothing and returns the first outcome. If the
    /// response is lost, the commit is attempted up to five times.
    func commit(
        _ edits: [ObjectEdit],
        id: RequestID = .random,
        as caller: Caller,
        posting writes: [LedgerWrite] = []
    ) async throws -> ChangeBatch {
        // The store may use its caller's clock for a new job's start time.
        let createsJob = edits.contains {
            $0.key.kind == .job && $0.expecting == .absent && $0.body != nil
        }
        if createsJob { try clock.requireAccurateClock() }
        let batch = try await repeatingUnknownOutcome {
            try await store.commit(edits, id: id, author: caller.author, posting: writes)
        }
        // If this fails, the replica gets the batch later, when it reads the store's log.
        let outcome = await ifSuccessful { try await replica.apply([batch]) }
        fleet.announce(batch)
        // A token must work at once, so fetch any earlier commits that keep it from being applied.
        if case .gap = outcome, edits.contains(where: { $0.key.kind == .token }) {
            _ = await tailer.catchUp()
        }
        return batch
    }

    /// Computes the result of `edits` as a dry run.
    private func plan(_ edits: [ObjectEdit], author: String) async throws -> ChangeBatch {
        let position = await replica.position()
        let commitInfo = CommitInfo(revision: position.revision, at: clock.now, author: author)
        var records: [ObjectRecord] = []
        for edit in edits {
            let current = try await store.object(edit.key)
            let source = edit.formerKey == nil ? nil : try await store.object(edit.sourceKey)
            records.append(try commitInfo.apply(edit, to: current, renaming: source))
        }
        return ChangeBatch(previous: position, position: position, records: records)
    }

    /// Refuses an edit whose result could not be read back.
    private static func checkBody(_ edit: ObjectEdit, tolerating: [FieldError]) throws {
        guard let body = edit.body else { return }
        let errors = StoredBodyCheck.errors(in: body, of: edit.key.kind).filter {
            !tolerating.contains($0)
        }
        guard let first = errors.first else { return }
        let problem = Problems.edits.wouldBeUnreadable(edit.key.name, first.reason)
        throw problem.with(errors: errors.map { .init(pointer: $0.pointer, $0.reason) })
    }
}

// MARK: - What an edit is made of

extension Editor {
    /// The edit that makes `body` the state of `key`, which is not a job.
    static func put(_ body: [UInt8], as key: ObjectKey, expecting: EditExpectation) -> ObjectEdit {
        let change = ObjectEdit.Change.put(body: body, policy: nil)
        return ObjectEdit(key: key, expecting: expecting, uid: newUID(), change: change)
    }

    static func put(_ job: Job, as key: ObjectKey, expecting: EditExpectation) -> ObjectEdit {
        ObjectEdit(key: key, expecting: expecting, uid: newUID(), change: .storing(job))
    }

    /// The edit that replaces `old` by `job`, by default only if it has not changed.
    static func put(
        _ job: Job,
        over old: ObjectRecord,
        expecting: EditExpectation? = nil
    ) -> ObjectEdit {
        put(job, as: old.key, expecting: expecting ?? .unchanged(old))
    }

    /// The edit that deletes `record`, by default only if it has not changed.
    static func delete(_ record: ObjectRecord, expecting: EditExpectation? = nil) -> ObjectEdit {
        let expecting = expecting ?? .unchanged(record)
        return ObjectEdit(key: record.key, expecting: expecting, uid: record.uid, change: .delete)
    }

    package static func newUID() -> UID { UID(RequestID.random.text) }
}

extension EditExpectation {
    /// The object is still at the version of `record`, or still absent if that is `nil`.
    static func unchanged(_ record: ObjectRecord?) -> Self {
        record.map { .version($0.version) } ?? .absent
    }
}

extension ObjectEdit.Change {
    static func storing(_ job: Job) -> Self {
        .put(body: JobDocument.encodeBody(job), policy: ClaimPolicy(job))
    }
}

extension ObjectEdit {
    /// The same edit with its body rewritten; a deletion is returned unchanged.
    func mappingBody(_ transform: ([UInt8]) -> [UInt8]) -> Self {
        guard case .put(let body, let policy) = change else { return self }
        let rewritten = Change.put(body: transform(body), policy: policy)
        return Self(key: key, expecting: expecting, uid: uid, change: rewritten)
    }
}

extension Editor {
    /// The most attempts of a change without an expected version, when concurrent edits conflict.
    private static let maximumAttempts = 10

    /// Runs the read-modify-write `change`, retrying on conflicts unless a version is expected.
    func retryingConflicts<Answer: Sendable>(
        _ expectation: ObjectExpectation,
        _ change: () async throws -> Answer
    ) async throws -> Answer {
        for _ in 1..<Self.maximumAttempts {
            do { return try await change() } catch {
                guard !expectation.requiresExactState, error.problem.isEditConflict else {
                    throw error
                }
            }
        }
        return try await change()
    }
}

extension Problem {
    /// Whether another edit has changed or created the object first.
    var isEditConflict: Bool { kind == .changed || kind == .nameTaken }
}
