// Stores one-time tasks of the xcron scheduler's API as timers of shared jobs.

internal import API
internal import Documents
internal import Imports
internal import LockLease
internal import Operations
internal import Sealing
internal import Vocabulary

/// The id of a timer-backed task: four digits for its period, four for its URL, ten random.
///
/// Tasks with the same URL that are due in the same four weeks share a job. Past times are
/// rejected, so the job of a past period gets no more timers, and is deleted without a race.
struct XcronID: Equatable {
    private static let periodSeconds: Int64 = 28 * 86_400
    private static let firstPeriod: Int64 = 1_000  // This offset gives every period four digits.
    private static let jobPrefix = "xcron/once-"

    let text: String

    /// Creates an id; `attempt` is the number of collisions so far with the jobs of other URLs.
    init(due: Int64, url: String, attempt: Int, random: UInt64) {
        let slot = Hashing.digest(Array("\(attempt) \(url)".utf8)).low % 10_000
        // The leading 1, which is dropped again, pads the rest with zeros.
        let rest = 100_000_000_000_000 + slot * 10_000_000_000 + random % 10_000_000_000
        text = "\(Self.firstPeriod + due / Self.periodSeconds)" + String(rest).dropFirst()
    }

    init(_ text: String) { self.text = text }

    /// The name of the shared job that holds this task's timer.
    var job: String { Self.jobPrefix + text.prefix(8) }

    /// The Unix time by which all timers of the job `name` are due; `nil` for other jobs.
    static func end(ofJob name: String) -> Int64? {
        let digits = name.dropFirst(jobPrefix.count)
        guard name.hasPrefix(jobPrefix), digits.count == 8, let number = Int64(digits) else {
            return nil
        }
        return (number / 10_000 - firstPeriod + 1) * periodSeconds
    }
}

/// Creates, queries and deletes timer-backed tasks.
struct XcronTimers {
    /// How long a one-time task can still be queried after it has run.
    static let retention = Duration.seconds(7 * 86_400)
    private static let maxAttempts = 4
    /// Parameters that hold the xcron task fields that a timer lacks.
    private static let extraParameters: Value = [
        "created": ["type": "integer", "default": 0], "kind": ["type": "integer", "default": 1],
    ]

    let operations: Operations
    let caller: Caller

    /// Creates a timer-backed task and returns its id, or `nil` if the task needs its own job.
    func create(_ task: XcronTask, due: Int64, at now: Instant) async throws -> String? {
        var request = TimerRequest()
        request.at = Instant(unixSeconds: due)
        request.payload = task.body
        request.parameters = ["created": .of(Int(now.unixSeconds)), "kind": task.type]
        // Check first, so that a task that does not fit leaves no shared job behind.
        guard caller.may(.editJob), request.fitsTimer(ofJob: Self.spec(for: task), at: now) else {
            return nil
        }
        // Try another id if its job calls a different URL, or if the timer is not created.
        for attempt in 0..<Self.maxAttempts {
            let id = XcronID(due: due, url: task.url, attempt: attempt, random: SecureRandom.seed())
            guard try await ensureJob(named: id.job, for: task) else { continue }
            let item = TimerItem(.set, id.text, request)
            let responses = try await operations.timers.changeTimers(of: id.job, [item], as: caller)
            switch responses[0].result {
            case .created: return id.text
            case .overQuota: throw Problems.timers.tooManyTimers(caller.tenant)
            case .kept, .replaced, .cancelled, .started, .retried, .nothingToRetry, .moved,
                .wrongState, .refused:
                continue
            }
        }
        return nil
    }

    /// The `queryTask` response for `id`.
    func query(_ id: XcronID) async throws -> Value {
        let timer = try await timer(id)
        let extraParameters = timer.plan.data.parameters
        let body = JSON.parseIfValid(Array(timer.plan.data.payload.utf8)) ?? [:]
        return [
            "task_id": .string(id.text), "create_time": .of(extraParameters["created"]),
            "type": .of(extraParameters["kind"].flatMap { Int($0) }),
            "format": .string("\(timer.plan.due.unixSeconds)"),
            "callback": ["url": .of(try await url(ofJob: id.job)), "body": body],
            "run_count": timer.hasStarted ? 1 : 0,
        ]
    }

    /// Prevents the task `id` from starting, and hides it from queries.
    func delete(_ id: XcronID) async throws {
        // This throws if there is no such task.
        _ = try await timer(id)
        // Set the timer again first, because cancelling has no effect on a finished timer.
        var again = TimerRequest()
        again.delay = Self.retention
        again.existing = OpenEnum(.replace)
        let items = [TimerItem(.set, id.text, again), TimerItem(.cancel, id.text)]
        _ = try await operations.timers.changeTimers(of: id.job, items, as: caller)
    }

    private func timer(_ id: XcronID) async throws -> TimerRecord {
        do {
            let timer = try await operations.timers.timer(id.text, of: id.job, as: caller)
            if timer.state != .cancelled, !timer.isStopped { return timer }
        } catch  where error.problem.kind == .notFound {}
        throw Problems.compat.noSuchTaskID()
    }

    /// The job that is shared by the timers with the URL of `task`.
    private static func spec(for task: XcronTask) -> Value {
        let timers: Value = ["keep": .string(DurationText.format(retention))]
        return task.spec(sending: nil).with(["timers": timers, "parameters": extraParameters])
    }

    /// Creates the job `name` if it is missing, and returns whether it calls the URL of `task`.
    private func ensureJob(named name: String, for task: XcronTask) async throws -> Bool {
        if let known = try await url(ofJob: name) { return known == task.url }
        do {
            _ = try await operations.foreignJobs.putForeignJob(
                name,
                Self.spec(for: task),
                original: ["url": .string(task.url)],
                as: caller
            )
            return true
        } catch {
            // Another request may have created it concurrently. Otherwise older members lack
            // timers, or the task is invalid, which the fallback to a dedicated job will report.
            return try await url(ofJob: name) == task.url
        }
    }

    private func url(ofJob name: String) async throws -> String? {
        let key = caller.job(name)
        return try await operations.foreignJobs.originals(of: [key])[0]?.document.text(at: "url")
    }
}

/// An xcron task as requested, apart from its time.
struct XcronTask {
    /// xcron's task type, 1 or 2, which is kept only to be returned by `queryTask`.
    let type: Value
    let url: String
    let body: Value

    /// A job spec that makes xcron's callback; without `body` it sends its timers' payloads.
    func spec(sending body: Value?) -> Value {
        var http: [String: Value] = [
            "url": .escapingBraces(ForeignURL(url).ascii), "method": "POST",
            "headers": ["Content-Type": "application/json"],
        ]
        http["body"] = body.map { .escapingBraces(String(decoding: JSON.bytes($0), as: UTF8.self)) }
        return ["timeout": "2s", "retries": ["limit": 2, "backoff": "1s"], "http": .object(http)]
    }
}
