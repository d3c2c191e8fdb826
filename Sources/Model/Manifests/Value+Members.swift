// The check for unknown members in a mapping.

package import Vocabulary

extension Value {
    /// Throws if this mapping, located at `pointer`, has members that are not in `known`.
    package func rejectUnknownMembers(_ known: [String], at pointer: String = "#") throws(Problem) {
        let unknown = (object ?? [:]).keys.filter { !known.contains($0) }.sorted()
            .prefix(Problem.errorLimit + 1)
        guard !unknown.isEmpty else { return }
        let errors = unknown.map { name in
            Problem.Fault(
                pointer: "\(pointer)/\(name.pointerEscaped)",
                Problems.manifests.noSuchField(name.nearest(among: known))
            )
        }
        throw Problems.manifests.noSuchFields(Array(unknown), known).with(errors: errors)
    }
}
