// Many edits at once, declaratively.

internal import JobList
internal import LockLease
package import Manifests
package import Vocabulary

/// What manifests have come to.
package struct AppliedManifests: Equatable, Sendable {
    /// The list's revision with them in it.
    package let revision: Revision
    /// In the order of the manifests; what was deleted follows.
    package let steps: [ManifestStep]
}

extension Operations {
    /// Makes a tenant what manifests say: all of it in one commit, or nothing.
    ///
    /// - Parameters:
    ///   - manifests: In any order; each may name what comes with it.
    ///   - pruned: The kinds whose objects are deleted where no manifest names them. At least one
    ///     of each has to be named, or in a set at least one object.
    ///   - marking: The set that they are; only objects in it are pruned, or without one those in
    ///     none.
    ///   - caller: Who wants it.
    ///   - intent: Whether to do it, or only to see what it would come to.
    /// - Returns: What became of each object, or would.
    /// - Throws: All faults at once, each where it stands below `#/items`; ``Problem/namesNo(_:)``
    ///   if all of a kind would be deleted.
    /// - Complexity: One read of the store for each manifest and each calendar that jobs name,
    ///   and one commit. O(objects of the tenant) if it prunes.
    package func apply(
        _ manifests: [Value],
        pruning pruned: Set<ManifestKind> = [],
        marking: Marking = Marking(),
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> AppliedManifests {
        try caller.demand(.applyManifests)
        guard manifests.count <= Limits.manifestEntries else { throw .noManifests }
        func attempt() async throws(Problem) -> AppliedManifests {
            let moment = await clock.moment()
            let stored = try await Ledger(store).tenant(caller.tenant)
            var reader = ManifestReader(self, for: caller, in: stored, marking, moment: moment)
            var steps = try await reader.steps(of: manifests)
            steps += try await prune(pruned, in: caller.tenant, marking, keeping: steps)
            try await warnOfTimers(in: &steps, of: manifests, tenant: caller.tenant)
            try await completeRenames(in: &steps, as: caller)
            let edits = steps.compactMap(\.edit)
            let revision = try await commit(edits, reader.settings, as: caller, intent)
            return AppliedManifests(revision: revision, steps: steps)
        }
        // The editor looks again by itself unless it is given writes, as those of settings are.
        let hasSettings = manifests.contains { Manifest.Subject(of: $0) == .tenant }
        return hasSettings ? try await Ledger.retrying(attempt) : try await attempt()
    }

    private func commit(
        _ edits: [ObjectEdit],
        _ settings: SettingsChange,
        as caller: Caller,
        _ intent: Intent
    ) async throws(Problem) -> Revision {
        var writes: [LedgerWrite] = []
        if !settings.isEmpty {
            try caller.demand(.editTenant)
            guard caller.maySetTenant else {
                throw Refusals.apps.tokenOnlyForApp(caller.name)
            }
            writes = try self.writes(replacing: settings.stored, by: settings.new, as: caller)
            // The editor admits a tenant that gets a new object.
            let names = Set([caller.tenant]).subtracting(edits.growingTenants)
            switch intent {
            case .trial: try await tenancy.announce(names)
            case .change:
                writes += try await tenancy.admit(to: names)
                if edits.isEmpty { try await Ledger(store).post(writes) }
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
    ) async throws(Problem) -> ObjectRecord {
        try caller.demand(.applyManifests)
        let record = try await editor.record(
            ObjectKey(tenant: caller.tenant, kind: kind, name: name)
        )
        try expectation.check(record)
        return try await editor.change(
            Editor.delete(record, expecting: .version(record.version)),
            as: caller,
            intent
        )
    }

    /// Deletes the objects of `kinds` that none of the steps `kept` is about, users first.
    private func prune(
        _ kinds: Set<ManifestKind>,
        in tenant: String,
        _ marking: Marking,
        keeping kept: [ManifestStep]
    ) async throws(Problem) -> [ManifestStep] {
        guard !kinds.isEmpty else { return [] }
        let names = Dictionary(grouping: kept, by: \.subject).mapValues {
            Set($0.map { $0.edit?.formerKey?.name ?? $0.name })
        }
        if let refusal = Problem.refusals(toPrune: kinds, beside: Set(names.keys), marking).last {
            throw refusal
        }
        // What another master has just applied is pruned too.
        try await editor.catchUp()
        let timers = kinds.contains(.job) ? try await editor.timerSummary().jobs : [:]
        var steps: [ManifestStep] = []
        for kind in ManifestKind.allCases.reversed() where kinds.contains(kind) {
            try await editor.replica.forEach(kind.objectKind, in: tenant) { record in
                guard names[.object(kind)]?.contains(record.key.name) != true,
                    marking.prunes(objectIn: ObjectDocument.applySet(of: record.body))
                else { return }
                let edit = Editor.delete(record, expecting: .version(record.version))
                let open = timers[record.uid]?.unsettled ?? 0
                let warnings = open > 0 ? [Reasons.warnings.timersGoToo(open)] : []
                steps.append(
                    ManifestStep(kind, record.key.name, .delete, warnings: warnings, edit: edit)
                )
            }
        }
        return steps
    }
}

extension Problem {
    /// The refusal of what is no list of manifests, or too long a one.
    package static let noManifests = Refusals.edits.itemsNoList(Limits.manifestEntries).at(
        "#/items",
        Refusals.edits.noListOfManifests()
    )
}
