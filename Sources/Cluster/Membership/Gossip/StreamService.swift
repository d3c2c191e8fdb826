internal import Gossip
internal import JobList
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Serves and opens streams (encrypted TCP) on its own thread, so slow peers never delay a ping.
///
/// Peers exchange member lists, and read each other's replica: as batches of changes, as a full
/// snapshot in chunks, or as checksums to compare (an audit).
actor StreamService {
    static let timeout = Duration.seconds(5)
    /// The timeout of an audit request, for which the peer may have to read its whole replica.
    static let auditTimeout = Duration.seconds(60)
    /// The total time allowed for all requests on one incoming connection.
    static let connectionTimeout = Duration.seconds(600)
    private static let requestLimit = 4 << 20
    private static let pageBytes = 1 << 20
    /// The largest batch that a reply can hold beside its header.
    private static let batchByteLimit = StreamCodec.messageLimit - 64
    private static let batchesPerReply = 1_000
    private static let batchesPerRead = 200
    private static let rowsPerChunk = 500
    /// The most snapshots sent at once, so that new members queue rather than slow each other.
    static let snapshotLimit = 2
    /// The number of chunks that must be sent within ``chunkTimeout``: about 15 MB a minute.
    private static let chunksPerTimeout = 64
    static let chunkTimeout = Duration.seconds(60)

    let loop: EventLoop
    let keys: GossipKeys
    private let list: any ReplicatedList
    private let name: NodeName
    /// The deadline of each open stream, by ticket.
    var open: [UInt64: Readiness] = [:]
    private var lastTicket: UInt64 = 0
    private var snapshotsInProgress = 0

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    init(loop: EventLoop, keys: GossipKeys, list: any ReplicatedList, name: NodeName) {
        self.loop = loop
        self.keys = keys
        self.list = list
        self.name = name
    }

    // Sending requests.

    /// Sends one request; `onConnect` is called once the peer has accepted the connection.
    func send(
        _ request: StreamRequest,
        at address: SocketAddress,
        timeout: Duration = StreamService.timeout,
        onConnect: @Sendable () -> Void = {}
    ) async throws(GossipStreamError) -> StreamReply {
        let (ticket, readiness) = begin(timeout)
        defer { open[ticket] = nil }
        var pipe = try await StreamPipe.dial(
            address,
            keys: keys,
            readiness: readiness,
            onConnect: onConnect
        )
        try await pipe.send(request: request)
        return try await pipe.receiveReply()
    }

    // Serving requests.

    /// Serves requests until the peer closes the connection.
    ///
    /// `askDriver` answers the requests that need gossip's state: pings and member lists.
    /// `onPositionRequest` is called when a peer asks for our position, by an audit at `.start`.
    func serve(
        _ socket: Socket,
        onPositionRequest: @Sendable () -> Void,
        askDriver: @Sendable (StreamRequest) async -> StreamReply
    ) async throws(GossipStreamError) {
        let (ticket, readiness) = begin(Self.connectionTimeout)
        defer { open[ticket] = nil }
        // Disconnect a client that does not send a valid request soon.
        let (handshakeTicket, handshake) = begin(Self.timeout)
        defer { open[handshakeTicket] = nil }
        var pipe = try await StreamPipe.accept(socket, keys: keys, readiness: handshake)
        while true {
            let query: [UInt8]
            do throws(GossipStreamError) {
                query = try await pipe.receive(limit: Self.requestLimit)
            } catch .closed {
                return
            }
            pipe.setDeadline(readiness)  // The longer deadline applies after a request.
            guard let request = ifValid({ try StreamCodec.decodeRequest(query) }) else {
                throw .malformed
            }
            switch request {
            case .ping(let target) where target != name:
                try await pipe.send(reply: .refused("this is \(name)"))
            case .pushPull, .compare, .ping: try await pipe.send(reply: askDriver(request))
            case .pull(let revision):
                try await pipe.send(reply: reply { try await batches(after: revision) })
            case .audit(let query):
                if case .root(_, .start) = query { onPositionRequest() }
                try await pipe.send(reply: reply { .audit(try await response(query)) })
            case .snapshot(let key, let base):
                try await sendSnapshot(after: key, base: base, over: &pipe)
            }
        }
    }

    /// Returns the reply that `read` makes from the replica, or one that reports its error.
    private func reply(from read: () async throws -> StreamReply) async -> StreamReply {
        do { return try await read() } catch {
            guard case .compacted(let horizon)? = error as? ReplicaError else {
                return .refused("\(error)")
            }
            return .compacted(oldest: horizon)
        }
    }

    /// Returns as many batches as fit in one response, and at least one if there is any.
    ///
    /// An empty peer that would need more than one response is directed to a snapshot instead.
    private func batches(after revision: Revision) async throws(ReplicaError) -> StreamReply {
        var batches: [ChangeBatch] = []
        var size = 0
        reading: while batches.count < Self.batchesPerReply {
            let more = try await list.changes(
                after: batches.last?.position.revision ?? revision,
                limit: min(Self.batchesPerRead, Self.batchesPerReply - batches.count)
            )
            if more.isEmpty { return .batches(batches) }
            for batch in more {
                let bytes = StreamCodec.size(of: batch)
                if batches.isEmpty, bytes > Self.batchByteLimit {
                    return .tooLarge(batch.position.revision)
                }
                size += bytes
                guard batches.isEmpty || size <= Self.pageBytes else { break reading }
                batches.append(batch)
            }
        }
        guard revision == .zero, let last = batches.last else { return .batches(batches) }
        let isAll = try await list.changes(after: last.position.revision, limit: 1).isEmpty
        return isAll ? .batches(batches) : .compacted(oldest: last.position.revision)
    }

    private func response(_ query: ReplicaAuditRequest) async throws -> ReplicaAuditResponse {
        guard let list = list as? any AuditedList else {
            throw ReplicaError.unavailable("this replica has no checksums")
        }
        switch query {
        case .root(let root, let position):
            let mine = await list.audit()
            guard mine.position == position else { return .otherPosition(mine.position) }
            return mine.sums.root == root ? .same : .checksums(mine.sums.bytes)
        case .rowDigests(let buckets):
            let (marks, position) = try await list.rowDigests(in: buckets)
            return .rowDigests(marks, at: position)
        }
    }

    /// Sends all rows after `key` in chunks, reading each chunk while the previous one is sent.
    private func sendSnapshot(
        after key: ObjectKey?,
        base: Position?,
        over pipe: inout StreamPipe
    ) async throws(GossipStreamError) {
        guard snapshotsInProgress < Self.snapshotLimit else {
            return try await pipe.send(reply: .busy)
        }
        snapshotsInProgress += 1
        defer { snapshotsInProgress -= 1 }
        if let base, let horizon = await horizon(ifLacking: base) {
            return try await pipe.send(reply: .compacted(oldest: horizon))
        }
        do {
            var next = try await list.chunk(after: key, limit: Self.rowsPerChunk)
            for number in 0... {
                let (chunk, lastKey) = next
                if number % Self.chunksPerTimeout == 0 {
                    pipe.setDeadline(makeReadiness(Self.chunkTimeout))
                }
                guard !chunk.isLast else { return try await pipe.send(reply: .chunk(chunk)) }
                let list = list
                async let following = list.chunk(after: lastKey, limit: Self.rowsPerChunk)
                try await pipe.send(reply: .chunk(chunk))
                next = try await following
            }
        } catch {
            if let error = error as? GossipStreamError { throw error }
            try await pipe.send(reply: .refused("\(error)"))
        }
    }

    /// `nil` if `base` is in this replica's history; otherwise the revision to report as oldest.
    private func horizon(ifLacking base: Position) async -> Revision? {
        let have = await list.position()
        if have == base { return nil }
        do throws(ReplicaError) {
            let next = try await list.changes(after: base.revision, limit: 1)
            return next.first?.previous == base ? nil : have.revision
        } catch {
            guard case .compacted(let horizon) = error else { return have.revision }
            return horizon
        }
    }

    func makeReadiness(_ limit: Duration) -> Readiness {
        Readiness(on: loop, until: SystemClock.monotonic + limit)
    }

    /// Writes a small file on this thread, since syncing it may be slow.
    func write(_ save: @Sendable () throws -> Void) throws { try save() }

    func closeAll() {
        for readiness in open.values { readiness.expire() }
    }

    /// Registers a stream in `open` with a deadline; the caller removes its ticket afterwards.
    func begin(_ timeout: Duration) -> (ticket: UInt64, readiness: Readiness) {
        lastTicket += 1
        let readiness = self.makeReadiness(timeout)
        open[lastTicket] = readiness
        return (lastTicket, readiness)
    }
}
