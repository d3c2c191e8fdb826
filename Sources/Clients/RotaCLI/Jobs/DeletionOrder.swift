internal import API
internal import Fields
internal import Vocabulary

/// Orders jobs for deletion, as a master refuses to delete a job that another depends on; pure.
enum DeletionOrder {
    /// Reorders `names` only as needed to put each job after its dependents.
    ///
    /// `after` maps each job to its dependencies.
    static func of(_ names: [String], after: [String: [String]]) -> [String] {
        var dependents: [String: [String]] = [:]
        for name in names {
            for other in after[name] ?? [] {
                dependents[other, default: []].append(name)
            }
        }
        var seen: Set<String> = []
        var order: [String] = []
        func visit(_ name: String) {
            guard seen.insert(name).inserted else { return }
            for dependent in dependents[name] ?? [] { visit(dependent) }
            order.append(name)
        }
        for name in names { visit(name) }
        return order
    }

    /// Returns the dependencies that `spec` lists in `after`.
    static func dependencies(by spec: SpecTree<JobSpec>) -> [String] {
        // Read the raw tree: a newer release may require an outcome that this one cannot parse.
        guard let after = spec.value[FlowSpec.name(of: \.after)] else { return [] }
        return after.object?.keys.sorted() ?? (after.array ?? [after]).compactMap(\.string)
    }
}
