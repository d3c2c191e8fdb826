internal import Vocabulary

/// Throttles password guessing by exponential backoff, up to a bound; pure.
///
/// One address that tries one name waits five minutes at most. A name that is tried from many
/// addresses, or an address that tries many names, waits ten seconds at most, because legitimate
/// users share these with the attacker.
struct AttemptThrottle {
    private struct Key: Hashable {
        var name: String?
        var address: String?

        /// The number of failures allowed without a wait, and the longest wait.
        var rule: (free: Int, longest: Duration) {
            name != nil && address != nil ? (5, .seconds(300)) : (30, .seconds(10))
        }
    }

    private static let failureLifetime = Duration.seconds(3_600)
    /// The number of entries up to which expired ones are never removed.
    private static let unprunedLimit = 1_000

    private var failures: [Key: (count: Int, last: MonotonicInstant)] = [:]
    private var pruneThreshold = unprunedLimit

    private func keys(_ name: String, _ address: String) -> [Key] {
        let name = String(name.unicodeScalars.prefix(100))
        return [Key(name: name, address: address), Key(name: name), Key(address: address)]
    }

    /// Returns the wait, or `nil` to admit the attempt, which is a failure until `recordSuccess`.
    mutating func attempt(
        _ name: String,
        from address: String,
        at now: MonotonicInstant
    ) -> Duration? {
        if failures.count > pruneThreshold {
            failures = failures.filter { $1.last.duration(to: now) < Self.failureLifetime }
            pruneThreshold = Self.unprunedLimit + 2 * failures.count
        }
        var wait = Duration.zero
        for key in keys(name, address) {
            guard let (count, last) = failures[key] else { continue }
            if last.duration(to: now) >= Self.failureLifetime { failures[key] = nil }
            guard count >= key.rule.free else { continue }
            let pause = min(key.rule.longest, .seconds(1 << min(20, count - key.rule.free)))
            wait = max(wait, pause - last.duration(to: now))
        }
        guard wait == .zero else { return wait }
        for key in keys(name, address) { failures[key] = ((failures[key]?.count ?? 0) + 1, now) }
        return nil
    }

    /// Forgets the pair's failures; the name and the address get back only this one attempt.
    mutating func recordSuccess(_ name: String, from address: String) {
        let keys = keys(name, address)
        failures[keys[0]] = nil
        for key in keys[1...] { failures[key]?.count -= 1 }
    }
}
