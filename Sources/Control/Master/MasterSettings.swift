// What a master is told when it starts.

internal import Vocabulary
internal import Platform
internal import SignIn
internal import CommandTable
internal import MemberAPI
package import Membership

/// A master has the settings of every member, and ``APISettings``.
package typealias MasterSettings = MemberSettings

/// How a master deals with people and their programs.
package struct APISettings: Sendable {
    /// Without a slash at its end.
    var publicURL: String?
    var trustedProxies: Set<String> = []
    /// Requests a second; 0: any.
    var tokenRate = 2_000
    var tenantRate = 5_000
    var auditAge = Duration.seconds(365 * 86_400)
    var provider: OpenIDProvider?

    package init() {}

    init(_ given: Invocation) throws {
        if let url = given.text("public-url") {
            guard let match = url.wholeMatch(of: /(https?:\/\/[^\s?#]*[^\s?#\/])\/*/) else {
                throw MemberError(
                    "--public-url is \(url.quoted). Write as in https://example.org/rota"
                )
            }
            publicURL = String(match.1)
        }
        for text in given.texts("trusted-proxy") {
            guard let address = SocketAddress(SocketAddress.join(text, 0)) else {
                throw MemberError(
                    "--trusted-proxy is \(text.quoted). Write one address, in numbers"
                )
            }
            trustedProxies.insert(address.host)
        }
        tokenRate = given.number("token-rate") ?? tokenRate
        tenantRate = given.number("tenant-rate") ?? tenantRate
        auditAge = given.duration("audit-age") ?? auditAge
        guard auditAge >= .seconds(86_400) else {
            throw MemberError("--audit-age is too short. Write 1d or more")
        }
        provider = try OpenIDProvider(given)
    }

    var limits: [StatedLimit] {
        StatedLimit.all(tokenRate: tokenRate, tenantRate: tenantRate, burst: RateBuckets.burst)
    }
}
