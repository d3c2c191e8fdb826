// Whose runs this node takes, by its host's rule, and how the others hear of that.

internal import Membership
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary
internal import Workers

/// The tenants of the host's rule as it was last read.
final class TenantWatch: Sendable {
    private let host: RunnerHost
    private let known = Mutex(ServedTenants.all)

    init(_ host: RunnerHost) {
        self.host = host
        _ = look()
    }

    var served: ServedTenants { known.withLock(\.self) }

    /// Reads the rule again, and answers whether it names other tenants now.
    ///
    /// One that cannot be read changes nothing here: runs then fail and say why.
    func look() -> Bool {
        guard let found = try? host.readRule().served else { return false }
        return known.withLock { exchange(&$0, with: found) } != found
    }
}

extension NodeParts {
    /// Goes by a rule that was edited while this node runs.
    func lookAtTenants() async {
        guard tenants.look() else { return }
        log.info("tenants.served", ["tenants": tenants.served.tagValue ?? "all"])
        await tellTags()
    }

    func tellTags() async {
        await gossip.setTags(broker.tags.gossiped(with: settings.ownTags(serving: tenants.served)))
    }
}

extension NodeSettings {
    /// The owner's tags, and what the node says of its host.
    func ownTags(serving served: ServedTenants) -> [String: String] {
        var all = tags
        all[ServedTenants.tag] = served.tagValue
        // Where the zone databases of two nodes differ, so may the instants of their jobs. Gossip
        // has a field for that too, so this is the tag that gives way.
        if all.count < 32 { all[ZoneDataWatch.tag] = ZoneInfoFiles.version }
        return all
    }
}
