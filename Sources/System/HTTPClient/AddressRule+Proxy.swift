// Applies the lists of allowed and denied networks to a request that goes through a proxy.

extension AddressRule {
    /// What a proxy is asked to connect to.
    package enum ProxyTarget: Equatable, Sendable {
        /// The host as the URL has it.
        case unchanged
        /// This checked address, so that a second DNS answer cannot lead elsewhere.
        case address(String)
        case refused(HTTPClientError.Kind)
    }

    /// Decides how `proxy` may reach `host`, which has the addresses `resolved` on this machine.
    package func proxyTarget(
        for host: String,
        resolved: [String],
        through proxy: Proxy
    ) -> ProxyTarget {
        let isNumeric = NumericAddress.bytes(host) != nil
        // No domain ends in a number, but a proxy may read a host like `2130706435.` as an address.
        let ending = host.split(separator: ".").last ?? ""
        let endsInNumber = ending.allSatisfy(\.isNumber) || ending.lowercased().hasPrefix("0x")
        if !isNumeric, resolved.isEmpty, endsInNumber { return .refused(.forbiddenAddress(host)) }
        let addresses = isNumeric ? [host] : resolved
        let allowed = addresses.filter { NumericAddress.bytes($0).map(allows) ?? false }
        let refusal = addresses.first { !allowed.contains($0) }
            .map { ProxyTarget.refused(.forbiddenAddress($0)) }
        // The proxy may choose any of a name's addresses, so all must be allowed.
        if isNumeric || allowsResolving(by: proxy) { return refusal ?? .unchanged }
        // Many proxies have no IPv6 route.
        if let address = allowed.first(where: { !$0.contains(":") }) ?? allowed.first {
            return .address(address)
        }
        return refusal ?? .refused(.cannotResolve(host: host))
    }
}
