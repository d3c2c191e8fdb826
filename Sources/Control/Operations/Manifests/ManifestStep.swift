// The change that `rota apply` plans for one manifest, a document that describes one object.

package import API
internal import LockLease
package import Manifests
package import Vocabulary

/// One object of an apply, and the change made to it.
package struct ManifestStep: Equatable, Sendable {
    package let subject: Manifest.Subject
    package let name: String
    package private(set) var action: Manifest.Action
    /// A readable diff, field by field.
    package private(set) var diff: [String] = []
    /// Warnings about settings that are valid but probably unintended.
    package internal(set) var warnings: [Reason]
    /// The schedule preview, for a job that changes and has a schedule.
    package internal(set) var preview: ScheduleView?
    /// The jobs that a changed policy selects, unless it is for all.
    package internal(set) var selection: SelectionView?
    /// The write to commit; `nil` for an unchanged object and for tenant settings.
    var edit: ObjectEdit?

    init(_ kind: ManifestKind, _ name: String, _ action: Manifest.Action, warnings: [Reason] = []) {
        subject = .object(kind)
        self.name = name
        self.action = action
        self.warnings = warnings
    }

    /// Creates the step that updates the spec `old`, or creates the object if that is `nil`.
    init(_ kind: ManifestKind, _ edit: ObjectEdit, from old: Value?, to: @autoclosure () -> Value) {
        self.init(kind, edit.key.name, old == nil ? .create : .update)
        self.edit = edit
        if let old { diff = SpecDiff.lines(from: old, to: to()) }
    }

    /// Creates the step for a tenant's settings, which are not an object in the job list.
    init(tenant: String, _ action: Manifest.Action, diff: [String], warning: Reason?) {
        subject = .tenant
        name = tenant
        self.action = action
        self.diff = diff
        warnings = warning.map { [$0] } ?? []
    }

    var title: String { "\(subject.kindName)/\(name)" }

    /// Adds a change that the specs do not show to the diff; a new object has no diff.
    mutating func noteUpdate(_ line: String) { if action == .update { diff.append(line) } }

    /// Assigns the object to its apply set: the objects that one source applies and prunes.
    mutating func assignSet(
        _ manifest: Manifest,
        by marking: SetAssignment,
        replacing present: ObjectRecord?,
        at pointer: String
    ) throws {
        let old = (present?.body).flatMap(ObjectDocument.applySet)
        let new = try marking.set(of: manifest, in: old, at: pointer)
        guard old != nil || new != nil else { return }
        // A set's manifest for a secret usually has no value, and so will not undo this change.
        let staysAnyway = subject == .object(.secret) && diff == [SpecDiff.encryptedValueChanged]
        let isManual = (manifest.applySet ?? marking.applySet) == nil
        if let old, old == new, isManual, edit != nil, !staysAnyway {
            warnings.append(Reasons.warnings.setMayUndo(old))
        }
        if let present, old != new {
            action = .update
            diff.append("set: \(old ?? "(none)") → \(new ?? "(none)")")
            edit = edit ?? ObjectEdit(keeping: present)
        }
        edit = edit?.mappingBody { ObjectDocument.body($0, in: new) }
    }

    /// Makes the step also rename `job` to `key`, which may be the only change.
    mutating func rename(_ job: ObjectRecord, to key: ObjectKey) throws {
        // The jobs that run after this one need the new name, and only decoding it finds them.
        _ = try Editor.decode(job)
        action = .update
        diff = SpecDiff.lines(fromName: job.key.name, to: key.name) + diff
        edit = ObjectEdit(
            key: key,
            expecting: .renaming(from: job.key.name, job.version),
            uid: job.uid,
            change: (edit ?? ObjectEdit(keeping: job)).change
        )
    }
}

extension ObjectEdit {
    /// The edit that writes `record` once more.
    fileprivate init(keeping record: ObjectRecord) {
        let policy = record.salvagedJob.map { ClaimPolicy($0) }
        let change = Change.put(body: record.body, policy: policy)
        self.init(key: record.key, expecting: .unchanged(record), uid: record.uid, change: change)
    }
}
