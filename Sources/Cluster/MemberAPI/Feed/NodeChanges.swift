// What changes about the members, for those who have no history to ask for.

internal import Documents
internal import Gossip
internal import Vocabulary

/// Tells every node once, and then each whose state has changed; a value without clock.
struct NodeChanges {
    private let filter: TagFilter
    private var told: [NodeName: Value] = [:]

    init(showing filter: TagFilter) { self.filter = filter }

    /// What is new of `members` since the last call; `nil` for a node that is no longer known.
    mutating func next(_ members: [Member]) -> [(name: NodeName, view: Value?)] {
        var changes: [(NodeName, Value?)] = []
        let views = Dictionary(
            members.filter { $0.role == .node }.map { ($0.name, view($0)) }
        ) { first, _ in first }
        for (name, view) in views.sorted(by: { $0.key < $1.key }) where told[name] != view {
            changes.append((name, view))
        }
        for name in told.keys.sorted() where views[name] == nil { changes.append((name, nil)) }
        told = views
        return changes
    }

    /// The part of a node in `/v1/nodes` that every member sees alike.
    private func view(_ member: Member) -> Value {
        [
            "name": .string(member.name.text), "role": .string("\(member.role)"),
            "state": .string("\(member.state)"), "draining": .bool(member.isDraining),
            "stale": .bool(member.isStale), "address": .string(member.httpAddress),
            "tags": filter.tags(of: member),
            "version": .string(member.release), "zone_data": .string(member.zoneData),
            "load": member.load.slots > 0
                ? [
                    "running": .integer(Int64(member.load.running)),
                    "slots": .integer(Int64(member.load.slots)),
                ] : .null,
        ]
    }
}
