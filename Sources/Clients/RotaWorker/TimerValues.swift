// What an application says about a timer, and what it is told.

public import Foundation

/// A timer to set; without a key it gets a random one here, so it can safely be sent again.
public struct NewTimer: Sendable {
    /// Delays of at least this (31 years) are rejected as Unix timestamps passed by mistake.
    private static let dateLikeDelay = Duration.seconds(1_000_000_000)
    /// The field of a job's `timers` that lets them name a group.
    static let groupLimitField = "group_limit"

    /// The timer's name within its job.
    public let key: String
    let payload: JSON?
    let group: String?
    let replaces: Bool
    private(set) var delay = Duration.zero
    private(set) var time: Date?

    /// A timer that is due after `delay`, measured by the store's clock.
    ///
    /// - Parameters:
    ///   - payload: The handler's input, encoded as JSON.
    ///   - key: The application's name for the timer, of at most 200 bytes.
    ///   - group: The group in which it waits for its turn, under the job's `groupLimit`.
    ///   - delay: The time to wait.
    ///   - replacing: Whether to replace an existing timer with this key.
    /// - Throws: If the payload cannot be encoded, or the delay looks like a date.
    public init(
        _ payload: (any Encodable & Sendable)? = nil,
        key: String? = nil,
        group: String? = nil,
        in delay: Duration = .zero,
        replacing: Bool = false
    ) throws {
        guard delay < Self.dateLikeDelay else {
            throw WorkerError("a delay of \(delay) looks like a date; use set(_:at:)")
        }
        self.key = key ?? UUID().uuidString
        self.payload = try payload.map { try JSON(encoding: $0) }
        (self.group, self.delay, replaces) = (group, delay, replacing)
    }

    /// A timer that is due at `time`, or now if that has passed.
    public init(
        _ payload: (any Encodable & Sendable)? = nil,
        key: String? = nil,
        group: String? = nil,
        at time: Date,
        replacing: Bool = false
    ) throws {
        try self.init(payload, key: key, group: group, replacing: replacing)
        self.time = time
    }

    var item: JSON {
        var item: [String: JSON] = [
            "key": .text(key), "if_exists": .text(replaces ? "replace" : "keep"),
        ]
        item["at"] = time.map {
            .text($0.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true)))
        }
        item["in"] = time == nil ? JSON(delay) : nil
        item["payload"] = payload
        item["group"] = group.map(JSON.text)
        return .object(item)
    }
}

/// A node's answer to a request for one timer.
public struct TimerChange: Equatable, Sendable {
    /// What a request has done to a timer.
    public enum Result: Sendable {
        /// It is set as requested.
        case set
        /// The key is taken, also by a timer that is done or cancelled; nothing was changed.
        case existed
        /// The timer had not started, and never will.
        case inTime
        /// The timer has started. It is not retried.
        case tooLate
        /// It was never set, is still in an outbox, or has run and been forgotten.
        case unknown
        /// Only a call for many timers returns this; one for a single timer throws.
        case overQuota
    }

    /// The timer's key.
    public let key: String
    /// What the request has done.
    public let result: Result
    /// The timer's state now, as in ``TimerStatus/state``.
    public let state: String?
    /// Whether it is `set` only because an earlier attempt of the same call had arrived.
    var isRepeated = false
}

extension TimerChange {
    /// Whether the node's last answer says that it has changed the timer.
    var hasChanged: Bool { result == .set && !isRepeated }

    init(_ item: JSON?, of key: String) throws {
        let isRepeated = item?["repeated"] == .bool(true)
        let result: Result =
            switch item?["result"]?.text {
            case "created", "replaced": .set
            case "kept": isRepeated ? .set : .existed
            case "cancelled": item?["unknown"] == .bool(true) ? .unknown : .inTime
            case "started": .tooLate
            case "over-quota": .overQuota
            default: throw WorkerError("the node's response has no result for the timer")
            }
        self.init(key: key, result: result, state: item?["state"]?.text, isRepeated: isRepeated)
    }
}

/// A timer as it is now.
public struct TimerStatus: Equatable, Sendable {
    /// How far a handler is.
    public struct Progress: Decodable, Equatable, Sendable {
        /// From 0 to 100.
        public let percent: Int
        /// What it is at.
        public let text: String
    }

    /// The timer's name within its job.
    public let key: String
    /// The time that it was set for.
    public let due: Date
    /// `waiting`, `running`, `done`, `failed`, `cancelled` or `expired`.
    public internal(set) var state = "waiting"
    /// How many attempts have begun.
    public internal(set) var attempts = 0
    /// Why it has failed, or is being retried.
    public internal(set) var reason: String?
    /// What its running handler has last reported.
    public internal(set) var progress: Progress?
    /// What its last attempt has set, once that has ended.
    public internal(set) var results: [String: String] = [:]
    /// Whether results may be missing: they exceed 4 KiB, or an earlier attempt did the work.
    public internal(set) var resultsIncomplete = false
    let json: JSON?

    /// Whether no further attempt follows by itself.
    public var isFinished: Bool { state != "waiting" && state != "running" }

    /// Decodes the timer's payload.
    public func payload<Payload: Decodable>(as type: Payload.Type) throws -> Payload {
        try (json ?? .null).decoded()
    }
}

extension TimerStatus {
    init(_ view: JSON) throws {
        guard let key = view["key"]?.text, let due = view["due"]?.text.flatMap(JSON.date),
            let state = view["state"]?.text, case .integer(let attempts)? = view["attempts"]
        else { throw WorkerError("the node's response is not a timer") }
        self.init(
            key: key,
            due: due,
            state: state,
            attempts: attempts,
            reason: view["reason"]?.text,
            progress: try view["progress"]?.decoded(),
            results: try view["results"]?.decoded() ?? [:],
            resultsIncomplete: view["results_incomplete"] == .bool(true),
            json: view["payload"]
        )
    }
}
