internal import Vocabulary

/// Selects the etcd member to use, by the members' health; it uses no clock or random numbers.
///
/// A member is used until it fails. It then backs off for a random time that grows with each
/// consecutive failure, and is retried earlier only if all members are backing off.
struct EndpointSelector: Equatable, Sendable {
    private struct Endpoint: Equatable, Sendable {
        let name: String
        var failures = 0
        var backoffUntil: MonotonicInstant?
        /// Whether the endpoint has responded with the expected cluster ID since it last failed.
        var isVerified = false
    }

    static let initialBackoff = Duration.milliseconds(50)
    static let maxBackoff = Duration.seconds(5)

    private var endpoints: [Endpoint]
    private var current: Int
    /// The cluster ID, which is set by the first response.
    private(set) var cluster: UInt64?

    /// Starts with the endpoint at index `first`, so that nodes spread over the members.
    init(_ names: [String], first: Int) {
        precondition(!names.isEmpty, "a store needs at least one endpoint")
        endpoints = names.map { Endpoint(name: $0) }
        current = first % names.count
    }

    var count: Int { endpoints.count }

    /// Returns the endpoint to use now, and whether it is verified to be in the expected cluster.
    mutating func next(at now: MonotonicInstant) -> (name: String, isKnown: Bool) {
        if isBackingOff(current, at: now) {
            let order = (0..<count).map { (current + $0) % count }
            current =
                order.first { !isBackingOff($0, at: now) }
                ?? order.min { backoffEnd($0) < backoffEnd($1) } ?? current
        }
        return (endpoints[current].name, endpoints[current].isVerified)
    }

    /// Records a member's failure; `jitter` is a random number from 0 to 1, for full jitter.
    mutating func recordFailure(_ name: String, at now: MonotonicInstant, jitter: Double) {
        guard let index = endpoints.firstIndex(where: { $0.name == name }) else { return }
        let bound = min(
            Self.maxBackoff,
            Self.initialBackoff * (1 << min(endpoints[index].failures, 10))
        )
        let backoff = Double(bound.milliseconds) * min(max(jitter, 0), 1)
        endpoints[index].failures += 1
        endpoints[index].isVerified = false
        endpoints[index].backoffUntil = now + .milliseconds(Int64(backoff) + 1)
        if current == index { current = (index + 1) % count }
    }

    /// Records a member's response; returns `false` if earlier ones came from another cluster.
    mutating func recordSuccess(_ name: String, cluster reported: UInt64) -> Bool {
        if let cluster, cluster != reported { return false }
        cluster = reported
        guard let index = endpoints.firstIndex(where: { $0.name == name }) else { return true }
        endpoints[index].failures = 0
        endpoints[index].backoffUntil = nil
        endpoints[index].isVerified = true
        return true
    }

    private func isBackingOff(_ index: Int, at now: MonotonicInstant) -> Bool {
        endpoints[index].backoffUntil.map { now < $0 } ?? false
    }

    private func backoffEnd(_ index: Int) -> MonotonicInstant {
        endpoints[index].backoffUntil ?? MonotonicInstant(sinceBoot: .zero)
    }
}
