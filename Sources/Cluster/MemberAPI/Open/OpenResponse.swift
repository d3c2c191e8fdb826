internal import HTTPService
internal import Operations
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Ends a response when its caller loses the rights with which they made the request.
///
/// The router creates one per request and passes every response through it, so routes need do
/// nothing. A running handler is never cancelled: half an edit would be worse than a whole one.
package final class OpenResponse: Sendable {
    /// The original caller, and a function that authenticates them again.
    private struct Grant {
        let principal: Principal
        let credential: String
        let identify: @Sendable () async throws -> Principal
    }

    private struct State {
        var grant: Grant?
        var stream: (any HTTPBodyStream)?
        /// Resumes the task waiting in ``OpenResponse/unlessRevoked(_:discarding:)``.
        var interrupt: (@Sendable () -> Void)?
        var isRevoked = false
    }

    enum AuthState {
        case signedIn(Principal)
        case signedOut
        /// The store did not respond, which revokes no rights.
        case unknown
    }

    private static let revokedProblem = Problems.callers.rightsEnded()

    /// Counts the request against its caller's concurrency limit, for endpoints without a route.
    package let slot: RequestSlot
    private let watch: AccessWatch
    private let opened = SystemClock.monotonic
    private let state = Mutex(State())

    init(watchedBy watch: AccessWatch, slot: RequestSlot) {
        self.watch = watch
        self.slot = slot
    }

    /// Ties the response to the rights of `principal`; only the first call counts.
    ///
    /// Responses with the same `credential` share one call of `identify` per second.
    package func bind(
        to principal: Principal,
        credential: String,
        identify: @escaping @Sendable () async throws -> Principal
    ) {
        let grant = Grant(principal: principal, credential: credential, identify: identify)
        let isFirst = state.withLock { state in
            guard state.grant == nil else { return false }
            state.grant = grant
            return true
        }
        if isFirst { watch.add(self, under: credential) }
    }

    /// Returns the response of `route` with its stream guarded, or 401 if rights are revoked first.
    func response(of route: @escaping @Sendable () async -> HTTPResponse) async -> HTTPResponse {
        let result = await unlessRevoked(route) { late in
            if case .stream(let stream) = late.body { stream.cancel() }
        }
        // Only a stream stays watched; any other response, or a revoked request, ends here.
        guard var response = result, case .stream(let stream) = response.body else {
            close()
            return result ?? Self.revokedProblem.response
        }
        let isRevoked = state.withLock { state in
            state.stream = stream
            return state.isRevoked
        }
        if isRevoked { stream.cancel() }
        response.body = .stream(GuardedStream(stream, of: self))
        return response
    }

    /// The result of `work`, or `nil` as soon as the rights have ended; one call at a time.
    ///
    /// `discard` gets a result that comes too late.
    func unlessRevoked<Outcome: Sendable>(
        _ work: @escaping @Sendable () async -> Outcome,
        discarding discard: @escaping @Sendable (Outcome) -> Void
    ) async -> Outcome? {
        await withCheckedContinuation { (waiter: CheckedContinuation<Outcome?, Never>) in
            let isRevoked = state.withLock { state in
                if !state.isRevoked { state.interrupt = { waiter.resume(returning: nil) } }
                return state.isRevoked
            }
            guard !isRevoked else { return waiter.resume(returning: nil) }
            Task.immediate {
                let outcome = await work()
                // Whoever takes `interrupt` resumes the waiter: either this task or `revoke()`.
                let isAwaited = self.state.withLock { $0.interrupt.take() != nil }
                if isAwaited { waiter.resume(returning: outcome) } else { discard(outcome) }
            }
        }
    }

    var isRevoked: Bool { state.withLock { $0.isRevoked } }

    /// Whether the response is long-lived, so that ``AccessWatch`` must recheck it.
    ///
    /// A quick request may revoke its own token and still get its response. Unstreamed calls
    /// between members are exempt: they last only seconds, and must survive a key rotation.
    var isLongLived: Bool {
        state.withLock { state in
            if state.stream != nil { return true }
            guard let principal = state.grant?.principal, !principal.isMember else { return false }
            return opened.duration(to: SystemClock.monotonic) >= AccessWatch.interval
        }
    }

    /// Authenticates the caller again.
    func authState() async -> AuthState {
        guard let grant = state.withLock({ $0.grant }) else { return .unknown }
        do {
            return .signedIn(try await grant.identify())
        } catch {
            return error.problem.kind == .notSignedIn ? .signedOut : .unknown
        }
    }

    /// Ends the response unless `authState` has every right that the caller originally had.
    func review(by authState: AuthState) {
        guard let former = state.withLock({ $0.grant?.principal }) else { return }
        switch authState {
        case .signedIn(let present): if !present.hasRights(of: former) { revoke() }
        case .signedOut: revoke()
        case .unknown: break
        }
    }

    /// Marks the response as revoked; only the first call cancels the stream and wakes the waiter.
    private func revoke() {
        let former = state.withLock { state in
            defer {
                state.isRevoked = true
                state.interrupt = nil
            }
            return state
        }
        guard !former.isRevoked else { return }
        former.stream?.cancel()
        former.interrupt?()
        close()
    }

    /// Unregisters the response from the ``AccessWatch``.
    func close() {
        guard let credential = state.withLock({ $0.grant?.credential }) else { return }
        watch.remove(self, under: credential)
    }
}

extension Principal {
    fileprivate func hasRights(of former: Self) -> Bool {
        func covers(_ role: Role?, _ needed: Role) -> Bool { role.map { $0 >= needed } ?? false }
        let keepsRoles = former.roles.allSatisfy { covers(role(in: $0.key), $0.value) }
        let keepsClusterRole = former.clusterRole.map { covers(clusterRole, $0) } ?? true
        // Being newly limited to an app is a loss only in a tenant that the caller could access.
        let hasNoNewAppLimit = apps.allSatisfy { tenant, app in
            let hadNoAccess = former.roles[tenant] == nil && former.clusterRole == nil
            return hadNoAccess || former.apps[tenant] == app
        }
        return keepsRoles && keepsClusterRole && hasNoNewAppLimit
    }
}
