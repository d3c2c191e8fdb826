// A master's view of each member: its replica's lag, its clock offset, and its problems.

internal import API
internal import Verdicts
internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Platform
internal import Vocabulary

/// The members as this master sees them at one moment.
struct MemberSnapshot: Sendable {
    /// The clock offset above which a warning is shown.
    static let clockWarning = Duration.milliseconds(250)
    /// The clock offset above which a node stops competing for runs that are due to the second.
    static let clockLimit = Duration.seconds(1)
    /// The lag in revisions beyond which changes in transit no longer explain it.
    static let lagLimit: UInt64 = 10

    let ring: KeyRing
    /// The position of this master's job list, against which the members' lag is measured.
    let head: Position
    private let me: NodeName
    /// The key with which each member was last seen to encrypt its gossip.
    private let keysSeen: [NodeName: KeyID]
    /// The draining nodes, with their deadlines.
    private let draining: [NodeName: Instant?]
    private let clocks: ClockSnapshot
    /// Whether the job list has a secret, which makes it unreadable for members before 0.3.0.
    private let hasSecrets: Bool
    /// Whether a member before 0.4.0 is present, and the store has timers that it cannot read.
    private var hasNewerTimers = false

    /// Takes the snapshot for `members`, by default all that the master knows.
    init(_ master: MasterContext, members: [Member]? = nil) async {
        let members = members ?? master.members
        ring = master.keyRing
        head = await master.replica.position()
        me = master.name
        clocks = ClockSnapshot(master)
        keysSeen = master.gossip.keysSeen
        let secrets = await ifAvailable {
            try await master.replica.records(kind: .secret, tenant: nil, after: nil, limit: 1)
        }
        hasSecrets = secrets?.isEmpty == false
        var draining: [NodeName: Instant?] = [:]
        for member in members {
            let record = await ifAvailable {
                try await master.replica.record(NodeDocument.key(of: member.name))
            }
            if let record, !record.isDeleted, NodeDocument.isDraining(record.body) {
                draining[member.name] = .some(NodeDocument.deadline(record.body))
            }
        }
        self.draining = draining
        if members.lacking(.extendedHooks).contains(where: \.isPresent) {
            let summary = await ifAvailable { try await master.store.timerSummary() }
            hasNewerTimers = summary?.hasNewerLayout == true
        }
    }

    /// Each of `members` with the newest of its live `sessions`.
    func views(
        of members: [Member],
        sessions: [LockLease.SessionView],
        showing filter: TagFilter
    ) -> [MemberView] {
        let live = Dictionary(sessions.filter(\.isLive).map { ($0.node.name, $0) }) { $1 }
        return members.map { view(of: $0, session: live[$0.name], showing: filter) }
    }

    private func view(
        of member: Member,
        session: LockLease.SessionView?,
        showing filter: TagFilter
    ) -> MemberView {
        let position = position(of: member)
        let offset = clocks.offset(of: member)
        var view = MemberView()
        view.gossiped = MemberNewsView(member, tags: filter.tags(of: member))
        view.gossiped.isDraining = member.flags[.draining] || draining.keys.contains(member.name)
        view.deadline = draining[member.name] ?? nil
        view.gossipAddress = member.address.text
        view.revision = position.revision
        view.isCurrent = position == head
        view.lag = lag(of: member)
        view.openRuns = session?.openRuns ?? 0
        view.session = session?.id.rawValue
        view.key = key(of: member).map { Int($0.rawValue) }
        view.clockOffsetMilliseconds = offset?.milliseconds
        view.clock = OpenEnum(Self.clock(offset))
        view.roundTripMilliseconds = member.roundTrip.map(Self.roundedMilliseconds)
        view.healthScore = Int(member.healthScore)
        view.codedIncidents = incidents(of: member)
        view.incidents = view.codedIncidents.map(\.text)
        if member.name == me {
            view.gossiped.zoneData = ZoneInfoFiles.version
            view.roundTripMilliseconds = 0
        }
        return view
    }

    private func position(of member: Member) -> Position {
        member.name == me ? head : member.position
    }

    private func key(of member: Member) -> KeyID? {
        member.name == me ? ring.used : keysSeen[member.name]
    }

