// The editor's reads and writes for renaming a job.

internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Finds the stored object that `manifest` changes, under its name or else its former name.
    ///
    /// There is a warning if the manifest reuses a name that a rename has freed, or if it asks for
    /// a rename and both names exist, or neither does.
    func target(
        of manifest: Manifest,
        _ key: ObjectKey,
        at pointer: String
    ) async throws -> (record: ObjectRecord?, warning: Reason?) {
        let stored = try await recordOrTombstone(key)
        let present = stored.flatMap { $0.isDeleted ? nil : $0 }
        guard let name = manifest.formerName else {
            let isStale = stored?.isLeftByRename == true
            return (present, isStale ? Problems.renames.oldNameReused(key.name) : nil)
        }
        let former = try await current(ObjectKey(tenant: key.tenant, kind: .job, name: name))
        if let present {
            return (present, former == nil ? nil : Problems.renames.bothExist(name, key.name))
        }
        try ObjectName.check(key.name, at: "\(pointer)/name")
        return (former, former == nil ? Problems.renames.nothingToRename(name) : nil)
    }

    /// The writes that rename upstream jobs in the stored progress of the jobs that wait for them.
    ///
    /// `steps` has the edits of one commit, each with the record that it replaces.
    func stepWrites(for steps: [Replacement]) async throws -> [LedgerWrite] {
        let renames = JobRenames(in: steps.map(\.edit))
        guard !renames.newNames.isEmpty else { return [] }
        var writes: [LedgerWrite] = []
        for case (let edit, let former?) in steps where edit.body != nil {
            guard former.jobSpec?.flow.after.keys.contains(where: { renames[$0] != $0 }) == true
            else { continue }
            writes += try await store.stepWrites(of: former.uid, after: renames)
        }
        return writes
    }

    /// The edit that puts the new names into `after` and the templates of a downstream job.
    func step(adapting follower: ObjectRecord, to renames: JobRenames) throws -> ManifestStep {
        var job = try Self.decode(follower)
        let old = job.spec
        job.spec.flow.after = renames.rekeyed(old.flow.after)
        let document = renames.rewritingTemplates(in: JobDocument.encodeSpec(job.spec), of: old)
        do { job.spec = try JobDocument.decodeSpec(document, zones: zones) } catch {
            throw Problems.renames.followerInvalid(follower.key.name, Problem(error).reason)
        }
        let edit = Self.put(job, over: follower)
        var step = ManifestStep(.job, edit, from: JobDocument.encodeSpec(old), to: document)
        if let set = job.applySet {
            step.warnings = [Problems.renames.followerInSet(follower.key.name, set)]
        }
        return step
    }
}

extension JobRenames {
    init(in edits: [ObjectEdit]) {
        let pairs = edits.compactMap { edit in edit.formerKey.map { ($0.name, edit.key.name) } }
        self.init(Dictionary(pairs) { $1 })
    }
}

extension SpecDiff {
    /// The diff line for a rename, or nothing if the name is unchanged.
    static func lines(fromName old: String?, to new: String) -> [String] {
        guard let old, old != new else { return [] }
        return ["\(Manifest.Key.name.rawValue): \(old) → \(new)"]
    }
}
