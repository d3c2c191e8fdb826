public import Foundation
internal import Synchronization

/// A thread-safe client for a job's timers: one-off starts, each with a key, time and payload.
///
/// Each call tries the nodes in turn until one responds, and is safe to repeat.
public struct Timers: Sendable {
    private static let batchLimit = 1_000
    private static let batchBytes = 512 << 10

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
        try await add(NewTimer(payload, key: key, in: delay, replacing: replacing)).hasChanged
    }

    /// Like the overload with a delay, but starts the job at `time`, or now if that has passed.
    @discardableResult
    public func set(
        _ key: String,
        at time: Date,
        payload: (any Encodable & Sendable)? = nil,
        replacing: Bool = false
    ) async throws -> Bool {
        try await add(NewTimer(payload, key: key, at: time, replacing: replacing)).hasChanged
    }

    /// Cancels a timer; returns `false` if it has started, and `true` also if it is unknown.
    ///
    /// - Throws: ``WorkerError`` if the request is rejected, or if no node responds.
    public func cancel(_ key: String) async throws -> Bool {
        try await tryCancel(key).result != .tooLate
    }

    /// Sets a timer; the result is `set` or `existed`.
    @discardableResult
    public func add(_ timer: NewTimer) async throws -> TimerChange {
        try Self.withinQuota(await add([timer])[0])
    }

    /// Sets many timers; after an error some may be set, and the same list can be sent again.
    @discardableResult
    public func add(_ timers: [NewTimer]) async throws -> [TimerChange] {
        if let fake = FakeCluster.current.get() {
            return try timers.map { try fake.set($0, of: job) }
        }
        var changes: [TimerChange] = []
        while changes.count < timers.count {
            var bytes = 0
            let batch = try timers[changes.count...].prefix(Self.batchLimit).prefix { timer in
                let size = try timer.payload?.encodedText().utf8.count ?? 0
                defer { bytes += size }
                return bytes < Self.batchBytes  // The timer that crosses the limit is included.
            }
            changes += try await send(batch.map { ($0.key, $0.item) })
        }
        return changes
    }

    /// Keeps a timer from starting, even one set later; the result is `inTime`, `tooLate` or
    /// `unknown`.
    public func tryCancel(_ key: String) async throws -> TimerChange {
        if let fake = FakeCluster.current.get() { return fake.cancel(key, of: job) }
        let item = JSON.object(["key": .text(key), "op": .text("cancel")])
        return try Self.withinQuota(await send([(key, item)])[0])
    }

    /// Reads a timer with its progress and results; `nil` if Rota has none with this key.
    public func get(_ key: String) async throws -> TimerStatus? {
        if let fake = FakeCluster.current.get() {
            return fake.timers(of: job).first { $0.key == key }
        }
        let doubt = "the timer could not be read"  // Without a body, `change` sends a GET.
        let view = try await connection.change(nil, at: path(of: key), doubt: doubt)
        return view == .null ? nil : try TimerStatus(view)
    }

    /// Waits until the timer exists and is finished, and returns it even if it has failed.
    ///
    /// - Throws: ``WorkerError`` after `timeout`, which does not stop the timer.
    public func wait(for key: String, timeout: Duration) async throws -> TimerStatus {
        if let fake = FakeCluster.current.get() {
            return try await fake.wait(for: key, of: job, timeout)
        }
        let view = try await connection.poll(
            nil,
            at: path(of: key),
            for: "the timer \(key) of \(job)",
            timeout: timeout
        ) { !["waiting", "running"].contains($0["state"]?.text) }
        return try TimerStatus(view)
    }

    private var path: String { "/v1/jobs/\(Self.escaped(job))/timers" }

    private func path(of key: String) -> String { "\(path)/\(Self.escaped(key))" }

    private static func escaped(_ text: String) -> String {
        text.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
    }

    private static func withinQuota(_ change: TimerChange) throws -> TimerChange {
        guard change.result == .overQuota else { return change }
        throw WorkerError("the tenant has reached its quota of timers")
    }

    /// Sends one batch, and returns an answer for each of its items.
    private func send(_ batch: [(key: String, item: JSON)]) async throws -> [TimerChange] {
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
            ["items": .array(batch.map(\.item))],
            at: path + ":batch",
            headers: headers,
            doubt: "the timer may or may not be changed; call again"
        )
        var items = (response["items"]?.items ?? []).makeIterator()
        return try batch.map { try TimerChange(items.next(), of: $0.key) }
    }
}
