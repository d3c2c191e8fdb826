internal import API
internal import Gossip
internal import Vocabulary

/// Reports every node once, then each node whose state changes; membership has no history.
struct NodeChanges {
    private let filter: TagFilter
    private var reported: [NodeName: MemberNewsView] = [:]

    init(showing filter: TagFilter) { self.filter = filter }

    /// Returns the nodes changed since the last call, with a `nil` view for any no longer known.
    mutating func next(_ members: [Member]) -> [(name: NodeName, view: MemberNewsView?)] {
        let views = Dictionary(
            members.filter { $0.role == .node }
                .map { ($0.name, MemberNewsView($0, tags: filter.tags(of: $0))) }
        ) { first, _ in first }
        let changed = views.keys.filter { reported[$0] != views[$0] }.sorted()
        let gone = reported.keys.filter { views[$0] == nil }.sorted()
        reported = views
        return (changed + gone).map { ($0, views[$0]) }
    }
}
