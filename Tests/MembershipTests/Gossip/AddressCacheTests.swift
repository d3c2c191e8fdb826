@testable import Gossip
import Platform
import Sealing
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Membership

@Suite struct `Names of peers` {
    private let own = SocketAddress("10.0.0.1:7946")
    private let peer = PeerAddress("rota.example:7946")

    /// A resolver that answers each entry of a list once, the last one for ever.
    private func makeCache(
        _ answers: [[String]]
    ) -> (cache: AddressCache, asked: @Sendable () -> Int) {
        let asked = LockedCounter(0)
        let cache = AddressCache(own: own) { host, port in
            let turn = asked.next()
            let hosts = answers[min(turn, answers.count - 1)]
            return host == "rota.example" ? hosts.compactMap { SocketAddress("\($0):\(port)") } : []
        }
        return (cache, { asked.value })
    }

    @Test func `resolve to all their addresses except our own, without duplicates`() async {
        let (cache, asked) = makeCache([["10.0.0.3", "10.0.0.1", "10.0.0.2", "10.0.0.3"]])
        #expect(cache.addresses(of: peer).isEmpty)
        let found = await cache.resolved(peer).map(\.description)
        #expect(found == ["10.0.0.3:7946", "10.0.0.2:7946"])
        #expect(cache.addresses(of: peer).map(\.description) == found)
        #expect(await cache.resolved(peer).map(\.description) == found)
        #expect(asked() == 1)
    }

    @Test func `share a lookup that is already in progress`() async {
        let (asked, answered, lookups) = (TestSupport.Gate(), TestSupport.Gate(), LockedCounter(0))
        let cache = AddressCache { _, _ in
            _ = lookups.next()
            asked.open()
            await answered.opened()
            return [SocketAddress("10.0.0.2:7946")].compactMap(\.self)
        }
        #expect(cache.addresses(of: peer).isEmpty)
        await asked.opened()
        // This task runs up to its first suspension before the lookup may end.
        let second = Task.immediate { await cache.resolved(peer) }
        answered.open()
        #expect(await second.value.map(\.description) == ["10.0.0.2:7946"])
        #expect(lookups.value == 1)
    }

    @Test func `are cached within a bound, and empty for an unknown name`() async {
        let many = (1...40).map { "10.1.0.\($0)" }
        let (cache, _) = makeCache([many, []])
        #expect(await cache.resolved(peer).count == AddressCache.addressLimit)
        #expect(await cache.resolved(peer).count == AddressCache.addressLimit)
        #expect(await cache.resolved(PeerAddress("elsewhere:1")).isEmpty)
        #expect(await cache.resolved(PeerAddress("no port")).isEmpty)
    }

    @Test func `are not looked up if they are numeric addresses`() async {
        let (cache, asked) = makeCache([[]])
        let numeric = PeerAddress("[2001:db8::1]:7946")
        #expect(cache.addresses(of: numeric).map(\.description) == ["[2001:db8::1]:7946"])
        #expect(await cache.resolved(numeric).count == 1)
        #expect(asked() == 0)
    }
}

/// A counter for closures that may run anywhere.
private final class LockedCounter: Sendable {
    private let count: Mutex<Int>

    init(_ value: Int) { count = Mutex(value) }

    var value: Int { count.withLock(\.self) }

    func next() -> Int {
        count.withLock { count in
            defer { count += 1 }
            return count
        }
    }
}

@Suite struct `Unroutable addresses` {
    private func statement(_ name: String, at address: String) -> Statement {
        Statement(
            Member(
                name: NodeName(name),
                role: .node,
                address: PeerAddress(address),
                version: MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
            ),
            by: NodeName(name)
        )
    }

