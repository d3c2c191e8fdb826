// What is not believed of a packet, and not answered to a stranger.

internal import Gossip
internal import Platform
internal import Vocabulary

/// Rules about who may say what, and how much is said to whom.
enum PacketFilter {
    /// `frames` without claims that some member is where nobody beyond its own machine finds it.
    ///
    /// Such a claim is believed only of a speaker who is that near itself.
    static func believable(
        _ frames: [Frame],
        from speaker: SocketAddress
    ) -> (frames: [Frame], unreachable: Member?) {
        guard !speaker.isLoopback else { return (frames, nil) }
        var unreachable: Member?
        let rest = frames.filter { frame in
            guard case .statement(let statement) = frame,
                isOutOfReach(statement.member, from: speaker)
            else { return true }
            unreachable = statement.member
            return false
        }
        return (rest, unreachable)
    }

    /// The same for a whole roster.
    static func believable(
        _ sheet: RosterSnapshot,
        from speaker: SocketAddress
    ) -> (sheet: RosterSnapshot, unreachable: Member?) {
        guard !speaker.isLoopback else { return (sheet, nil) }
        var sheet = sheet
        let unreachable = sheet.statements.first { isOutOfReach($0.member, from: speaker) }?.member
        if unreachable != nil {
            sheet.statements.removeAll { isOutOfReach($0.member, from: speaker) }
        }
        return (sheet, unreachable)
    }

    private static func isOutOfReach(_ member: Member, from speaker: SocketAddress) -> Bool {
        guard let address = SocketAddress(member.address.text) else { return false }
        return address.isLoopback || (address.isLinkLocal && !speaker.isLinkLocal)
    }

    /// A question to a stranger is made this long, unsealed: the longest answer to it is shorter.
    static let questionLength = 256
    /// Of a frame that readers skip; at least three bytes.
    private static let paddingType: UInt8 = 0x42

    /// `plain`, a packet's bytes, made up to the length of a question if it is one.
    ///
    /// Who asks a stranger pays for the answer: the stranger says no more to us than came.
    ///
    /// - Parameters:
    ///   - plain: The encoded `frames`.
    ///   - frames: What is said.
    ///   - limit: The length that must not be passed.
    /// - Returns: The same frames for whoever reads them.
    static func asQuestion(_ plain: [UInt8], of frames: [Frame], upTo limit: Int) -> [UInt8] {
        let missing = min(questionLength, limit) - plain.count
        let isQuestion = frames.contains { frame in
            if case .ping = frame { true } else { false }
        }
        guard isQuestion, missing >= 3 else { return plain }
        let rest = missing - 3
        // The length takes two bytes, whatever it is.
        let head = [paddingType, UInt8(rest & 0x7F) | 0x80, UInt8(rest >> 7)]
        return plain + head + [UInt8](repeating: 0, count: rest)
    }

    /// As many of `frames`, the first ones, as make a packet no longer than what was `received`.
    ///
    /// A stranger may have put somebody else's address on its packet: who is no member is never
    /// sent more than came from there.
    static func answer(_ frames: [Frame], toStrangerWho received: Int) -> [Frame] {
        var size = PacketSeal.overhead + 1
        var answer: [Frame] = []
        for frame in frames {
            size += PacketCodec.size(of: frame)
            guard size <= received else { break }
            answer.append(frame)
        }
        return answer
    }
}

/// Lets one complaint of a kind about an address through in a minute, and few at all.
struct WarningLimiter {
    private struct Subject: Hashable {
        let kind: String
        let address: String
    }

    static let period = Duration.seconds(60)
    /// Complaints in one period; strangers must not fill the log.
    static let limit = 16

    private var made: [Subject: MonotonicInstant] = [:]

    mutating func mayComplain(_ kind: String, of address: String, at now: MonotonicInstant) -> Bool
    {
        made = made.filter { $0.value.duration(to: now) < Self.period }
        let subject = Subject(kind: kind, address: address)
        guard made[subject] == nil, made.count < Self.limit else { return false }
        made[subject] = now
        return true
    }
}
