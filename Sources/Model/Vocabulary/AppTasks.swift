// Tasks that are carried out elsewhere: by workers, by executors, and by whoever sends pings.

/// A function inside an application; see `docs/jobs/workers.md`.
package struct WorkerTask: Hashable, Sendable {
    package static let payloadBytes = 65_536

    package var app: String
    package var handler: String
    /// The oldest build that may run it.
    package var build = 0
    package var payload = Value.null
    /// Whether the worker's process ends if the handler ignores a cancellation beyond its grace.
    package var exitsIfDeaf = false

    package init(app: String, handler: String) { (self.app, self.handler) = (app, handler) }
}

/// A handler of an XXL-JOB executor; see `docs/reference/compat.md`.
package struct ExecutorTask: Hashable, Sendable {
    /// Which of the app's executors is asked first.
    package enum Pick: String, CaseIterable, Sendable { case first, last, round, hash, idle }

    /// Inputs of a run: the app's executors, and what a start by hand has asked for.
    package static let executorsInput = "executor.all"
    package static let paramInput = "executor.param"
    package static let addressesInput = "executor.addresses"

    package var app: String
    package var handler: String
    package var param = ""
    package var pick = Pick.first
    /// The job's number for executors and scripts; `nil`: it is made from the job's uid.
    package var id: Int?

    package init(app: String, handler: String) { (self.app, self.handler) = (app, handler) }

    /// XXL-JOB's `jobId`, which has 31 bits.
    package func jobID(of job: UID) -> Int { id ?? Int(Self.hash(job.text) >> 34) | 1 << 30 }

    /// XXL-JOB's `logId`; it has 53 bits, because JavaScript rounds longer numbers.
    package static func logID(of run: RunID) -> Int64 { Int64(hash(run.text) >> 11) }

    /// FNV-1a.
    private static func hash(_ text: String) -> UInt64 {
        text.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}

/// Work that runs without Rota and reports by pings; each end becomes a run.
package struct PingTask: Hashable, Sendable {
    /// Inputs of a run: why it has failed, and what the ping has said.
    package static let failureInput = "ping.failure"
    package static let textInput = "ping.text"
    /// The exit code that it has told, and how long ago it had told of its start.
    package static let exitInput = "ping.exit"
    package static let lengthInput = "ping.length"

    package var period = Duration.seconds(86_400)
    /// Cron text in the job's time zone, in place of the period.
    package var schedule: String?
    package var grace = Duration.seconds(3_600)
    /// What its address ends in, a secret; `nil`: the job's uid, which every reader sees.
    package var uuid: String?

    package init() {}

    /// The 32 digits of a UUID, written with or without dashes.
    package static func digits(of uuid: String) -> String? {
        let digits = uuid.lowercased().filter { $0 != "-" }
        return digits.utf8.count == 32 && digits.allSatisfy({ $0.isASCII && $0.isHexDigit })
            ? digits : nil
    }
}

extension TaskSpec {
    /// The application that carries it out.
    package var app: String? {
        switch self {
        case .worker(let task): task.app
        case .executor(let task): task.app
        case .shell, .container, .pod, .http, .sql, .approval, .message, .ping: nil
        }
    }

    /// Whether a start can give it inputs that its job does not declare.
    package var hasOwnInputs: Bool {
        switch self {
        case .executor, .ping: true
        case .shell, .container, .pod, .http, .sql, .approval, .message, .worker: false
        }
    }
}
