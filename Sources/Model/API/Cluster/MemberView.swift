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
package struct MemberNewsView: PayloadStruct {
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
        guard member.load.slots > 0 else { return }
        load = MemberView.Load(running: Int(member.load.running), slots: Int(member.load.slots))
    }

    package static let table = FieldTable<Self>([
        .memberName(\.name),
        .always(
            "role",
            \.role,
            "The member's role: nodes run jobs, and masters serve the API and console."
        ),
        .always("state", \.state, "The member's state according to gossip."),
        .draining(\.isDraining),
        .always(
            "stale",
            \.isStale,
            "Whether the member's copy of the job list is too outdated for scheduling."
        ),
        .always("address", \.address, "The member's HTTP address.", as: "192.0.2.7:8471"),
        .always(
            "tags",
            \.tags,
            "The member's tags, without those that concern tenants the caller may not see.",
            as: ["dc": "berlin"]
        ),
        .release("version", \.release),
        .zoneData("zone_data", \.zoneData),
        .always(
            "load",
            \.load,
            "How many runs the member has and can have at once; null if it cannot run any."
        ),
    ])
}

/// One member and its problems.
@dynamicMemberLookup
package struct MemberView: PayloadStruct {
    /// The accuracy of a member's clock; `out` is so far off that a node stops claiming runs.
    package enum Clock: String, WireEnum {
        case ok, skewed, out
        case unknown = ""
    }

    /// The load that a node reports.
    package struct Load: PayloadStruct {
        package var running = 0
        package var slots = 0

        package static let table = FieldTable<Self>([
            .always("running", \.running, "The number of runs that take a slot."),
            .always("slots", \.slots, "The number of slots for concurrent runs.", as: 64),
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
    /// The problems in `incidents`, each as a code with values, which clients can translate.
    package var codedIncidents: [Reason] = []

    package subscript<Property>(dynamicMember path: KeyPath<MemberNewsView, Property>) -> Property {
        gossiped[keyPath: path]
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.gossiped),
        [
            .always(
                "deadline",
                \.deadline,
                "The drain deadline, when any remaining runs are killed."
            ),
            .always(
                "gossip",
                \.gossipAddress,
                "The member's gossip address.",
                as: "192.0.2.7:7946"
            ),
            .always("revision", \.revision, "The revision of the member's copy of the job list."),
            .always(
                "is_current",
                \.isCurrent,
                "Whether the member's job list matches that of the responding master."
            ),
            .always(
                "behind",
                \.lag,
                "How many revisions the member's job list is behind the master's; null if "
                    + "their edit histories differ."
            ),
            .always("open_runs", \.openRuns, "The number of the member's unfinished runs."),
            .always(
                "session",
                \.session,
                "The id of the member's session, the lease in the store under which it runs jobs."
            ),
            .always(
                "key",
                \.key,
                "The id of the encryption key that the member was last seen using."
            ),
        ],
        [
            .clockOffset(
                \.clockOffsetMilliseconds,
                "How far the member's clock is ahead of the responding master's, in milliseconds."
            ),
            .always("clock", \.clock, "How accurate the member's clock is; empty until measured."),
            Field(
                "round_trip_ms",
                \.roundTripMilliseconds,
                roundTrip.orNull,
                help: "The round-trip time from this master to the member."
            ).markedRequired,
            .always(
                "burden",
                \.healthScore,
                "How slow or poorly connected the member judges itself to be, from 0 "
                    + "(healthy) to 8.",
                as: 0
            ),
            .always(
                "troubles",
                \.incidents,
                "Descriptions of the member's problems.",
                as: ["its job list is out of date"]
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
