// Selection of the etcd member to use: the one that last responded, until it fails.

internal import LockLease
internal import Vocabulary

/// The members of one etcd cluster and their health; it uses no clock or random numbers.
///
/// A member is used until it fails. It then backs off for a random time that grows with each
/// consecutive failure, and is retried earlier only if all members are backing off.
struct EndpointChoice: Equatable, Sendable {
    private struct Endpoint: Equatable, Sendable {
        let name: String
        var failures = 0
        var restsUntil: MonotonicInstant?
        /// Whether the endpoint has responded with the expected cluster ID since it last failed.
        var isKnown = false
    }

    static let firstRest = Duration.milliseconds(50)
    static let restLimit = Duration.seconds(5)

    private var endpoints: [Endpoint]
    private var current: Int
    /// The cluster ID, which is set by the first response.
    private(set) var cluster: UInt64?

    /// Starts with the endpoint at index `first`, so that nodes spread over the members.
    init(_ names: [String], first: Int) {
        precondition(!names.isEmpty, "a store has an endpoint")
        endpoints = names.map { Endpoint(name: $0) }
        current = first % names.count
    }

    var count: Int { endpoints.count }

    /// Returns the endpoint to use now, and whether it is verified to be in the expected cluster.
    mutating func next(at now: MonotonicInstant) -> (name: String, isKnown: Bool) {
        if isResting(current, at: now) {
            let order = (0..<count).map { (current + $0) % count }
            current =
                order.first { !isResting($0, at: now) }
                ?? order.min { restEnd($0) < restEnd($1) } ?? current
        }
        return (endpoints[current].name, endpoints[current].isKnown)
    }

    /// Records a member's failure; `share` is a random number from 0 to 1, for full jitter.
    mutating func fail(_ name: String, at now: MonotonicInstant, share: Double) {
        guard let index = endpoints.firstIndex(where: { $0.name == name }) else { return }
        let bound = min(
            Self.restLimit,
            Self.firstRest * (1 << min(endpoints[index].failures, 10))
        )
        let rest = Double(bound.milliseconds) * min(max(share, 0), 1)
        endpoints[index].failures += 1
        endpoints[index].isKnown = false
        endpoints[index].restsUntil = now.advanced(by: .milliseconds(Int64(rest) + 1))
        if current == index { current = (index + 1) % count }
    }

    /// Records a member's response; returns `false` if its cluster differs from that of earlier
    /// ones.
    mutating func succeed(_ name: String, cluster answered: UInt64) -> Bool {
        if let cluster, cluster != answered { return false }
        cluster = answered
        guard let index = endpoints.firstIndex(where: { $0.name == name }) else { return true }
        endpoints[index].failures = 0
        endpoints[index].restsUntil = nil
        endpoints[index].isKnown = true
        return true
    }

    private func isResting(_ index: Int, at now: MonotonicInstant) -> Bool {
        endpoints[index].restsUntil.map { now < $0 } ?? false
    }

    private func restEnd(_ index: Int) -> MonotonicInstant {
        endpoints[index].restsUntil ?? MonotonicInstant(sinceBoot: .zero)
    }
}
