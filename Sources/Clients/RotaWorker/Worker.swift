// The entry point for running an application as a Rota worker.

internal import Foundation
internal import Synchronization

/// Runs an application's handlers when Rota offers their runs.
///
/// ```swift
/// let worker = Worker("billing", build: 417) {
///     On("tidy") { run in run.logger.info("tidying") }.due("@daily")
/// }
/// try await worker.run()
/// ```
public struct Worker: Sendable {
    /// The highest build of each app for which this process has created a worker.
    static let builds = Mutex<[String: Int]>([:])

    let app: String
    let build: Int
    let slots: Int
    let handlers: [String: Handler]

    /// Creates a worker, trapping on duplicate handler names or `slots` outside 1 to 1,000.
    ///
    /// - Parameters:
    ///   - app: The application's name, as used in its jobs and its token.
    ///   - build: A number that grows with each release; the highest live build declares the jobs.
    ///   - slots: The maximum number of handlers that run at once.
    ///   - handlers: The handlers that the worker provides.
    public init(
        _ app: String,
        build: Int = 0,
        slots: Int = 4,
        @HandlerBuilder handlers: () -> [Handler]
    ) {
        precondition((1...1_000).contains(slots), "slots is \(slots); write 1 to 1000")
        (self.app, self.build, self.slots) = (app, build, slots)
        self.handlers = Dictionary(handlers().map { ($0.name, $0) }) { first, _ in
            preconditionFailure("two handlers are called \(first.name); rename one")
        }
        if build > 0 { Self.builds.withLock { $0[app] = max(build, $0[app] ?? 0) } }
    }

    /// The current and former names of all handlers.
    var handlerNames: [String] {
        Set(handlers.keys).union(handlers.values.flatMap(\.formerNames)).sorted()
    }

    /// Runs until the task is cancelled or one of `signals` arrives, retrying unavailable nodes.
    ///
    /// - Parameters:
    ///   - connection: The nodes to connect to; taken from the environment by default.
    ///   - grace: How long handlers may run on shutdown. They are then cancelled, and get 5 s more.
    ///   - signals: TERM and INT by default; pass none if the application handles them.
    /// - Throws: ``WorkerError`` if a node rejects the token or the first declaration of jobs.
    public func run(
        at connection: Connection = Connection(),
        grace: Duration = .seconds(20),
        stoppingOn signals: [Int32] = [15, 2]
    ) async throws {
        let loop = try WorkLoop(self, connection, grace: grace, signals: signals)
        let listener = StopSignals(signals) { loop.leave() }
        defer { listener.end() }
        // Use a separate task, so that the final reports can be sent after cancellation.
        try await withTaskCancellationHandler {
            try await Task { try await loop.run() }.value
        } onCancel: {
            loop.leave()
        }
    }

    /// Runs one handler locally without a node, passing the payload through JSON as in a real run.
    ///
    /// - Returns: The run, with its ``Run/output`` and ``Run/results``.
    /// - Throws: The handler's error, or ``WorkerError`` if no handler has that name.
    @discardableResult
    public func test(
        _ handler: String,
        _ payload: (any Encodable & Sendable)? = nil
    ) async throws -> Run {
        let payload = try payload.map { try JSON(encoding: $0) }
        var offer = try Offer(
            testing: handler,
            of: handler,
            payload: payload,
            due: Date(),
            key: "test"
        )
        offer.guard?["job"] = UUID().uuidString  // So `once` treats each test as new work.
        let run = Run(offer)
        try await perform(run)
        return run
    }

    @concurrent func perform(_ run: Run) async throws {
        let name = run.offer.handler
        let found = handlers[name] ?? handlers.values.first { $0.formerNames.contains(name) }
        guard let handler = found else {
            throw WorkerError(
                "there is no handler \(run.offer.handler); write one of \(handlers.keys.sorted())"
            )
        }
        do {
            try await Run.current.withValue(run) { try await handler.body(run) }
        } catch is AlreadyDone {
            run.isAlreadyDone.store(true, ordering: .relaxed)
        }
    }
}

/// The reason a worker operation failed, with a remedy where one is known.
public struct WorkerError: Error, Equatable, CustomStringConvertible {
    /// One sentence for the person who starts the worker.
    public let description: String

    init(_ description: String) { self.description = description }
}
