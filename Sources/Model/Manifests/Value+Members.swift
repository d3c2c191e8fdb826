// The check for unknown members in a mapping.

package import Vocabulary

extension Value {
    /// Throws if this mapping, located at `pointer`, has members that are not in `known`.
    package func rejectUnknownMembers(_ known: [String], at pointer: String = "#") throws(Problem) {
        let unknown = (object ?? [:]).keys.filter { !known.contains($0) }.sorted()
            .prefix(Problem.faultLimit + 1)
        guard !unknown.isEmpty else { return }
        let errors = unknown.map { name in
            Problem.Fault(
                pointer: "\(pointer)/\(name.pointerEscaped)",
                Refusals.manifests.noSuchField(name.nearest(among: known))
            )
        }
        throw Refusals.manifests.noSuchFields(Array(unknown), known).with(faults: errors)
    }
}
