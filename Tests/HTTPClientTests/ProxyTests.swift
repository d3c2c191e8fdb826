// Which proxy a request uses, and what an address rule lets that proxy reach.

import HTTPClient
import Testing

@Suite struct `An outbound proxy` {
    @Test func `is chosen from the environment as curl does`() {
        // Each case has the environment, a URL, and the proxy that is expected for it.
        let cases: [([String: String], String, String?)] = [
            (["http_proxy": "p"], "http://a.test", "http://p:1080"),
            (["http_proxy": "p"], "https://a.test", nil),
            (["HTTP_PROXY": "p"], "http://a.test", nil),  // Only lowercase counts for HTTP.
            // The credentials extend to the last `@`, and the description omits them.
            (["HTTPS_PROXY": "https://u:a@b/c@p/"], "https://a.test", "https://p:443"),
            (["http_proxy": "", "ALL_PROXY": "socks5://p:1"], "http://a.test", "socks5://p:1"),
            (["all_proxy": "p", "NO_PROXY": "*"], "http://a.test", nil),
            (["all_proxy": "p", "no_proxy": "x, .A.test"], "http://b.a.TEST.:81", nil),
            // An exception matches whole labels of a name, and never the end of an address.
            (["all_proxy": "p:1", "no_proxy": "a.test"], "http://ba.test", "http://p:1"),
            (["all_proxy": "p", "no_proxy": "10.0.0.0/8"], "http://10.1.2.3", nil),
            (["all_proxy": "p:1", "no_proxy": "2.3"], "http://10.1.2.3", "http://p:1"),
        ]
        for (variables, url, expected) in cases {
            let choice = ProxyChoice(variables: { variables[$0] })
            #expect(choice.proxy(for: url)?.description == expected, "\(variables) \(url)")
        }
    }

    @Test(arguments: [
        "LOCALHOST.", "a.localhost", "127.9.0.1", "127.1", "[::1]", "[::ffff:7f00:1]",
    ])
    func `can be bypassed for all of loopback`(host: String) {
        let choice = ProxyChoice(variables: { $0 == "all_proxy" ? "p" : nil })
        #expect(choice.proxy(for: "https://\(host):1") != nil)
        #expect(choice.exceptingLoopback.proxy(for: "https://\(host):1") == nil)
    }

    @Test func `gets only targets that the rule allows`() throws {
        let (good, bad, strict) = ("192.0.2.1", "10.0.0.1", "deny 10.0.0.0/8")
        // Each case has a rule, a host, the addresses that it resolves to, and the expected target.
        let cases: [(String, String, [String], AddressRule.ProxyTarget)] = [
            (strict, good, [], .unchanged),
            (strict, bad, [], .refused(.forbiddenAddress(bad))),
            // The proxy gets one allowed address, preferably of IPv4.
            (strict, "a", [bad, "2001:db8::1", good], .address(good)),
            (strict, "a", [bad], .refused(.forbiddenAddress(bad))),
            (strict, "a", [], .refused(.cannotResolve(host: "a"))),
            // A proxy that resolves the name may choose any address, so none may be denied.
            (strict + ", allow proxy-dns", "a", [], .unchanged),
            (strict + ", allow proxy-dns", "a", [good, bad], .refused(.forbiddenAddress(bad))),
            // Under a rule that denies nothing, a proxy from the environment may resolve names.
            ("", "a", [], .unchanged),
            // A proxy may read this as 127.0.0.3. Link-local addresses are denied by default.
            ("", "2130706435", [], .refused(.forbiddenAddress("2130706435"))),
            ("", "a", ["fe80::1"], .refused(.forbiddenAddress("fe80::1"))),
            // `deny proxy-dns` wins over a later `allow`.
            ("deny proxy-dns, allow proxy-dns", "a", [good], .address(good)),
        ]
        let proxy = ProxyChoice(variables: { $0 == "all_proxy" ? "p" : nil }).proxies[0]
        for (rule, host, resolved, expected) in cases {
            let target = try AddressRule(rule).proxyTarget(
                for: host,
                resolved: resolved,
                through: proxy
            )
            #expect(target == expected, "\(rule): \(host) at \(resolved)")
        }
    }

    @Test func `from the settings resolves names only if the rule says so`() throws {
        let proxy = ProxyChoice(url: { "http://p:1" }).proxies[0]
        let cases: [(String, [String], AddressRule.ProxyTarget)] = [
            ("", [], .refused(.cannotResolve(host: "a"))),
            ("", ["192.0.2.1"], .address("192.0.2.1")),
            ("allow proxy-dns", [], .unchanged),
        ]
        for (rule, resolved, expected) in cases {
            let target = try AddressRule(rule).proxyTarget(
                for: "a",
                resolved: resolved,
                through: proxy
            )
            #expect(target == expected, "\(rule): \(resolved)")
        }
    }
}