    /// The results of the health checks that `rota doctor` shows for `member`.
    func checks(of member: Member) -> [CheckResult] {
        FleetChecks.of(member, clockOffset: clocks.offset(of: member), lag: lag(of: member))
    }

    /// How many revisions the member's job list lags; `nil` if a store restore separates the two.
    func lag(of member: Member) -> Int64? {
        let position = position(of: member)
        // An empty job list can be compared with one from before or after any restore.
        guard position == .start || position.revision.epoch == head.revision.epoch else {
            return nil
        }
        let theirs = position.revision.sequence
        let ours = head.revision.sequence
        return theirs >= ours ? 0 : Int64(ours - theirs)
    }

    static func clock(_ offset: Duration?) -> MemberView.Clock {
        guard let size = offset?.magnitude else { return .unknown }
        if size > clockLimit { return .out }
        return size > clockWarning ? .skewed : .ok
    }

    /// Converts to milliseconds, rounded to three decimal places.
    private static func roundedMilliseconds(_ duration: Duration) -> Double {
        (duration.inSeconds * 1_000_000).rounded() / 1_000
    }

    func incidents(of member: Member) -> [Reason] {
        member.failures.map(\.reason) + mismatches(of: member)
    }

    /// The problems that a master finds by comparing the member's state with its own.
    func mismatches(of member: Member) -> [Reason] {
        guard member.isPresent else { return [] }
        var incidents: [Reason] = []
        if member.state == .suspect, !member.isEphemeral {
            incidents.append(Reasons.health.memberSuspect())
        }
        if hasSecrets, ![member].lacking(.storedSecrets).isEmpty {
            incidents.append(Reasons.health.cannotReadList(member.release))
        }
        if hasNewerTimers, ![member].lacking(.extendedHooks).isEmpty {
            incidents.append(Reasons.health.cannotReadTimers(member.release))
        }
        incidents += clockIncidents(member)
        if !member.isKnownIndirectly, let count = lag(of: member), count > Int64(Self.lagLimit) {
            incidents.append(Reasons.health.listLags(Int(count)))
        }
        if let key = key(of: member), key != ring.used {
            incidents.append(Reasons.health.otherKey("\(key)", "\(ring.used)"))
        }
        incidents += member.missingZones.map {
            Reasons.health.memberLacks(ZonePackage.reason(lacking: $0))
        }
        let (theirs, ours) = (member.zoneData, ZoneInfoFiles.version)
        if member.role == .node, !theirs.isEmpty, theirs != ours {
            incidents.append(Reasons.health.otherZoneData(theirs, ours))
        }
        return incidents
    }

    private func clockIncidents(_ member: Member) -> [Reason] {
        guard let offset = clocks.offset(of: member) else { return [] }
        let skew = clocks.reason(offset)
        if member.role == .master, offset.magnitude > ClockWatch.bound {
            return [Reasons.health.clockStopsNewJobs(skew)]
        }
        switch Self.clock(offset) {
        case .out: return [Reasons.health.clockTooFarOff(skew)]
        case .skewed: return [skew]
        case .ok, .unknown: return []
        }
    }
}

/// How far members' clocks are off, as this master can tell.
struct ClockSnapshot: Sendable {
    private let me: NodeName
    /// How far this master's clock is ahead of the majority; zero while it is roughly right.
    private let ahead: Duration

    init(_ master: MasterContext) {
        me = master.name
        let correction = master.clock.correction
        ahead = correction.magnitude > MemberSnapshot.clockWarning ? .zero - correction : .zero
    }

    /// How far a member's clock is ahead of this master's, or of the majority if ours is wrong.
    func offset(of member: Member) -> Duration? {
        member.name == me ? ahead : member.clockOffset.map { $0 + ahead }
    }

    /// Describes an offset, as in `its clock is 340 ms behind this master's`.
    func reason(_ offset: Duration) -> Reason {
        Reasons.health.clockSkewed(
            Int(offset.magnitude.milliseconds),
            offset < .zero,  // Whether it is behind.
            ahead != .zero  // Whether it is compared with the majority instead of this master.
        )
    }
}
