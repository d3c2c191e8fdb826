// Applying a member's proxy settings, and checking them for the doctor.

internal import API
package import HTTPClient
package import Membership
internal import Platform
internal import Vocabulary

extension ProxySettings {
    private static let environmentNote = """
        , which its environment names (use the setting proxy to have the address of every name \
        checked)
        """

    /// The choice of proxy for requests that leave the cluster.
    package var choice: ProxyChoice {
        (url.map { ProxyChoice(url: $0.current) } ?? .environment).excepting(exceptions)
    }

    /// Names each proxy, and checks that it accepts connections.
    package func checkResults() async -> [CheckResult] {
        var results: [CheckResult] = []
        for proxy in choice.proxies {
            let client = HTTPClient()
            defer { withExtendedLifetime(client) {} }
            do throws(HTTPClientError) {
                try await client.connect(to: proxy)
                let source = url == nil ? Self.environmentNote : ""
                let found = "it reaches the proxy \(proxy)\(source)"
                results.append(.ok(.proxy, found + "; only a request can test a password"))
            } catch {
                let detail = Reasons.checks.proxyUnreachable("\(proxy)", "\(error)")
                let fix = Reasons.checks.checkProxy()
                // A variable may have been meant for other programs.
                results.append(
                    url == nil ? .warn(.proxy, detail, fix: fix) : .fail(.proxy, detail, fix: fix)
                )
            }
        }
        return results
    }
}
