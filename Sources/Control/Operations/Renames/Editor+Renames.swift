// What the editor reads and writes when a job gets another name.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// The stored object that `manifest` is about, and a warning if a name of it may be stale.
    func target(
        of manifest: Manifest,
        _ key: ObjectKey,
        at pointer: String
    ) async throws(Problem) -> (record: ObjectRecord?, warning: Reason?) {
        let stored = try await recordOrTombstone(key)
        let present = stored.flatMap { $0.isDeleted ? nil : $0 }
        guard let name = manifest.formerName else {
            let isStale = stored?.isLeftByRename == true
            return (present, isStale ? Refusals.renames.oldNameReused(key.name) : nil)
        }
        let former = try await current(ObjectKey(tenant: key.tenant, kind: .job, name: name))
        if let present {
            return (present, former == nil ? nil : Refusals.renames.bothExist(name, key.name))
        }
        try ObjectName.check(key.name, at: "\(pointer)/name")
        return (former, former == nil ? Refusals.renames.nothingToRename(name) : nil)
    }

    /// The writes that carry what followers know of a renamed job over to its new name.
    func stepWrites(for steps: [Replacement]) async throws(Problem) -> [LedgerWrite] {
        let renames = JobRenames(in: steps.map(\.0))
        guard !renames.newNames.isEmpty else { return [] }
        var writes: [LedgerWrite] = []
        for case (let edit, let former?) in steps where edit.body != nil {
            guard former.jobSpec?.flow.after.keys.contains(where: { renames[$0] != $0 }) == true
            else { continue }
            do throws(StoreError) {
                writes += try await store.stepWrites(of: former.uid, after: renames)
            } catch { throw Problem(error) }
        }
        return writes
    }

    /// The step that has the job `follower` use the new names in `after` and in its templates.
    func step(
        adapting follower: ObjectRecord,
        to renames: JobRenames
    ) throws(Problem) -> ManifestStep {
        var job = try Self.decode(follower)
        let old = job.spec
        job.spec.flow.after = renames.rekeyed(old.flow.after)
        let document = renames.rewritingTemplates(in: JobDocument.encodeSpec(job.spec), of: old)
        do { job.spec = try JobDocument.decodeSpec(document, zones: zones) } catch {
            throw Refusals.renames.followerInvalid(follower.key.name, Problem(error).reason)
        }
        return ManifestStep(
            .job,
            follower.key.name,
            .update,
            diff: SpecDiff.lines(from: JobDocument.encodeSpec(old), to: document),
            warnings: job.applySet.map { [Refusals.renames.followerInSet(follower.key.name, $0)] }
                ?? [],
            edit: Self.put(job, as: follower.key, expecting: .version(follower.version))
        )
    }
}

extension JobRenames {
    init(in edits: [ObjectEdit]) {
        self.init(
            edits.reduce(into: [:]) { names, edit in
                if let former = edit.formerKey { names[former.name] = edit.key.name }
            }
        )
    }
}

extension SpecDiff {
    /// The line of a rename, if there is one.
    static func lines(fromName old: String?, to new: String) -> [String] {
        guard let old, old != new else { return [] }
        return ["\(Manifest.Key.name.rawValue): \(old) → \(new)"]
    }
}
