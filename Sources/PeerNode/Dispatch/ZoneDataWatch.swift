internal import Membership
package import Vocabulary

/// Detects nodes whose time zone database release differs from this node's.
///
/// Two releases may yield different times for one schedule, and each would be a valid claim.
package struct ZoneDataWatch: Sendable {
    /// The tag in which every node reports its release.
    package static let tag = NodeTags.zoneData

    /// How long a new release must be present before use, as a package replaces files one by one.
    private static let settleTime = Duration.seconds(3)

    /// The release that this node uses to evaluate schedules.
    private var own: String
    /// The nodes already reported as differing, with their releases.
    private var known: [NodeName: String] = [:]
    private var installed: (release: String, since: MonotonicInstant)?

    package init(own: String) {
        self.own = own
    }

    /// Adopts and returns `found`, the release now on disk, once it has differed from the one in
    /// use for long enough; otherwise returns `nil`.
    package mutating func renewal(found: String, at now: MonotonicInstant) -> String? {
        if installed?.release != found { installed = (found, now) }
        guard found != own, found != "unknown", let since = installed?.since,
            since.duration(to: now) >= Self.settleTime
        else { return nil }
        own = found
        known = [:]
        return found
    }

    /// Returns the nodes whose release newly differs since the previous call, sorted by name.
    ///
    /// Nodes that report no release are ignored.
    package mutating func newlyDiffering(
        among alive: [(name: NodeName, tags: [String: String])]
    ) -> [(name: NodeName, release: String)] {
        var differing: [NodeName: String] = [:]
        for node in alive {
            if let release = node.tags[Self.tag], release != own { differing[node.name] = release }
        }
        let changed = differing.filter { known[$0.key] != $0.value }
        known = differing
        return changed.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}
