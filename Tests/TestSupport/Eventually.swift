// Waiting for a condition instead of for time.

package import Testing

extension Duration {
    /// How long a test waits for what should come at once; a slow, busy machine needs much of it.
    package static let deadline = Duration.seconds(90)
    /// For a timeout that must play no part in a test: waiting for it shows as a hang.
    package static let forever = Duration.seconds(86_400)
}

/// Waits until `condition` holds, and records an issue at the deadline.
///
/// - Returns: Whether it came to hold.
@discardableResult
package func eventually(
    _ what: String,
    within limit: Duration = .deadline,
    sourceLocation: SourceLocation = #_sourceLocation,
    _ condition: () async throws -> Bool
) async rethrows -> Bool {
    let deadline = ContinuousClock.now.advanced(by: limit)
    while ContinuousClock.now < deadline, !Task.isCancelled {
        let asked = ContinuousClock.now
        if try await condition() { return true }
        try? await rest(atLeast: .milliseconds(10), since: asked)
    }
    // The time may have gone by while this task waited for a thread.
    if try await condition() { return true }
    Issue.record("not within \(limit): \(what)", sourceLocation: sourceLocation)
    return false
}

/// Waits until `condition` holds, and ends the test at the deadline.
package func requireEventually(
    _ condition: () async throws -> Bool,
    sourceLocation: SourceLocation = #_sourceLocation
) async throws {
    let deadline = ContinuousClock.now.advanced(by: .deadline)
    while true {
        let asked = ContinuousClock.now
        if try await condition() { return }
        // The time is from before the check, so one check always begins after the deadline.
        try #require(
            asked < deadline,
            "the condition did not come true",
            sourceLocation: sourceLocation
        )
        try await rest(atLeast: .milliseconds(1), since: asked)
    }
}

/// Sleeps for as long as the check took, up to half a second.
///
/// Many checks start a program. Without a pause they would take the cores from what is awaited.
private func rest(atLeast least: Duration, since asked: ContinuousClock.Instant) async throws {
    try await Task.sleep(for: max(least, min(asked.duration(to: .now), .milliseconds(500))))
}

/// One step of work that goes on until it is told to stop; it throws when its task is cancelled.
package func pace() async throws { try await Task.sleep(for: .milliseconds(10)) }
