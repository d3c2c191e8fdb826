// Applies an edit to an object and to its cursor row, which holds a job's scheduling state.

internal import Sealing
package import Vocabulary

/// The revision, time and author shared by all edits of one commit.
package struct CommitInfo {
    let revision: Revision
    let at: Instant
    let author: String

    package init(revision: Revision, at: Instant, author: String) {
        self.revision = revision
        self.at = at
        self.author = author
    }

    /// Returns the object's record after `edit`.
    ///
    /// A re-created object gets a new uid, and its version keeps counting so that no reader
    /// mistakes it for the old one. Deleting a missing object is a conflict.
    package func apply(
        _ edit: ObjectEdit,
        to current: ObjectRecord?
    ) throws(StoreError) -> ObjectRecord {
        if let origin = edit.origin { return try origin.record(in: revision, replacing: current) }
        let existing = current?.isDeleted == false ? current : nil
        let isExpected =
            switch edit.expecting {
            case .absent: existing == nil
            case .version(let version): existing?.version == version
            case .any: true
            case .renaming: false  // The rename of a job is split into other edits first.
            }
        let body: [UInt8]? = if case .put(let body, _) = edit.change { body } else { nil }
        guard isExpected, existing != nil || body != nil else {
            throw .conflict(
                EditConflict(key: edit.key, expected: edit.expecting, current: existing)
            )
        }
        return ObjectRecord(
            key: edit.key,
            uid: existing?.uid ?? edit.uid,
            version: Version((current?.version.rawValue ?? 0) + 1),
            revision: revision,
            isDeleted: body == nil,
            body: body ?? [],
            digest: Hashing.digest(body ?? []),
            // If a reopening moves the cursor before the creation time, that time moves too.
            createdAt: min(existing?.createdAt ?? at, edit.reopening?.start ?? .endOfTime),
            updatedAt: at,
            author: author
        )
    }
}

extension StoreModel {
    /// Returns a job's cursor row after an edit.
    ///
    /// A new job's cursor starts at its commit time, since nothing was due before. Its fencing
    /// tokens continue from the previous job of that name. Returns `nil` if the job being deleted
    /// has no row, which never happens in a consistent store.
    func cursor(
        after edit: ObjectEdit,
        _ record: ObjectRecord,
        replacing before: JobCursor?
    ) -> JobCursor? {
        switch edit.change {
        case .delete:
            guard var cursor = before else { return nil }
            cursor.revision = record.revision
            cursor.deletedAt = record.updatedAt
            return cursor
        case .put(body: _, let policy):
            guard let policy else {
                preconditionFailure(
                    "job \(edit.key) was stored without its claim settings (ClaimPolicy)"
                )
            }
            let existing = before?.uid == record.uid ? before : nil
            let minimumFence = counters.minimumFence
            return JobCursor(
                uid: record.uid,
                name: record.key,
                revision: record.revision,
                policy: policy,
                digest: record.digest,
                at: existing?.at ?? record.createdAt,
                fence: existing?.fence ?? max(minimumFence, before?.fence ?? minimumFence),
                open: existing?.open ?? 0
            )
        }
    }
}
