// The messages between peers: frames in datagrams, and requests and responses on streams.

package import Vocabulary

/// The sender's identity and the revision of its copy of the job list, sent with every probe.
package struct Sender: Equatable, Sendable {
    package var name: NodeName
    package var bootEpoch: UInt64
    package var position: Position
    package var health = PeerHealth()
}

/// A peer's current health, piggybacked on its own messages and never relayed by others.
package struct PeerHealth: Equatable, Sendable {
    package var load = MemberLoad()
    /// The peer's local health score, from 0 (healthy) to 8.
    package var healthScore: UInt8 = 0
    /// A digest of the members it considers present; equal on peers with the same view.
    package var rosterDigest: UInt64 = 0
    /// The wall clock time of a response, in whole milliseconds; `nil` in other messages.
    package var wallClock: Instant?
}

/// A membership update about one member.
package struct Statement: Equatable, Sendable {
    package var member: Member
    /// The state's age in whole seconds; an age avoids comparing two machines' clocks.
    package var ageInSeconds: UInt64
    /// The member that observed this state.
    package var accuser: NodeName

    package init(_ member: Member, ageInSeconds: UInt64 = 0, by accuser: NodeName) {
        self.member = member
        self.ageInSeconds = ageInSeconds
        self.accuser = accuser
    }
}

/// One part of a datagram; an unlabelled number pairs a request with its response.
package enum Frame: Equatable, Sendable {
    /// Asks `target` for an ``ack(_:from:)``; `nil` asks whichever peer is at the address.
    case ping(UInt64, target: NodeName?, from: Sender)
    case ack(UInt64, from: Sender)
    /// Asks the receiver to ping `target` and relay the response.
    case pingRequest(UInt64, target: NodeName, at: PeerAddress)
    /// An indirect probe also timed out; without this, the requester would doubt its own health.
    case nack(UInt64)
    case statement(Statement)
    /// One commit's changes to the job list, which the receiver pushes on to others.
    case batch(ChangeBatch)
    /// Announces the sender's position, so that peers that are behind can fetch changes.
    case have(Sender)
    /// Requests the changes after a revision, as many as fit in a few datagrams.
    ///
    /// The response is one ``requestedBatch(_:)`` per change, followed by ``endOfBatches(_:)``.
    case want(after: Revision)
    /// A requested change, which the receiver does not push on to others.
    case requestedBatch(ChangeBatch)
    case endOfBatches(Sender)
    /// A kill order or scheduling hint; a number other than 0 requests a ``signalAck(_:)``.
    case signal(UInt64, Signal, from: NodeName)
    case signalAck(UInt64)
}

extension Frame {
    package var sender: Sender? {
        switch self {
        case .ping(_, target: _, from: let sender), .ack(_, from: let sender), .have(let sender),
            .endOfBatches(let sender):
            sender
        case .pingRequest, .nack, .statement, .batch, .want, .requestedBatch, .signal, .signalAck:
            nil
        }
    }
}

/// One peer's view of the cluster's membership.
package struct RosterSnapshot: Equatable, Sendable {
    package static let limit = 20_000  // The most members in a roster.

    package var sender: Sender
    package var statements: [Statement]
}

/// An eight-byte hash of each member that a peer considers present, for finding differences.
package struct RosterDigest: Equatable, Sendable {
    package var sender: Sender
    /// The sender's statement about itself, since the receiver may not know it yet.
    package var statement: Statement
    package var hashes: [UInt64]
}

/// A request from one peer to another over a stream.
package enum StreamRequest: Equatable, Sendable {
    /// Delivers statements; the response is a snapshot that corrects the outdated ones.
    case pushPull(RosterSnapshot)
    /// Compares rosters; the response is ``StreamReply/difference(_:wanted:)``.
    case compare(RosterDigest)
    /// Requests the batches after a revision, as many as fit in one response.
    case pull(after: Revision)
    /// Requests all objects after a key, in key order, in as many responses as needed.
    ///
    /// If `base` is given, only a replica with that position in its history may serve it.
    case snapshot(after: ObjectKey?, base: Position?)
    /// Compares checksums of two copies of the job list, to find rows that differ.
    case audit(ReplicaAuditRequest)
    /// Checks that `target` is alive, as a fallback when datagrams are lost.
    case ping(target: NodeName)
}

/// A peer's response to a stream request.
package enum StreamReply: Equatable, Sendable {
    /// The statements that the requester lacks, and its hashes that the responder does not know.
    case difference(RosterSnapshot, wanted: [UInt64])
    case roster(RosterSnapshot)
    case batches([ChangeBatch])
    /// The peer no longer has the changes before `oldest`; request a snapshot instead.
    case compacted(oldest: Revision)
    case chunk(SnapshotChunk)
    /// The peer is at its concurrency limit; try another peer, or retry later.
    case busy
    /// The batch of this revision does not fit in a response, and must be read from the store.
    case tooLarge(Revision)
    case audit(ReplicaAuditResponse)
    case pong(Sender)
    case refused(String)
}

extension StreamReply {
    package var sender: Sender? {
        switch self {
        case .difference(let roster, _), .roster(let roster): roster.sender
        case .pong(let sender): sender
        case .batches, .compacted, .chunk, .busy, .tooLarge, .audit, .refused: nil
        }
    }
}
