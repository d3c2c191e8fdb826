internal import Fields
package import Vocabulary

/// The fields that a source of jobs can express; importing again leaves all others as they are.
package struct OwnedFields: Sendable {
    /// Dotted paths, each of which includes the fields below it.
    package let paths: [String]

    /// - Parameters:
    ///   - fields: The owned fields of each mapping, divided by spaces; `""` is the spec.
    ///   - more: Further owned paths.
    package init(_ fields: [String: String], and more: [String] = []) {
        // The editor keeps the anchor of an interval by itself, for as long as that is right.
        let anchor = ScheduleRules.name(of: \.bounds.anchor)
        paths =
            more + [anchor, "shell.command", "shell.argv", "shell.script"]
            + fields.flatMap { parent, names in
                names.split(separator: " ").map { parent.isEmpty ? "\($0)" : "\(parent).\($0)" }
            }
    }

    /// Returns `imported`, with those fields of the `present` spec that the source does not own.
    package func merge(_ imported: Value, into present: Value) -> Value {
        let shape = JobSpec.format.shape
        let otherTasks = TaskKind.allCases.map(\.rawValue).filter { imported[$0] == nil }
        var kept = present
        for path in otherTasks + paths {
            let steps = path.split(separator: ".").map(String.init)
            guard kept[steps[0]] != nil else { continue }
            // Build the merge patch that removes the path, such as `{a: {b: null}}` for `a.b`.
            let removal = steps.reversed().reduce(Value.null) { .object([$1: $0]) }
            kept = kept.patched(by: shape.completing(removal, of: kept))
        }
        let merged = kept.patched(by: shape.completing(imported, of: kept))
        // Every import adds its own label, also if the source has none.
        let name = JobSpec.name(of: \.labels)
        let labels = [kept, imported].flatMap { $0[name]?.allStrings ?? [] }
        return merged.with([name: .of(labels.withoutDuplicates)])
    }
}
