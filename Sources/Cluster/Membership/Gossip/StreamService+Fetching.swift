// Fetches a snapshot of the job list from another member, while the connection lasts.

internal import Gossip
internal import JobList
internal import Platform
internal import Vocabulary

enum SnapshotFetchError: Error, Equatable {
    case stream(GossipStreamError)
    /// The peer is at its limit of concurrent snapshots, or we are already installing one.
    case busy
    /// The peer's replica does not match the part received so far, or is not ahead of ours.
    case gone(String)
    case list(ReplicaError)

    init(_ error: any Error) {
        switch error {
        case let error as Self: self = error
        case let error as GossipStreamError: self = .stream(error)
        case let error as ReplicaError: self = error == .installing ? .busy : .list(error)
        default: self = .gone("\(error)")
        }
    }
}

extension StreamService {
    /// Completes `installation`, a partial copy of the job list, from the member at `address`.
    ///
    /// One chunk is stored while the next is in transit, so at most two are in memory. A new
    /// download is rejected unless the peer's list is newer than revision `above`.
    ///
    /// - Throws: An error of the stream, the replica or the peer. The data received so far stays in
    ///   `installation`.
    func fetch(
        into installation: any ListInstallation,
        from address: SocketAddress,
        above: Revision
    ) async throws {
        let (ticket, readiness) = begin(Self.timeout)  // Adds the stream to `open`.
        defer { open[ticket] = nil }
        var pipe = try await StreamPipe.dial(address, keys: keys, readiness: readiness)
        while true {
            switch await installation.progress().next {
            case .finished: return
            case .chunk(let key, let base):
                let request = StreamRequest.snapshot(after: key, base: base)
                let above = base == nil ? above : nil  // Only a new download is checked.
                try await fetchChunks(request, above: above, into: installation, over: &pipe)
            case .changes(let revision):
                resetTimeout(of: &pipe, ticket)
                try await pipe.send(request: .pull(after: revision))
                let reply = try await pipe.receiveReply()
                try await installation.replay(Self.batches(in: reply, after: revision))
            }
        }
    }

    private func fetchChunks(
        _ request: StreamRequest,
        above: Revision?,
        into installation: any ListInstallation,
        over pipe: inout StreamPipe
    ) async throws {
        let (ticket, readiness) = begin(Self.chunkTimeout)
        defer { open[ticket] = nil }
        pipe.setDeadline(readiness)
        try await pipe.send(request: request)
        var chunk = try Self.chunk(in: try await pipe.receiveReply())
        if let above, chunk.position.revision <= above {
            throw SnapshotFetchError.gone(
                "the peer's job list is no newer than ours: it is only at \(chunk.position)"
            )
        }
        while true {
            resetTimeout(of: &pipe, ticket)
            let received = chunk
            async let added: Void = installation.add(received)
            if chunk.isLast { return try await added }
            chunk = try Self.chunk(in: try await pipe.receiveReply())
            try await added
        }
    }

    private static func batches(
        in reply: StreamReply,
        after revision: Revision
    ) throws -> [ChangeBatch] {
        switch reply {
        case .batches([]):
            throw SnapshotFetchError.gone("the peer has no job list changes after \(revision)")
        case .batches(let batches): return batches
        case .compacted(let floor):
            throw SnapshotFetchError.gone("the peer keeps job list changes only from \(floor)")
        default: throw GossipStreamError.malformed
        }
    }

    private func resetTimeout(of pipe: inout StreamPipe, _ ticket: UInt64) {
        let readiness = makeReadiness(Self.chunkTimeout)
        open[ticket] = readiness
        pipe.setDeadline(readiness)
    }

    private static func chunk(in reply: StreamReply) throws(SnapshotFetchError) -> SnapshotChunk {
        switch reply {
        case .chunk(let chunk): return chunk
        case .busy: throw .busy
        case .compacted(let floor):
            throw .gone("the peer keeps job list changes only from \(floor)")
        case .refused(let why): throw .gone(why)
        default: throw .stream(.malformed)
        }
    }
}
