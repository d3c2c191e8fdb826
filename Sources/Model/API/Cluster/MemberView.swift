// A member as a master sees it.

package import Fields
package import Gossip
package import Vocabulary

extension MemberRole: WireEnum {
    package var word: String { "\(self)" }
}

extension MemberState: WireEnum {
    package var word: String { "\(self)" }
}

/// The properties of a member that gossip spreads, and that all members therefore see alike.
package struct MemberNewsView: Payload {
    package var name = NodeName("")
    package var role = OpenEnum<MemberRole>(text: "")
    package var state = OpenEnum<MemberState>(text: "")
    package var isDraining = false
    package var isStale = false
    package var address = ""
    package var tags: [String: String] = [:]
    package var release = ""
    package var zoneData = ""
    package var load: MemberView.Load?

    package init() {}

    /// Creates the view; `tags` are the member's tags that the caller may see.
    package init(_ member: Member, tags: [String: String]) {
        name = member.name
        role = OpenEnum(member.role)
        state = OpenEnum(member.state)
        isDraining = member.flags[.draining]
        isStale = member.flags[.stale]
        address = member.httpAddress
        self.tags = tags
        release = member.release
        zoneData = member.zoneData
        load = member.load.slots > 0 ? MemberView.Load(member.load) : nil
    }

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .always("role", \.role, "Nodes run jobs, and masters serve people."),
        .always("state", \.state, "What gossip believes of it."),
        .draining(\.isDraining),
        .always("stale", \.isStale, "Whether its list is too old to decide by."),
        .always("address", \.address, "Where it serves HTTP.", as: "192.0.2.7:8471"),
        .always("tags", \.tags, "Without those about other tenants.", as: ["dc": "berlin"]),
        .release("version", \.release),
        .zoneData("zone_data", \.zoneData),
        .always("load", \.load, "Null for a member that has no slots."),
    ])
}

/// One member and its problems.
@dynamicMemberLookup
package struct MemberView: Payload {
    /// The accuracy of a member's clock.
    package enum Clock: String, WireEnum {
        case ok, skewed, out
        case unknown = ""
    }

    /// The load that a node reports.
    package struct Load: Payload {
        package var running = 0
        package var slots = 0

        package init() {}

        init(_ load: MemberLoad) {
            running = Int(load.running)
            slots = Int(load.slots)
        }

        package static let table = FieldTable<Self>([
            .always("running", \.running, "How many runs are under way."),
            .always("slots", \.slots, "How many it may have at once.", as: 64),
        ])
    }

    package var gossiped = MemberNewsView()
    package var deadline: Instant?
    package var gossipAddress = ""
    package var revision = Revision.zero
    package var isCurrent = false
    package var lag: Int64?
    package var openRuns = 0
    package var session: Int64?
    package var key: Int?
    package var clockOffsetMilliseconds: Int64?
    package var clock = OpenEnum(Clock.unknown)
    package var roundTripMilliseconds: Double?
    package var healthScore = 0
    package var incidents: [String] = []
    package var codedIncidents: [Reason] = []

    package init() {}

    /// Forwards to the member's gossiped properties.
    package subscript<Property>(dynamicMember path: KeyPath<MemberNewsView, Property>) -> Property {
        gossiped[keyPath: path]
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.gossiped),
        [
            .always("deadline", \.deadline, "When its drain kills the runs that are left."),
            .always("gossip", \.gossipAddress, "Where it gossips.", as: "192.0.2.7:7946"),
            .always("revision", \.revision, "That of its copy of the list."),
            .always("is_current", \.isCurrent, "Whether that is the same as this master's."),
            .always("behind", \.lag, "By how many revisions; null if of another history."),
            .always("open_runs", \.openRuns, "How many runs its session holds in the store."),
            .always("session", \.session, "The id of its live session in the store."),
            .always("key", \.key, "The key that it was last seen to seal with."),
        ],
        [
            .clockOffset(\.clockOffsetMilliseconds, "How far it is ahead of this master's clock."),
            .always("clock", \.clock, "What that means; empty before it is known."),
            Field(
                "round_trip_ms",
                \.roundTripMilliseconds,
                roundTrip.orNull,
                help: "From this master to it and back."
            ).markedRequired,
            .always(
                "burden",
                \.healthScore,
                "How much it doubts its own health, from 0 to 8.",
                as: 0
            ),
            .always(
                "troubles",
                \.incidents,
                "What is wrong with it, in sentences.",
                as: ["its list is too old to decide by"]
            ),
            .coded("troubles", \.codedIncidents),
        ]
    )

    /// The format of round-trip times, which writes a master's time to itself as a plain `0`.
    private static let roundTrip = Format(Double.wireFormat.shape, read: Double.wireFormat.read) {
        $0 == 0 ? 0 : .number($0)
    }
}

extension Field where Owner: Payload {
    static func clockOffset(_ path: Path<Int64?>, _ help: String) -> Self {
        .always("clock_offset_ms", path, help, as: 12)
    }
}
