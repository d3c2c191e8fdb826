internal import API
internal import Documents
internal import HTTPService
internal import Imports
internal import MemberAPI
internal import Operations
internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Serves the HTTP API of xcron, a scheduler that calls URLs at given times.
///
/// A one-time task is stored as a timer of a shared job if possible. Any other task becomes a job
/// of its own, named `xcron/ID`.
///
/// - SeeAlso: xcron's `README_CN.md`, section 5.
final class XcronEndpoint: Endpoint {
    /// The numbers by which xcron's responses tell errors apart.
    private enum ErrorCode: Int {
        case bodyMalformed = 1000
        case formatInvalid = 1001
        case timePast = 1002
        case urlMissing = 1003
        case other = 1004
        case typeInvalid = 1020
    }

    private let member: CompatMember
    /// The time of each tenant's last sweep of old tasks.
    private let lastSweeps = Mutex<[String: MonotonicInstant]>([:])

    init(member: CompatMember) { self.member = member }

    func respond(_ call: CompatCall) async throws -> HTTPResponse {
        let caller = try await member.reader(of: call)
        switch (call.request.method, call.path.joined(separator: "/")) {
        case ("POST", "xcron/createTask"):
            let body = try Self.body(of: call)
            call.tracker.markIgnored(Self.ignoredFields(of: body))
            return Self.reply(["data": ["task_id": .string(try await create(body, caller))]])
        case ("POST", "xcron/deleteTask"):
            let id = try Self.id(in: call)
            if let record = try await job(id, caller) {
                try await member.operations.foreignJobs.removeForeignJob(record, as: caller)
            } else {
                try await timers(caller).delete(id)
            }
            return Self.reply([:])
        case (_, "xcron/queryTask"):
            let id = try Self.id(in: call)
            guard let record = try await job(id, caller) else {
                return Self.reply(["data": try await timers(caller).query(id)])
            }
            return Self.reply(["data": try await query(record)])
        default: throw call.unknownCall
        }
    }

    /// Renders an error with status 200, as xcron always does.
    ///
    /// xcron has no tokens, so token errors get a real HTTP status as well.
    func errorResponse(_ problem: Problem) -> HTTPResponse {
        let code = problem.extra["code"] ?? .of(ErrorCode.other.rawValue)
        var response = Self.reply(["code": code, "message": .string(problem.sentence)])
        if [.notSignedIn, .notAllowed, .rateLimited].contains(problem.kind) {
            response.status = problem.kind.status
        }
        return response
    }

    private static func reply(_ members: [String: Value]) -> HTTPResponse {
        .json((["uuid": .string(RandomUUID.text()), "code": 0] as Value).with(members))
    }

    private static func badRequest(_ code: ErrorCode, _ reason: Reason) -> Problem {
        Problem(.badRequest, reason, extra: ["code": .of(code.rawValue)])
    }

    private static func body(of call: CompatCall) throws -> Value {
        let body = ifValid { try JSON.parse(rounding: call.request.body).withLowercaseNames }
        guard let body, body.object != nil else {
            throw badRequest(.bodyMalformed, Problems.compat.xcronBodyMalformed())
        }
        return body.with(["callback": body["callback"]?.withLowercaseNames ?? [:]])
    }

    private static func ignoredFields(of task: Value) -> [String] {
        let inner = task["callback"]?.fields(besides: ["url", "body"]) ?? []
        return task.fields(besides: ["type", "format", "callback"]) + inner.map { "callback." + $0 }
    }

