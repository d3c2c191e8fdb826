package import Vocabulary

/// Builds the gossip tags by which a node advertises its current and recently departed apps.
package struct AppTags: Equatable, Sendable {
    /// The limits on tags, since a member and all its tags must fit in one datagram.
    private static let byteLimit = 600
    private static let countLimit = 32

    private var builds: [AppName: Int] = [:]
    /// When each app lost its last worker on this node; kept for a day.
    private var gone: [AppName: Instant] = [:]

    package init() {}

    /// Records the apps that have workers now, each with its highest build number.
    package mutating func update(_ present: [AppName: Int], at now: Instant) {
        for app in builds.keys where present[app] == nil { gone[app] = now }
        gone = gone.filter { present[$0] == nil && $1.duration(to: now) < .seconds(86_400) }
        builds = present
    }

    package var all: [String: String] {
        Dictionary(builds.map { ($0.tag, "\($1)") } + gone.map { ($0.goneTag, "\($1)") }) { $1 }
    }

    /// The node's `own` tags, plus as many app tags as fit in gossip.
    ///
    /// Tenants take turns. An omitted app still runs here, but other nodes do not expect it to.
    package func gossiped(with own: [String: String]) -> [String: String] {
        var tags = own
        var size = own.byteCount
        let present = Self.interleaved(builds.map { ($0, $0.tag, "\($1)") })
        let former = Self.interleaved(gone.map { ($0, $0.goneTag, "\($1)") })
        for (name, value) in present + former where tags.count < Self.countLimit {
            let more = name.utf8.count + value.utf8.count
            guard size + more <= Self.byteLimit else { continue }
            size += more
            tags[name] = value
        }
        return tags
    }

    /// Every tenant's first tag, then every tenant's second, and so on.
    private static func interleaved(
        _ tags: [(app: AppName, name: String, value: String)]
    ) -> [(String, String)] {
        let byTenant = Dictionary(grouping: tags, by: \.app.tenant)
        return TenantTurns.ordered(byTenant.values, by: \.name).map { ($0.name, $0.value) }
    }
}
