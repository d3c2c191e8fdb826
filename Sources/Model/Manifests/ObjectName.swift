// Name validation for new objects; existing objects keep their names.

package import Vocabulary

/// The rule for the names of new objects.
package enum ObjectName {
    /// Throws if `name` is invalid; `pointer` is the name's location in the submitted document.
    package static func check(_ name: String, at pointer: String = "#/name") throws(Problem) {
        guard !ObjectKey.isValid(name: name) else { return }
        throw Problems.manifests.nameInvalid(String(name.prefix(140)).sanitized).at(
            pointer,
            Problems.manifests.nameMalformed()
        )
    }
}
