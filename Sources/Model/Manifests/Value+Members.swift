// The check for unknown members in a mapping, and the removal of a member.

package import Vocabulary

extension Value {
    /// Throws if this mapping, located at `pointer`, has members that are not in `known`.
    package func rejectUnknownMembers(_ known: [String], at pointer: String = "#") throws(Problem) {
        let unknown = (object ?? [:]).keys.filter { !known.contains($0) }.sorted()
            .prefix(Problem.errorLimit + 1)  // One extra shows that there are more errors.
        guard !unknown.isEmpty else { return }
        let errors = unknown.map { name in
            let reason = Problems.manifests.noSuchField(name.nearest(among: known))
            return FieldError(pointer: "\(pointer)/\(name.pointerEscaped)", reason)
        }
        throw Problems.manifests.noSuchFields(Array(unknown), known).with(errors: errors)
    }

    /// Returns this mapping without the member `name`; any other value is unchanged.
    func removingMember(_ name: String) -> Value {
        object.map { .object($0.filter { $0.key != name }) } ?? self
    }
}
