internal import Synchronization
package import Vocabulary

/// Keeps the last rule that isolated tenants in force while its file is briefly missing or empty.
///
/// An editor truncates or renames a file before writing it. Having no rule for that moment would
/// expose every tenant's secrets to the others.
package final class HostRuleCache: Sendable {
    private struct State {
        var isolating: HostRule?
        var blankSince: MonotonicInstant?
    }

    /// How long the file must stay missing or empty before the remembered rule is dropped.
    static let gracePeriod = Duration.seconds(5)

    private let state = Mutex(State())

    package init() {}

    /// Returns the rule to enforce, given that the file contains `found` at `now`.
    package func effectiveRule(_ found: HostRule, at now: MonotonicInstant) -> HostRule {
        let blank = modified(HostRule()) { $0.origin = found.origin }
        return state.withLock { state in
            guard found == blank, let isolating = state.isolating else {
                state = State(isolating: found.isolatesTenants ? found : nil)
                return found
            }
            let since = state.blankSince ?? now
            state.blankSince = since
            guard since.duration(to: now) >= Self.gracePeriod else { return isolating }
            state = State()
            return found
        }
    }
}
