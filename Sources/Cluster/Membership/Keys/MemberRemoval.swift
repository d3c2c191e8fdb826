// The record that remains of a permanently removed member.

internal import Documents
package import Gossip
package import JobList
package import Vocabulary

/// Replaces a ``MemberDocument``, so that no more keys are encrypted for that member.
///
/// Its host cannot rejoin until it gets a newer key ring (the cluster's keys), by an invitation or
/// manually.
package struct MemberRemoval: Equatable, Sendable {
    /// The removal of a member that is still trusted, and may return with the keys that it has.
    package static let forgotten = Self(ringVersion: -1)  // This bars no ring.

    /// The version of the last ring that the member can have received.
    let ringVersion: Int64

    var body: [UInt8] { JSON.bytes(["removed_at_ring": .integer(ringVersion)]) }

    /// Whether the removal still applies to a member that holds `ring`.
    package func bars(_ ring: KeyRing) -> Bool { ring.version <= ringVersion }

    static func removedError(of name: NodeName) -> MemberError {
        MemberError(
            "\(name) was removed from the cluster. To rejoin, it needs the current keys: rota "
                + "cluster invite"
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
        let stored = await ifSuccessful { try await record(MemberDocument.key(of: member.name)) }
        return MemberRemoval(stored) != nil
    }
}
