// Which connections are too recently used for their server to be closing them as idle.

/// The connections that have just carried a response; confined to the client's thread.
///
/// If a server closes an idle connection while a request is on its way, nobody can tell whether the
/// request was taken. curl's own limit on idle time counts whole seconds, which is too coarse.
final class RecentConnections {
    /// The two ports of a TCP connection.
    struct Ports: Hashable {
        let local: Int32
        let remote: Int32
    }

    /// Half of the shortest idle timeout that servers commonly allow.
    private static let idleLimit = Duration.milliseconds(500)

    private var lastUse: [Ports: ContinuousClock.Instant] = [:]
    private var nextCleanup = ContinuousClock.now

    func recordResponse(on connection: Ports) {
        let now = ContinuousClock.now
        if nextCleanup <= now {
            lastUse = lastUse.filter { now - $0.value < Self.idleLimit }
            nextCleanup = now + Self.idleLimit
        }
        lastUse[connection] = now
    }

    func contains(_ connection: Ports) -> Bool {
        lastUse[connection].map { .now - $0 < Self.idleLimit } ?? false
    }
}
