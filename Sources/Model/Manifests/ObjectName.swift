package import Vocabulary

/// The rule for the names of new objects; existing objects keep theirs.
package enum ObjectName {
    /// How much of a name a refusal quotes: enough to show that it is too long.
    private static let shownLength = 140

    /// Throws if `name` is invalid; `pointer` is the name's location in the submitted document.
    package static func check(_ name: String, at pointer: String = "#/name") throws(Problem) {
        guard !ObjectKey.isValid(name: name) else { return }
        let shown = String(name.prefix(shownLength)).sanitized
        throw Problems.manifests.nameInvalid(shown).at(pointer, Problems.manifests.nameMalformed())
    }
}
