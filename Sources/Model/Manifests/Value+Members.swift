// Which members a mapping may have.

package import Vocabulary

extension Value {
    /// Refuses a mapping that has other members than `known`; `pointer` is where it stands.
    package func demandMembers(_ known: [String], at pointer: String = "#") throws(Problem) {
        let unknown = (object ?? [:]).keys.filter { !known.contains($0) }.sorted()
            .prefix(Problem.faultLimit + 1)
        guard !unknown.isEmpty else { return }
        let faults = unknown.map { name in
            let near = name.nearest(among: known).map { ": did you mean \($0)?" } ?? ""
            return Problem.Fault(
                pointer: "\(pointer)/\(name.pointerEscaped)",
                detail: "no such field\(near)"
            )
        }
        throw Problem(
            .fieldInvalid,
            "There is no field \(unknown.joined(separator: ", ")) here.",
            hint: known.isEmpty
                ? "Leave the body out" : "It takes \(known.joined(separator: ", "))",
            faults: faults
        )
    }
}
