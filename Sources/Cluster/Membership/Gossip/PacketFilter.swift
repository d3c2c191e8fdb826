// Filters unusable addresses out of packets, and limits replies to non-members.

internal import Gossip
internal import Platform
internal import Vocabulary

/// Rules for which member addresses to accept, and how many bytes to send to non-members.
enum PacketFilter {
    /// Returns `frames` without the updates that give a member a loopback or link-local address.
    ///
    /// Such an address is accepted only from a sender that is equally local. `unreachable` is one
    /// of the members that were dropped, for a warning.
    static func sanitized(
        _ frames: [Frame],
        from sender: SocketAddress
    ) -> (frames: [Frame], unreachable: Member?) {
        guard !sender.isLoopback else { return (frames, nil) }
        var unreachable: Member?
        let rest = frames.filter { frame in
            guard case .statement(let statement) = frame,
                isOutOfReach(statement.member, from: sender)
            else { return true }
            unreachable = statement.member
            return false
        }
        return (rest, unreachable)
    }

    /// Returns a roster without members whose addresses are more local than the sender's.
    static func sanitized(
        _ roster: RosterSnapshot,
        from sender: SocketAddress
    ) -> (roster: RosterSnapshot, unreachable: Member?) {
        guard !sender.isLoopback else { return (roster, nil) }
        var roster = roster
        let unreachable = roster.statements.first { isOutOfReach($0.member, from: sender) }?.member
        roster.statements.removeAll { isOutOfReach($0.member, from: sender) }
        return (roster, unreachable)
    }

    private static func isOutOfReach(_ member: Member, from sender: SocketAddress) -> Bool {
        guard let address = SocketAddress(member.address.text) else { return false }
        return address.isLoopback || (address.isLinkLocal && !sender.isLinkLocal)
    }

    /// The plaintext length to which a ping to a non-member is padded; every reply is shorter.
    static let pingLength = 256
    /// The type of a padding frame, which readers skip and which takes at least three bytes.
    private static let paddingType: UInt8 = 0x42

    /// Pads `plain`, the encoded `frames`, to `pingLength` within `limit` if it contains a ping.
    ///
    /// A peer that does not know us replies with no more bytes than it received. The result decodes
    /// to the same frames.
    static func paddedIfPing(_ plain: [UInt8], of frames: [Frame], upTo limit: Int) -> [UInt8] {
        let missing = min(pingLength, limit) - plain.count
        let isPing = frames.contains { frame in
            if case .ping = frame { true } else { false }
        }
        guard isPing, missing >= 3 else { return plain }
        let rest = missing - 3
        // The head is the type and the length, which is always written as two LEB128 bytes.
        let head = [paddingType, UInt8(rest & 0x7F) | 0x80, UInt8(rest >> 7)]
        return plain + head + [UInt8](repeating: 0, count: rest)
    }

    /// The longest prefix of `frames` that fits in a packet of `received` bytes.
    ///
    /// A source address may be spoofed, so a non-member is never sent more than came from there.
    static func limitedReply(_ frames: [Frame], fitting received: Int) -> [Frame] {
        var size = PacketCipher.overhead + 1  // The 1 is the version byte before the frames.
        return frames.prefix { frame in
            size += PacketCodec.size(of: frame)
            return size <= received
        }
    }
}

/// Allows one warning per kind and address each minute, up to an overall limit.
struct WarningLimiter {
    static let period = Duration.seconds(60)
    /// The most warnings per period, so that outsiders cannot flood the log.
    static let limit = 16

    /// When each warning was last logged, by its kind and address.
    private var lastWarned: [[String]: MonotonicInstant] = [:]

    mutating func shouldWarn(_ kind: String, of address: String, at now: MonotonicInstant) -> Bool {
        lastWarned = lastWarned.filter { $0.value.duration(to: now) < Self.period }
        let subject = [kind, address]
        guard lastWarned[subject] == nil, lastWarned.count < Self.limit else { return false }
        lastWarned[subject] = now
        return true
    }
}