    @Test(
        arguments: [
            // A loopback or link-local address is accepted only from a speaker of the same kind.
            ("127.0.0.1:1", "127.0.0.1:7946", true), ("10.0.0.9:1", "127.0.0.1:7946", false),
            ("10.0.0.9:1", "[::1]:7946", false), ("10.0.0.9:1", "169.254.3.4:7946", false),
            ("10.0.0.9:1", "[fe80::1]:7946", false), ("169.254.9.9:1", "169.254.3.4:7946", true),
            ("10.0.0.9:1", "10.0.0.9:7946", true), ("10.0.0.9:1", "n1.example:7946", true),
            ("[fe80::9]:1", "[fe80::1]:7946", true), ("[2001:db8::9]:1", "[fe80::1]:7946", false),
            ("[::1]:1", "[::1]:7946", true), ("[2001:db8::9]:1", "[::1]:7946", false),
            // A dual-stack socket reports IPv4 hosts in this form, and members may advertise it.
            ("[::ffff:127.0.0.1]:1", "127.0.0.1:7946", true),
            ("[::ffff:10.0.0.9]:1", "127.0.0.1:7946", false),
            ("10.0.0.9:1", "[::ffff:127.0.0.1]:7946", false),
            ("10.0.0.9:1", "[::ffff:169.254.3.4]:7946", false),
        ]
    )
    func `are accepted only from a peer in the same scope`(
        speaker: String,
        advertised: String,
        isBelieved: Bool
    ) throws {
        let from = try #require(SocketAddress(speaker))
        let told = statement("n1", at: advertised)
        let other = Frame.statement(statement("n2", at: "10.0.0.2:7946"))
        let packet = PacketFilter.sanitized([.statement(told), other], from: from)
        #expect(packet.frames.count == (isBelieved ? 2 : 1))
        #expect(packet.frames.last == other)
        #expect(packet.unreachable?.name == (isBelieved ? nil : NodeName("n1")))
        let sender = Sender(name: NodeName("n1"), bootEpoch: 1, position: .start)
        let sheet = PacketFilter.sanitized(
            RosterSnapshot(sender: sender, statements: [told]),
            from: from
        )
        #expect(sheet.roster.statements.count == (isBelieved ? 1 : 0))
    }

    @Test(
        arguments: [
            // It is an error to advertise a loopback or link-local address while bound to another
            // kind, or a loopback address while a seed has the IP address of another machine.
            ("0.0.0.0:0", "127.0.0.1:0", [] as [String], 1),
            ("0.0.0.0:0", "169.254.1.1:0", [], 1), ("0.0.0.0:0", "10.0.0.1:0", [], 0),
            ("127.0.0.1:0", "127.0.0.1:0", [], 0),
            ("127.0.0.1:0", "127.0.0.1:0", ["10.0.0.2:7946"], 1),
            ("127.0.0.1:0", "10.0.0.1:0", ["10.0.0.2:7946"], 0),
            ("127.0.0.1:0", "127.0.0.1:0", ["127.0.0.1:7946", "rota.example:7946"], 0),
        ]
    )
    func `are refused at startup with an explanation`(
        bind: String,
        advertise: String,
        seeds: [String],
        errorCount: Int
    ) throws {
        var settings = GossipSettings(
            name: NodeName("a"),
            role: .node,
            clusterID: "test",
            bootEpochFile: "",
            membersFile: ""
        )
        settings.keys = GossipKeys(key: .random(), clusterID: "test")
        settings.bindAddress = bind
        settings.advertise = advertise
        settings.seeds = seeds
        #expect(settings.errors.count == errorCount, "\(settings.errors)")
    }

    @Test func `are logged once a minute, so that unknown peers cannot flood the log`() {
        var limiter = WarningLimiter()
        let start = MonotonicInstant(sinceBoot: .seconds(100))
        var told = 0
        for second in 0..<59 {
            let now = start.advanced(by: .seconds(second))
            if limiter.shouldWarn("key 3", of: "10.0.0.1:1", at: now) { told += 1 }
            for port in 0..<10 {
                _ = limiter.shouldWarn("key 3", of: "10.0.\(second).2:\(port)", at: now)
            }
        }
        #expect(told == 1)
        // By then all earlier warnings are more than a minute old, and no longer count.
        let later = start.advanced(by: .seconds(130))
        let all = (0..<100).count { limiter.shouldWarn("x", of: "\($0)", at: later) }
        #expect(all == WarningLimiter.limit)
    }
}
