// Preconditions for optimistic concurrency control.

package import LockLease
package import Vocabulary

/// A caller's precondition on the object that it wants to change.
package enum ObjectExpectation: Equatable, Sendable {
    /// No precondition; the change is applied on top of any concurrent changes.
    case anything
    /// The object must not exist.
    case absent
    /// The object must exist; the change is applied on top of any concurrent changes.
    case present
    /// The object must be at one of these versions, of which there is at least one.
    case versions([Version])

    /// Whether the precondition requires a specific state of the object.
    var requiresExactState: Bool { self != .anything && self != .present }

    /// The precondition for a commit, given the `present` record; `nil` if the caller set none.
    ///
    /// An outdated version is left for the store to refuse, since the store can recognize a retry
    /// of a change that it has already made.
    ///
    /// - Throws: ``Problem/lacking(_:)`` if the object must exist and does not.
    package func edit(of key: ObjectKey, on present: ObjectRecord?) throws -> EditExpectation? {
        switch self {
        case .anything: return nil
        case .absent: return .absent
        case .present:
            guard let present else { throw Problem.lacking(key) }
            return .version(present.version)
        case .versions(let versions):
            let isPresent = present.map { versions.contains($0.version) } ?? false
            return (isPresent ? present?.version : versions.first).map { .version($0) }
        }
    }

    /// The edit that deletes `record`; `.present` and `.anything` accept any version.
    func deletion(of record: ObjectRecord) throws -> ObjectEdit {
        let version = try edit(of: record.key, on: record)
        return Editor.delete(record, expecting: requiresExactState ? version ?? .any : .any)
    }

    /// Checks the version at once, for actions that don't write `present`, such as starting a run.
    package func check(_ present: ObjectRecord) throws {
        guard case .versions(let versions) = self, !versions.contains(present.version),
            let version = versions.first
        else { return }
        let expected = EditExpectation.version(version)
        let conflict = EditConflict(key: present.key, expected: expected, current: present)
        throw Problem(StoreError.conflict(conflict))
    }
}

extension Problem {
    /// The error for a change to an object that must exist and does not.
    package static func lacking(_ key: ObjectKey) -> Self {
        Problems.edits.objectGone(key.kind.rawValue, key.name)
    }
}
