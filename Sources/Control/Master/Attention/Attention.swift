// What needs somebody: jobs that failed, wait in vain or cannot be read, and hosts that are wrong.

internal import JobIndex
internal import CronEval
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// The list behind `rota status`, but for failures: those are ``item(of:)``.
struct Attention: Sendable {
    enum Kind: String, CaseIterable {
        case failing, homeless, blocking, unreadable, member, messages, restore
    }

    /// How long the index may take to find jobs that cannot be read; it goes on with the next ask.
    private static let patience = Duration.milliseconds(100)

    private(set) var items: [Value] = []

    /// `running`: The tenant's open runs.
    init(
        _ master: MasterParts,
        tenant: String,
        running: [RunRecord]
    ) async throws(Problem) {
        if let restore = await master.operations.restoreTrouble() {
            items.append(Self.item(.restore, "", restore.detail, restore.hint))
        }
        items += Self.clocks(master) + Self.disks(master)
        items += await Self.unreadable(master, tenant)
        items += await Self.zones(master, tenant)
        items += try await WaitingInVain(master: master, tenant: tenant).items()
        items += try await HoldUps(master: master).items(among: running)
        let troubles = await master.operations.courierTroubles(of: tenant)
        items += troubles.map { Self.item(.messages, "", $0.what, $0.hint) }
    }

    /// `job`: Empty for what is of no job.
    static func item(_ kind: Kind, _ job: String, _ what: String, _ hint: String) -> Value {
        [
            "kind": .string(kind.rawValue), "job": .string(job), "what": .string(what),
            "hint": .string(hint),
        ]
    }

    private static func clocks(_ master: MasterParts) -> [Value] {
        let sight = ClockSight(master)
        return master.gossip.members.filter(\.isPresent).compactMap { member in
            guard let offset = sight.offset(of: member),
                offset.magnitude > ClockWatch.bound
            else { return nil }
            let words = "\(member.role) \(member.name): \(sight.words(offset))"
            return item(.member, "", words, "rota cluster status")
        }
    }

    private static func disks(_ master: MasterParts) -> [Value] {
        master.gossip.members.aliveNodes.filter(\.isDiskFull).sorted { $0.name < $1.name }
            .map { member in
                let words = "\(member.name): its disk is full; output of runs is no longer kept"
                return item(.member, "", words, "rota cluster status")
            }
    }

    /// Hosts without the data of a time zone that jobs go by; it is read after the index was.
    private static func zones(_ master: MasterParts, _ tenant: String) async -> [Value] {
        let lacking = await master.upcoming.zones(of: tenant)
            .filter { master.zones.rules(named: $0) == nil }
        let here = lacking.sorted().map { (master.settings.name, $0) }
        let there = master.gossip.members.aliveNodes.sorted { $0.name < $1.name }
            .flatMap { member in member.missingZones.map { (member.name, $0) } }
        return (here + there).map { name, zone in
            item(.member, "", "\(name) \(ZonePackage.words(lacking: zone))", "rota cluster status")
        }
    }

    private static func unreadable(_ master: MasterParts, _ tenant: String) async -> [Value] {
        let deadline = SystemClock.monotonic.advanced(by: patience)
        let now = master.clock.now
        _ = await master.upcoming.order(of: tenant, after: now, until: deadline)
        return await master.upcoming.unreadable(of: tenant).map { name in
            item(.unreadable, name, "cannot be read, and does not start", "rota job show \(name)")
        }
    }

    /// A job whose newest ended run is the `failure`.
    static func item(of failure: RunRecord) -> Value {
        let exit = failure.exit.map { ", \($0.description)" } ?? ""
        let what = "\(failure.state.rawValue)\(exit) at \(failure.key.instant)"
        return item(.failing, failure.name.name, what, "rota run logs \(failure.id)").with([
            "run": .string(failure.id.text)
        ])
    }
}
