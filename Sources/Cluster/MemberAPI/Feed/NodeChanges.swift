// What changes about the members, for those who have no history to ask for.

internal import API
internal import Gossip
internal import Vocabulary

/// Tells every node once, and then each whose state has changed; a value without clock.
struct NodeChanges {
    private let filter: TagFilter
    private var told: [NodeName: MemberNewsView] = [:]

    init(showing filter: TagFilter) { self.filter = filter }

    /// What is new of `members` since the last call; `nil` for a node that is no longer known.
    mutating func next(_ members: [Member]) -> [(name: NodeName, view: MemberNewsView?)] {
        var changes: [(NodeName, MemberNewsView?)] = []
        let views = Dictionary(
            members.filter { $0.role == .node }
                .map { ($0.name, MemberNewsView($0, tags: filter.tags(of: $0))) }
        ) { first, _ in first }
        for (name, view) in views.sorted(by: { $0.key < $1.key }) where told[name] != view {
            changes.append((name, view))
        }
        for name in told.keys.sorted() where views[name] == nil { changes.append((name, nil)) }
        told = views
        return changes
    }
}
