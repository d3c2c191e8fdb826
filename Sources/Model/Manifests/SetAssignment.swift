// Apply sets, which let several sources of manifests share a tenant.

package import Fields
package import Vocabulary

/// How one `rota apply` assigns objects to sets, the named groups that are pruned together.
///
/// An object is in at most one set. The set's name is stored in the object's body, so it is
/// committed, backed up and deleted with the object.
package struct SetAssignment: Equatable, Sendable {
    /// The set being applied; with `nil`, objects keep their sets unless ``takesOver`` is set.
    package var applySet: String?
    /// Whether objects may be moved out of their current sets.
    package var takesOver = false

    package init(_ applySet: String? = nil, takesOver: Bool = false) {
        self.applySet = applySet
        self.takesOver = takesOver
    }

    /// Returns the set that the manifest's object will be in, given its current set `present`.
    ///
    /// - Throws: If the manifest at `pointer` names another set, or the object is in another.
    package func set(
        of manifest: Manifest,
        in present: String?,
        at pointer: String
    ) throws(Problem) -> String? {
        if let own = manifest.applySet, let applySet, own != applySet {
            let reason = Problems.manifests.otherSetNamed(own, applySet)
            throw .invalid(reason, at: "\(pointer)/\(Manifest.Key.set.rawValue)")
        }
        let wanted = manifest.applySet ?? applySet
        guard !takesOver else { return wanted }
        if let wanted, let present, wanted != present {
            let reason = Problems.manifests.inOtherSet(present, wanted)
            throw .invalid(reason, at: "\(pointer)/\(Manifest.Key.name.rawValue)")
        }
        return wanted ?? present
    }

    /// Whether pruning may delete an object that is in the set `present`.
    package func prunes(objectIn present: String?) -> Bool { present == applySet }
}

extension Format<String> {
    /// The format of a set's name, which follows the rule for object names.
    package static var applySet: Self {
        text(bytes: ObjectKey.nameBytes)
            .expecting("a-z, 0-9, and . _ / - after the first letter", where: ObjectKey.isValid)
    }
}

extension Field {
    /// The field of a stored body that names its set.
    static func applySet(_ path: Path<String?>) -> Self {
        Self(
            Manifest.Key.set.rawValue,
            path,
            .applySet,
            help: "The set that the object belongs to."
        )
    }
}
