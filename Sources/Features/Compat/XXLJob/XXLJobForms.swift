// The form endpoints of XXL-JOB's admin UI, as called by scripts.

internal import HTTPService
internal import Imports
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

/// The login, `/jobinfo`, `/jobgroup` and `/joblog`, in the forms of 2.3 to 3.4.
struct XXLJobForms: Sendable {
    typealias Entry = (record: ObjectRecord, job: Job, task: ExecutorTask, id: Int)

    private static let cookies = ["XXL_JOB_LOGIN_IDENTITY", "xxl_job_login_token"]

    let member: CompatMember

    func respond(_ call: CompatCall) async throws(Problem) -> HTTPResponse {
        let form = Self.form(of: call.request)
        // The query is part of the form, whose ignored fields each response reports itself.
        call.tracker.markUsed(call.request.query.map(\.name))
        let path = call.path.joined(separator: "/")
        if ["logout", "auth/logout"].contains(path) {
            return Self.reply(withCookie: "; Max-Age=0")
        }
        if ["login", "auth/doLogin"].contains(path) { return try await logIn(call, form) }
        var call = call
        call.key = call.key ?? Self.token(inCookiesOf: call.request)
        let caller = try await member.reader(of: call)
        let jobs = try await jobs(in: caller.tenant)
        switch path {
        case "jobinfo/pageList": return try await listJobs(jobs, form, caller)
        case "joblog/pageList": return try await listRuns(jobs, form, caller)
        case "jobinfo/nextTriggerTime": return try await nextTimes(form, caller)
        case _ where call.path.count != 2 || !["GET", "POST"].contains(call.request.method):
            throw call.unknownCall
        case _ where call.path[0] == "jobgroup":
            return try await respondForGroups(call, form, jobs, caller)
        case "jobinfo/add", "jobinfo/insert":
            // Pick an id far above those of imported jobs.
            let id = 1 << 30 + Int(SecureRandom.seed() >> 34)
            let left = try await put(form.with(["id": .of(id)]), over: nil, among: jobs, caller)
            return XXLJobEndpoint.reply(.string("\(id)")).reportingIgnored(left)
        case "jobinfo/update":
            let entry = try Self.named(by: form, jobs).first
            return XXLJobEndpoint.reply().reportingIgnored(
                try await put(form, over: entry, among: jobs, caller)
            )
        case _ where call.path[0] == "jobinfo":
            for entry in try Self.named(by: form, jobs) {
                try await performAction(call, on: entry, form, caller)
            }
            let known =
                ["id", "ids[]"]
                + (path == "jobinfo/trigger" ? ["executorParam", "addressList"] : [])
            return XXLJobEndpoint.reply().reportingIgnored(form.fields(besides: known))
        default: throw call.unknownCall
        }
    }

    private func performAction(
        _ call: CompatCall,
        on entry: Entry,
        _ form: Value,
        _ caller: Caller
    ) async throws(Problem) {
        let operations = member.operations
        let name = entry.record.key.name
        switch call.path[1] {
        case "remove", "delete":
            try await operations.foreignJobs.removeForeignJob(entry.record, as: caller)
        case "start":
            // An error is the only way for the response to say that the job is still paused.
            if let other = try await operations.pauses.setDisabled(false, job: name, as: caller) {
                throw Problems.compat.pausedByOthers(name, other.summary)
            }
        case "stop": try await operations.pauses.setDisabled(true, job: name, as: caller)
        case "trigger":
            var inputs: [String: String] = [:]
            inputs[ExecutorTask.paramInput] = form.text("executorParam")
            if !form.text("addressList").isEmpty {
                inputs[ExecutorTask.addressesInput] = form.text("addressList")
            }
            guard inputs.values.allSatisfy({ $0.utf8.count <= WorkerTask.payloadBytes }) else {
                throw Problems.compat.executorFieldsTooLarge()
            }
            _ = try await operations.runs.start(name, inputs: inputs, as: caller)
        default: throw call.unknownCall
        }
    }

