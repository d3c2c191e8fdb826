// How often one caller, and one tenant, may ask this master.

internal import MemberAPI
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Token buckets by name, each kept as the time at which it is full again; pure.
///
/// - SeeAlso: ITU-T I.371, the generic cell rate algorithm.
struct RateBuckets {
    /// A bucket holds the requests of so long a time.
    static let burst = Duration.seconds(10)

    private var fullAt: [String: MonotonicInstant] = [:]

    /// Takes one request out of a bucket, or answers how long it has to wait; rate 0 is no limit.
    mutating func take(from name: String, rate: Int, at now: MonotonicInstant) -> Duration? {
        guard rate > 0 else { return nil }
        if fullAt.count > 100_000 { fullAt = fullAt.filter { $1 > now } }
        let next = max(fullAt[name] ?? now, now).advanced(by: .seconds(1) / rate)
        guard now.duration(to: next) <= Self.burst else {
            return now.duration(to: next) - Self.burst
        }
        fullAt[name] = next
        return nil
    }
}

/// Refuses whoever asks more often than the settings allow.
final class RateLimiter: Sendable {
    private let settings: APISettings
    private let buckets = Mutex(RateBuckets())

    init(_ settings: APISettings) { self.settings = settings }

    func admit(_ call: Call, _ access: Access) throws(Problem) {
        let principal = call.principal
        guard !principal.isMember else { return }
        try take(
            from: principal.token ?? "user \(principal.name)",
            Refusals.callers.partyCaller(principal.name),
            rate: settings.tokenRate
        )
        // Only there is the tenant known to be the caller's.
        guard access.isOfTenant else { return }
        try take(
            from: "tenant \(call.tenant)",
            Refusals.callers.partyTenant(call.tenant),
            rate: settings.tenantRate
        )
    }

    private func take(from bucket: String, _ who: Reason, rate: Int) throws(Problem) {
        guard
            let wait = buckets.withLock({
                $0.take(from: bucket, rate: rate, at: SystemClock.monotonic)
            })
        else { return }
        throw .tooOften(Refusals.routes.rateExceeded(who, rate), wait: wait)
    }
}
