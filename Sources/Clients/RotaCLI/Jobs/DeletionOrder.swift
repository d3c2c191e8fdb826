// In which order jobs can be deleted one by one; pure.

internal import API
internal import Fields
internal import Manifests
internal import Vocabulary

/// Orders jobs for deletion: a master refuses to delete a job that another comes after.
enum DeletionOrder {
    /// `names` with each job behind its followers among them, and otherwise as they are.
    ///
    /// `after`: For each job, those that it comes after.
    static func of(_ names: [String], after: [String: [String]]) -> [String] {
        var followers: [String: [String]] = [:]
        for name in names {
            for other in after[name] ?? [] {
                followers[other, default: []].append(name)
            }
        }
        var seen: Set<String> = []
        var order: [String] = []
        func visit(_ name: String) {
            guard seen.insert(name).inserted else { return }
            for follower in followers[name] ?? [] { visit(follower) }
            order.append(name)
        }
        for name in names { visit(name) }
        return order
    }

    /// The jobs that one with this `spec` comes after.
    static func followed(by spec: SpecTree<JobSpec>) -> [String] {
        // By the tree, since a later release may want an end that this one cannot read.
        guard let after = spec.value[FlowSpec.name(of: \.after)] else { return [] }
        return after.object?.keys.sorted() ?? (after.array ?? [after]).compactMap(\.string)
    }
}
