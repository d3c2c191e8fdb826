// What one manifest comes to.

internal import LockLease
package import Vocabulary

/// One object that manifests are about, and what becomes of it.
package struct ManifestStep: Equatable, Sendable {
    package enum Action: String, Sendable {
        case create
        case update
        case unchanged
        /// No manifest names it.
        case delete
    }

    package let kind: ObjectKind
    package let name: String
    package let action: Action
    /// Field by field, for people.
    package let diff: [String]
    /// What it may say, and probably should not.
    package let warnings: [String]
    let edit: ObjectEdit?

    init(
        _ key: ObjectKey,
        _ action: Action,
        diff: [String] = [],
        warnings: [String] = [],
        edit: ObjectEdit?
    ) {
        kind = key.kind
        name = key.name
        self.action = action
        self.diff = diff
        self.warnings = warnings
        self.edit = edit
    }

    var title: String { "\(kind.rawValue)/\(name)" }
}
