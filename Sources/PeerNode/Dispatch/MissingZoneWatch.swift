// Time zones that jobs name and this host lacks.

package import Vocabulary

/// Tracks missing time zones, reports each once, and decides when to check for them again.
package struct MissingZoneWatch: Sendable {
    private static let interval = Duration.seconds(10)

    private var told: Set<String> = []
    private var lookedAt: MonotonicInstant?

    package init() {}

    /// Returns the zones in `missing` that were not missing at the previous call, sorted by name.
    package mutating func news(among missing: [String]) -> [String] {
        let news = missing.filter { !told.contains($0) }
        told = Set(missing)
        return news.sorted()
    }

    /// Whether it is time to check for newly installed zones; checks are spaced out as they read
    /// files.
    package mutating func isTimeToLook(at now: MonotonicInstant) -> Bool {
        if let lookedAt, lookedAt.duration(to: now) < Self.interval { return false }
        lookedAt = now
        return true
    }
}
