// Derives node events from the current membership, which has no history to replay.

internal import API
internal import Gossip
internal import Vocabulary

/// Reports every node once, then each node whose state changes; uses no clock.
struct NodeChanges {
    private let filter: TagFilter
    private var reported: [NodeName: MemberNewsView] = [:]

    init(showing filter: TagFilter) { self.filter = filter }

    /// Returns the nodes changed since the last call, with a `nil` view for any no longer known.
    mutating func next(_ members: [Member]) -> [(name: NodeName, view: MemberNewsView?)] {
        var changes: [(NodeName, MemberNewsView?)] = []
        let views = Dictionary(
            members.filter { $0.role == .node }
                .map { ($0.name, MemberNewsView($0, tags: filter.tags(of: $0))) }
        ) { first, _ in first }
        for (name, view) in views.sorted(by: { $0.key < $1.key }) where reported[name] != view {
            changes.append((name, view))
        }
        for name in reported.keys.sorted() where views[name] == nil { changes.append((name, nil)) }
        reported = views
        return changes
    }
}
