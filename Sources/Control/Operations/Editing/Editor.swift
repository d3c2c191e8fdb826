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
    let tailer: StoreTailer
    package let zones: ZoneCatalog
    /// The time that edits are stamped with.
    package let clock: any EditTime
    let fleet: any Fleet
    let calendarCache: CalendarCache

    var ledger: Ledger { Ledger(store) }

    /// Looks up tenants and the objects they own.
    package var tenancy: Tenancy { Tenancy(store, fleet: fleet) }

    /// Commits `edits` for `caller`, or computes their result in a dry run.
    ///
    /// It refuses edits that cannot be read back, are too large, reach beyond the caller's app or
    /// exceed a quota, and writes the audit log, so that no operation can forget any of these.
    ///
    /// `known` lists the faults that the stored object already has, which are tolerated.
    func change(
        _ edits: [ObjectEdit],
        as caller: Caller,
        _ intent: Intent,
        tolerating known: [FieldError] = [],
        posting writes: [LedgerWrite] = []
    ) async throws(Problem) -> ChangeBatch {
        let edits = inCompatibleForm(edits)
        var budget = CommitBudget()
        var former: [ObjectRecord?] = []
        for edit in edits {
            let record = try await replaced(by: edit)
            try budget.add(edit.body?.count ?? 0, replacing: record)
            former.append(record)
        }
        try Self.check(edits, tolerating: known)
        try await checkApp(Array(zip(edits, former)), of: caller)
        try await checkReleases(Array(zip(edits, former)))
        try checkJitter(Array(zip(edits, former)))
        try await checkTimers(Array(zip(edits, former)), by: caller)
        try await checkReferences(Array(zip(edits, former)))
        for (edit, old) in zip(edits, former) {
            try Self.checkCredentials(of: edit, replacing: old)
        }
        guard zip(edits, former).contains(where: Self.touchesFlows) else {
            try await requireUnused(after: edits)
            return try await change(Array(zip(edits, former)), guarded: writes, as: caller, intent)
        }
        try await checkHandovers(Array(zip(edits, former)))
        return try await linking(edits, in: caller.tenant) { linked, guards async throws(Problem) in
            try Self.checkFollowersOfTimers(linked)
            return try await change(
                linked,
                guarded: guards + writes + pingWrites(for: linked) + stepWrites(for: linked),
                as: caller,
                intent
            )
        }
    }

    private func change(
        _ steps: [(ObjectEdit, ObjectRecord?)],
        guarded ownGuards: [LedgerWrite],
        as caller: Caller,
        _ intent: Intent
    ) async throws(Problem) -> ChangeBatch {
        let edits = steps.map(\.0)
        guard case .change(let id) = intent else {
            try await tenancy.announce(edits.growingTenants)
            _ = try await admit(edits)
            return try await plan(edits, author: caller.name)
        }
        let trail = EditTrail(by: caller.source, at: clock.now)
        let writes = steps.flatMap(trail.writes)
        func attempt() async throws(Problem) -> ChangeBatch {
            let additions = try await tenancy.admit(to: edits.growingTenants)
            let origins = try await originalWrites(for: steps, besides: ownGuards)
            let guards = try await admit(edits) + ownGuards + additions + origins
            do throws(Problem) {
                return try await commit(
                    edits,
                    id: id,
                    author: caller.name,
                    posting: guards + writes
                )
            } catch {
                // etcd allows 1.5 MiB per request; an edit must not fail for its trail's size
                // alone.
                guard error.kind == .tooLarge else { throw error }
                return try await commit(
                    edits,
                    id: id,
                    author: caller.name,
                    posting: guards + trail.summary(of: edits)
                )
            }
        }
        // A caller that passes its own guards does its own retries.
        return ownGuards.isEmpty ? try await Ledger.retrying(attempt) : try await attempt()
    }

    /// The record that `edit` replaces, which is usually found in this member's replica.
    private func replaced(by edit: ObjectEdit) async throws(Problem) -> ObjectRecord? {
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
    ) async throws(Problem) -> ObjectRecord {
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
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite] = []
    ) async throws(Problem) -> ChangeBatch {
        // The store may use its caller's clock for a new job's start time.
        if edits.contains(where: \.createsJob) { try clock.requireAccurateClock() }
        let batch = try await retryingUnknownOutcome {
            try await store.commit(edits, id: id, author: author, posting: writes)
        }
        await publish(batch)
        return batch
    }

    /// Computes the result of `edits` as a dry run.
    private func plan(
        _ edits: [ObjectEdit],
        author: String
    ) async throws(Problem) -> ChangeBatch {
        let position = await replica.position()
        let stamp = EditStamp(revision: position.revision, at: clock.now, author: author)
        var records: [ObjectRecord] = []
        try await convertingErrors {
            for edit in edits {
                let current = try await store.object(edit.key)
                let source = edit.formerKey == nil ? nil : try await store.object(edit.sourceKey)
                records.append(try stamp.apply(edit, to: current, renaming: source))
            }
        }
        return ChangeBatch(previous: position, position: position, records: records)
    }

    private static func check(
        _ edits: [ObjectEdit],
        tolerating known: [FieldError]
    ) throws(Problem) {
        for edit in edits {
            let errors = StoredBodyCheck.errors(of: edit).filter { !known.contains($0) }
            guard let first = errors.first else { continue }
            throw Problems.edits.wouldBeUnreadable(edit.key.name, first.reason).with(
                errors: errors.map { .init(pointer: $0.pointer, $0.reason) }
            )
        }
    }

    /// Applies the batch to this member's replica and notifies the nodes.
    ///
    /// A failure here costs speed only: the store's log is the outbox, and the nodes tail it.
    private func publish(_ batch: ChangeBatch) async {
        await bestEffort { try await replica.apply([batch]) }
        fleet.announce(batch)
    }
}

