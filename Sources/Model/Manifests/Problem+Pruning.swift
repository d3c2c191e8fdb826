// The pruning refusals shared by masters and the validation of manifest files.

package import Vocabulary

extension Problem {
    /// The refusal to delete a whole set, which guards against applying an empty folder by mistake.
    package static func empties(_ applySet: String) -> Self {
        Refusals.manifests.wouldEmptySet(applySet).at("#/items", Refusals.manifests.noManifest())
    }

    /// Returns the refusals for pruning the kinds `pruned`, given the manifests' `subjects`.
    package static func refusals(
        toPrune pruned: Set<ManifestKind>,
        beside subjects: Set<Manifest.Subject>,
        _ marking: Marking
    ) -> [Self] {
        let kinds = ManifestKind.allCases.filter(pruned.contains)
        guard let applySet = marking.applySet else {
            return kinds.filter { !subjects.contains(.object($0)) }.map(namesNo)
        }
        return kinds.isEmpty || subjects.contains { $0 != .tenant } ? [] : [empties(applySet)]
    }

    /// The refusal to prune a kind that no manifest names, which would delete all its objects.
    package static func namesNo(_ kind: ManifestKind) -> Self {
        let word = kind.rawValue
        return Refusals.manifests.wouldPruneAll(word, kind.plural).at(
            "#/items",
            Refusals.manifests.noManifestOfKind(word)
        )
    }
}
