// Whose runs this node takes, by its host's rule, and how the others hear of that.

internal import Membership
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary
internal import Workers

/// What a node tells the others of its host's rule.
struct HostOffer: Equatable, Sendable {
    var served = ServedTenants.all
    var runsContainers = false
    /// The names of Kubernetes clusters, in order.
    var clusters: [String] = []

    /// Writes it into a node's `tags`.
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

    /// Reads the rule again, and answers whether it offers something else now.
    ///
    /// One that cannot be read changes nothing here: runs then fail and say why.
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
    /// Goes by a rule that was edited while this node runs; `told`: as it was at the last look.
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
    /// The owner's tags, and what the node says of its host.
    func ownTags(offering offer: HostOffer) -> [String: String] {
        // Where the zone databases of two nodes differ, so may the instants of their jobs.
        let plain = tags.merging([ZoneDataWatch.tag: ZoneInfoFiles.version]) { $1 }
        var all = plain
        offer.mark(&all)
        // Or a rule that was taken while the node ran would keep it from starting again.
        let choices = [all.merging(member.pingTags) { $1 }, all]
        return choices.first { GossipSettings.canCarry($0) } ?? plain
    }
}