    /// Stores the task in `body` and returns its id; also starts a sweep of expired tasks if due.
    private func create(_ body: Value, _ caller: Caller) async throws -> String {
        guard body["type"] == 1 || body["type"] == 2 else {
            throw Self.badRequest(.typeInvalid, Problems.compat.xcronTypeInvalid())
        }
        // xcron's manual and its code disagree on which type is which, so the format decides.
        var schedule = body["format"]?.scalar ?? ""
        let due = schedule.utf8.count == 10 ? UInt64(schedule).map(Int64.init) : nil  // Unix time.
        if let due {
            guard due >= SystemClock.wall.unixSeconds else {
                throw Self.badRequest(.timePast, Problems.compat.xcronTimePast(schedule))
            }
            // A job never fires for a time before its creation.
            schedule = "@at \(max(due, SystemClock.wall.unixSeconds + 2))"
        } else if schedule.split(separator: " ").count != 5 {
            throw Self.badRequest(.formatInvalid, Problems.compat.xcronFormatInvalid())
        }
        guard let url = body.text(at: "callback.url"), !url.isEmpty else {
            throw Self.badRequest(.urlMissing, Problems.compat.xcronURLMissing())
        }
        let sent = body["callback"]?["body"].flatMap { $0 == .null ? nil : $0 } ?? [:]
        let password = URLPassword(in: url)
        let task = XcronTask(type: body["type"] ?? 1, url: password?.bare ?? url, body: sent)
        defer { sweep(as: caller) }
        if let due, password == nil,
            let id = try await timers(caller).create(task, due: due, at: SystemClock.wall)
        {
            return id
        }
        let spec = task.spec(sending: sent).with([
            "schedule": .string(schedule), "overlap": "allow",
        ])
        // Eighteen digits, like the id of a timer-backed task.
        let id = String(100_000_000_000_000_000 + SecureRandom.seed() % 900_000_000_000_000_000)
        do {
            _ = try await member.operations.foreignJobs.putForeignJob(
                "xcron/" + id,
                password?.completing(spec) ?? spec,
                original: body.setting(["callback", "url"], to: .string(password?.masked ?? url)),
                leftOut: Self.ignoredFields(of: body),
                password: password?.text,
                as: caller
            )
        } catch {
            throw error.problem.kind == .scheduleInvalid
                ? Self.badRequest(.formatInvalid, .relaying(error.problem.sentence)) : error
        }
        return id
    }

    private func timers(_ caller: Caller) -> XcronTimers {
        XcronTimers(operations: member.operations, caller: caller)
    }

    private static func id(in call: CompatCall) throws -> XcronID {
        let given = call.parameter("task_id")
        call.tracker.markIgnored(ifValid { try body(of: call) }?.fields(besides: ["task_id"]) ?? [])
        let id = if let given { given } else { try body(of: call).text(at: "task_id") ?? "" }
        guard UInt64(id) != nil else { throw Problems.compat.noSuchTaskID() }
        return XcronID(id)
    }

    /// The task's dedicated job, or `nil` if it has none.
    private func job(_ id: XcronID, _ caller: Caller) async throws -> ObjectRecord? {
        do {
            return try await member.operations.editor.job("xcron/" + id.text, tenant: caller.tenant)
                .record
        } catch  where error.problem.kind == .notFound { return nil }
    }

    private func query(_ record: ObjectRecord) async throws -> Value {
        let original =
            try await member.operations.foreignJobs.originals(of: [record.key])[0]?.document ?? [:]
        let runs = try await member.runs(of: record.uid, limit: 1_000)
        return [
            "task_id": .string(String(record.key.name.trimmingPrefix("xcron/"))),
            "create_time": .string("\(record.createdAt.unixMilliseconds / 1_000)"),
            "type": original["type"] ?? 1, "format": .of(original["format"]?.scalar),
            "callback": original["callback"] ?? [:],
            "run_count": .of(runs.count { $0.key.attempt == 1 }),
        ]
    }

    /// Deletes the tenant's expired one-time jobs in the background, at most once an hour.
    private func sweep(as caller: Caller) {
        let now = SystemClock.monotonic
        let isDue = lastSweeps.withLock { times in
            if let last = times[caller.tenant], last.duration(to: now) < .seconds(3_600) {
                return false
            }
            times[caller.tenant] = now
            return true
        }
        guard isDue else { return }
        let bound = (SystemClock.wall - XcronTimers.retention).unixSeconds
        Task { [operations = member.operations] in
            // Jobs beyond the limit are left for the next sweep.
            let expired = try await operations.editor.firstJobs(in: caller.tenant) { name, spec in
                guard name.hasPrefix("xcron/") else { return false }
                let time = spec.schedule.flatMap { Int64($0.trimmingPrefix("@at ")) }
                guard let end = time ?? XcronID.end(ofJob: name) else { return false }
                return end < bound
            }
            for (record, _) in expired.jobs {
                try await operations.foreignJobs.removeForeignJob(record, as: caller)
            }
        }
    }
}
