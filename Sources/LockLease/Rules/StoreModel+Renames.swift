// Renaming a job while keeping its uid.

internal import Sealing
package import Vocabulary

extension ObjectEdit {
    /// The job's key before a rename; `nil` for any other edit.
    package var formerKey: ObjectKey? {
        guard case .renaming(let name, _) = expecting else { return nil }
        return ObjectKey(tenant: key.tenant, kind: key.kind, name: name)
    }

    /// The object's key before the edit.
    package var sourceKey: ObjectKey { formerKey ?? key }

    /// All keys that the edit reads or writes.
    package var keys: [ObjectKey] { formerKey.map { [key, $0] } ?? [key] }
}

extension ObjectRecord {
    /// Whether this record is a tombstone left by a rename; no object was created under its uid.
    package var isLeftByRename: Bool { isDeleted && createdAt == .epoch }

    /// Whether this record is the tombstone left by renaming `job`.
    package func isLeft(byRenaming job: Self) -> Bool { uid == job.tombstoneUID(at: revision) }

    fileprivate func tombstoneUID(at revision: Revision) -> UID {
        UID(Hashing.digest(Array("\(uid) \(revision)".utf8)).description)
    }
}

extension CommitInfo {
    /// Returns the record after `edit`; for a rename, `source` is the record under the old key.
    ///
    /// A renamed job's version is greater than every version that either name has had.
    package func apply(
        _ edit: ObjectEdit,
        to current: ObjectRecord?,
        renaming source: ObjectRecord?
    ) throws(StoreError) -> ObjectRecord {
        guard case .renaming(_, let version) = edit.expecting, edit.key.kind == .job else {
            return try apply(edit, to: current)
        }
        func part(_ key: ObjectKey, _ expecting: EditExpectation) -> ObjectEdit {
            ObjectEdit(key: key, expecting: expecting, uid: edit.uid, change: edit.change)
        }
        var record = try apply(part(edit.sourceKey, .version(version)), to: source)
        let asNewJob = try apply(part(edit.key, .absent), to: current)
        record.key = edit.key
        record.version = max(record.version, asNewJob.version)
        return record
    }

    /// Returns the tombstone for the old name of `job`.
    ///
    /// It has its own uid, so that no reader treats the job as deleted, whichever of the two
    /// records arrives first.
    func tombstone(for job: ObjectRecord) -> ObjectRecord {
        ObjectRecord(
            key: job.key,
            uid: job.tombstoneUID(at: revision),
            version: Version(job.version.rawValue + 1),
            revision: revision,
            isDeleted: true,
            body: [],
            digest: Hashing.digest([UInt8]()),
            createdAt: .epoch,
            updatedAt: at,
            author: author
        )
    }
}

extension StoreModel {
    /// Keeps the fencing tokens of both names increasing across a rename.
    ///
    /// The old name's `tombstone` keeps the token of `job`. If a deleted job (`namesake`) had the
    /// new name, `job` continues from the higher of their two tokens.
    mutating func handOverFences(
        of job: UID,
        to tombstone: ObjectRecord,
        from namesake: ObjectRecord?
    ) {
        guard var left = jobs[job]?.cursor else { return }  // `left` becomes the old name's cursor.
        left.uid = tombstone.uid
        left.revision = tombstone.revision
        left.policy.flow = nil
        left.open = 0
        left.deletedAt = tombstone.updatedAt
        jobs[left.uid] = Job(cursor: left)
        let theirs = namesake.flatMap { jobs[$0.uid]?.cursor.fence }
        let fence = max(left.fence, counters.minimumFence, theirs ?? left.fence)
        jobs[job]?.cursor.fence = fence
    }
}
