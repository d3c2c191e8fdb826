import Platform
import TestSupport
import Testing

/// Checks that each datagram of a batch has its own bytes, length and sender, and that a refused
/// address does not affect the others.
///
/// `send` returns the number of addresses that the kernel refused.
@Suite struct `Many datagrams at a time` {
    private static let longest = 600

    /// All that arrives until `count` have come.
    private func collect(
        _ count: Int,
        from socket: Socket,
        into buffer: DatagramBuffer
    ) async throws -> [(bytes: [UInt8], from: SocketAddress)] {
        var all: [(bytes: [UInt8], from: SocketAddress)] = []
        try await requireEventually {
            switch buffer.receive(from: socket) {
            case .datagrams(let count):
                all += (0..<count).compactMap { buffer.datagram($0) }
            case .nothing: break
            case .failed(let code): Issue.record("receiving failed with \(code)")
            }
            return all.count >= count
        }
        return all
    }

    @Test(arguments: ["127.0.0.1:0", "[::1]:0"])
    func `arrive whole, each with its sender, without stale buffer contents`(
        text: String
    ) async throws {
        let place = try #require(SocketAddress(text))
        let receiver = try Socket.datagrams(at: place)
        let senders = try (0..<3).map { _ in try Socket.datagrams(at: place) }
        let target = try #require(receiver.localAddress)
        let buffer = DatagramBuffer(maxLength: Self.longest)
        #expect(buffer.receive(from: receiver) == .nothing)
        // 70 datagrams need several calls of at most 32. The factor 37 spreads their lengths, which
        // stay shorter in the second round, so that bytes left over from the first would show.
        for round in 0..<2 {
            var sent: [[UInt8]: SocketAddress?] = [:]
            for number in 0..<70 {
                let length = (number * 37 + round) % (round == 0 ? Self.longest : 100)
                let bytes = [UInt8(number), UInt8(round)] + [UInt8](repeating: 7, count: length)
                let sender = senders[number % 3]
                #expect(sender.send(bytes, to: [target]) == 0)
                sent[Array(bytes.prefix(Self.longest))] = sender.localAddress
            }
            let all = try await collect(70, from: receiver, into: buffer)
            #expect(all.count == 70)
            for (bytes, from) in all { #expect(sent[bytes] == from) }
        }
        #expect(buffer.receive(from: receiver) == .nothing)
    }

    @Test func `are read at most 32 per call`() async throws {
        let place = try #require(SocketAddress("127.0.0.1:0"))
        let receiver = try Socket.datagrams(at: place)
        let sender = try Socket.datagrams(at: place)
        let target = try #require(receiver.localAddress)
        for number in 0..<40 { #expect(sender.send([UInt8(number)], to: [target]) == 0) }
        let buffer = DatagramBuffer(maxLength: Self.longest)
        // On loopback they have arrived when they are sent.
        #expect(buffer.receive(from: receiver) == .datagrams(32))
        #expect((0..<32).map { buffer.datagram($0)?.bytes ?? [] } == (0..<32).map { [UInt8($0)] })
        #expect(buffer.receive(from: receiver) == .datagrams(8))
        #expect((0..<8).map { buffer.datagram($0)?.bytes ?? [] } == (32..<40).map { [UInt8($0)] })
        #expect(buffer.receive(from: receiver) == .nothing)
    }

    @Test func `that are too long are truncated, and empty ones are delivered`() async throws {
        let place = try #require(SocketAddress("127.0.0.1:0"))
        let receiver = try Socket.datagrams(at: place)
        let target = try #require(receiver.localAddress)
        let sender = try Socket.datagrams(at: place)
        let long = (0..<Self.longest + 50).map { UInt8($0 % 251) }
        for bytes in [long, [], [5]] { #expect(sender.send(bytes, to: [target]) == 0) }
        let buffer = DatagramBuffer(maxLength: Self.longest)
        let all = try await collect(3, from: receiver, into: buffer)
        #expect(all.map(\.bytes) == [Array(long.prefix(Self.longest)), [], [5]])
    }

    @Test func `go to every address but those that the kernel refuses`() async throws {
        let place = try #require(SocketAddress("127.0.0.1:0"))
        let sender = try Socket.datagrams(at: place)
        let receivers = try (0..<70).map { _ in try Socket.datagrams(at: place) }
        var targets = receivers.compactMap(\.localAddress)
        #expect(sender.send([1, 2, 3], to: targets) == 0)
        // Port 0 cannot be sent to; nor can IPv6 from a socket of IPv4.
        let refused = try ["127.0.0.1:0", "[::1]:9"].map { try #require(SocketAddress($0)) }
        // Insert five refused addresses, at both ends and in the middle.
        for position in [70, 69, 35, 1, 0] { targets.insert(refused[position % 2], at: position) }
        #expect(sender.send([4], to: targets) == 5)
        #expect(sender.send([5], to: refused) == 2)
        #expect(sender.send([6], to: []) == 0)
        let buffer = DatagramBuffer(maxLength: Self.longest)
        for receiver in receivers {
            let all = try await collect(2, from: receiver, into: buffer)
            #expect(all.map(\.bytes) == [[1, 2, 3], [4]])
            #expect(all.allSatisfy { $0.from == sender.localAddress })
        }
    }

    @Test func `on a dual-stack socket have the right sender, and can be answered`()
        async throws
    {
        let both = try Socket.datagrams(at: try #require(SocketAddress("[::]:0")))
        let port = try #require(both.localAddress).port
        let buffer = DatagramBuffer(maxLength: Self.longest)
        for text in ["127.0.0.1:0", "[::1]:0"] {
            let place = try #require(SocketAddress(text))
            let peer = try Socket.datagrams(at: place)
            let address = try #require(peer.localAddress)
            #expect(peer.send([9], to: [place.at(port: port)]) == 0)
            let came = try await collect(1, from: both, into: buffer)
            #expect(came.map(\.from) == [address])
            #expect(both.send([8], to: [address]) == 0)
            let back = try await collect(1, from: peer, into: buffer)
            #expect(back.map(\.bytes) == [[8]])
            #expect(back.map(\.from) == [place.at(port: port)])
        }
    }
}
