// Resolves peer addresses: numeric ones immediately, host names on a dedicated thread.

internal import Gossip
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Resolves and caches the address strings given by peers and operators.
///
/// A host name stands for all its addresses, which may change between lookups. One DNS name for the
/// whole cluster can therefore replace a list of members.
final class AddressCache: Sendable {
    typealias LookUp = @Sendable (_ host: String, _ port: UInt16) async -> [SocketAddress]

    private struct Resolution {
        var addresses: [SocketAddress]
        var at: MonotonicInstant
    }

    private struct State {
        var numeric: [PeerAddress: SocketAddress] = [:]
        var texts: [SocketAddress: PeerAddress] = [:]
        var resolutions: [PeerAddress: Resolution] = [:]
        var resolving: Set<PeerAddress> = []
        var resolver: Resolver?
    }

    /// The cache sizes for numeric addresses and for host names; a full cache is emptied.
    private static let limit = 32_768
    private static let nameLimit = 256
    /// The maximum number of addresses tried per host name.
    static let addressLimit = 16
    /// How long a lookup is cached, regardless of its DNS TTL.
    private static let lifetime = Duration.seconds(10)

    private let state = Mutex(State())
    private let own: SocketAddress?
    private let lookUp: LookUp?

    /// - Parameters:
    ///   - own: This member's address, which is left out of every lookup result.
    ///   - lookUp: Replaces the system's resolver.
    init(own: SocketAddress? = nil, lookUp: LookUp? = nil) {
        self.own = own
        self.lookUp = lookUp
    }

    deinit {
        state.withLock { $0.resolver }?.stop()
    }

    /// The cached string form of `address`.
    func peer(at address: SocketAddress) -> PeerAddress {
        state.withLock { state in
            if let known = state.texts[address] { return known }
            let peer = PeerAddress(address.description)
            if state.texts.count >= Self.limit { state.texts = [:] }
            state.texts[address] = peer
            return peer
        }
    }

    /// Returns the cached addresses of `peer` without waiting.
    ///
    /// A host name without a recent result is resolved in the background for next time.
    func addresses(of peer: PeerAddress) -> [SocketAddress] {
        let (known, isStale) = state.withLock { state in
            if let known = state.numeric[peer] { return ([known], false) }
            guard let address = SocketAddress(peer.text) else {
                let resolution = state.resolutions[peer]
                return (resolution?.addresses ?? [], Self.isStale(resolution))
            }
            if state.numeric.count >= Self.limit { state.numeric = [:] }
            state.numeric[peer] = address
            return ([address], false)
        }
        if isStale { Task { _ = await self.resolved(peer) } }
        return known
    }

    /// Returns the addresses of `peer`, first resolving a host name that has no recent result.
    func resolved(_ peer: PeerAddress) async -> [SocketAddress] {
        if let address = SocketAddress(peer.text) { return [address] }
        guard let (host, port) = SocketAddress.split(peer.text) else { return [] }
        let (known, isStale) = state.withLock { state in
            let resolution = state.resolutions[peer]
            let isDue = Self.isStale(resolution) && state.resolving.insert(peer).inserted
            return (resolution?.addresses ?? [], isDue)
        }
        guard isStale else { return known }
        let found = await queryResolver(host, port).withoutDuplicates.filter { $0 != own }
        return state.withLock { state in
            state.resolving.remove(peer)
            // If the resolver is unreachable, keep using the last result.
            guard !found.isEmpty else { return known }
            if state.resolutions.count >= Self.nameLimit { state.resolutions = [:] }
            let addresses = Array(found.prefix(Self.addressLimit))
            state.resolutions[peer] = Resolution(addresses: addresses, at: SystemClock.monotonic)
            return addresses
        }
    }

    private static func isStale(_ resolution: Resolution?) -> Bool {
        guard let resolution else { return true }
        return resolution.at.duration(to: SystemClock.monotonic) >= lifetime
    }

    private func queryResolver(_ host: String, _ port: UInt16) async -> [SocketAddress] {
        if let lookUp { return await lookUp(host, port) }
        let resolver = state.withLock { state in
            let resolver = state.resolver ?? Resolver()
            state.resolver = resolver
            return resolver
        }
        return await resolver.lookUp(host, port)
    }
}

/// Runs the blocking `getaddrinfo(3)` on its own thread.
private actor Resolver {
    private let loop = EventLoop(name: "gossip-names")

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    func lookUp(_ host: String, _ port: UInt16) -> [SocketAddress] {
        SocketAddress.resolve(host: host, port: port)
    }

    nonisolated func stop() {
        loop.stop()
    }
}
