// Which proxy a request goes through, if any.

internal import Glibc

/// An outbound proxy, whose description never contains its credentials.
package struct Proxy: Hashable, Sendable, CustomStringConvertible {
    /// The URL as libcurl takes it, which may contain a password and lack a scheme.
    let url: String
    /// Whether a variable such as `http_proxy` names it, and not one of Rota's settings.
    let isFromEnvironment: Bool

    package var description: String { "\(scheme)://\(address)" }

    /// The host and the port, with libcurl's default for the latter.
    var address: String {
        let rest = url.trimmingPrefix(/[A-Za-z0-9]+:\/\//).trimmingPrefix(/(?s).*@/)
        let address = String(rest.prefix { $0 != "/" })
        return address.contains(/:\d+$/) ? address : "\(address):\(scheme == "https" ? 443 : 1_080)"
    }

    private var scheme: String {
        url.prefixMatch(of: /([A-Za-z0-9]+):\/\//)?.1.lowercased() ?? "http"
    }
}

/// The proxies that requests use, and the hosts that they reach directly.
///
/// libcurl is never left to choose, because an ``AddressRule`` must know whether a connection leads
/// to the target or to a proxy.
package struct ProxyChoice: Sendable {
    /// Uses no proxy.
    package static let none = Self(variables: { _ in nil })
    /// Follows `http_proxy` and the related environment variables.
    package static let environment = Self(variables: { name in
        unsafe getenv(name).map { unsafe String(cString: $0) }
    })

    /// Returns the URL of the proxy for a scheme; `nil` if no scheme has one.
    private let urlForScheme: (@Sendable (String) -> String?)?
    private let isFromEnvironment: Bool
    private var exceptions: [String]

    /// Sends HTTP and HTTPS through the proxy at `url`, which is called for each request.
    package init(url: @escaping @Sendable () -> String) {
        urlForScheme = { $0.hasPrefix("http") ? url() : nil }
        isFromEnvironment = false
        exceptions = ["localhost", "127.0.0.1", "::1"]
    }

    /// Interprets environment variables as libcurl does, reading them once.
    ///
    /// - SeeAlso: libcurl-env(3).
    package init(variables: (String) -> String?) {
        func value(_ name: String) -> String? {
            // Ignore `HTTP_PROXY`, which a request's `Proxy` header can set in a CGI program.
            let names = name == "http_proxy" ? [name] : [name, name.uppercased()]
            return names.compactMap(variables).first { !$0.isEmpty }
        }
        var urls: [String: String] = [:]
        for scheme in ["http", "https", "smtp", "smtps"] {
            urls[scheme] = value("\(scheme)_proxy") ?? value("all_proxy")
        }
        if urls.isEmpty { urlForScheme = nil } else { urlForScheme = { [urls] in urls[$0] } }
        isFromEnvironment = true
        exceptions = (value("no_proxy") ?? "").split { $0 == "," || $0.isWhitespace }
            .map(String.init)
    }

    /// Returns a copy that also reaches `hosts` directly.
    ///
    /// A name includes its subdomains. An address or network matches only URLs with an address.
    package func excepting(_ hosts: [String]) -> Self {
        var copy = self
        copy.exceptions += hosts
        return copy
    }

    /// A copy that reaches every loopback name and address directly.
    package var exceptingLoopback: Self {
        excepting([
            "localhost", "localhost.localdomain", "ip6-localhost", "ip6-loopback", "127.0.0.0/8",
            "::1", "0.0.0.0", "::",
        ])
    }

    /// The distinct proxies for HTTP and HTTPS.
    package var proxies: [Proxy] {
        Set(["http", "https"].compactMap { urlForScheme?($0) }).sorted().map {
            Proxy(url: $0, isFromEnvironment: isFromEnvironment)
        }
    }

    /// The proxy for an HTTP or HTTPS URL; `nil` if it is reached directly or is invalid.
    package func proxy(for url: String) -> Proxy? {
        guard urlForScheme != nil else { return nil }
        do { return proxy(for: try CheckedURL(url)) } catch { return nil }
    }

    /// The distinct names in `urls` that go through a proxy, but that `rule` has this host resolve.
    ///
    /// A URL whose host is still a template is left out.
    package func hostsToResolve(in urls: [String], under rule: AddressRule) -> [String] {
        let origins = Set(urls.compactMap { $0.prefixMatch(of: #/https?://[^/?#]+/#)?.0 })
        let hosts = origins.compactMap { origin -> String? in
            let url: CheckedURL
            do { url = try CheckedURL(String(origin)) } catch { return nil }
            guard let proxy = proxy(for: url), !rule.allowsResolving(by: proxy) else { return nil }
            let isAddress = NumericAddress.bytes(url.bareHost) != nil
            let isTemplate = url.host.contains { $0 == "$" || $0 == "{" }
            return isAddress || isTemplate ? nil : url.host
        }
        return Set(hosts).sorted()
    }

    func proxy(for url: CheckedURL) -> Proxy? {
        guard let found = urlForScheme?(url.scheme), !isException(url.bareHost) else { return nil }
        return Proxy(url: found, isFromEnvironment: isFromEnvironment)
    }

    private func isException(_ host: String) -> Bool {
        let isAddress = NumericAddress.bytes(host) != nil
        return exceptions.contains { exception in
            if exception == "*" { return true }
            if isAddress { return AddressRange(exception)?.contains(host) ?? false }
            let labels = exception.lowercased().split(separator: ".")
            return ".\(host)".hasSuffix("." + labels.joined(separator: "."))
        }
    }
}
