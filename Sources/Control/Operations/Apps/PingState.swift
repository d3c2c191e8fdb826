// Whether work that reports by pings is on time.

internal import CronEval
package import Fields
package import Vocabulary

/// The stored state of a job whose work runs outside Rota and reports by HTTP requests (pings).
///
/// - SeeAlso: Healthchecks, "Pinging API".
package struct PingState: Equatable, Sendable {
    package static let prefix = LedgerKind.ping.prefix
    /// The most bytes of ping bodies that are kept for one run; older text is dropped.
    package static let textBytes = 10_000
    /// The longest time after a start ping within which an end ping is paired with it.
    private static let longestWork = Duration.seconds(3 * 86_400)

    package enum Signal: Equatable, Sendable {
        case start, log, success
        case failure(String)
        case exit(UInt8)
        /// No ping has come in time.
        case silence(String)

        fileprivate var failure: String? {
            switch self {
            case .start, .log, .success, .exit(0): nil
            case .failure(let why), .silence(let why): why
            case .exit(let code): "the ping reported exit code \(code)"
            }
        }
    }

    /// When the work last reported its end, or was found overdue.
    private var ended: Instant?
    /// The time of the start ping that has no end ping yet.
    package private(set) var started: Instant?
    /// The former value of `started` after the job was marked down, to time a late end ping.
    private var measuredFrom: Instant?
    /// The id (`rid`) that the sender gave to the last start ping.
    private var startID = ""
    /// The id and outcome of the last end ping, by which a duplicate is recognized.
    private var lastEnd = ""
    /// What was logged since the last end.
    private var text = ""
    /// Whether the last run failed, in which case a missing ping is not reported.
    private var isDown = false

    private init() {}

    /// Decodes what ``value`` encoded; `nil` means that the job was never pinged.
    package init(_ value: Value?) { self.init(lenient: value ?? .null) }

    var value: Value { encoded }

    /// Whether a start or an end was ever reported; until then, no run records a missing ping.
    package var isWatched: Bool { started != nil || ended != nil }

    /// Records a ping, and returns the inputs of a run if it is an end and not a duplicate.
    mutating func record(
        _ signal: Signal,
        id: String,
        body: String,
        at now: Instant
    ) -> [String: String]? {
        let endMarker = "\(id) \(signal.failure == nil)"
        if ![.start, .log].contains(signal), !id.isEmpty, lastEnd == endMarker { return nil }
        if !body.isEmpty {
            text = String(decoding: (text + body).utf8.suffix(Self.textBytes), as: UTF8.self)
            if body.last?.isNewline != true { text += "\n" }
        }
        var inputs: [String: String] = [:]
        switch signal {
        case .log: return nil
        case .start:
            started = now
            measuredFrom = nil
            startID = id
            lastEnd = ""
            return nil
        case .silence: break
        case .success, .failure, .exit:
            if case .exit(let code) = signal { inputs[PingTask.exitInput] = "\(code)" }
            guard id.isEmpty || id == startID else { break }  // Another id is not timed.
            let start = started.take() ?? measuredFrom
            measuredFrom = nil
            if let length = start?.duration(to: now), length < Self.longestWork {
                inputs[PingTask.durationInput] = DurationText.format(length)
            }
        }
        ended = now
        lastEnd = endMarker
        isDown = signal.failure != nil
        if isDown, let start = started.take() { measuredFrom = start }
        inputs[PingTask.failureInput] = signal.failure
        inputs[PingTask.textInput] = exchange(&text, with: "")
        return inputs
    }

    /// When the next end is expected; time in a pause does not count.
    func due(_ task: PingTask, of job: Job, zones: ZoneCatalog) -> Instant? {
        isDown ? nil : ended.flatMap { task.due(after: $0, of: job, zones: zones) }
    }

    /// This state with `now` for the times that a clock wrote while it was ahead; `nil` if none.
    func withoutTimesAhead(of now: Instant) -> Self? {
        var state = self
        for path in [\Self.ended, \.started, \.measuredFrom]
        where self[keyPath: path]?.isAhead(of: now) == true {
            state[keyPath: path] = now
        }
        return state == self ? nil : state
    }

    /// The reason why the job is down at `now`; `nil` if no ping is overdue.
    func downReason(_ task: PingTask, of job: Job, zones: ZoneCatalog, at now: Instant) -> String? {
        guard job.pause(at: now) == nil else { return nil }
        let resumed = max(job.resumedAt, job.pauseEnd(by: now) ?? .startOfTime)
        if let started, max(started, resumed) + task.grace < now {
            return "down: it started at \(started), and has not ended"
        }
        guard let due = due(task, of: job, zones: zones), due + task.grace < now else {
            return nil
        }
        return "down: a ping was due at \(due), and none has come"
    }
}

extension PingTask {
    /// When the end after the one at `time` is expected; time in a pause does not count.
    func due(after time: Instant, of job: Job, zones: ZoneCatalog) -> Instant? {
        var last = max(time, job.resumedAt)
        let parsed = schedule.flatMap { zones.schedule($0, zone: job.spec.timeZone, seed: "0") }
        func next(after last: Instant) -> Instant? {
            schedule == nil ? last + period : parsed?.next(after: last)
        }
        // A pause that begins before the next ping is overdue restarts the wait at its end.
        for pause in job.plannedPauses.map(\.activated) where last < pause.end {
            guard let due = next(after: last), pause.since < due + grace else { break }
            last = pause.end
        }
        return next(after: last)
    }
}

extension PingState: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(stored: "ended", \.ended, .instant),
        Field(stored: "started", \.started, .instant),
        Field(stored: "measured", \.measuredFrom, .instant),
        Field(stored: "down", \.isDown, .flag),
        Field(stored: "rid", \.startID, .anyText),
        Field(stored: "last", \.lastEnd, .anyText),
        Field(stored: "text", \.text, .anyText),
    ])
}

extension Job {
    /// The end of the job's current or last pause; the start of time if no end is known.
    fileprivate var resumedAt: Instant {
        pause?.until ?? eras.last(where: \.isPaused)?.until ?? .startOfTime
    }
}
