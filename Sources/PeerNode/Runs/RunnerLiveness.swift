/// Counts the node's checks since its runner last sent anything; pure.
///
/// It counts checks rather than seconds, so that a stalled node does not blame its runner.
struct RunnerLiveness {
    /// The number of checks before the runner is pinged: three seconds, at two checks a second.
    private static let checksBeforePing = 6
    /// The number of further checks before the runner counts as silent: ten seconds.
    private static let checksAfterPing = 20

    private var checks = 0

    var isSilent: Bool { checks >= Self.checksBeforePing + Self.checksAfterPing }

    mutating func recordActivity() { checks = 0 }

    /// Counts one check, and returns whether to ping the runner now.
    mutating func tick() -> Bool {
        checks += 1
        return checks == Self.checksBeforePing
    }
}
