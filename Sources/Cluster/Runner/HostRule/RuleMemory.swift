// Keeps tenants apart while the host's rule is being saved.

internal import Synchronization
package import Vocabulary

/// The last rule that spoke of tenants.
///
/// An editor empties or renames a file before it writes it, and no rule at all would give every
/// tenant the others' secrets for that moment.
package final class RuleMemory: Sendable {
    private struct State {
        var walled: HostRule?
        var blankSince: MonotonicInstant?
    }

    /// For how long the rule must have been missing or empty before that counts.
    static let patience = Duration.seconds(5)

    private let state = Mutex(State())

    package init() {}

    /// The rule to go by, if `found` is what its file says at `now`.
    package func steady(_ found: HostRule, at now: MonotonicInstant) -> HostRule {
        var blank = HostRule()
        blank.origin = found.origin
        return state.withLock { state in
            guard found == blank, let walled = state.walled else {
                state = State(walled: found.keepsTenantsApart ? found : nil)
                return found
            }
            let since = state.blankSince ?? now
            state.blankSince = since
            guard since.duration(to: now) >= Self.patience else { return walled }
            state = State()
            return found
        }
    }
}