// MARK: - What an edit is made of

extension Editor {
    /// The edit that makes `body` the state of `key`.
    static func put(
        _ body: CalendarBody,
        as key: ObjectKey,
        expecting: EditExpectation
    ) -> ObjectEdit {
        ObjectEdit(
            key: key,
            expecting: expecting,
            uid: newUID(),
            change: .put(body: CalendarDocument.encodeBody(body), gate: nil)
        )
    }

    /// The edit that makes `job` the state of `key`.
    static func put(
        _ job: Job,
        as key: ObjectKey,
        expecting: EditExpectation
    ) -> ObjectEdit {
        put(job, JobDocument.encodeBody(job), as: key, expecting: expecting)
    }

    /// The edit that stores `job` with an explicit `body`, which holds more than `job` does.
    static func put(
        _ job: Job,
        _ body: [UInt8],
        as key: ObjectKey,
        expecting: EditExpectation
    ) -> ObjectEdit {
        ObjectEdit(
            key: key,
            expecting: expecting,
            uid: newUID(),
            change: .put(body: body, gate: JobGate(job))
        )
    }

    static func delete(_ record: ObjectRecord, expecting: EditExpectation) -> ObjectEdit {
        ObjectEdit(key: record.key, expecting: expecting, uid: record.uid, change: .delete)
    }

    /// Generates the uid for a new object.
    package static func newUID() -> UID { UID(RequestID.random.text) }
}

extension ObjectEdit {
    /// Whether the edit creates a new job.
    fileprivate var createsJob: Bool {
        guard case .put = change else { return false }
        return key.kind == .job && expecting == .absent
    }
}

extension Editor {
    /// The most attempts of a change without an expected version, when concurrent edits conflict.
    private static let maximumAttempts = 10

    /// Runs the read-modify-write `change`, retrying on conflicts unless a version is expected.
    func retryingConflicts<Answer: Sendable>(
        _ expectation: ObjectExpectation,
        _ change: () async throws(Problem) -> Answer
    ) async throws(Problem) -> Answer {
        for _ in 1..<Self.maximumAttempts {
            do throws(Problem) { return try await change() } catch {
                // Without a precondition, the conflict may also be a concurrent creation.
                guard !expectation.requiresExactState, [.changed, .nameTaken].contains(error.kind)
                else {
                    throw error
                }
            }
        }
        return try await change()
    }
}
