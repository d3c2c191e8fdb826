// Many edits at once, declaratively.

internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

/// What manifests have come to.
package struct AppliedManifests: Equatable, Sendable {
    /// The list's revision with them in it.
    package let revision: Revision
    /// In the order of the manifests; what was deleted follows.
    package let steps: [ManifestStep]
}

extension Operations {
    /// Makes jobs and calendars what manifests say: all of it as one revision, or nothing.
    ///
    /// A manifest is a mapping of `kind` (`job` unless told), `name` and `spec`, and if wanted the
    /// `version` that it is based on and the `pause` that a job is to begin with.
    ///
    /// - Parameters:
    ///   - manifests: In any order; a job may go by a calendar that comes with it.
    ///   - isPruning: Whether the tenant's jobs that no manifest names are deleted. At least one
    ///     has to be named then.
    ///   - caller: Who wants it.
    ///   - intent: Whether to do it, or only to see what it would come to.
    /// - Returns: What became of each object, or would.
    /// - Throws: All faults at once, each where it stands below `#/items`; ``Problem/namesNoJob``
    ///   if everything would be deleted.
    /// - Complexity: One read of the store for each manifest and each calendar that jobs name,
    ///   and one commit. O(jobs of the tenant) if it prunes.
    package func apply(
        _ manifests: [Value],
        pruning isPruning: Bool = false,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> AppliedManifests {
        try caller.demand(.applyManifests)
        guard manifests.count <= Limits.manifestEntries else { throw .noManifests }
        let moment = await clock.moment()
        var reader = ManifestReader(
            self,
            tenant: caller.tenant,
            defaults: try await editor.tenant(caller.tenant),
            moment: moment
        )
        var steps = try await reader.steps(of: manifests)
        if isPruning {
            let names = steps.filter { $0.kind == .job }.map(\.name)
            guard !names.isEmpty else { throw .namesNoJob }
            steps += try await prune(caller.tenant, keeping: Set(names))
        }
        let edits = steps.compactMap(\.edit)
        var revision = await editor.replica.position().revision
        if !edits.isEmpty {
            revision = try await editor.change(edits, as: caller, intent).position.revision
        }
        return AppliedManifests(revision: revision, steps: steps)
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

    /// Deletes what the manifests do not name.
    private func prune(
        _ tenant: String,
        keeping names: Set<String>
    ) async throws(Problem) -> [ManifestStep] {
        var steps: [ManifestStep] = []
        try await editor.replica.forEach(.job, in: tenant) { record in
            guard !names.contains(record.key.name) else { return }
            let edit = Editor.delete(record, expecting: .version(record.version))
            steps.append(ManifestStep(record.key, .delete, edit: edit))
        }
        return steps
    }
}

extension Problem {
    /// The refusal of what is no list of manifests, or too long a one.
    package static let noManifests = Self(
        .fieldInvalid,
        "items must be a list of at most \(Limits.manifestEntries) manifests.",
        faults: [.init(pointer: "#/items", detail: "no list of manifests")]
    )

    /// The refusal to delete every job there is, for want of one that stays.
    package static let namesNoJob = Self(
        .fieldInvalid,
        "No manifest names a job, so that every job would be deleted.",
        hint: "Name the jobs that stay; to delete all the same: rota job rm",
        faults: [.init(pointer: "#/items", detail: "no manifest of a job")]
    )
}