    // MARK: Who asks, and what

    /// Logs in with the token in the URL, or else treats the password as a token.
    private func logIn(_ call: CompatCall, _ form: Value) async throws(Problem) -> HTTPResponse {
        var signed = call
        signed.key = call.key ?? form.text("password")
        _ = try await member.reader(of: signed)
        return Self.reply(
            withCookie: call.key == nil ? PercentCoding.encode(form.text("password")) : "key"
        ).reportingIgnored(form.fields(besides: ["userName", "password"]))
    }

    private static func reply(withCookie value: String) -> HTTPResponse {
        var response = XXLJobEndpoint.reply()
        response.headers += Self.cookies.map {
            ("Set-Cookie", "\($0)=\(value); Path=/compat/xxl-job; HttpOnly; SameSite=Strict")
        }
        return response
    }

    /// The token in the login cookie, unless the request comes from a browser.
    ///
    /// No web page may act with the cookie, and scripts send neither `Origin` nor `Sec-Fetch-Site`.
    private static func token(inCookiesOf request: HTTPRequest) -> String? {
        guard request.header("origin") == nil, request.header("sec-fetch-site") == nil else {
            return nil
        }
        let pairs = (request.header("cookie") ?? "").split(separator: ";").map {
            $0.trimmed.split(separator: "=")
        }
        return pairs.first { $0.count == 2 && cookies.contains(String($0[0])) }.map {
            String($0[1])
        }
    }

    /// The fields of query and body; `ids[]` is a list.
    private static func form(of request: HTTPRequest) -> Value {
        let pairs = request.formFields
        return Value.object(Dictionary(pairs.map { ($0.name, .string($0.value)) }) { $1 })
            .with(["ids[]": .of(pairs.filter { $0.name == "ids[]" }.map(\.value))])
    }

    private static func named(by form: Value, _ jobs: [Entry]) throws(Problem) -> [Entry] {
        let ids = form.texts("ids[]").isEmpty ? [form.text("id")] : form.texts("ids[]")
        return try ids.map { id throws(Problem) in
            guard let entry = jobs.first(where: { $0.id == Int(id) }) else {
                throw Problems.compat.noJobWithID(String(id.prefix(20)).escapingInvisibles)
            }
            return entry
        }
    }

    // MARK: Jobs

    private func jobs(in tenant: String) async throws(Problem) -> [Entry] {
        let found = try await member.operations.apps.jobs(in: tenant) { spec in
            guard case .executor = spec.task else { return false }
            return true
        }
        return found.compactMap { record, job in
            guard case .executor(let task) = job.spec.task else { return nil }
            return (record, job, task, task.jobID(of: record.uid))
        }
    }

    /// Creates or updates a job from `form`, and returns the ignored fields.
    private func put(
        _ form: Value,
        over entry: Entry?,
        among jobs: [Entry],
        _ caller: Caller
    ) async throws(Problem) -> [String] {
        guard
            let app = try await groups(jobs, caller).first(where: {
                $0.value == Int(form.text("jobGroup"))
            })?.key
        else {
            throw .field("jobGroup", Problems.compat.noSuchGroup())
        }
        guard form.text("childJobId").isEmpty else {
            throw .field("childJobId", Problems.compat.childJobsUnsupported())
        }
        var job = XXLJob.translate(form, app: app)
        // XXL-JOB ignores unknown form fields, and most forms include an alarm address.
        job.accepted = [.unknown, .alerts]
        if let refusal = job.apiRefusal { throw Problem(.badRequest, .relaying(refusal)) }
        let leftOut =
            job.ignoredFields + (form.text("triggerStatus").isEmpty ? [] : ["triggerStatus"])
        // A new job is stopped until it is started.
        _ = try await member.operations.foreignJobs.putForeignJob(
            entry?.record.key.name ?? job.name,
            job.spec,
            replacing: entry == nil ? nil : XXLJob.specFields,
            isPaused: entry == nil ? true : nil,
            leftOut: leftOut,
            as: caller
        )
        return leftOut
    }
}
