// Polling with a deadline and a limit on consecutive failures.

internal import API

/// A budget of consecutive connection failures, which applies once a master has responded.
struct RetryBudget {
    /// The limit on consecutive failures, which at one per second gives a master time to restart.
    private static let limit = 60
    static let pause = Duration.seconds(1)

    /// Whether any master has responded yet; until one has, failures are not retried.
    var wasReached = true
    private(set) var failures = 0

    /// Counts `failure`, and throws it if it cannot be retried or the budget is spent.
    mutating func count(_ failure: Failure) throws(Failure) {
        failures += 1
        guard failure.code == .unreachable, wasReached, failures < Self.limit else { throw failure }
    }
}

/// Polls the API, tolerating masters that are temporarily unavailable.
struct RetryingPoller {
    private let session: Session
    private let deadline: Deadline
    /// One retry budget per path, so that a working request does not mask one that keeps failing.
    private var budgets: [String: RetryBudget] = [:]
    private var hasFailed = false

    init(_ session: Session, _ deadline: Deadline) {
        self.session = session
        self.deadline = deadline
    }

    /// Returns the response, or `nil` if the request failed and may be retried.
    mutating func get<Response>(
        _ request: EndpointRequest<Response>
    ) async throws(Failure) -> Encoded<Response>? {
        do throws(Failure) {
            let response = try await session.api.get(request, until: deadline)
            budgets[request.path] = nil
            hasFailed = false
            return response
        } catch {
            try budgets[request.path, default: RetryBudget()].count(error)
            hasFailed = true
            return nil
        }
    }

    /// Sleeps until the next poll, for longer after a failure.
    ///
    /// If the deadline has passed, throws a timeout error in which `why` says what is unfinished.
    func pause(_ interval: Duration = .milliseconds(250), while why: String) async throws(Failure) {
        try await deadline.pause(hasFailed ? RetryBudget.pause : interval, while: why)
    }
}
