import Platform
import Sealing
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Membership

/// Two ends of one connection, on loops of their own.
private struct ConnectionPair {
    static let waitLimit = Duration.seconds(5)

    let loop = EventLoop(name: "line")
    let listener: Socket
    let address: SocketAddress

    init() throws {
        let local = try #require(SocketAddress("127.0.0.1:0"))
        listener = try Socket.listener(at: local)
        address = try #require(listener.localAddress)
    }

    var readiness: Readiness {
        Readiness(on: loop, until: SystemClock.monotonic.advanced(by: Self.waitLimit))
    }

    func accepted() async -> Socket? {
        let found = Mutex<Socket?>(nil)
        _ = await eventually {
            if let socket = listener.accept() { found.withLock { $0 = socket } }
            return found.withLock { $0 != nil }
        }
        return found.withLock(\.self)
    }
}

@Suite(.tags(.integration))
struct `Stream handshakes` {
    private let ring = KeyRing(first: .random(), clusterID: "test")

    @Test func `round-trip, and reject anything else`() throws {
        let greeting = StreamHandshake(
            key: KeyID(7),
            cluster: 0x0102_0304_0506_0708,
            ephemeral: EphemeralKey().publicBytes
        )
        #expect(greeting.bytes.count == StreamHandshake.length)
        #expect(StreamHandshake(greeting.bytes) == greeting)
        #expect(greeting.clusterFingerprint == "0102030405060708")
        // Bytes 0 to 2 are the magic number and the version, and 5 to 7 are zero. Byte 3 is the
        // status, and byte 4 is the key's id, which may have any value.
        for place in [0, 1, 2, 5, 6, 7] {
            var damaged = greeting.bytes
            damaged[place] ^= 0x80
            #expect(StreamHandshake(damaged) == nil)
        }
        var unknown = greeting.bytes
        unknown[3] = 9
        #expect(StreamHandshake(unknown) == nil)
        #expect(StreamHandshake(Array(greeting.bytes.dropLast())) == nil)
        #expect(StreamHandshake([]) == nil)
    }

    @Test func `derive a key for each direction from the whole transcript`() throws {
        let keys = GossipKeys(ring)
        let (mine, yours) = (EphemeralKey(), EphemeralKey())
        let secret = try #require(mine.shared(with: yours.publicBytes))
        let client = StreamHandshake(key: .first, cluster: 1, ephemeral: mine.publicBytes)
        let server = StreamHandshake(key: .first, cluster: 1, ephemeral: yours.publicBytes)
        func keyed(
            _ client: StreamHandshake,
            _ server: StreamHandshake,
            _ id: String = "test"
        )
            -> StreamKeys
        {
            StreamKeys(
                keys.view.used,
                clusterID: Array(id.utf8),
                client: client,
                server: server,
                secret: secret
            )
        }
        let made = keyed(client, server)
        #expect(made.fromClient == keyed(client, server).fromClient)
        #expect(made.fromClient != made.fromServer)
        #expect(made.fromClient != keyed(server, client).fromClient)
        #expect(made.fromClient != keyed(client, server, "other").fromClient)
        let other = StreamHandshake(key: .first, cluster: 2, ephemeral: yours.publicBytes)
        #expect(made.fromClient != keyed(client, other).fromClient)
    }

    /// Connects a guest to a host, each with its keys, and returns the error at either end.
    private func runHandshake(
        _ guest: GossipKeys,
        _ host: GossipKeys
    ) async throws -> (guest: GossipStreamError?, host: GossipStreamError?) {
        let line = try ConnectionPair()
        async let dialled: GossipStreamError? = {
            do throws(GossipStreamError) {
                var pipe = try await StreamPipe.dial(
                    line.address,
                    keys: guest,
                    readiness: line.readiness
                )
                try await pipe.send(Array("hello".utf8))
                guard try await pipe.receive(limit: 5) == Array("world".utf8) else {
                    return .malformed
                }
                return nil
            } catch { return error }
        }()
        let socket = try #require(await line.accepted())
        var taken: GossipStreamError?
        do throws(GossipStreamError) {
            var pipe = try await StreamPipe.accept(socket, keys: host, readiness: line.readiness)
            let said = try await pipe.receive(limit: 5)
            taken = said == Array("hello".utf8) ? nil : .malformed
            try await pipe.send(Array("world".utf8))
        } catch { taken = error }
        return (await dialled, taken)
    }

