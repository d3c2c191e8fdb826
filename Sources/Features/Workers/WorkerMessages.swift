// What workers send: polls and reports. `docs/reference/worker-protocol.md` describes them.

package import Vocabulary

/// One process of an application.
package struct WorkerID: Hashable, Sendable {
    package let app: AppName
    /// The unique process name `HOST/PID/RANDOM`, which is never reused.
    package let name: String
    package let build: Int

    package init(_ value: Value, tenant: String) throws(Problem) {
        let fields = Fields(value)
        app = AppName(try fields.name("app"), in: tenant)
        guard AppName.isValid(app.name) else { throw fields.invalid("app", AppName.form) }
        (name, build) = (try fields.name("worker"), try fields.number("build") ?? 0)
    }

    /// Whether `drained` names this process or its host.
    package func isAmong(_ drained: Set<String>) -> Bool {
        !drained.isEmpty
            && (drained.contains(name) || drained.contains(String(name.prefix { $0 != "/" })))
    }
}

/// A worker's request for runs.
package struct WorkPoll: Sendable {
    package let worker: WorkerID
    package let slots: WorkerSlots
    /// The worker's maximum number of concurrent runs, if it reports one.
    package let capacity: Int?
    /// How long the poll may stay open, at most a minute.
    package let wait: Duration

    package init(_ value: Value, tenant: String) throws(Problem) {
        let fields = Fields(value)
        worker = try WorkerID(value, tenant: tenant)
        guard let handlers = value["handlers"]?.array, handlers.count <= 1_000,
            handlers.allSatisfy({ (1...255).contains($0.string?.utf8.count ?? 0) })
        else { throw fields.invalid("handlers", "a list of at most 1000 names") }
        slots = WorkerSlots(
            app: worker.app,
            build: worker.build,
            handlers: Set(handlers.compactMap(\.string)),
            free: min(1_000, try fields.number("free") ?? 1)
        )
        // Earlier releases accepted any value for this field.
        capacity = ifValid { try fields.number("slots") }
        wait = .milliseconds(min(60_000, try fields.number("wait_ms") ?? 25_000))
    }
}

extension WorkPoll {
    /// How long a report waits for offers; it is short because runs await the response to begin.
    package static let longestWaitInReport = Duration.milliseconds(20)

    /// Decodes the poll that `report` carries in its field `poll`; `nil` if it has none.
    package init?(inReport report: Value, tenant: String) throws(Problem) {
        guard let poll = report["poll"]?.object, report["leaving"] != true else { return nil }
        try self.init(report.with(poll), tenant: tenant)
    }
}

/// A worker's status report on all of its runs.
package struct WorkReport: Sendable {
    package static let byteLimit = 1 << 20

    package enum State: String, CaseIterable, Sendable {
        case started, running, succeeded, skipped, failed, cancelled
    }

    package struct Item: Sendable {
        package let run: RunID
        package let fence: FencingToken
        package let state: State
        package let why: String
        /// Where `text` begins in the run's output, in bytes.
        package let offset: Int
        package let text: String
        /// The delay before retrying a failure; negative means never.
        package let retry: Duration?
        /// Whether the run has failed because this build of the app cannot read its payload.
        var isPayloadUnreadable: Bool {
            value["payload_unreadable"] == true && (retry ?? .zero) < .zero
        }
        /// Whether the handler had failed before its worker cancelled it, if it did so at all.
        var isBeforeCancel: Bool { value["before_cancel"] == true }
        /// Whether the handler has not failed, but asks for another attempt after ``retry``.
        var isPostponed: Bool { value["postponed"] == true && retry.map { $0 >= .zero } == true }
        /// Whether the handler has ended on finding that an earlier attempt committed its work.
        var isAlreadyDone: Bool { value["already_done"] == true }
        /// The item as the worker sent it.
        let value: Value
        /// Whether the worker wants to begin the run, which a leaving worker may not.
        package let asksToStart: Bool

        /// Whether the worker has given the run up because it was told to stop.
        var isCancelledByStop: Bool { state == .cancelled && why == "stop" }

        init(_ value: Value, at pointer: String, isLeaving: Bool) throws(Problem) {
            let fields = Fields(value, at: pointer)
            guard let state = State(rawValue: value.text("state")) else {
                let states = State.allCases.map(\.rawValue).joined(separator: ", ")
                throw fields.invalid("state", "one of \(states)")
            }
            guard let fence = try fields.number("fence") else {
                throw fields.invalid("fence", "the fencing token of the offer")
            }
            self.value = value
            self.state = state
            asksToStart = state == .started && !isLeaving
            self.fence = FencingToken(Int64(fence))
            run = RunID(try fields.name("run"))
            why = String(try fields.text("why").unicodeScalars.prefix(1_000)).sanitized
            offset = try fields.number("at") ?? 0
            text = try fields.text("text")
            retry = try fields.number("retry_ms", from: -1).map {
                min(.milliseconds($0), .seconds(7 * 86_400))
            }
        }
    }

    package let worker: WorkerID
    /// Whether the worker is shutting down, and wants no more runs.
    package let isLeaving: Bool
    package var items: [Item] = []

    package init(_ value: Value, tenant: String) throws(Problem) {
        (worker, isLeaving) = (try WorkerID(value, tenant: tenant), value["leaving"] == true)
        guard let runs = (value["runs"] ?? []).array else {
            throw Fields(value).invalid("runs", "a list")
        }
        for (index, run) in runs.enumerated() {
            items.append(try Item(run, at: "#/runs/\(index)", isLeaving: isLeaving))
        }
    }

    /// Decodes a ``value`` that a node has validated and forwarded.
    package init(forwarded value: Value) throws(Problem) {
        try self.init(value, tenant: value.text("tenant"))
    }

    /// The report encoded for forwarding to a runner or another node.
    package var value: Value {
        [
            "tenant": .string(worker.app.tenant), "app": .string(worker.app.name),
            "worker": .string(worker.name), "build": .of(worker.build),
            "leaving": .bool(isLeaving), "runs": .array(items.map(\.value)),
        ]
    }
}

