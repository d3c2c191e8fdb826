// An object of the list on its way from one store to another.

package import Vocabulary

/// An object as a backup holds it.
package struct SavedObject: Equatable, Sendable {
    package let record: ObjectRecord
    /// Of a job: every instant up to here had its verdict.
    package let cursor: Instant

    package init(_ record: ObjectRecord, cursor: Instant) {
        self.record = record
        self.cursor = cursor
    }

    /// The edit that restores the object with its uid, version, times and author.
    ///
    /// It conflicts with any object of its name, a deleted one too. The same commit skips a job's
    /// instants from ``cursor`` until now with the reason `history`, and raises its fence. A job
    /// without a `gate` starts nothing until somebody edits it.
    package func edit(from backup: BackupMark, gate: JobGate?) -> ObjectEdit {
        let gate = record.key.kind == .job && !record.isDeleted ? gate ?? .closed : nil
        var edit = ObjectEdit(
            key: record.key,
            expecting: .absent,
            uid: record.uid,
            change: record.isDeleted ? .delete : .put(body: record.body, gate: gate)
        )
        edit.origin = ObjectOrigin(saved: self, gate: gate, backup: backup)
        return edit
    }
}

extension ObjectKind {
    /// Whether backups hold such objects: all but those that belong to one cluster and its hosts.
    package var isBackedUp: Bool { self != .member && self != .keyring }
}

extension Trigger {
    /// What a backup holds in its place: the old cluster may still start it, so no other does.
    ///
    /// `nil` unless it is an instant of the schedule or of a chain, which needs a verdict.
    package var savedSkip: RunEvent? {
        cause.isOfSchedule || cause == .after
            ? .skipped(key.job, name, .single(key.instant, because: .history)) : nil
    }
}
