// In which order jobs can be deleted one by one; pure.

internal import Vocabulary

/// Orders jobs for deletion: a master refuses to delete a job that another comes after.
enum DeletionOrder {
    /// `names` with each job behind its followers among them, and otherwise as they are.
    static func of(_ names: [String], _ jobs: [String: Value]) -> [String] {
        var followers: [String: [String]] = [:]
        for name in names {
            for other in followed(by: jobs[name] ?? .null) {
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

    /// The names in the `after` of `job`, which is a name, a list, or a map to wanted ends.
    static func followed(by job: Value) -> [String] {
        guard let after = job["spec"]?["after"] else { return [] }
        if let ends = after.object { return ends.keys.sorted() }
        return (after.array ?? [after]).compactMap(\.string)
    }
}
