// The tags by which a node tells which apps have workers there.

package import Vocabulary

/// Makes tags of the apps that a node has and had.
package struct AppTags: Equatable, Sendable {
    /// A member with all of its tags has to fit into a datagram.
    private static let byteLimit = 600

    private var builds: [AppName: Int] = [:]
    private var gone: [AppName: Instant] = [:]

    package init() {}

    package mutating func update(_ present: [AppName: Int], at now: Instant) {
        for app in builds.keys where present[app] == nil { gone[app] = now }
        gone = gone.filter { present[$0] == nil && $1.duration(to: now) < .seconds(86_400) }
        builds = present
    }

    package var all: [String: String] {
        Dictionary(builds.map { ($0.tag, "\($1)") } + gone.map { ($0.goneTag, "\($1)") }) { $1 }
    }

    /// The node's `own` tags, and as many of these as gossip takes.
    ///
    /// Tenants take turns. An app that is left out still runs there; only the others do not expect
    /// it.
    package func gossiped(with own: [String: String]) -> [String: String] {
        var tags = own
        var size = own.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count }
        let present = Self.inTurns(builds.map { ($0, $0.tag, "\($1)") })
        let former = Self.inTurns(gone.map { ($0, $0.goneTag, "\($1)") })
        for (name, value) in present + former where tags.count < 32 {
            let more = name.utf8.count + value.utf8.count
            guard size + more <= Self.byteLimit else { continue }
            size += more
            tags[name] = value
        }
        return tags
    }

    /// Every tenant's first tag, then every tenant's second, and so on.
    private static func inTurns(
        _ tags: [(app: AppName, name: String, value: String)]
    ) -> [(String, String)] {
        var counts: [String: Int] = [:]
        var turns: [(turn: Int, name: String, value: String)] = []
        for tag in tags.sorted(by: { $0.name < $1.name }) {
            let turn = counts[tag.app.tenant] ?? 0
            counts[tag.app.tenant] = turn + 1
            turns.append((turn, tag.name, tag.value))
        }
        return turns.sorted { ($0.turn, $0.name) < ($1.turn, $1.name) }.map { ($0.name, $0.value) }
    }
}
