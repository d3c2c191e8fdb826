// The tenants that this node serves under its host rule, and how it advertises them.

internal import Membership
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary
internal import Workers

/// The capabilities that a node advertises, based on its host rule.
struct HostOffer: Equatable, Sendable {
    var served = ServedTenants.all
    var runsContainers = false
    /// The names of Kubernetes clusters, in order.
    var clusters: [String] = []

    /// Writes these capabilities into a node's `tags`.
    func mark(_ tags: inout [String: String]) {
        tags[ServedTenants.tag] = served.tagValue
        tags[ContainerTask.nodeTag] = runsContainers ? "yes" : nil
        tags[PodTask.nodeTag] = clusters.isEmpty ? nil : clusters.joined(separator: ",")
    }
}

/// The host's rule as it was last read.
final class TenantWatch: Sendable {
    private let host: RunnerHost
    private let memory = RuleMemory()
    /// The Kubernetes clusters that do not answer this node.
    let unreached = Mutex<Set<String>>([])
    private let known = Mutex(HostOffer())

    init(_ host: RunnerHost) {
        self.host = host
        look()
    }

    var offer: HostOffer { known.withLock(\.self) }
    var served: ServedTenants { offer.served }

    /// Whether the rule has `tenant` or `serve` lines now, or cannot be read.
    var mayBeKeptApart: Bool {
        guard let rule = ifSuccessful({ try host.readRule() }) else { return true }
        return memory.steady(rule, at: SystemClock.monotonic).keepsTenantsApart
    }

    /// Rereads the rule, and returns whether the advertised capabilities have changed.
    ///
    /// An unreadable rule changes nothing here; runs then fail with an explanation.
    @discardableResult
    func look() -> Bool {
        guard let rule = ifSuccessful({ try host.readRule() }) else { return false }
        let steady = memory.steady(rule, at: SystemClock.monotonic)
        let found = HostOffer(
            served: steady.served,
            runsContainers: steady.allowsContainers && Podman.missingPackages.isEmpty
                && steady.containerUsers(own: host.taskUser ?? HostUser.own.name).contains(
                    where: SubordinateIDs.areReady
                ),
            clusters: Set(steady.podSites.keys.map(\.cluster)).subtracting(
                unreached.withLock(\.self)
            ).sorted()
        )
        return known.withLock { exchange(&$0, with: found) } != found
    }
}

extension NodeParts {
    /// Applies edits to the rule while the node runs; `told` holds the offer from the previous
    /// check.
    func lookAtTenants(_ told: inout HostOffer) async {
        tenants.look()
        guard exchange(&told, with: tenants.offer) != tenants.offer else { return }
        log.info("tenants.served", ["tenants": tenants.served.tagValue ?? "all"])
        var wanted = settings.ownTags(offering: told)
        told.mark(&wanted)
        if wanted != settings.ownTags(offering: told) {
            let fields: KeyValuePairs = [
                "effect": "the rule holds, but other members wait for this node in vain",
                "next": "give it fewer or shorter tags or tenants",
            ]
            log.warning("tenants.untold", fields)
        }
        await broker.serve(tenants.served, as: name)
        await tellTags()
    }

    func tellTags() async {
        await gossip.setTags(broker.tags.gossiped(with: settings.ownTags(offering: tenants.offer)))
    }
}

extension NodeSettings {
    /// Returns the tags set by the host's owner, plus those that the node generates.
    func ownTags(offering offer: HostOffer) -> [String: String] {
        // Nodes with different time zone databases may compute different scheduled times.
        let plain = tags.merging([ZoneDataWatch.tag: ZoneInfoFiles.version]) { $1 }
        var all = plain
        offer.mark(&all)
        // Drop tags that do not fit, or a rule accepted at run time would keep the node from
        // restarting.
        let choices = [all.merging(member.pingTags) { $1 }, all]
        return choices.first { GossipSettings.canCarry($0) } ?? plain
    }
}
