// The tenants that this node serves under its host rule, and how it advertises them.

internal import Membership
internal import Platform
internal import Runner
internal import Synchronization
internal import Vocabulary
internal import Workers

/// What a node advertises that it can run under its host rule.
struct HostCapabilities: Equatable, Sendable {
    var served = ServedTenants.all
    var runsContainers = false
    /// The names of Kubernetes clusters, in order.
    var clusters: [String] = []

    func writeTags(_ tags: inout [String: String]) {
        tags[ServedTenants.tag] = served.tagValue
        tags[ContainerTask.nodeTag] = runsContainers ? "yes" : nil
        tags[PodTask.nodeTag] = clusters.isEmpty ? nil : clusters.joined(separator: ",")
    }
}

/// Reads the host rule, and caches the tenants, containers and Kubernetes clusters that it allows.
final class TenantWatch: Sendable {
    private let host: RunnerHost
    private let memory = HostRuleCache()
    /// Whether each Kubernetes cluster passed its last probe; only those that did are advertised.
    private let probes = Mutex<[String: Bool]>([:])
    private let known = Mutex(HostCapabilities())

    init(_ host: RunnerHost) {
        self.host = host
        refresh()
    }

    var capabilities: HostCapabilities { known.withLock(\.self) }
    var served: ServedTenants { capabilities.served }

    /// Whether the host rule, reread on each access, restricts or separates tenants (with `serve`
    /// or `tenant` lines); also `true` if it cannot be read.
    var mayRequireIsolation: Bool { currentRule()?.isolatesTenants ?? true }

    /// Records the result of a probe, which the next ``refresh()`` applies.
    func record(_ cluster: String, isReachable: Bool) {
        probes.withLock { $0[cluster] = isReachable }
    }

    /// Rereads the host rule; `nil` if it cannot be read.
    func currentRule() -> HostRule? {
        ifSuccessful { memory.effectiveRule(try host.readRule(), at: SystemClock.monotonic) }
    }

    /// Rereads the rule, and returns whether the advertised capabilities have changed.
    ///
    /// An unreadable rule changes nothing here; runs then fail with an explanation.
    @discardableResult
    func refresh() -> Bool {
        guard let rule = currentRule() else { return false }
        var found = HostCapabilities(served: rule.served)
        if rule.allowsContainers, Podman.missingPackages.isEmpty {
            let users = rule.containerUsers(own: host.taskUser ?? HostUser.own.name)
            found.runsContainers = users.contains(where: SubordinateIDs.areReady)
        }
        let reachable = probes.withLock(\.self).filter(\.value).keys
        found.clusters = Set(rule.podSites.keys.map(\.cluster)).intersection(reachable).sorted()
        return known.withLock { exchange(&$0, with: found) } != found
    }
}

extension NodeContext {
    /// Rereads the host rule, and updates and advertises `published` if the capabilities changed.
    func checkTenants(_ published: inout HostCapabilities) async {
        tenants.refresh()
        guard exchange(&published, with: tenants.capabilities) != tenants.capabilities else {
            return
        }
        log.info("tenants.served", ["tenants": tenants.served.tagValue ?? "all"])
        var wanted = settings.ownTags(offering: published)
        published.writeTags(&wanted)
        // The two differ only if `ownTags` has dropped the capabilities for lack of room.
        if wanted != settings.ownTags(offering: published) {
            let fields: KeyValuePairs = [
                "effect": """
                the host rule is enforced but too large to advertise, so other nodes may wait \
                for this node to claim runs that it does not accept
                """,
                "next": "give the node fewer or shorter tags or tenants",
            ]
            log.warning("tenants.untold", fields)
        }
        await broker.serve(tenants.served, as: name)
        await publishTags()
    }

    func publishTags() async {
        await gossip.setTags(
            broker.tags.gossiped(with: settings.ownTags(offering: tenants.capabilities))
        )
    }
}

extension NodeSettings {
    /// Returns the tags set by the host's owner, plus those that the node generates.
    func ownTags(offering capabilities: HostCapabilities) -> [String: String] {
        // Nodes with different time zone databases may compute different scheduled times.
        let plain = tags.merging([ZoneDataWatch.tag: ZoneInfoFiles.version]) { $1 }
        var all = plain
        capabilities.writeTags(&all)
        // Drop tags that do not fit, or a rule accepted at run time would prevent a restart.
        let choices = [all.merging(member.pingTags) { $1 }, all]
        return choices.first { GossipSettings.canCarry($0) } ?? plain
    }
}
