// Applying manifests: many declarative edits in one commit.

internal import Fields
internal import JobList
internal import LockLease
package import Manifests
package import Vocabulary

package struct AppliedManifests: Equatable, Sendable {
    /// The revision of the job list that includes the changes.
    package let revision: Revision
    /// The steps in manifest order, followed by deletions.
    package let steps: [ManifestStep]
}

package struct ManifestService: OperationService {
    package let editor: Editor

    /// Applies manifests to the caller's tenant in one atomic commit.
    ///
    /// The manifests may be in any order, and may refer to each other. Objects of the `pruned`
    /// kinds are deleted if no manifest names them, but only those in the apply set of `marking`,
    /// or without one those in no set. At least one object of each such kind must be named, or with
    /// an apply set at least one object of any kind.
    ///
    /// - Throws: All validation errors at once, each with its path below `#/items`;
    ///   ``Problem/wouldPruneAll(_:)`` if all objects of a kind would be deleted.
    /// - Complexity: One read of the store for each manifest and each calendar that jobs name, and
    ///   one commit. O(objects of the tenant) if it prunes.
    package func apply(
        _ manifests: [Value],
        pruning pruned: Set<ManifestKind> = [],
        marking: SetAssignment = SetAssignment(),
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> AppliedManifests {
        try caller.require(.applyManifests)
        guard manifests.count <= Limits.manifestEntries else { throw Problem.noManifests }
        // A caller that is limited to an app may apply only that app's own jobs.
        for manifest in manifests where caller.app != nil {
            guard Manifest.Subject(of: manifest) == .object(.job) else {
                try caller.requireWholeTenant()
                continue
            }
            try caller.requireOwn(job: manifest[.name]?.string ?? "")
            if let former = manifest[.renamedFrom]?.string { try caller.requireOwn(job: former) }
        }
        // A set decides who prunes its jobs, so an app uses only sets that are named like it.
        let sets = manifests.compactMap { $0[.set]?.string } + [marking.applySet].compactMap(\.self)
        if marking.takesOver || !sets.allSatisfy(caller.filter.admits) {
            try caller.requireWholeTenant()
        }
        func attempt() async throws -> AppliedManifests {
            let moment = await clock.timestamp()
            let stored = try await ledger.tenant(caller.tenant)
            var reader = ManifestReader(editor, for: caller, in: stored, marking, moment: moment)
            var steps = try await reader.steps(of: manifests)
            steps += try await prune(pruned, as: caller, marking, keeping: steps)
            try await warnOfTimers(in: &steps, of: manifests, tenant: caller.tenant)
            try await describePolicies(in: &steps, tenant: caller.tenant)
            try await renames.completeRenames(in: &steps, as: caller)
            let edits = steps.compactMap(\.edit)
            let revision = try await commit(edits, reader.settings, as: caller, intent)
            return AppliedManifests(revision: revision, steps: steps)
        }
        // The editor retries ledger conflicts itself, unless it is given writes, as for settings.
        let hasSettings = manifests.contains { Manifest.Subject(of: $0) == .tenant }
        let versions = manifests.compactMap { $0[.version]?.integer }.map { Version($0) }
        let expectation: ObjectExpectation = versions.isEmpty ? .anything : .versions(versions)
        return try await editor.retryingConflicts(expectation) {
            hasSettings ? try await Ledger.retrying(attempt) : try await attempt()
        }
    }

    private func commit(
        _ edits: [ObjectEdit],
        _ settings: SettingsChange,
        as caller: Caller,
        _ intent: Intent
    ) async throws -> Revision {
        var writes: [LedgerWrite] = []
        if !settings.isEmpty {
            try caller.require(.editTenant)
            writes = try tenants.writes(replacing: settings.stored, by: settings.new, as: caller)
            // Register the tenant here, unless `editor.change` will because it gets a new object.
            let names = Set([caller.tenant]).subtracting(edits.growingTenants)
            switch intent {
            case .dryRun: try await editor.tenancy.announce(names)
            case .change:
                writes += try await editor.tenancy.admit(to: names)
                if edits.isEmpty { try await ledger.post(writes) }
            }
        }
        guard !edits.isEmpty else { return await editor.replica.position().revision }
        return try await editor.change(edits, as: caller, intent, posting: writes).position.revision
    }

    /// Deletes a pool, channel, template or policy that nothing uses.
    package func remove(
        _ kind: ObjectKind,
        _ name: String,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent
    ) async throws -> ObjectRecord {
        try caller.require(.applyManifests)
        let update = editor.deleting(caller.key(kind, name), expectation)
        return try await editor.update(update, as: caller, intent).record
    }

    /// The update that applies a merge patch to an object, with the checks that its manifest gets.
    func patching(
        _ kind: ManifestKind,
        _ name: String,
        with patch: Value,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) throws -> ObjectUpdate {
        try caller.require(.applyManifests)
        return editor.updating(caller.key(kind.objectKind, name), expectation) { record, moment in
            try expectation.check(record)
            let old = ObjectDocument.spec(of: record) ?? [:]
            let spec = old.patched(by: kind.shape.completing(patch, of: old))
            var manifest = Manifest(.object(kind), name: name, spec: spec)
            manifest.version = record.version
            let stored = try await ledger.tenant(caller.tenant)
            var reader = ManifestReader(editor, for: caller, in: stored, moment: moment)
            do {
                var steps = try await reader.steps(of: [manifest.encoded])
                try await describePolicies(in: &steps, tenant: caller.tenant)
                let step = steps[0]
                return ObjectUpdate.Plan(edit: step.edit, diff: step.diff, warnings: step.warnings)
            } catch { throw error.problem.rebased(from: "#/items/0", to: "#") }
        }
    }

    /// Plans the deletion of the objects of `kinds` that `kept` does not name, dependents first.
    private func prune(
        _ kinds: Set<ManifestKind>,
        as caller: Caller,
        _ marking: SetAssignment,
        keeping kept: [ManifestStep]
    ) async throws -> [ManifestStep] {
        guard !kinds.isEmpty else { return [] }
        let names = Dictionary(grouping: kept, by: \.subject).mapValues {
            // A renamed object is still stored under its former name, which must not be pruned.
            Set($0.map { $0.edit?.formerKey?.name ?? $0.name })
        }
        if let refusal = Problem.problems(toPrune: kinds, beside: Set(names.keys), marking).last {
            throw refusal
        }
        // Catch up, so that objects that another master has just applied are pruned too.
        try await editor.catchUp()
        let timers = kinds.contains(.job) ? try await editor.timerSummary().jobs : [:]
        var steps: [ManifestStep] = []
        for kind in ManifestKind.allCases.reversed() where kinds.contains(kind) {
            try await editor.replica.forEach(kind.objectKind, in: caller.tenant) { record in
                guard names[.object(kind)]?.contains(record.key.name) != true,
                    caller.filter.admits(record.key.name),
                    marking.prunes(objectIn: ObjectDocument.applySet(of: record.body))
                else { return }
                var step = ManifestStep(kind, record.key.name, .delete)
                step.edit = Editor.delete(record)
                let open = timers[record.uid]?.unsettled ?? 0
                if open > 0 { step.warnings = [Reasons.warnings.timersAlsoDeleted(open)] }
                if record.jobSpec?.isOutbox == true {
                    step.warnings.append(Reasons.warnings.outboxLeftUndrained())
                }
                steps.append(step)
            }
        }
        return steps
    }
}

extension Problem {
    /// The error for input that is not a list of manifests, or has too many.
    package static let noManifests = Problems.edits.itemsNotAList(Limits.manifestEntries).at(
        "#/items",
        Problems.edits.noListOfManifests()
    )
}
