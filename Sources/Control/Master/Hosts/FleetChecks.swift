internal import API
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Vocabulary

/// Compares members with one another, using their state in gossip.
enum FleetChecks {
    static let upgradeHint = Reasons.checks.update()
    /// The most members that are named for each of the values on which they differ.
    private static let nameLimit = 3

    /// The findings for the whole cluster; `liveNodes` lists the nodes with a session in the store.
    static func of(_ members: [Member], liveNodes: [NodeName]) -> [CheckResult] {
        let present = members.filter(\.isPresent)
        var results = [
            agreement(.versions, on: "release", \.release, among: present, fix: upgradeHint),
            agreement(
                .tzdata,
                on: "time zone data",
                \.zoneData,
                among: present.aliveNodes,
                fix: CheckResult.updateZoneData
            ),
        ].compactMap(\.self)
        if liveNodes.isEmpty, present.aliveNodes.isEmpty {
            results.append(
                .fail(.members, Reasons.checks.noNode(), fix: Reasons.checks.addNode())
            )
        }
        return results + missingFromGossip(liveNodes, among: members)
    }

    /// The findings for nodes that have a session, but are missing or shown as stopped in gossip.
    static func missingFromGossip(_ liveNodes: [NodeName], among members: [Member]) -> [CheckResult]
    {
        let inGossip = Set(members.filter { $0.state != .left }.map(\.name))
        return liveNodes.filter { !inGossip.contains($0) }.map {
            .fail(.ports, Reasons.checks.gossipUnreachable($0), fix: Reasons.checks.openGossip())
                .about($0)
        }
    }

    /// Compares the `builds` of members that could have been installed from the same tar file.
    static func of(builds: [NodeName: String], among members: [Member]) -> [CheckResult] {
        // A build is `ARCHITECTURE.DIGEST`, so this groups by release and architecture.
        let comparable = Dictionary(grouping: members.filter { builds[$0.name] != nil }) {
            $0.release + " " + (builds[$0.name] ?? "").prefix { $0 != "." }
        }
        let fix = Reasons.checks.sameTarFile()
        return comparable.sorted { $0.key < $1.key }.compactMap { _, members in
            agreement(.versions, on: "build", { builds[$0.name] ?? "" }, among: members, fix: fix)
        }.filter { $0.status != .ok }
    }

    /// Checks that all `members` report the same `value`; `nil` if there are no members.
    private static func agreement(
        _ check: CheckResult.Check,
        on what: String,
        _ value: (Member) -> String,
        among members: [Member],
        fix: some ReasonConvertible
    ) -> CheckResult? {
        let groups = Dictionary(grouping: members, by: value).sorted { $0.key < $1.key }
        guard groups.count > 1 else {
            return groups.first.map { .ok(check, "\(what) \($0.key) everywhere") }
        }
        let parts = groups.map { value, members in
            Reasons.checks.heldBy(
                value,
                members.prefix(nameLimit).map(\.name),
                members.count > nameLimit ? members.count - nameLimit : nil
            )
        }
        return .warn(check, Reasons.checks.differs(what, parts), fix: fix)
    }

    /// The findings for a member that is `lag` revisions behind, or has diverged if `nil`.
    static func of(_ member: Member, clockOffset: Duration?, lag: Int64?) -> [CheckResult] {
        let fix = Reasons.checks.startOrRemove("\(member.role)", member.name)
        switch member.state {
        case .failed: return [.fail(.members, Reasons.checks.silent(), fix: fix)]
        case .left: return [.warn(.members, Reasons.checks.stopped(), fix: fix)]
        case .alive, .suspect: break
        }
        let zones = member.missingZones.map {
            CheckResult.fail(
                .tzdata,
                Reasons.checks.lacksZone(ZonePackage.reason(lacking: $0)),
                fix: CheckResult.updateZoneData
            )
        }
        return [.ok(.members, "it is running"), replica(of: member, lag: lag)] + zones
            + [clockOffset.map(clock), datagrams(of: member)].compactMap(\.self)
    }

    private static func datagrams(of member: Member) -> CheckResult? {
        guard member.isStreamOnly else { return nil }
        return .warn(
            .ports,
            Reasons.checks.udpBlocked(member.name),
            fix: Reasons.checks.openGossip()
        )
    }

    private static func replica(of member: Member, lag: Int64?) -> CheckResult {
        let fix = "rota doctor --local"
        if member.flags[.stale] {
            return .fail(.replica, Reasons.checks.listStale(), fix: fix)
        }
        if member.isKnownIndirectly {
            return .ok(.replica, "it has not reported its job list revision yet")
        }
        guard let lag else { return .warn(.replica, Reasons.checks.listDiverged(), fix: fix) }
        return lag > MemberSnapshot.lagLimit
            ? .warn(.replica, Reasons.checks.listBehind(Int(lag)), fix: fix)
            : .ok(.replica, "its job list is up to date")
    }

    private static func clock(_ offset: Duration) -> CheckResult {
        guard offset.magnitude > MemberSnapshot.clockWarning else {
            return .ok(.clock, "its clock agrees with the others")
        }
        let milliseconds = Int(offset.magnitude.milliseconds)
        // The flags choose the words "behind" and "the others'" in the sentence.
        let detail = Reasons.health.clockSkewed(milliseconds, offset < .zero, true)
        let fix = "timedatectl set-ntp true"
        return offset.magnitude > MemberSnapshot.clockLimit
            ? .fail(.clock, detail, fix: fix) : .warn(.clock, detail, fix: fix)
    }

    /// Compares the connections that a busy cluster takes with what the store's server allows.
    static func connections(
        _ budget: ConnectionBudget,
        members: Int,
        logClients: Int
    ) -> CheckResult {
        guard case .direct(let available, let perMember, let hasLogs) = budget else {
            return .ok(
                .store,
                """
                the store is behind a connection pooler, so members use gossip and polling instead \
                of LISTEN
                """
            )
        }
        let needed = members * perMember + (hasLogs ? logClients : 0)
        guard needed > available else {
            return .ok(.store, "the members use up to \(needed) of \(available) connections")
        }
        return .warn(
            .store,
            Reasons.store.fewConnections(needed, available),
            fix: "raise max_connections or the CONNECTION LIMIT, use PgBouncer, "
                + "or add connections=1 to the store's URL"
        )
    }
}
