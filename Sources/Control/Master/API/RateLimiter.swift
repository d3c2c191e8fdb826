// Request rate limits for each caller and each tenant.

internal import MemberAPI
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Named token buckets, each stored as the time at which it will be full again.
///
/// - SeeAlso: ITU-T I.371, the generic cell rate algorithm.
struct RateBuckets {
    /// The number of keys beyond which those with a full allowance are dropped.
    private static let keyLimit = 100_000
    /// The size of a bucket: when full, it holds as many tokens as its rate adds in this time.
    static let burst = Duration.seconds(10)

    private var fullAt: [String: MonotonicInstant] = [:]

    /// Takes a token from a bucket, or returns how long to wait for one; a rate of 0 is unlimited.
    mutating func consume(from name: String, rate: Int, at now: MonotonicInstant) -> Duration? {
        guard rate > 0 else { return nil }
        if fullAt.count > Self.keyLimit { fullAt = fullAt.filter { $1 > now } }
        let next = max(fullAt[name] ?? now, now) + .seconds(1) / rate
        guard now.duration(to: next) <= Self.burst else {
            return now.duration(to: next) - Self.burst
        }
        fullAt[name] = next
        return nil
    }
}

/// Refuses requests that exceed the configured rates.
final class RateLimiter: Sendable {
    private let settings: APISettings
    private let buckets = Mutex(RateBuckets())

    init(_ settings: APISettings) { self.settings = settings }

    func admit(_ call: Call, _ access: Access) throws {
        let principal = call.principal
        guard !principal.isMember else { return }
        try consume(
            from: principal.token ?? "user \(principal.name)",
            Problems.callers.partyCaller(principal.name),
            rate: settings.tokenRate
        )
        // Only tenant routes have verified that the caller belongs to the tenant.
        guard access.isTenantScoped else { return }
        try consume(
            from: "tenant \(call.tenant)",
            Problems.callers.partyTenant(call.tenant),
            rate: settings.tenantRate
        )
    }

    private func consume(from bucket: String, _ who: Reason, rate: Int) throws {
        guard
            let wait = buckets.withLock({
                $0.consume(from: bucket, rate: rate, at: SystemClock.monotonic)
            })
        else { return }
        throw Problem.rateLimited(Problems.routes.rateExceeded(who, rate), wait: wait)
    }
}
