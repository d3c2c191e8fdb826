// An encrypted connection between two peers, with non-blocking reads and writes.

internal import Gossip
internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// What went wrong on a stream; the exchange is tried again elsewhere or later.
enum GossipStreamError: Error, Equatable {
    case closed
    case timedOut
    /// The data is not a gossip stream, or is damaged.
    case foreign
    /// The peer belongs to another cluster, which has this fingerprint.
    case otherCluster(String)
    /// A connecting peer used a key that is not in our ring.
    case unknownKey(KeyID)
    /// The peer does not have our key; its active key is `theirs`.
    case keyRefused(KeyID, theirs: KeyID)
    case malformed
    case system(Int32)
}

/// Lets one task wait for a descriptor, up to a deadline for the whole connection.
final class Readiness: Sendable {
    private struct State {
        var waiting: CheckedContinuation<Bool, Never>?
        var isExpired = false
    }

    private let state = Mutex(State())
    private let loop: EventLoop

    init(on loop: EventLoop, until deadline: MonotonicInstant) {
        self.loop = loop
        loop.call(at: deadline) { [weak self] in self?.expire() }
    }

    /// Waits until `descriptor` is readable; call it on the loop's thread.
    func wait(for descriptor: Int32) async throws(GossipStreamError) {
        let isReady = await withCheckedContinuation { continuation in
            let isExpired = state.withLock { state in
                if !state.isExpired { state.waiting = continuation }
                return state.isExpired
            }
            guard !isExpired else { return continuation.resume(returning: false) }
            loop.watch(descriptor) { [weak self] in self?.finish(true) }
        }
        loop.unwatch(descriptor)
        guard isReady else { throw .timedOut }
    }

    /// Times out the current wait and all later ones immediately.
    func expire() {
        state.withLock { $0.isExpired = true }
        finish(false)
    }

    private func finish(_ isReady: Bool) {
        state.withLock { $0.waiting.take() }?.resume(returning: isReady)
    }
}

/// An encrypted connection, confined to the `StreamService` that opened it.
///
/// After the handshake each side sends a header and then frames: a four-byte length and the output
/// of ``FrameSealer``. The client's first frame is empty and proves that it has the key, so an
/// outsider can never make the server hold more than a few hundred bytes.
struct StreamPipe {
    static let frameLimit = 1 << 20
    private static let chunk = frameLimit - FrameSealer.overhead

    private var raw: RawPipe
    private var outgoing: FrameSealer
    private let incomingKey: SecretKey
    private var incoming: FrameOpener?
    private var hasSentHeader = false

    /// Connects and performs the handshake with the active key.
    static func dial(
        _ address: SocketAddress,
        keys: GossipKeys,
        readiness: Readiness,
        onConnect: @Sendable () -> Void = {}
    ) async throws(GossipStreamError) -> StreamPipe {
        let socket: Socket
        let watch: WriteWatch
        do {
            socket = try Socket.connecting(to: address)
            watch = try WriteWatch(of: socket)
        } catch {
            throw .system(error.code)
        }
        try await readiness.wait(for: watch.descriptor)  // Readable once the socket is writable.
        let code = socket.connectionError
        guard code == 0 else { throw .system(code) }
        onConnect()
        var raw = RawPipe(socket: socket, readiness: readiness)
        let key = keys.view.used
        let own = EphemeralKey()
        let client = StreamHandshake(
            key: key.id,
            cluster: keys.clusterHash,
            ephemeral: own.publicBytes
        )
        try await raw.write(client.bytes)
        guard let server = StreamHandshake(try await raw.read(StreamHandshake.length)) else {
            throw .foreign
        }
        switch server.status {
        case .welcome: break
        case .otherCluster: throw .otherCluster(server.clusterFingerprint)
        case .unknownKey: throw .keyRefused(key.id, theirs: server.key)
        }
        guard server.key == key.id, server.cluster == keys.clusterHash,
            let secret = own.shared(with: server.ephemeral)
        else { throw .foreign }
        let streamKeys = StreamKeys(
            key,
            clusterID: keys.clusterID,
            client: client,
            server: server,
            secret: secret
        )
        var pipe = StreamPipe(raw, out: streamKeys.fromClient, in: streamKeys.fromServer)
        try await pipe.write([], .message)  // This empty frame proves that we have the key.
        return pipe
    }

