// For tests in which a timeout has to expire, but only after something else has happened.

package import Testing

/// Calls `attempt` with the timeout `first`, which doubles for as long as it returns `nil`.
///
/// An attempt returns `nil` if the timeout has expired before the test was ready for it, as on a
/// busy machine. The test fails once the timeout exceeds `Duration.deadline`.
package func withGrowingTimeout<Outcome>(
    from first: Duration,
    sourceLocation: SourceLocation = #_sourceLocation,
    _ attempt: (Duration) async throws -> Outcome?
) async throws -> Outcome {
    var timeout = first
    while true {
        if let outcome = try await attempt(timeout) { return outcome }
        timeout *= 2
        try #require(timeout <= .deadline, "no timeout was enough", sourceLocation: sourceLocation)
    }
}
