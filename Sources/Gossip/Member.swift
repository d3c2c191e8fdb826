// Cluster members, as seen by one peer.

package import Vocabulary

/// Where a peer listens, `host:port`, the same port for datagrams and streams.
package struct PeerAddress: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let text: String

    package init(_ text: String) {
        self.text = text
    }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.text < rhs.text }
    package var description: String { text }
}

package enum MemberRole: UInt8, CaseIterable, Sendable {
    case node = 0
    case master = 1
}

/// A member's presumed state; at equal epoch and incarnation, the later case wins.
package enum MemberState: UInt8, CaseIterable, Comparable, Sendable {
    case alive = 0
    /// A peer's probe went unanswered, and the member still has time to refute.
    case suspect = 1
    /// The member did not refute the suspicion in time.
    case failed = 2
    /// The member left gracefully.
    case left = 3

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// The version that orders statements (gossiped updates) about one member; the greatest wins.
///
/// - SeeAlso: Das, Gupta and Motivala, "SWIM", 2002, section 4.2; Rota adds the boot epoch, so that
///   a restarted process overrides every suspicion of its previous process.
package struct MemberVersion: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// A number that increases with each new process of this member.
    package var bootEpoch: UInt64
    /// A counter that only the member raises, to refute a suspicion or publish new metadata.
    package var incarnation: UInt32
    package var state: MemberState

    package init(bootEpoch: UInt64, incarnation: UInt32, state: MemberState) {
        self.bootEpoch = bootEpoch
        self.incarnation = incarnation
        self.state = state
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.bootEpoch, lhs.incarnation, lhs.state) < (rhs.bootEpoch, rhs.incarnation, rhs.state)
    }

    /// Whether this version has newer member metadata than `other`, not just a different state.
    package func hasNewerMetadata(than other: Self) -> Bool {
        (bootEpoch, incarnation) > (other.bootEpoch, other.incarnation)
    }

    package var description: String { "\(state) \(bootEpoch).\(incarnation)" }
}

/// A member's self-reported load.
package struct MemberLoad: Hashable, Sendable {
    package var running: UInt32
    /// The number of slots for concurrent runs, or 0 if not reported.
    package var slots: UInt32

    package init(running: UInt32 = 0, slots: UInt32 = 0) {
        self.running = running
        self.slots = slots
    }
}

/// One peer's advertised metadata and presumed state.
package struct Member: Equatable, Sendable {
    package var name: NodeName
    package var role: MemberRole
    package var address: PeerAddress
    /// Where it serves HTTP, `host:port`; empty if it does not.
    package var httpAddress: String
    /// The member's tags: at most 32, and at most 480 bytes in total including keys.
    package var tags: [String: String]
    package var flags: MemberFlags
    package var version: MemberVersion
    /// How current the member's copy of the job list was in its last direct message; never relayed.
    package var position: Position
    /// Whether the member's current process is known only indirectly, so ``position`` is unknown.
    package var isKnownIndirectly = false
    /// Whether this ephemeral node counts as having left, although it only stopped responding.
    package var hasVanished = false
    /// The member's software release, in human-readable form.
    package var release: String
    /// The newest wire format it reads.
    package var wireVersion = PacketCodec.version
    /// The version of its time zone data, such as `2026a`; empty if not reported.
    package var zoneData: String
    /// Time zones that jobs name and its host lacks, the first few by name.
    package var missingZones: [String] = []
    /// The load in the member's last direct message; not included in statements.
    package var load = MemberLoad()
    /// The member's last reported rating of its own responsiveness, from 0 (healthy) to 8.
    package var healthScore: UInt8 = 0
    /// How far its wall clock is ahead of ours: the median of our last probes of it.
    ///
    /// Good to about half of ``roundTrip`` and a millisecond; `nil` before the first answer.
    package var clockOffset: Duration?
    /// The round-trip time of our last successful probe of the member.
    package var roundTrip: Duration?
    /// How many of our probes it has answered only by stream since its last direct answer by UDP.
    var streamOnlyReplies = 0

    package init(
        name: NodeName,
        role: MemberRole,
        address: PeerAddress,
        httpAddress: String = "",
        tags: [String: String] = [:],
        flags: MemberFlags = [],
        version: MemberVersion,
        position: Position = .start,
        release: String = "",
        zoneData: String = ""
    ) {
        self.name = name
        self.role = role
        self.address = address
        self.httpAddress = httpAddress
        self.tags = tags
        self.flags = flags
        self.version = version
        self.position = position
        self.release = release
        self.zoneData = zoneData
    }

    package var state: MemberState { version.state }
    package var bootEpoch: UInt64 { version.bootEpoch }
    package var incarnation: UInt32 { version.incarnation }

    /// Whether streams reach the member but datagrams do not, for longer than loss would explain.
    package var isStreamOnly: Bool { streamOnlyReplies >= 3 }

    /// Whether the member is alive, or suspect but not yet declared failed.
    package var isPresent: Bool { state == .alive || state == .suspect }
}

extension Sequence<Member> {
    /// The live nodes, which can be given work or queried about it.
    package var aliveNodes: [Member] { filter { $0.state == .alive && $0.role == .node } }
}