    /// Performs the server's half of the handshake; the client must have one of our keys.
    static func accept(
        _ socket: Socket,
        keys: GossipKeys,
        readiness: Readiness
    ) async throws(GossipStreamError) -> StreamPipe {
        var raw = RawPipe(socket: socket, readiness: readiness)
        guard let client = StreamHandshake(try await raw.read(StreamHandshake.length)),
            client.status == .welcome  // A client always sends this status.
        else { throw .foreign }
        let view = keys.view
        let clusterHash = keys.clusterHash
        guard client.cluster == clusterHash, let key = view[client.key] else {
            let isOurs = client.cluster == clusterHash
            let status: StreamHandshake.Status = isOurs ? .unknownKey : .otherCluster
            try await raw.write(
                StreamHandshake.refusal(status, key: view.used.id, cluster: clusterHash).bytes
            )
            throw isOurs ? .unknownKey(client.key) : .otherCluster(client.clusterFingerprint)
        }
        let own = EphemeralKey()
        guard let secret = own.shared(with: client.ephemeral) else { throw .foreign }
        let server = StreamHandshake(key: key.id, cluster: clusterHash, ephemeral: own.publicBytes)
        try await raw.write(server.bytes)
        let streamKeys = StreamKeys(
            key,
            clusterID: keys.clusterID,
            client: client,
            server: server,
            secret: secret
        )
        var pipe = StreamPipe(raw, out: streamKeys.fromServer, in: streamKeys.fromClient)
        // Read the empty first frame, which decrypts only if the client has the key.
        guard try await pipe.receive(limit: 0, frameLimit: FrameSealer.overhead).isEmpty else {
            throw .foreign
        }
        return pipe
    }

    private init(_ raw: RawPipe, out: SecretKey, in incoming: SecretKey) {
        self.raw = raw
        outgoing = FrameSealer(key: out)
        incomingKey = incoming
    }

    /// Replaces the connection's deadline with that of `readiness`.
    mutating func setDeadline(_ readiness: Readiness) {
        raw.readiness = readiness
    }

    mutating func send(request: StreamRequest) async throws(GossipStreamError) {
        try await send(StreamCodec.encode(request))
    }

    mutating func send(reply: StreamReply) async throws(GossipStreamError) {
        try await send(StreamCodec.encode(reply))
    }

    mutating func receiveReply() async throws(GossipStreamError) -> StreamReply {
        let bytes = try await receive(limit: StreamCodec.messageLimit)
        guard let reply = ifValid({ try StreamCodec.decodeReply(bytes) }) else { throw .malformed }
        return reply
    }

    /// Sends one message in as many frames as it takes; the last one is marked as the end.
    mutating func send(_ message: [UInt8]) async throws(GossipStreamError) {
        var start = 0
        repeat {
            let end = min(start + Self.chunk, message.count)
            try await write(message[start..<end], end == message.count ? .message : .more)
            start = end
        } while start < message.count
    }

    private mutating func write(
        _ plain: ArraySlice<UInt8>,
        _ end: FrameEnd
    ) async throws(GossipStreamError) {
        let encrypted = outgoing.seal(plain, end)
        let length = UInt32(encrypted.count)
        let prefix = (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - 8 * $0)) }
        let header = hasSentHeader ? [] : outgoing.header
        hasSentHeader = true
        try await raw.write(header + prefix + encrypted)
    }

    /// Receives the next message, of at most `limit` bytes in frames of at most `frameLimit`.
    mutating func receive(
        limit: Int,
        frameLimit: Int = StreamPipe.frameLimit
    ) async throws(GossipStreamError) -> [UInt8] {
        var message: [UInt8] = []
        while true {
            if incoming == nil {
                let header = try await raw.read(FrameSealer.headerLength)
                incoming = FrameOpener(key: incomingKey, header: header)
            }
            let prefix = try await raw.read(4)
            let length = prefix.reduce(0) { $0 << 8 | Int($1) }
            guard length <= frameLimit, length >= FrameSealer.overhead else { throw .foreign }
            let encrypted = try await raw.read(length)
            guard let (plain, end) = incoming?.open(encrypted) else { throw .foreign }
            guard message.count + plain.count <= limit else { throw .malformed }
            message += plain
            if end == .message { return message }
        }
    }
}

private struct RawPipe {
    let socket: Socket
    var readiness: Readiness
    var unread: [UInt8] = []

    mutating func read(_ count: Int) async throws(GossipStreamError) -> [UInt8] {
        while unread.count < count {
            switch socket.read(atMost: 65_536) {
            case .bytes(let bytes): unread += bytes
            case .nothing: try await readiness.wait(for: socket.descriptor)
            case .end: throw .closed
            case .failed(let code): throw .system(code)
            }
        }
        defer { unread.removeFirst(count) }
        return Array(unread.prefix(count))
    }

    mutating func write(_ bytes: [UInt8]) async throws(GossipStreamError) {
        var rest = bytes[...]
        var watch: WriteWatch?
        while !rest.isEmpty {
            guard let count = socket.write(rest) else { throw .closed }
            rest = rest.dropFirst(count)
            guard count == 0 else { continue }  // Wait only if the socket has accepted nothing.
            if watch == nil {
                do throws(SystemError) { watch = try WriteWatch(of: socket) } catch {
                    throw .system(error.code)
                }
            }
            if let watch { try await readiness.wait(for: watch.descriptor) }
        }
    }
}
