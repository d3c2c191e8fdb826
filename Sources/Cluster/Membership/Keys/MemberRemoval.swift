// What the list keeps of a member that has gone for good.

internal import Documents
package import Gossip
package import JobList
package import Vocabulary

/// Stands in the place of a ``MemberDocument``, so that no key is sealed to that member any more.
///
/// Its host stays out until somebody gives it a later ring, by an invitation or by hand.
package struct MemberRemoval: Equatable, Sendable {
    /// Of the last ring that the member can have had.
    let ringVersion: Int64

    var body: [UInt8] { JSON.bytes(["removed_at_ring": .integer(ringVersion)]) }

    /// Whether a member with `ring` is still the one that was removed.
    func bars(_ ring: KeyRing) -> Bool { ring.version <= ringVersion }

    static func refusal(of name: NodeName) -> MemberError {
        MemberError(
            "\(name) was removed from the cluster. To come back it needs today's keys: "
                + "rota cluster invite"
        )
    }
}

extension MemberRemoval {
    /// The removal in the record of a member; `nil` if it was not removed.
    package init?(_ record: ObjectRecord?) {
        guard let record, let version = JSON.parseIfValid(record.body)?["removed_at_ring"]?.integer
        else { return nil }
        ringVersion = version
    }
}

extension Replica {
    /// Whether `member` was removed and has not joined again; gossip remembers it for a while.
    package nonisolated func hasRemoved(_ member: Member) async -> Bool {
        guard !member.isPresent else { return false }
        return MemberRemoval(
            await ifSuccessful { try await record(MemberDocument.key(of: member.name)) }
        ) != nil
    }
}
