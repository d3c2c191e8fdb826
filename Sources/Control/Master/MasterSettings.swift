// A master's startup settings.

internal import HTTPClient
internal import Vocabulary
internal import SignIn
internal import CommandTable
internal import MemberAPI
package import Membership

/// A master has the settings of every member, and ``APISettings``.
package typealias MasterSettings = MemberSettings

/// The settings of a master's API, sign-in and alerts.
package struct APISettings: Sendable {
    /// The longest cluster name that fits into gossip beside the console's address.
    private static let nameBytes = 63

    /// The public base URL, without a trailing slash.
    var publicURL: String?
    /// The cluster's name in alerts.
    var clusterName: String?
    /// The addresses that this master's own alerts may reach, written as an ``AddressRule``.
    var addresses: String?
    var trustedProxies: [AddressRange] = []
    /// The requests per second allowed for each token; 0 means unlimited.
    var tokenRate = 2_000
    /// The requests per second allowed for each tenant; 0 means unlimited.
    var tenantRate = 5_000
    /// How long audit log entries are kept.
    var auditAge = Duration.seconds(365 * 86_400)
    var provider: OpenIDProvider?

    package init() {}

    init(_ invocation: Invocation) throws {
        if let url = invocation.text("public-url") {
            guard let match = url.wholeMatch(of: /(https?:\/\/[^\s?#]*[^\s?#\/])\/*/) else {
                throw MemberError(
                    "--public-url is \(url.quoted). Expected a URL such as https://example.org/rota"
                )
            }
            publicURL = String(match.1)
        }
        for text in invocation.texts("trusted-proxy") {
            guard let range = AddressRange(text) else {
                throw MemberError.invalid(
                    "trusted-proxy",
                    text,
                    "Write an IP address or a network, as in 10.0.0.0/24"
                )
            }
            trustedProxies.append(range)
        }
        clusterName = invocation.text("cluster-name")
        if let clusterName, !(1...Self.nameBytes).contains(clusterName.utf8.count) {
            throw MemberError(
                """
                --cluster-name is \(clusterName.quoted). It must be 1 to \(Self.nameBytes) bytes \
                long
                """
            )
        }
        addresses = invocation.text("alert-addresses")
        _ = try MemberError.blaming("alert-addresses") { try AddressRule(addresses ?? "") }
        tokenRate = invocation.number("token-rate") ?? tokenRate
        tenantRate = invocation.number("tenant-rate") ?? tenantRate
        auditAge = invocation.duration("audit-age") ?? auditAge
        guard auditAge >= .seconds(86_400) else {
            throw MemberError("--audit-age is too short. It must be at least 1d")
        }
        provider = try OpenIDProvider(invocation)
    }

    var limits: [PublishedLimit] {
        PublishedLimit.all(tokenRate: tokenRate, tenantRate: tenantRate, burst: RateBuckets.burst)
    }
}
