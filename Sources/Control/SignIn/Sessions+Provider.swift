// Turns a provider's tokens into a session, or into a refusal that an admin can investigate.

internal import HTTPService
internal import LockLease
internal import Operations
internal import Platform
internal import Synchronization
internal import Vocabulary

extension Sessions {
    /// Opens a session for the user that `tokens` identify; a refusal is logged and audited.
    func open(
        by tokens: OpenIDProvider.Tokens,
        of provider: OpenIDProvider,
        _ request: HTTPRequest
    ) async throws -> LoginSecret {
        var source = self.source(Self.unknownUser, request, via: "single sign-on")
        var details: [String] = []
        do {
            let claims = try await provider.claims(by: tokens, at: SystemClock.wall)
            source.name = claims.userName
            details = claims.details
            // Without groups the user's roles are unknown, so leave the stored ones unchanged.
            if claims.hasTooManyGroups { throw Problems.signIn.tooManyGroups(claims.userName) }
            let user = provider.user(of: claims)
            let secret = try await accounts.signIn(source, provided: user, browser: request.browser)
            guard let secret else { throw claims.noRole }
            return secret
        } catch {
            logRefusal(error.problem, of: source.name, request, details: details)
            let wait = refusalThrottle.withLock {
                $0.attempt(source.name, from: request.peer, at: SystemClock.monotonic)
            }
            guard wait == nil else { throw error }
            details.insert("reason: \(error.problem.detail.sanitized)", at: 0)
            // If the store is unavailable, the log line is enough.
            await bestEffort { try await accounts.recordRefusal(of: source, details: details) }
            throw error
        }
    }

    /// Logs why a single sign-on failed.
    func logRefusal(
        _ problem: Problem,
        of name: String = Sessions.unknownUser,
        _ request: HTTPRequest,
        details: [String] = []
    ) {
        log.warning(
            "sso.refused",
            [
                "name": name, "from": request.peer.sanitized, "reason": problem.detail.sanitized,
                "details": details.joined(separator: "; "),
            ]
        )
    }

    /// The placeholder name for a user without valid claims.
    static let unknownUser = "(unknown)"
}
