// What workers send: polls and reports. `docs/reference/worker-protocol.md` describes them.

package import Vocabulary

/// One process of an application.
package struct WorkerID: Hashable, Sendable {
    package let app: AppName
    /// `HOST/PID/CHANCE`; no other process ever has the same.
    package let name: String
    package let build: Int

    package init(_ value: Value, tenant: String) throws(Problem) {
        let fields = Fields(value)
        app = AppName(try fields.name("app"), in: tenant)
        guard AppName.isValid(app.name) else { throw fields.wrong("app", AppName.form) }
        (name, build) = (try fields.name("worker"), try fields.number("build") ?? 0)
    }

    /// Whether `drained` names this process or its host.
    package func isAmong(_ drained: Set<String>) -> Bool {
        !drained.isEmpty
            && (drained.contains(name) || drained.contains(String(name.prefix { $0 != "/" })))
    }
}

/// A worker asks for runs.
package struct WorkPoll: Sendable {
    package let worker: WorkerID
    package let slots: WorkerSlots
    /// How many runs it can have at once, if it says so.
    package let capacity: Int?
    /// At most a minute.
    package let wait: Duration

    package init(_ value: Value, tenant: String) throws(Problem) {
        let fields = Fields(value)
        worker = try WorkerID(value, tenant: tenant)
        guard let handlers = value["handlers"]?.array, handlers.count <= 1_000,
            handlers.allSatisfy({ (1...255).contains($0.string?.utf8.count ?? 0) })
        else { throw fields.wrong("handlers", "a list of at most 1000 names") }
        slots = WorkerSlots(
            app: worker.app,
            build: worker.build,
            handlers: Set(handlers.compactMap(\.string)),
            free: min(1_000, try fields.number("free") ?? 1)
        )
        // Earlier releases have let any value pass under this name.
        capacity = ifValid { try fields.number("slots") }
        wait = .milliseconds(min(60_000, try fields.number("wait_ms") ?? 25_000))
    }
}

/// A worker tells how all of its runs stand.
package struct WorkReport: Sendable {
    package static let byteLimit = 1 << 20

    package enum State: String, CaseIterable, Sendable {
        case started, running, succeeded, skipped, failed, cancelled
    }

    /// What it tells of one run.
    package struct Item: Sendable {
        package let run: RunID
        package let fence: Fence
        package let state: State
        package let why: String
        /// Where `text` begins in the run's output, in bytes.
        let offset: Int
        let text: String
        /// When to try a failure again; below zero: never.
        package let retry: Duration?
        /// As it was sent.
        let value: Value

        init(_ value: Value, at pointer: String) throws(Problem) {
            let fields = Fields(value, at: pointer)
            guard let state = State(rawValue: value.text("state")) else {
                throw fields.wrong(
                    "state",
                    "one of " + State.allCases.map(\.rawValue).joined(separator: ", ")
                )
            }
            guard let fence = try fields.number("fence") else {
                throw fields.wrong("fence", "the fence of the offer")
            }
            (run, self.fence, self.state) = (
                RunID(try fields.name("run")), Fence(Int64(fence)), state
            )
            why =
                String(
                    String.UnicodeScalarView(try fields.text("why").unicodeScalars.prefix(1_000))
                ).plain
            (offset, text, self.value) = (
                try fields.number("at") ?? 0, try fields.text("text"), value
            )
            retry = try fields.number("retry_ms", from: -1).map {
                min(.milliseconds($0), .seconds(7 * 86_400))
            }
        }
    }

    package let worker: WorkerID
    package let isLeaving: Bool
    package var items: [Item] = []

    package init(_ value: Value, tenant: String) throws(Problem) {
        (worker, isLeaving) = (try WorkerID(value, tenant: tenant), value["leaving"] == true)
        guard let runs = (value["runs"] ?? []).array else {
            throw Fields(value).wrong("runs", "a list")
        }
        for (index, run) in runs.enumerated() { items.append(try Item(run, at: "#/runs/\(index)")) }
    }

    /// Reads ``value``, which a node has checked.
    package init(passedOn value: Value) throws(Problem) {
        try self.init(value, tenant: value.text("tenant"))
    }

    /// As it is passed to a runner or to another node.
    package var value: Value {
        [
            "tenant": .string(worker.app.tenant), "app": .string(worker.app.name),
            "worker": .string(worker.name), "build": .of(worker.build),
            "runs": .array(items.map(\.value)),
        ]
    }
}

/// What a report is answered; a run that it leaves out cannot be told of just now.
package struct WorkAnswer: Sendable {
    /// Of a run that is not, or no longer, the worker's.
    package static let refusal: Value = ["go": false]

    /// By run.
    package var runs: [String: Value] = [:]
    package var lease = WorkerLease.longest

    /// Of the runs that go on.
    private var leases: [String: Duration] = [:]

    package init() {}

    /// Adds the ``value`` of another answer; the shorter lease is that of the whole.
    package mutating func merge(_ other: Value?) {
        guard let words = other?["runs"]?.object else { return }
        runs.merge(words) { $1 }
        for (run, word) in words where word["go"] == true {
            grant(.milliseconds((word["lease_ms"] ?? other?["lease_ms"])?.integer ?? 0), to: run)
        }
    }

    /// Gives `run` a lease of its own `length`.
    package mutating func grant(_ length: Duration, to run: String) {
        leases[run] = length
        lease = min(lease, length)
    }

    /// A run with a longer lease says so, so that it is not cancelled with the others.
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

/// Unknown fields are passed over: a worker may be newer than its node.
private struct Fields {
    let value: Value
    let pointer: String

    init(_ value: Value, at pointer: String = "#") { (self.value, self.pointer) = (value, pointer) }

    func wrong(_ name: String, _ form: String) -> Problem {
        let shown = value[name].map {
            $0.string.map { "\"\(String($0.unicodeScalars.prefix(40)).plain)\"" } ?? $0.integer?
                .description
                ?? $0.kindInWords
        }
        return Refusals.workers.workerFieldWrong(name, shown, form).at(
            "\(pointer)/\(name)",
            Refusals.workers.writeForm(form)
        )
    }

    func text(_ name: String) throws(Problem) -> String {
        guard let found = value[name], found != .null else { return "" }
        guard let text = found.string else { throw wrong(name, "a text") }
        return text
    }

    func name(_ name: String) throws(Problem) -> String {
        let text = try text(name)
        guard (1...255).contains(text.utf8.count), text == text.plain else {
            throw wrong(name, "one line of 1 to 255 bytes")
        }
        return text
    }

    func number(_ name: String, from least: Int64 = 0) throws(Problem) -> Int? {
        guard let found = value[name], found != .null else { return nil }
        guard let number = found.integer, (least...1 << 53).contains(number) else {
            throw wrong(name, "a whole number from \(least) on")
        }
        return Int(number)
    }
}
