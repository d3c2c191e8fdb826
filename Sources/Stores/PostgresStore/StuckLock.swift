// What a member remembers of a lock that somebody has held for too long.

internal import Synchronization

/// Lets claims and ends give up on a lock at once, so that splitting them keeps no connection busy.
final class StuckLock: Sendable {
    /// The server's `lock_timeout` while ``isLikely``.
    static let timeout = "20ms"
    /// How long a lock counts as stuck after it was last seen, which exceeds all pauses of retries.
    private static let lifetime = Duration.seconds(15)
    /// How long the description of a holder is reused, since finding it takes a tenth of a second.
    private static let descriptionLifetime = Duration.seconds(5)

    private let last = Mutex<(at: ContinuousClock.Instant, holder: String?)?>(nil)

    var isLikely: Bool { last.withLock(\.self).map { .now < $0.at + Self.lifetime } ?? false }

    /// Records that a call has given up on a lock, and returns who holds it, as `find` says.
    func recordTimeout(find: () -> String?) -> String? {
        if let known = last.withLock(\.self), .now < known.at + Self.descriptionLifetime {
            return known.holder
        }
        let holder = find()
        // A short wait proves nothing by itself, and must not keep the waits short for ever.
        if holder != nil || !isLikely { last.withLock { $0 = (.now, holder) } }
        return holder
    }
}
