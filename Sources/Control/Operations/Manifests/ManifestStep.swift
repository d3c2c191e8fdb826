// What one manifest comes to.

internal import LockLease
package import Manifests
internal import Vocabulary

/// One object that manifests are about, and what becomes of it.
package struct ManifestStep: Equatable, Sendable {
    package let subject: Manifest.Subject
    package let name: String
    package let action: Manifest.Action
    /// Field by field, for people.
    package let diff: [String]
    /// What it may say, and probably should not.
    package let warnings: [String]
    let edit: ObjectEdit?

    init(
        _ kind: ManifestKind,
        _ name: String,
        _ action: Manifest.Action,
        diff: [String] = [],
        warnings: [String] = [],
        edit: ObjectEdit?
    ) {
        subject = .object(kind)
        self.name = name
        self.action = action
        self.diff = diff
        self.warnings = warnings
        self.edit = edit
    }

    /// The step of a tenant's settings, which are no object of the list.
    init(tenant: String, _ action: Manifest.Action, diff: [String], warning: String?) {
        subject = .tenant
        name = tenant
        self.action = action
        self.diff = diff
        warnings = warning.map { [$0] } ?? []
        edit = nil
    }

    var title: String { "\(subject.word)/\(name)" }
}
