internal import API
internal import Fields
internal import Vocabulary

/// Warns about node names and tags that match no node, which suggests a typo.
enum NodeNotice {
    /// Warns about unknown `nodes` in a filter that matched nothing.
    static func warnIfUnknown(nodes: [String], _ session: Session) async {
        guard !nodes.isEmpty else { return }
        await warn(of: nodes, tags: [:], session)
    }

    /// Warns about unmatched nodes or tags in `selector`, the `where` field of a spec.
    static func warnIfUnknown(_ selector: Value?, _ session: Session) async {
        guard let selector, selector != .null else { return }
        let spec = JobSpec(lenient: .object([JobSpec.name(of: \.selector): selector]))
        await warn(of: spec.selector.nodes.map(\.text), tags: spec.selector.tags, session)
    }

    /// Warns about unmatched nodes or tags; does nothing if the nodes cannot be listed.
    private static func warn(of names: [String], tags: [String: String], _ session: Session) async {
        guard let nodes = await ifAvailable({ try await session.api.list(Endpoints.nodes()) })
        else { return }
        let present = nodes.map(\.name.text)
        for name in names where !present.contains(name) {
            let suggestion = name.nearest(among: present).map { ": did you mean \($0)?" } ?? ""
            session.printNote("note: there is currently no node \(name.quoted)\(suggestion)")
        }
        let isMet = nodes.contains { node in tags.allSatisfy { node.tags[$0.key] == $0.value } }
        if !tags.isEmpty, !isMet {
            let pairs = tags.sortedAssignments.joined(separator: " and ")
            session.printNote("note: no node is currently tagged \(pairs.sanitized)")
        }
    }
}
