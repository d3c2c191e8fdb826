// Starting a job from an application, and waiting for its result.

/// A thread-safe client that starts the jobs of the token's app; it needs nodes of 0.4.0 or later.
public struct Jobs: Sendable {
    private let connection: Connection

    /// Creates a client, by default for the nodes and the token in the environment.
    public init(connection: Connection = Connection()) { self.connection = connection }

    /// Starts `job` now, and returns without waiting for it.
    ///
    /// - Throws: ``WorkerError`` if the start is refused, as in a pause, or if no node responds.
    @discardableResult
    public func start(_ job: String, parameters: [String: String] = [:]) async throws -> StartedJob
    {
        let response = try await connection.change(
            ["job": .text(job), "parameters": .object(parameters.mapValues(JSON.text))],
            at: "/v1/work:start",
            doubt: "\(job) may or may not have been started"
        )
        guard let instant = response["instant"]?.text else {
            throw WorkerError("the node's response has no time for the start of \(job)")
        }
        let name = response["job"]?.text ?? job
        return StartedJob(job: name, instant: instant, connection: connection)
    }
}

/// One start of a job, with all its attempts and shards.
public struct StartedJob: Sendable {
    /// How a start has ended.
    public struct Outcome: Decodable, Equatable, Sendable {
        /// The final state, such as `succeeded`, `skipped`, `failed`, `timed-out` or `killed`.
        public let state: String
        /// The id of the run that decided the state, if there is one.
        public let run: String?
        /// Why it has ended in this state, if that needs an explanation.
        public let reason: String?
        /// The results that the handler has set.
        public let results: [String: String]
        private let incomplete: Bool?

        /// Whether results may be missing, because the run's log could not be read.
        public var resultsIncomplete: Bool { incomplete == true }

        private enum CodingKeys: String, CodingKey {
            case state, run, reason, results
            case incomplete = "results_incomplete"
        }
    }

    /// The job's name.
    public let job: String
    /// The scheduled time that identifies the start, in RFC 3339.
    public let instant: String
    let connection: Connection

    /// Waits until no further attempt follows, and returns the outcome even if it is a failure.
    ///
    /// - Throws: ``WorkerError`` if the start was cancelled before it ran, or after `timeout`,
    ///   which does not stop the job.
    public func wait(timeout: Duration) async throws -> Outcome {
        try await connection.poll(
            ["job": .text(job), "instant": .text(instant)],
            at: "/v1/work:result",
            for: "\(job) at \(instant)",
            timeout: timeout
        ) { $0["finished"] == .bool(true) }.decoded()
    }
}
