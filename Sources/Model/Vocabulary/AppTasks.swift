// Tasks that run outside Rota: in workers, in executors, or in programs that send pings.

/// A function inside an application; see `docs/jobs/workers.md`.
package struct WorkerTask: Hashable, Sendable {
    package static let payloadBytes = 65_536

    package var app: String
    package var handler: String
    /// The oldest application build that may run this task.
    package var build = 0
    package var payload = Value.null
    /// Whether the worker process exits if the handler outlasts a cancellation's grace period.
    package var exitsIfUnresponsive = false

    package init(app: String, handler: String) { (self.app, self.handler) = (app, handler) }
}

/// A handler of an XXL-JOB executor; see `docs/reference/compat.md`.
package struct ExecutorTask: Hashable, Sendable {
    /// The strategy for choosing which of the app's executors to try first.
    package enum Pick: String, CaseIterable, Sendable { case first, last, round, hash, idle }

    /// The names of run inputs, the named values that a start passes to its run.
    ///
    /// These three hold the app's executors, and the argument and addresses of a manual start.
    package static let executorsInput = "executor.all"
    package static let paramInput = "executor.param"
    package static let addressesInput = "executor.addresses"

    package var app: String
    package var handler: String
    package var param = ""
    package var pick = Pick.first
    /// The job's numeric ID for executors and scripts; `nil` to derive it from the job's uid.
    package var id: Int?

    package init(app: String, handler: String) { (self.app, self.handler) = (app, handler) }

    /// XXL-JOB's `jobId`, which has 31 bits; a derived one has bit 30 set above 30 bits of a hash.
    package func jobID(of job: UID) -> Int { id ?? Int(StableHash(job.text).state >> 34) | 1 << 30 }

    /// XXL-JOB's `logId`; it has 53 bits, because JavaScript rounds longer numbers.
    package static func logID(of run: RunID) -> Int64 { Int64(StableHash(run.text).state >> 11) }
}

/// Work that runs outside Rota and reports by pings; each completion is recorded as a run.
package struct PingTask: Hashable, Sendable {
    /// The names of run inputs for the failure reason and the ping's text.
    package static let failureInput = "ping.failure"
    package static let textInput = "ping.text"
    /// The names of run inputs for the reported exit code and the time since the start ping.
    package static let exitInput = "ping.exit"
    package static let durationInput = "ping.length"

    package var period = Duration.seconds(86_400)
    /// Cron text in the job's time zone, in place of the period.
    package var schedule: String?
    /// How late a ping may arrive.
    package var grace = Duration.seconds(3_600)
    /// The secret at the end of the ping URL; `nil` to use the job's uid, which any reader can see.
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
    /// The application that runs the task, for worker and executor tasks.
    package var app: String? {
        switch self {
        case .worker(let task): task.app
        case .executor(let task): task.app
        case .shell, .container, .pod, .http, .sql, .approval, .message, .ping: nil
        }
    }

    /// Whether a start can pass this task inputs that its job does not declare.
    package var hasOwnInputs: Bool {
        switch self {
        case .executor, .ping: true
        case .shell, .container, .pod, .http, .sql, .approval, .message, .worker: false
        }
    }
}
