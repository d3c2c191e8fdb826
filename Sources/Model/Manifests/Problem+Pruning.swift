// The refusals that keep `rota apply --prune` from deleting every object of a kind or set.
//
// Pruning deletes objects that have no manifest. A set is a named group that is applied together.

package import Vocabulary

extension Problem {
    /// The refusal to delete a whole set, which guards against applying an empty folder by mistake.
    package static func wouldEmptySet(_ applySet: String) -> Self {
        Problems.manifests.wouldEmptySet(applySet).at("#/items", Problems.manifests.noManifest())
    }

    /// Returns a refusal for each kind in `pruned`, or for the applied set, that would be emptied
    /// because the manifests, which define `subjects`, have no object for it.
    package static func problems(
        toPrune pruned: Set<ManifestKind>,
        beside subjects: Set<Manifest.Subject>,
        _ assignment: SetAssignment
    ) -> [Self] {
        let kinds = ManifestKind.allCases.filter(pruned.contains)
        guard let applySet = assignment.applySet else {
            return kinds.filter { !subjects.contains(.object($0)) }.map(wouldPruneAll)
        }
        return kinds.isEmpty || subjects.contains { $0 != .tenant } ? [] : [wouldEmptySet(applySet)]
    }

    /// The refusal to prune a kind that no manifest names, which would delete all its objects.
    package static func wouldPruneAll(_ kind: ManifestKind) -> Self {
        let word = kind.rawValue
        return Problems.manifests.wouldPruneAll(word, kind.plural).at(
            "#/items",
            Problems.manifests.noManifestOfKind(word)
        )
    }
}
