internal import Gossip
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Resolves and caches the address strings given by peers and operators.
///
/// A host name is resolved on a dedicated thread, and stands for all its addresses, which may
/// change between lookups. One DNS name for the whole cluster can therefore replace a list.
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
        /// The lookups under way, at most one for each name.
        var lookups: [PeerAddress: Task<[SocketAddress], Never>] = [:]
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
        state.withLock { state in
            if let known = state.numeric[peer] { return [known] }
            guard let address = SocketAddress(peer.text) else {
                _ = lookup(of: peer, in: &state)  // Starts a lookup if one is needed.
                return state.resolutions[peer]?.addresses ?? []
            }
            if state.numeric.count >= Self.limit { state.numeric = [:] }
            state.numeric[peer] = address
            return [address]
        }
    }

    /// Returns the addresses of `peer`, first resolving a host name that has no recent result.
    ///
    /// If another caller's lookup is under way, this waits for it only if there is no earlier
    /// result, so that a resolver that hangs does not hold up a member that knows its peers.
    func resolved(_ peer: PeerAddress) async -> [SocketAddress] {
        if let address = SocketAddress(peer.text) { return [address] }
        let (known, awaited) = state.withLock { state in
            let known = state.resolutions[peer]?.addresses
            let isRefreshing = known != nil && state.lookups[peer] != nil
            return (known ?? [], isRefreshing ? nil : lookup(of: peer, in: &state))
        }
        return await awaited?.value ?? known
    }

    /// The lookup of `peer` that is under way, or a new one; `nil` if none is needed or possible.
    private func lookup(
        of peer: PeerAddress,
        in state: inout State
    ) -> Task<[SocketAddress], Never>? {
        if let running = state.lookups[peer] { return running }
        let age = state.resolutions[peer]?.at.duration(to: SystemClock.monotonic)
        guard age.isNil(orAtLeast: Self.lifetime), let (host, port) = SocketAddress.split(peer.text)
        else { return nil }
        let started = Task { record(await queryResolver(host, port), for: peer) }
        state.lookups[peer] = started
        return started
    }

    /// Ends the lookup of `peer`, and returns the addresses to use from now on.
    private func record(_ found: [SocketAddress], for peer: PeerAddress) -> [SocketAddress] {
        let others = found.withoutDuplicates.filter { $0 != own }
        return state.withLock { state in
            state.lookups[peer] = nil
            // If the resolver is unreachable, keep using the last result.
            guard !others.isEmpty else { return state.resolutions[peer]?.addresses ?? [] }
            if state.resolutions.count >= Self.nameLimit { state.resolutions = [:] }
            let addresses = Array(others.prefix(Self.addressLimit))
            state.resolutions[peer] = Resolution(addresses: addresses, at: SystemClock.monotonic)
            return addresses
        }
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
