// The self-detected conditions that keep this node from claiming runs.

internal import Membership
internal import Gossip
internal import Synchronization
internal import Vocabulary

/// A node's self-detected health problems, readable from any thread.
final class NodeHealth: Sendable {
    struct Conditions: Equatable, Sendable {
        /// Whether the node's copy of the job list has been behind the store for too long.
        var isStale = false
        /// Whether the node's clock is off by more than the allowed bound.
        var isClockSkewed = false
        /// Whether most members' clocks disagree, so that none can be trusted.
        var areClocksSplit = false
        /// The most common time zone data release, if this node's is different.
        var otherZoneData: String?
        /// Whether the runner is not responding.
        var isRunnerUnresponsive = false
        /// Why the host can start no tasks, as the runner reports it.
        var hostError: String?
        /// The time since which the node cannot be sure that its store session is alive.
        var untrustedSince: MonotonicInstant?
        /// Whether members and workers were last told that this node has lost its session.
        var isSessionLossPublished = false
        /// Whether run output is no longer stored here; this does not make the node ineligible.
        var isDiskFull = false

        /// Whether no session has been trusted for ten seconds, longer than a brief store failure.
        func hasLostSession(at now: MonotonicInstant) -> Bool {
            untrustedSince.map { $0.duration(to: now) >= .seconds(10) } ?? false
        }
    }

    private let state = Mutex(Conditions())

    var conditions: Conditions { state.withLock(\.self) }

    func change(_ change: (inout Conditions) -> Void) { state.withLock { change(&$0) } }

    /// Sets one condition, and returns whether that has changed it.
    func set<Field: Equatable & Sendable>(
        _ field: WritableKeyPath<Conditions, Field>,
        to new: Field
    ) -> Bool {
        state.withLock { exchange(&$0[keyPath: field], with: new) != new }
    }
}

extension [Member] {
    /// Returns the live nodes as the scheduler sees them when it chooses who claims a run.
    ///
    /// The entry for `me` uses its local state, which gossip may not have yet.
    func candidates(
        _ me: NodeName,
        isDraining: Bool,
        conditions: NodeHealth.Conditions
    ) -> [Candidate] {
        aliveNodes.map { member in
            var candidate = Candidate(member)
            // Other nodes distrust their clocks too, but their flags may not have arrived yet.
            if conditions.areClocksSplit { candidate.isClockSkewed = true }
            guard member.name == me else { return candidate }
            candidate.isDraining = isDraining
            candidate.isStale = conditions.isStale
            candidate.isClockSkewed = conditions.isClockSkewed
            candidate.isRunnerUnresponsive = conditions.isRunnerUnresponsive
            candidate.cannotStart = conditions.hostError != nil
            candidate.clockOffset = .zero
            return candidate
        }
    }
}
