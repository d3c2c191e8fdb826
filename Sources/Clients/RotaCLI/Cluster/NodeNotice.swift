// A word about nodes that are named and are not there.

internal import API
internal import Fields
internal import Manifests
internal import Vocabulary

/// Says it when a job is to run on nodes that are not there, which a slip of the keyboard does.
enum NodeNotice {
    /// The same for nodes that a filter names, and of which nothing was found.
    static func tell(nodes: [String], _ session: Session) async {
        guard !nodes.isEmpty else { return }
        var selector = NodeSelector()
        selector.nodes = nodes.map { NodeName($0) }
        await tell(selector, session)
    }

    /// `selector`: The member `where` of a spec.
    static func tell(_ selector: Value?, _ session: Session) async {
        guard let selector, selector != .null else { return }
        let spec = JobSpec(lenient: .object([JobSpec.name(of: \.selector): selector]))
        await tell(spec.selector, session)
    }

    /// Looks for nodes that fit; that they cannot be asked for is no fault.
    private static func tell(_ selector: NodeSelector, _ session: Session) async {
        guard let nodes = await ifAvailable({ try await session.api.list(Endpoints.nodes()) })
        else { return }
        let present = nodes.map(\.name.text)
        for name in selector.nodes.map(\.text) where !present.contains(name) {
            let question = name.nearest(among: present).map { ": did you mean \($0)?" } ?? ""
            session.note("note: there is no node \(name.quoted) now\(question)")
        }
        let tags = selector.tags
        let isMet = nodes.contains { node in tags.allSatisfy { node.tags[$0.key] == $0.value } }
        if !tags.isEmpty, !isMet {
            let words = tags.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
            session.note("note: no node has \(words.joined(separator: " and ").plain) now")
        }
    }
}
