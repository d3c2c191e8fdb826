// Sending a request through a proxy, to a target that the call's address rule allows.

internal import Synchronization

extension HTTPClient {
    private static let lookupsAtOnce = 16

    /// Checks that `proxy` accepts connections, without sending it a request.
    package func connect(to proxy: Proxy) async throws(HTTPClientError) {
        let call = HTTPCall(url: "http://\(proxy.address)", connectTimeout: .seconds(5))
        _ = try await transfer(call, to: CheckedURL(call.url), by: .connectOnly).get()
    }

    /// Returns the first few of `hosts` for which this machine finds no address within `limit`.
    ///
    /// It looks up 16 at a time, and begins no further lookups after `limit`.
    package func unresolvable(among hosts: [String], within limit: Duration) async -> [String] {
        let deadline = ContinuousClock.now + limit
        for first in stride(from: 0, to: hosts.count, by: Self.lookupsAtOnce) where .now < deadline
        {
            let unknown: [String] = await withTaskGroup(of: String?.self) { group in
                for host in hosts[first...].prefix(Self.lookupsAtOnce) {
                    group.addTask {
                        await self.addresses(of: host, within: limit).isEmpty ? host : nil
                    }
                }
                return await group.compactMap(\.self).reduce(into: []) { $0.append($1) }
            }
            if !unknown.isEmpty { return unknown.sorted() }
        }
        return []
    }

    func perform(
        _ call: HTTPCall,
        to url: CheckedURL,
        through proxy: Proxy,
        receive: (@Sendable (HTTPStreamEvent) -> Void)?
    ) async throws(HTTPClientError) -> HTTPClientResponse {
        var call = call
        if let rule = call.addresses {
            let address = try await checkedAddress(of: url, rule, proxy, call.connectTimeout)
            // A redirect, or a request hidden in a body with a false length, would bypass the rule.
            call.redirectLimit = 0
            call.headers.removeAll {
                ["content-length", "transfer-encoding"].contains($0.name.lowercased())
            }
            if let address {
                // Only in a tunnel can the `Host` header have a name. Outside one, a proxy either
                // replaces it with the address, or sends the request wherever that name leads.
                let tunnel = TransferRoute.proxied(proxy, address: address)
                do throws(HTTPClientError) {
                    return try await transfer(call, to: url, by: tunnel, receive: receive).get()
                } catch {
                    guard error.isTunnelForbidden, url.scheme == "http",
                        !call.headers.contains(named: "host")
                    else { throw error }
                }
                // The proxy forbids the tunnel, so send plain HTTP with the address in the URL.
                call.note?(Self.noteAboutForbiddenTunnel(to: address))
                call.url = url.text(withAddress: address)
            }
        }
        // An answer from the proxy's cache would pass for work that the server has never done.
        if url.scheme == "http", !call.headers.contains(named: "cache-control") {
            call.headers.append(("Cache-Control", "no-cache"))
        }
        let route = TransferRoute.proxied(proxy, address: nil)
        return try await transfer(call, to: url, by: route, receive: receive).get()
    }

    private static func noteAboutForbiddenTunnel(to address: String) -> String {
        """
        the proxy allows no tunnel to this port, so the request has \(address) in the Host \
        header; if the server needs its name there, add "allow proxy-dns" to task-addresses
        """
    }

    /// Applies `rule` to the host of `url`, and returns the address that `proxy` must use, if any.
    private func checkedAddress(
        of url: CheckedURL,
        _ rule: AddressRule,
        _ proxy: Proxy,
        _ timeout: Duration
    ) async throws(HTTPClientError) -> String? {
        var resolved: [String] = []
        if NumericAddress.bytes(url.bareHost) == nil {
            // In a closed network, the resolver may never answer for outside names.
            let limit = rule.allowsResolving(by: proxy) ? min(timeout, .seconds(2)) : timeout
            resolved = await addresses(of: url.host, within: limit)
            if Task.isCancelled { throw HTTPClientError(.cancelled, url: url.redacted) }
        }
        switch rule.proxyTarget(for: url.bareHost, resolved: resolved, through: proxy) {
        case .unchanged: return nil
        case .address(let address): return address
        case .refused(let kind): throw HTTPClientError(kind, url: url.redacted, proxy: proxy)
        }
    }

    /// The addresses that curl's resolver finds for `host` within `limit`.
    private func addresses(of host: String, within limit: Duration) async -> [String] {
        let lookup = HTTPCall(url: "http://\(host)", connectTimeout: limit)
        let url: CheckedURL
        do { url = try CheckedURL(lookup.url) } catch { return [] }
        let found = Mutex<[String]>([])
        let route = TransferRoute.resolveOnly { [loop] text in
            found.withLock { $0.append(text) }
            // Some releases of curl set no timer for trying the next address.
            loop.wake()
        }
        // This transfer always fails; its result is the addresses.
        _ = await transfer(lookup, to: url, by: route)
        return found.withLock { $0 }
    }
}
