// Setting and cancelling timers from an application.

public import Foundation
internal import Synchronization

/// A thread-safe client for a job's timers: one-off starts, each with a key, time and payload.
///
/// Each call tries the nodes in turn until one responds, and is safe to repeat.
public struct Timers: Sendable {
    /// Delays of at least this (31 years) are rejected as Unix timestamps passed by mistake.
    private static let dateLikeDelay = Duration.seconds(1_000_000_000)

    private let job: String
    private let connection: Connection
    private var traceparent: String?
    private var builds: [String: Int] = [:]

    /// Creates a client for `job`, named as in `rota job list`; a worker's token covers its app's
    /// jobs.
    public init(of job: String, connection: Connection = Connection()) {
        self.job = job
        self.connection = connection
    }

    /// Returns a copy that sends the W3C trace context `traceparent` with each timer.
    ///
    /// The span of the timer's run then links to that trace. Inside a handler, the default is the
    /// trace context of the handler's own run.
    public func linked(to traceparent: String) -> Self {
        var timers = self
        timers.traceparent = traceparent
        return timers
    }

    /// Returns a copy whose timers go only to workers of `app` with this `build` or a later one.
    ///
    /// A process that has created a ``Worker`` sends that worker's build by default.
    public func from(app: String, build: Int) -> Self {
        var timers = self
        timers.builds[app] = build
        return timers
    }

    /// Sets a timer that starts the job `delay` from now.
    ///
    /// - Parameters:
    ///   - key: The application's name for the timer, of at most 200 bytes.
    ///   - delay: The time to wait, measured by the store's clock.
    ///   - payload: The handler's input, encoded as JSON.
    ///   - replacing: Whether to replace an existing timer with this key.
    /// - Returns: `false` if the key already existed or was cancelled, and nothing was changed.
    /// - Throws: ``WorkerError`` if the request is rejected, or if no node responds.
    @discardableResult
    public func set(
        _ key: String,
        in delay: Duration,
        payload: (any Encodable & Sendable)? = nil,
        replacing: Bool = false
    ) async throws -> Bool {
        guard delay < Self.dateLikeDelay else {
            throw WorkerError("a delay of \(delay) looks like a date; use set(_:at:)")
        }
        return try await set(key, ["in": JSON(delay)], payload, replacing: replacing)
    }

    /// Like the overload with a delay, but starts the job at `time`, or now if that has passed.
    @discardableResult
    public func set(
        _ key: String,
        at time: Date,
        payload: (any Encodable & Sendable)? = nil,
        replacing: Bool = false
    ) async throws -> Bool {
        let text = time.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
        return try await set(key, ["at": .text(text)], payload, replacing: replacing)
    }

    /// Cancels a timer; returns `true` if it will never start, or `false` if it already has.
    ///
    /// - Throws: ``WorkerError`` if the request is rejected, or if no node responds.
    public func cancel(_ key: String) async throws -> Bool {
        try await send(["key": .text(key), "op": .text("cancel")]) == "cancelled"
    }

    private func set(
        _ key: String,
        _ time: [String: JSON],
        _ payload: (any Encodable & Sendable)?,
        replacing: Bool
    ) async throws -> Bool {
        var item = time
        item["key"] = .text(key)
        item["payload"] = try payload.map { try JSON(encoding: $0) }
        item["if_exists"] = .text(replacing ? "replace" : "keep")
        return try await send(item) != "kept"
    }

    /// Sends one timer operation, and returns the node's result, such as `kept` or `cancelled`.
    private func send(_ item: [String: JSON]) async throws -> String {
        let name = job.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        var headers: [(name: String, value: String)] = []
        if let link = traceparent ?? Run.current.get()?.traceparent {
            headers.append(("traceparent", link))
        }
        let known = Worker.builds.withLock { $0 }.merging(builds) { $1 }
        if !known.isEmpty {
            headers.append(
                ("Rota-Build", known.map { "\($0)=\($1)" }.sorted().joined(separator: ","))
            )
        }
        let response = try await connection.change(
            ["items": .array([.object(item)])],
            at: "/v1/jobs/\(name)/timers:batch",
            headers: headers,
            doubt: "the timer may or may not be changed; call again"
        )
        guard let result = response["items"]?.items.first?["result"]?.text else {
            throw WorkerError("the node's response has no result for the timer")
        }
        guard result != "over-quota" else {
            throw WorkerError("the tenant has reached its quota of timers")
        }
        return result
    }
}
