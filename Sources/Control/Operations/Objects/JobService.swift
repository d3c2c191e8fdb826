internal import API
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

/// Creates, changes, rolls back and deletes single jobs.
package struct JobService: OperationService {
    package let editor: Editor

    /// Creates the job `name`, which must not exist yet.
    ///
    /// `spec` is what users write under `spec`. Nothing that was due before now is run.
    ///
    /// - Throws: The errors in the name or spec, each located under `#/name` or `#/spec`, or an
    ///   error if the name is taken.
    /// - Complexity: One read of the store for the job and one for each calendar that it names, and
    ///   one commit.
    package func add(
        _ name: String,
        _ spec: Value,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        try caller.require(.editJob)
        return try await editor.update(putting(name, spec, .absent, as: caller), as: caller, intent)
    }

    /// Replaces the spec of the job `name`, or creates the job if `expectation` allows that.
    ///
    /// A paused job stays paused. A new schedule applies from now on; earlier times that have not
    /// been handled yet still follow the old one.
    ///
    /// - Throws: As ``add(_:_:as:_:)``, or if the job does not meet `expectation`.
    /// - Complexity: As ``add(_:_:as:_:)``, and up to ten times that under concurrent edits,
    ///   unless a version is expected.
    package func replace(
        _ name: String,
        with spec: Value,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        try caller.require(.editJob)
        let update = putting(name, spec, expectation, as: caller)
        return try await editor.update(update, as: caller, intent)
    }

    /// Applies a merge patch to a job's spec, in which `null` removes a field (RFC 7396).
    ///
    /// - Throws: As ``replace(_:with:expecting:as:_:)``, or if the job does not exist or cannot
    ///   be decoded.
    /// - Complexity: As ``replace(_:with:expecting:as:_:)``.
    package func patchJob(
        _ name: String,
        with patch: Value,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        let update = try patching(name, with: patch, expectation, as: caller)
        return try await editor.update(update, as: caller, intent)
    }

    func patching(
        _ name: String,
        with patch: Value,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) throws -> ObjectUpdate {
        try caller.require(.editJob)
        return editor.updating(caller.job(name), expectation) { record, moment in
            let job = try Editor.decode(record)
            let expecting = try expectation.edit(of: record.key, on: record)
            let merged = MergePatch.apply(patch, to: job.spec)
            let spec = try await editor.spec(merged, replacing: record, tenant: caller.tenant)
            let edited = job.edited(with: spec, at: moment)
            return ObjectUpdate.Plan(
                edit: Editor.put(edited, over: record, expecting: expecting),
                diff: SpecDiff.lines(
                    from: JobDocument.encodeSpec(job.spec),
                    to: JobDocument.encodeSpec(spec)
                ),
                warnings: try await editor.notes(onSaving: spec, over: record)
            )
        }
    }

    /// Deletes a job; runs in progress continue, and those that wait for a node do not start.
    ///
    /// - Returns: The job's tombstone.
    /// - Throws: If the job does not exist, or does not meet `expectation`.
    /// - Complexity: One read of the store and one commit.
    package func remove(
        _ name: String,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        try caller.require(.editJob)
        let update = editor.deleting(caller.job(name), expectation)
        return try await editor.update(update, as: caller, intent).record
    }

    /// Creates or replaces a job; if `value` restores a `former` version, no defaults are added.
    func putting(
        _ name: String,
        _ value: Value,
        restoring former: JobVersionView? = nil,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) -> ObjectUpdate {
        let key = caller.job(name)
        return ObjectUpdate(key: key, expectation: expectation) { present, moment in
            if present == nil { try ObjectName.check(name) }
            let expecting = try expectation.edit(of: key, on: present) ?? .unchanged(present)
            let isRestored = former != nil
            let value =
                isRestored
                ? JobDocument.keepingTimes(of: value)
                : try await editor.tenant(key.tenant).completing(value, replacing: present)
            let spec = try await editor.spec(value, replacing: present, tenant: key.tenant)
            // An edit of a certain version needs the job to exist; this throws otherwise.
            if case .version = expecting { _ = try await editor.record(key) }
            var pause = former?.pause.map(Pause.init(lenient:))  // Only for a job built as new.
            pause?.since = moment
            let isPauseOver = (pause?.until ?? .endOfTime) <= moment
            // If the job must be absent but exists, it is built as new, and the store decides.
            var job =
                if let present, expecting != .absent {
                    Editor.job(present, replacedBy: spec, at: moment)
                } else {
                    Job(spec: spec, pause: isPauseOver ? nil : pause)
                }
            if present == nil { job.applySet = former?.head.applySet }
            return ObjectUpdate.Plan(
                edit: Editor.put(job, as: key, expecting: expecting),
                warnings: try await editor.notes(
                    onSaving: spec,
                    over: present,
                    isRestored: isRestored
                )
            )
        }
    }
}
