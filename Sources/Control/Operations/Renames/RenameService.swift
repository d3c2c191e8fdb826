internal import Gossip
internal import LockLease
internal import Manifests
internal import Messages
package import Vocabulary

/// Renames a job, and updates everything that refers to it.
package struct RenameService: OperationService {
    package let editor: Editor

    /// Renames a job and updates its downstream jobs and policies in one commit; it keeps its uid.
    ///
    /// - Returns: The job, and a warning for each remaining reference to the old name.
    /// - Throws: If the job does not exist or fails the precondition; if `newName` is invalid or
    ///   taken; if code, another scheduler's client, a window or a set relies on the old name.
    /// - Complexity: A few reads of the store for the job and each follower, and one commit.
    package func renameJob(
        _ name: String,
        to newName: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> (record: ObjectRecord, warnings: [Reason]) {
        try caller.require(.editJob)
        return try await editor.retryingConflicts(expectation) {
            try ObjectName.check(newName)
            let key = caller.job(newName)
            let other = try await editor.current(key)
            // The tombstone may show that this rename is done already, and its response was lost.
            if let other, caller.app == nil,
                let tombstone = try await editor.recordOrTombstone(caller.job(name)),
                tombstone.isLeft(byRenaming: other)
            {
                return (other, [Problems.renames.doneAlready(name, newName)])
            }
            let (record, job) = try await editor.job(name, tenant: caller.tenant)
            try expectation.check(record)
            guard other == nil else { throw Problems.renames.nameTaken(newName) }
            var step = ManifestStep(.job, newName, .update)
            try step.rename(record, to: key)
            if let set = job.applySet { step.warnings = [Problems.renames.inSet(set, name)] }
            var steps = [step]
            try await completeRenames(in: &steps, as: caller)
            let batch = try await editor.change(steps.compactMap(\.edit), as: caller, intent)
            guard let renamed = batch.records.first else { throw Problems.edits.commitEmpty() }
            return (renamed, steps.flatMap(\.warnings))
        }
    }

    /// The current name of the job whose rename left `tombstone`.
    ///
    /// - Returns: `nil` if the job has been deleted since, or if `caller` is limited to one app,
    ///   which the job may have left.
    /// - Complexity: O(jobs of the tenant), in the replica.
    package func currentName(
        for tombstone: ObjectRecord,
        as caller: Caller
    ) async throws -> String? {
        guard caller.app == nil else { return nil }
        try await editor.catchUp()
        var name: String?
        try await editor.replica.forEach(.job, in: tombstone.key.tenant) { job in
            guard job.revision >= tombstone.revision else { return }
            if tombstone.isLeft(byRenaming: job) { name = job.key.name }
        }
        return name
    }

    /// Validates the renames among `steps`, and adds edits for downstream jobs and policies.
    ///
    /// It also adds warnings. An object that is already in `steps`, the planned edits, is not
    /// adjusted: its manifest must use the new name.
    func completeRenames(in steps: inout [ManifestStep], as caller: Caller) async throws {
        let edits = steps.compactMap(\.edit)
        let renames = JobRenames(in: edits)
        guard !renames.newNames.isEmpty else { return }
        // A name decides which app a job and its logs belong to.
        guard caller.app == nil else { throw Problems.renames.byAppToken() }
        try editor.requireSupport(for: .renames)
        let references = try await nameReferences(in: caller.tenant)
        var followers: Set<String> = []
        for index in steps.indices {
            guard let old = steps[index].edit?.formerKey else { continue }
            let (record, job) = try await editor.job(old.name, tenant: old.tenant)
            try await requireNoOtherSource(of: record, than: caller)
            let new = renames[old.name]
            steps[index].warnings += try references.warnings(renaming: old.name, job.spec, to: new)
            followers.formUnion(job.links.followers.keys)
        }
        followers.subtract(renames.newNames.keys)
        followers.subtract(steps.filter { $0.subject == .object(.job) }.map(\.name))
        for name in followers.sorted() {
            let record = try await editor.record(caller.job(name))
            try await requireNoOtherSource(of: record, than: caller)
            steps.append(try editor.step(adapting: record, to: renames))
        }
        steps += try await policySteps(for: renames, besides: steps, in: caller.tenant)
    }

    /// The steps that keep the renamed jobs in their policies.
    private func policySteps(
        for renames: JobRenames,
        besides steps: [ManifestStep],
        in tenant: String
    ) async throws -> [ManifestStep] {
        var stored = try await policies(in: tenant)
        // A policy that has a step of its own is not adapted, only checked.
        for step in steps where step.subject == .object(.policy) {
            let present = stored.removeValue(forKey: step.name)
            guard let body = step.edit == nil ? present?.body : step.edit?.body else { continue }
            try PolicyCoverage(step.name, body: body).requireNoLoss(by: renames)
        }
        var added: [ManifestStep] = []
        for (_, policy) in stored.sorted(by: { $0.key < $1.key }) {
            if let step = try PolicyCoverage.step(adapting: policy, to: renames) {
                added.append(step)
            }
        }
        return added
    }

    /// Throws if an app's code or another scheduler's client defines `job` and would undo the edit.
    private func requireNoOtherSource(of job: ObjectRecord, than caller: Caller) async throws {
        let name = job.key.name
        // After a rename by code, declarations with the old name still reach the job.
        if caller.role != .worker, let app = job.jobSpec?.task.app {
            let code = try await ledger.value(LedgerKind.workerCode.key(app, in: job.key.tenant))
            if code?["jobs"]?[name] != nil { throw Problems.renames.declaredByCode(name, app) }
        }
        guard try await editor.originals(of: [job.key]).values.first?["document"] == nil else {
            throw Problems.renames.ofOtherScheduler(name)
        }
    }

    private func nameReferences(in tenant: String) async throws -> JobNameReferences {
        try await editor.catchUp()
        return try await JobNameReferences(
            silences: messageLog.silences(at: clock.now).filter { $0.tenant == tenant },
            incidents: messageLog.incidents(in: tenant),
            windows: editor.windows(in: tenant)
        )
    }

    func policies(in tenant: String) async throws -> [String: ObjectRecord] {
        var policies: [String: ObjectRecord] = [:]
        try await editor.replica.forEach(.policy, in: tenant) { policies[$0.key.name] = $0 }
        return policies
    }
}
