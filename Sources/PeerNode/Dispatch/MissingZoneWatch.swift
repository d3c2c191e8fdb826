package import Vocabulary

/// Tracks the jobs' time zones that this host lacks: reports each once, and times the next check.
package struct MissingZoneWatch: Sendable {
    private static let interval = Duration.seconds(10)

    private var reported: Set<String> = []
    private var checkedAt: MonotonicInstant?

    package init() {}

    /// Returns the zones in `missing` that were not missing at the previous call, sorted by name.
    package mutating func newlyMissing(among missing: [String]) -> [String] {
        let newlyMissing = missing.filter { !reported.contains($0) }
        reported = Set(missing)
        return newlyMissing.sorted()
    }

    /// Returns whether a check for newly installed zones is due, and if so records one at `now`.
    ///
    /// Checks are spaced out because they read files.
    package mutating func isCheckDue(at now: MonotonicInstant) -> Bool {
        if let checkedAt, checkedAt.duration(to: now) < Self.interval { return false }
        checkedAt = now
        return true
    }
}
