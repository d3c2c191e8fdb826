// Fetches a snapshot of the job list from another member, while the connection lasts.

internal import Gossip
internal import JobList
internal import Platform
internal import Vocabulary

/// Why a snapshot could not be fetched.
enum SnapshotFetchError: Error, Equatable {
    case stream(GossipStreamError)
    /// The peer is at its limit of concurrent snapshots, or we are already installing one.
    case busy
    /// The peer's replica does not match the part received so far, or is not ahead of ours.
    case gone(String)
    case list(ReplicaError)
}

extension StreamService {
    /// Completes `installation` from the replica of the member at `address`.
    ///
    /// One chunk is stored while the next is in transit, so at most two are in memory.
    ///
    /// A replica that is not ahead of `above` is rejected.
    ///
    /// - Throws: ``SnapshotFetchError``; the data received so far stays in `installation`.
    func fetch(
        into installation: any ListInstallation,
        from address: SocketAddress,
        above: Revision
    ) async throws(SnapshotFetchError) {
        let (ticket, readiness) = begin(Self.timeout)
        defer { open[ticket] = nil }
        var pipe: StreamPipe
        do throws(GossipStreamError) {
            pipe = try await StreamPipe.dial(address, keys: keys, readiness: readiness)
        } catch {
            throw .stream(error)
        }
        while true {
            switch await installation.progress().next {
            case .finished: return
            case .chunk(let key, let base):
                try await fetchChunks(
                    after: key,
                    base: base,
                    above: above,
                    into: installation,
                    over: &pipe
                )
            case .changes(let revision):
                resetTimeout(of: &pipe, ticket)
                try await fetchChanges(after: revision, into: installation, over: &pipe)
            }
        }
    }

    private func fetchChunks(
        after key: ObjectKey?,
        base: Position?,
        above: Revision,
        into installation: any ListInstallation,
        over pipe: inout StreamPipe
    ) async throws(SnapshotFetchError) {
        let (ticket, readiness) = begin(Self.chunkTimeout)
        defer { open[ticket] = nil }
        pipe.setDeadline(readiness)
        try await Self.send(.snapshot(after: key, base: base), over: &pipe)
        var chunk = try Self.chunk(in: try await Self.receive(over: &pipe))
        guard base != nil || chunk.position.revision > above else {
            throw .gone("it is only at \(chunk.position)")
        }
        while true {
            resetTimeout(of: &pipe, ticket)
            let taken = chunk
            async let failure = Self.add(taken, to: installation)
            if chunk.isLast {
                if let failure = await failure { throw .list(failure) }
                return
            }
            chunk = try Self.chunk(in: try await Self.receive(over: &pipe))
            if let failure = await failure { throw .list(failure) }
        }
    }

    private func fetchChanges(
        after revision: Revision,
        into installation: any ListInstallation,
        over pipe: inout StreamPipe
    ) async throws(SnapshotFetchError) {
        try await Self.send(.pull(after: revision), over: &pipe)
        switch try await Self.receive(over: &pipe) {
        case .batches(let batches):
            guard !batches.isEmpty else { throw .gone("it has nothing after \(revision)") }
            do throws(ReplicaError) { try await installation.replay(batches) } catch {
                throw .list(error)
            }
        case .compacted(let floor): throw .gone("its history begins at \(floor)")
        default: throw .stream(.malformed)
        }
    }

    /// Restarts the connection's timeout.
    private func resetTimeout(of pipe: inout StreamPipe, _ ticket: UInt64) {
        let readiness = makeReadiness(Self.chunkTimeout)
        open[ticket] = readiness
        pipe.setDeadline(readiness)
    }

    private static func chunk(in reply: StreamReply) throws(SnapshotFetchError) -> SnapshotChunk {
        switch reply {
        case .chunk(let chunk): return chunk
        case .busy: throw .busy
        case .compacted(let floor): throw .gone("its history begins at \(floor)")
        case .refused(let why): throw .gone(why)
        default: throw .stream(.malformed)
        }
    }

    private static func add(
        _ chunk: SnapshotChunk,
        to installation: any ListInstallation
    ) async -> ReplicaError? {
        do throws(ReplicaError) { try await installation.add(chunk) } catch { return error }
        return nil
    }

    private static func send(
        _ request: StreamRequest,
        over pipe: inout StreamPipe
    ) async throws(SnapshotFetchError) {
        do throws(GossipStreamError) {
            try await pipe.send(StreamCodec.encode(request))
        } catch {
            throw .stream(error)
        }
    }

    private static func receive(
        over pipe: inout StreamPipe
    ) async throws(SnapshotFetchError) -> StreamReply {
        do throws(GossipStreamError) {
            let response = try await pipe.receive(limit: StreamCodec.messageLimit)
            do throws(GossipCodecError) { return try StreamCodec.decodeReply(response) } catch {
                throw GossipStreamError.malformed
            }
        } catch {
            throw .stream(error)
        }
    }
}
