// The refusals that keep `rota apply --prune` from deleting every object of a kind or set.

package import Vocabulary

extension Problem {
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
        guard !kinds.isEmpty, subjects.allSatisfy({ $0 == .tenant }) else { return [] }
        // No manifest defines an object, so probably an empty folder was applied by mistake.
        let refusal = Problems.manifests.wouldEmptySet(applySet)
        return [refusal.at("#/items", Problems.manifests.noManifest())]
    }

    /// The refusal to prune a kind that no manifest names, which would delete all its objects.
    package static func wouldPruneAll(_ kind: ManifestKind) -> Self {
        let word = kind.rawValue
        return Problems.manifests.wouldPruneAll(word, kind.plural)
            .at("#/items", Problems.manifests.noManifestOfKind(word))
    }
}
