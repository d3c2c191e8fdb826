// What masters and the check of files both refuse to prune.

package import Vocabulary

extension Problem {
    /// The refusal to delete every object of a kind, for want of one that stays.
    package static func namesNo(_ kind: ManifestKind) -> Self {
        let word = kind.rawValue
        return Self(
            .fieldInvalid,
            "No manifest names a \(word), so that every \(word) would be deleted.",
            hint: "Name the \(kind.plural) that stay; to delete all the same: rota \(word) rm",
            faults: [.init(pointer: "#/items", detail: "no manifest of a \(word)")]
        )
    }
}
