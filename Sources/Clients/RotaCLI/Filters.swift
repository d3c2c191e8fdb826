// Filters that add up: `--job a --job b` finds what is of either.

internal import API
internal import CommandTable
internal import Vocabulary

/// The filters of one list, each with all values that it was given.
struct Filters {
    private let options: [(name: String, values: [String])]

    /// - Parameters:
    ///   - given: The command line.
    ///   - names: The API's parameter for each option that filters.
    init(_ given: Invocation, _ names: [(option: String, parameter: String)]) {
        options = names.compactMap { option, parameter in
            let values = given.texts(option)
            return values.isEmpty ? nil : (parameter, values)
        }
    }

    var isEmpty: Bool { options.isEmpty }

    /// The queries whose answers together are everything wanted.
    ///
    /// The API takes one value for most filters, so that each combination is a question.
    var queries: [[(String, String)]] {
        options.reduce([[]]) { queries, option in
            queries.flatMap { query in option.values.map { query + [(option.name, $0)] } }
        }
    }

    /// All that the queries find at `path`, each once, as `member` tells them apart.
    func items(
        at path: String,
        by member: String,
        and more: [(String, String)] = [],
        limit: Int,
        atEnd: (Value) -> Void = { _ in },
        _ session: Session
    ) async throws(Failure) -> [Value] {
        let queries = queries
        guard queries.count > 1 else {
            return try await session.api.list(path, queries[0] + more, limit: limit, atEnd: atEnd)
        }
        var found: [Value] = []
        var seen: Set<String> = []
        for query in queries {
            let items = try await session.api.list(path, query + more, limit: limit, atEnd: atEnd)
            for item in items where seen.insert(item.text(member)).inserted { found.append(item) }
        }
        return found
    }
}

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