/// The response to a report; the status of any run that it omits is currently unknown.
package struct WorkResponse: Sendable {
    /// The entry for a run that the worker does not own, or no longer owns.
    package static let refusal: Value = ["go": false]

    /// The entry that tells the worker to stop the handler, and to go on reporting.
    package static func cancellation(because reason: String, grace: Duration) -> Value {
        ["go": true, "cancel": .string(reason), "grace_ms": .integer(grace.milliseconds)]
    }

    /// The response entries, by run id.
    package var runs: [String: Value] = [:]
    /// The shortest lease granted: how long the worker may continue without another response.
    package var lease = WorkerLease.maxLength

    /// The lease durations of the runs that continue.
    private var leases: [String: Duration] = [:]

    package init() {}

    /// Merges the ``value`` of another response; the shorter lease becomes the overall one.
    package mutating func merge(_ other: Value?) {
        guard let entries = other?["runs"]?.object else { return }
        runs.merge(entries) { $1 }
        for (run, entry) in entries where entry["go"] == true {
            // An entry without a lease of its own has the overall lease of its response.
            grant(.milliseconds((entry["lease_ms"] ?? other?["lease_ms"])?.integer ?? 0), to: run)
        }
    }

    /// Grants `run` an individual lease of `length`.
    package mutating func grant(_ length: Duration, to run: String) {
        leases[run] = length
        lease = min(lease, length)
    }

    /// The encoded response; a run with a longer lease gets its own, so it is not cancelled early.
    package var value: Value {
        var runs = runs
        for (run, own) in leases where own > lease {
            runs[run] = runs[run]?.with(["lease_ms": .integer(own.milliseconds)])
        }
        return [
            "beat_ms": .integer(min(2_000, max(50, lease.milliseconds / 3))),
            "lease_ms": .integer(lease.milliseconds), "runs": .object(runs),
        ]
    }
}

/// Reads a request's fields, ignoring unknown ones since a worker may be newer than its node.
private struct Fields {
    let value: Value
    let pointer: String

    init(_ value: Value, at pointer: String = "#") { (self.value, self.pointer) = (value, pointer) }

    func invalid(_ name: String, _ form: String) -> Problem {
        let found = value[name]
        let quoted = found?.string.map { "\"\(String($0.unicodeScalars.prefix(40)).sanitized)\"" }
        let shown = quoted ?? found?.integer?.description ?? found?.kindDescription
        return Problems.workers.workerFieldInvalid(name, shown, form)
            .at("\(pointer)/\(name)", Problems.workers.writeForm(form))
    }

    func text(_ name: String) throws(Problem) -> String {
        guard let found = value[name], found != .null else { return "" }
        guard let text = found.string else { throw invalid(name, "a string") }
        return text
    }

    func name(_ name: String) throws(Problem) -> String {
        let text = try text(name)
        guard (1...255).contains(text.utf8.count), text == text.sanitized else {
            throw invalid(name, "one line of 1 to 255 bytes")
        }
        return text
    }

    func number(_ name: String, from minimum: Int64 = 0) throws(Problem) -> Int? {
        guard let found = value[name], found != .null else { return nil }
        guard let number = found.integer, (minimum...1 << 53).contains(number) else {
            throw invalid(name, "an integer of at least \(minimum)")
        }
        return Int(number)
    }
}
