// Filters that add up: `--job a --job b` finds what is of either.

internal import API
internal import Vocabulary

extension Array where Element: Payload {
    /// Each of these queries with each of `values` at `path`; the same, if there are none.
    func varying<Filter>(_ path: WritableKeyPath<Element, Filter?>, over values: [Filter]) -> Self {
        guard !values.isEmpty else { return self }
        return flatMap { query in
            values.map { value in
                var query = query
                query[keyPath: path] = value
                return query
            }
        }
    }
}

/// Says it when a job is to run on nodes that are not there, which a slip of the keyboard does.
enum NodeNotice {
    /// The same for nodes that a filter names, and of which nothing was found.
    static func tell(nodes: [String], _ session: Session) async {
        guard !nodes.isEmpty else { return }
        await tell(["nodes": .array(nodes.map { .string($0) })], session)
    }

    /// Looks for nodes that fit; that they cannot be asked for is no fault.
    ///
    /// `selector`: The member `where` of a spec.
    static func tell(_ selector: Value?, _ session: Session) async {
        guard let selector, selector != .null, let nodes = try? await session.api.list("/v1/nodes")
        else { return }
        let names = (selector["nodes"]?.array ?? []).compactMap(\.string)
        for name in names where !nodes.contains(where: { $0.text("name") == name }) {
            let near = name.nearest(among: nodes.map { $0.text("name") })
            let question = near.map { ": did you mean \($0)?" } ?? ""
            session.note("note: there is no node \(name.quoted) now\(question)")
        }
        let tags = selector["tags"]?.object ?? [:]
        let isMet = nodes.contains { node in
            tags.allSatisfy { node["tags"]?[$0.key] == $0.value }
        }
        if !tags.isEmpty, !isMet {
            let words = tags.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value.string ?? "")" }
            session.note("note: no node has \(words.joined(separator: " and ").plain) now")
        }
    }
}
