// A job moves to another name and keeps its uid.

internal import Sealing
package import Vocabulary

extension ObjectEdit {
    /// The key that it moves a job away from; `nil` unless it renames.
    package var formerKey: ObjectKey? {
        guard case .renaming(let name, _) = expecting else { return nil }
        return ObjectKey(tenant: key.tenant, kind: key.kind, name: name)
    }

    /// Where the object is before the edit.
    package var sourceKey: ObjectKey { formerKey ?? key }

    /// All keys that it reads and writes.
    package var keys: [ObjectKey] { formerKey.map { [key, $0] } ?? [key] }
}

extension ObjectRecord {
    /// Whether it is the tombstone that a rename has left; no object was created under its uid.
    package var isLeftByRename: Bool { isDeleted && createdAt == .epoch }

    /// Whether it is the tombstone that a rename of `job` has left.
    package func isLeft(byRenaming job: Self) -> Bool { uid == job.tombstoneUID(at: revision) }

    fileprivate func tombstoneUID(at revision: Revision) -> UID {
        UID(Hashing.digest(Array("\(uid) \(revision)".utf8)).description)
    }
}

extension EditStamp {
    /// The state after `edit`, which may rename; `source` is what its former key has.
    ///
    /// The version of a renamed job exceeds all that either name has had.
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
        record.key = edit.key
        record.version = max(
            record.version,
            try apply(part(edit.key, .absent), to: current).version
        )
        return record
    }

    /// What stays under the old name of `job`.
    ///
    /// It has a uid of its own, so that no reader takes the job for deleted, in whichever order
    /// the two records arrive.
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
    /// Keeps the fences of both names rising: the old name remembers that of `job`, and `job` goes
    /// on from that of the deleted `namesake` whose name it takes.
    mutating func handOverFences(
        of job: UID,
        to tombstone: ObjectRecord,
        from namesake: ObjectRecord?
    ) {
        guard var left = jobs[job]?.cursor else { return }
        left.uid = tombstone.uid
        left.revision = tombstone.revision
        left.gate.flow = nil
        left.open = 0
        left.deletedAt = tombstone.updatedAt
        jobs[left.uid] = Job(cursor: left)
        let theirs = namesake.flatMap { jobs[$0.uid]?.cursor.fence }
        let fence = max(left.fence, counters.fenceFloor, theirs ?? left.fence)
        jobs[job]?.cursor.fence = fence
    }
}
