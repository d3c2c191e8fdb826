// Liveness detection for a node's runner.

/// Counts the node's checks since its runner last sent anything; pure.
///
/// It counts checks rather than seconds, so that a stalled node does not blame its runner.
struct RunnerPulse {
    /// The number of checks before the runner is pinged: three seconds, at two checks a second.
    private static let quiet = 6
    /// The number of further checks before the runner counts as silent: ten seconds.
    private static let patience = 20

    private var looks = 0

    var isSilent: Bool { looks >= Self.quiet + Self.patience }

    mutating func hear() { looks = 0 }

    /// Counts one check, and returns whether to ping the runner now.
    mutating func look() -> Bool {
        looks += 1
        return looks == Self.quiet
    }
}
