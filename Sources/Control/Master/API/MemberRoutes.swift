// Members one by one: what gossip believes of each, and what is wrong with it.

internal import HTTPClient
internal import JobList
internal import Documents
internal import Gossip
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/cluster/members`, and what `/v1/nodes` tells beyond it.
struct MemberRoutes: Sendable {
    /// What a member's state adds to its name under `sees`.
    private static let stateBytes = "\"\":\"suspect\",".utf8.count

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/cluster/members",
                .role(.reader),
                .does("Lists members with their troubles", .page(.member, ["troubles": .integer])),
                takes: ["limit", "cursor"],
                all
            ),
            Route(
                "GET",
                "/v1/cluster/views",
                .role(.reader),
                .does(
                    "Asks each member whom it sees",
                    .page(["name": .text, "sees": .map(.text).orNull])
                ),
                takes: ["limit", "cursor"],
                views
            ),
        ]
    }

    /// `sees` is null for a member that does not answer, or whose release does not tell.
    private func views(_ call: Call) async throws(Problem) -> HTTPResponse {
        let members = await master.listedMembers().filter(\.isPresent)
        let rest = members.filter { $0.name.text > call.cursor ?? "" }
        // Each answer names every member, so no more are asked than a page can show.
        let bytesOfEach = members.reduce(1) { $0 + $1.name.text.utf8.count + Self.stateBytes }
        let count = min(try call.pageLimit(), max(1, PageLimits.bytes / bytesOfEach))
        let asked = Array(rest.prefix(count))
        let replies = await master.client.ask(asked, MemberRoute.path, within: .seconds(2))
        let items = asked.map { member -> Value in
            let answer = try? JSON.parse(replies[member.name]?.get().body ?? [])
            return ["name": .string(member.name.text), "sees": answer?["sees"] ?? .null]
        }
        let next = rest.count > count ? asked.last?.name.text : nil
        return ListSlice(asked, next: next, cursor: \.name.text).answer(items)
    }

    /// `troubles` counts those of all members, on every page.
    private func all(_ call: Call) async throws(Problem) -> HTTPResponse {
        let sight = await MemberSight(master)
        let items = sight.views(
            of: await master.listedMembers(),
            sessions: (try? await master.store.sessions()) ?? [],
            showing: TagFilter(for: call.principal)
        )
        let troubles = items.reduce(0) { $0 + ($1["troubles"]?.array?.count ?? 0) }
        let cluster: [String: Value] = [
            "seen_by": .string(master.settings.name.text),
            "cluster": .string(sight.ring.clusterFingerprint),
            "revision": .string(sight.head.revision.description),
            "zone_data": .string(ZoneInfoFiles.version), "release": .string(rotaVersion),
            "use": .integer(Int64(sight.ring.used.rawValue)),
            "clock_offset_ms": MemberSight.milliseconds(await master.gossip.clockOffset),
            "limits": [
                "clock_warn_ms": .integer(MemberSight.clockWarning.milliseconds),
                "clock_out_ms": .integer(MemberSight.clockLimit.milliseconds),
            ],
            "troubles": .integer(Int64(troubles)),
        ]
        return .page(try call.page(ofMembers: items), cluster)
    }
}

extension Call {
    /// The page that is asked for of `members`, which are in the order of their names.
    ///
    /// Without `limit` only its bytes end it: programs of earlier releases expect one page.
    func page(ofMembers members: [Value]) throws(Problem) -> ListPage<Value> {
        var page = ListPage<Value>(limit: try pageLimit(default: .max))
        let start = cursor ?? ""
        for member in members where member.text("name") > start {
            guard page.add(member, cursor: member.text("name")) else { break }
        }
        return page
    }
}

/// The members as this master sees them at one moment.
struct MemberSight: Sendable {
    /// A clock further off than this deserves a look.
    static let clockWarning = Duration.milliseconds(250)
    /// Further off, a node is out of the race for what is due to the second.
    static let clockLimit = Duration.seconds(1)
    /// So many revisions behind is no longer a matter of what is on its way.
    static let lagLimit: UInt64 = 10

    let ring: KeyRing
    let head: Position
    private let me: NodeName
    private let keysSeen: [NodeName: KeyID]
    /// With their deadlines.
    private let draining: [NodeName: Instant?]
    private let clocks: ClockSight

    init(_ master: MasterParts) async {
        ring = master.keys.keys.ring
        head = await master.replica.position()
        me = master.settings.name
        clocks = ClockSight(master)
        keysSeen = master.gossip.keysSeen
        var draining: [NodeName: Instant?] = [:]
        for member in master.gossip.members {
            let record = try? await master.replica.record(NodeDocument.key(of: member.name))
            if let record, !record.isDeleted, NodeDocument.isDraining(record.body) {
                draining[member.name] = .some(NodeDocument.deadline(record.body))
            }
        }
        self.draining = draining
    }

    /// `members` as documents, each with the newest of its live `sessions`.
    func views(of members: [Member], sessions: [SessionView], showing filter: TagFilter) -> [Value]
    {
        let live = Dictionary(sessions.filter(\.isLive).map { ($0.node.name, $0) }) { $1 }
        return members.map { view(of: $0, session: live[$0.name], showing: filter) }
    }

    /// One member as a document; `troubles` are sentences.
    func view(of member: Member, session: SessionView?, showing filter: TagFilter) -> Value {
        let isMe = member.name == me
        let position = self.position(of: member)
        let isDraining = draining.keys.contains(member.name) || member.isDraining
        let load = member.load
        let offset = clocks.offset(of: member)
        return [
            "name": .string(member.name.text), "role": .string("\(member.role)"),
            "state": .string("\(member.state)"), "draining": .bool(isDraining),
            "deadline": .of(draining[member.name] ?? nil),

            "stale": .bool(member.isStale), "address": .string(member.httpAddress),
            "gossip": .string(member.address.text),
            "tags": filter.tags(of: member),
            "revision": .string(position.revision.description),
            "is_current": .bool(position == head), "behind": behind(position),
            "open_runs": .integer(Int64(session?.openRuns ?? 0)),
            "session": session.map { .integer($0.id.rawValue) } ?? .null,
            "version": .string(member.release),
            "zone_data": .string(isMe ? ZoneInfoFiles.version : member.zoneData),
            "key": key(of: member).map { .integer(Int64($0.rawValue)) } ?? .null,
            "clock_offset_ms": Self.milliseconds(offset), "clock": .string(Self.clock(offset)),
            "round_trip_ms": isMe ? .integer(0) : Self.fine(member.roundTrip),
            "load": Self.view(load), "burden": .integer(Int64(member.burden)),
            "troubles": .of(troubles(of: member)),
        ]
    }

    private func position(of member: Member) -> Position {
        member.name == me ? head : member.position
    }

    private func key(of member: Member) -> KeyID? {
        member.name == me ? ring.used : keysSeen[member.name]
    }

    func clockOffset(of member: Member) -> Duration? { clocks.offset(of: member) }
    func lag(of member: Member) -> Int64? {
        member.name == me ? 0 : behind(member.position).integer
    }

    /// How many revisions its list is behind ours; `null` if the two have nothing in common.
    private func behind(_ position: Position) -> Value {
        // An empty list is the beginning of every history.
        guard position == .start || position.revision.epoch == head.revision.epoch else {
            return .null
        }
        let (theirs, ours) = (position.revision.sequence, head.revision.sequence)
        return .integer(theirs >= ours ? 0 : Int64(ours - theirs))
    }

    /// `ok`, `skewed`, `out`, or empty before it is known.
    static func clock(_ offset: Duration?) -> String {
        guard let offset else { return "" }
        let size = offset.magnitude
        return size > clockLimit ? "out" : size > clockWarning ? "skewed" : "ok"
    }

    static func milliseconds(_ duration: Duration?) -> Value {
        duration.map { .integer($0.milliseconds) } ?? .null
    }

    /// Milliseconds with three digits behind the point.
    private static func fine(_ duration: Duration?) -> Value {
        guard let duration else { return .null }
        return .number((duration.inSeconds * 1_000_000).rounded() / 1_000)
    }

    // What is wrong.

    func troubles(of member: Member) -> [String] {
        guard member.isPresent else {
            return member.state == .failed
                ? ["it does not answer; its runs are taken over, and it is called on for 72 hours"]
                : []
        }
        var troubles: [String] = []
        if member.state == .suspect { troubles.append("it did not answer lately") }
        if member.isStale { troubles.append("its list is too old to decide by") }
        if member.isDiskFull {
            troubles.append("its disk is full: what its runs print is no longer kept")
        }
        if member.isClockOff { troubles.append("it has left the race: its clock is off") }
        troubles += clockTroubles(member)
        if case .integer(let count) = behind(position(of: member)), count > Int64(Self.lagLimit) {
            troubles.append("its list is \(count) revisions behind")
        }
        if let key = key(of: member), key != ring.used {
            troubles.append("it seals with key \(key), not \(ring.used)")
        }
        troubles += member.missingZones.map { "it \(ZonePackage.words(lacking: $0))" }
        let (theirs, ours) = (member.zoneData, ZoneInfoFiles.version)
        if member.role == .node, !theirs.isEmpty, theirs != ours {
            troubles.append("its time zone data is \(theirs), not \(ours)")
        }
        return troubles
    }

    private static func view(_ load: MemberLoad) -> Value {
        guard load.slots > 0 else { return .null }
        return ["running": .integer(Int64(load.running)), "slots": .integer(Int64(load.slots))]
    }

    private func clockTroubles(_ member: Member) -> [String] {
        guard let offset = clocks.offset(of: member) else { return [] }
        let words = clocks.words(offset)
        if member.role == .master, offset.magnitude > ClockWatch.bound {
            return ["\(words): it makes no new jobs until that is right"]
        }
        switch Self.clock(offset) {
        case "out": return ["\(words): too far off for what is due to the second"]
        case "skewed": return [words]
        case _: return []
        }
    }
}

/// How far members' clocks are off, as this master can tell.
struct ClockSight: Sendable {
    private let me: NodeName
    /// How far this master's clock is ahead of most; nothing while it is about right.
    private let ahead: Duration

    init(_ master: MasterParts) {
        me = master.settings.name
        let correction = master.clock.correction
        ahead = correction.magnitude > MemberSight.clockWarning ? .zero - correction : .zero
    }

    /// How far a member's clock is ahead of this master's; of most others', if this one is wrong.
    func offset(of member: Member) -> Duration? {
        member.name == me ? ahead : member.clockOffset.map { $0 + ahead }
    }

    /// Says `its clock is 340 ms behind this master's`.
    func words(_ offset: Duration) -> String {
        let whose = ahead == .zero ? "this master's" : "the others'"
        return "its clock is \(EditClock.words(offset)) \(whose)"
    }
}
