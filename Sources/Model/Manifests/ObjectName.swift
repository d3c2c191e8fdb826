// Names that new objects may have; those there are keep theirs.

package import Vocabulary

/// The rule for the names of new objects.
package enum ObjectName {
    /// `pointer`: Where the name stands in what was handed in.
    package static func check(_ name: String, at pointer: String = "#/name") throws(Problem) {
        guard !ObjectKey.isValid(name: name) else { return }
        throw Problem(
            .fieldInvalid,
            "\"\(String(name.prefix(140)).plain)\" cannot be a name.",
            hint: """
                Write a-z, 0-9, and . _ / - after the first letter; at most 127 characters; \
                between slashes something else than one or two dots
                """,
            faults: [
                .init(pointer: pointer, detail: "not of the form [a-z0-9][a-z0-9._/-]*, or with ..")
            ]
        )
    }
}