    @Test func `connect peers with different active keys, if the listener has both`() async throws {
        let (wider, id) = try ring.adding(.random(), at: .epoch, by: "li")
        let (old, both) = (GossipKeys(ring), GossipKeys(try wider.using(id)))
        let forth = try await runHandshake(old, both)
        #expect(forth == (nil, nil))
        let back = try await runHandshake(both, old)
        #expect(back.guest == .keyRefused(id, theirs: .first))
        #expect(back.host == .unknownKey(id))
    }

    @Test func `tell two clusters apart by name, on both sides`() async throws {
        let other = GossipKeys(KeyRing(first: .random(), clusterID: "other"))
        let own = GossipKeys(ring)
        let met = try await runHandshake(other, own)
        #expect(met.guest == .otherCluster(own.ring.clusterFingerprint))
        #expect(met.host == .otherCluster(other.ring.clusterFingerprint))
    }

    @Test func `reject a peer that has the names but not the key`() async throws {
        let falseRing = KeyRing(first: .random(), clusterID: "test")
        let met = try await runHandshake(GossipKeys(falseRing), GossipKeys(ring))
        #expect(met.host == .foreign)
        #expect(met.guest != nil)
    }

    @Test func `reject a first frame that is longer than a proof needs`() async throws {
        let line = try ConnectionPair()
        let keys = GossipKeys(ring)
        let guest = try Socket.connecting(to: line.address)
        let socket = try #require(await line.accepted())
        let greeting = StreamHandshake(
            key: .first,
            cluster: keys.clusterHash,
            ephemeral: EphemeralKey().publicBytes
        )
        let header = [UInt8](repeating: 1, count: FrameSealer.headerLength)
        // The proof is an empty frame of 17 bytes, and this one announces 18. The greeting, the
        // header and the length have 48 + 24 + 4 = 76 bytes.
        #expect(guest.write((greeting.bytes + header + [0, 0, 0, 18])[...]) == 76)
        var fault: GossipStreamError?
        do throws(GossipStreamError) {
            _ = try await StreamPipe.accept(socket, keys: keys, readiness: line.readiness)
        } catch { fault = error }
        #expect(fault == .foreign)
    }

    @Test func `of an unknown peer get a reply no longer than the request`() async throws {
        let line = try ConnectionPair()
        let guest = try Socket.connecting(to: line.address)
        let socket = try #require(await line.accepted())
        let keys = GossipKeys(ring)
        let greeting = StreamHandshake(
            key: KeyID(9),
            cluster: keys.clusterHash,
            ephemeral: EphemeralKey().publicBytes
        )
        _ = guest.write(greeting.bytes[...])
        var fault: GossipStreamError?
        do throws(GossipStreamError) {
            _ = try await StreamPipe.accept(socket, keys: keys, readiness: line.readiness)
        } catch { fault = error }
        #expect(fault == .unknownKey(KeyID(9)))
        var receivedBytes: [UInt8] = []
        _ = await eventually {
            if case .bytes(let bytes) = guest.read(atMost: 1_000) { receivedBytes += bytes }
            return receivedBytes.count >= StreamHandshake.length
        }
        #expect(receivedBytes.count == StreamHandshake.length)
        #expect(StreamHandshake(receivedBytes)?.status == .unknownKey)
        // A refusal names the key that the listener uses.
        #expect(StreamHandshake(receivedBytes)?.key == .first)
    }
}
