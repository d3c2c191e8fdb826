internal import HTTPService
internal import Imports
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

/// The forms of XXL-JOB 2.3 to 3.4 for scripts: the login, `/jobinfo`, `/jobgroup` and `/joblog`.
///
/// A value handles one authenticated request.
struct XXLJobForms: Sendable {
    typealias Entry = (record: ObjectRecord, job: Job, task: ExecutorTask, id: Int)

    private static let cookies = ["XXL_JOB_LOGIN_IDENTITY", "xxl_job_login_token"]

    let member: CompatMember
    let call: CompatCall
    let form: Value
    let caller: Caller
    /// The executor jobs of the caller's tenant.
    let jobs: [Entry]

    static func respond(_ call: CompatCall, at member: CompatMember) async throws -> HTTPResponse {
        let form = Self.form(of: call.request)
        // The query is part of the form, whose ignored fields each response reports itself.
        call.tracker.markUsed(call.request.query.map(\.name))
        let path = call.path.joined(separator: "/")
        if ["logout", "auth/logout"].contains(path) {
            return Self.reply(withCookie: "; Max-Age=0", to: call.request)
        }
        var signed = call
        if ["login", "auth/doLogin"].contains(path) {
            // Use the token in the URL, with a dummy cookie, or else treat the password as a token.
            signed.key = call.key ?? form.text("password")
            _ = try await member.reader(of: signed)  // This throws if the token is invalid.
            return reply(
                withCookie: call.key == nil ? PercentCoding.encode(form.text("password")) : "key",
                to: call.request
            ).reportingIgnored(form.fields(besides: ["userName", "password"]))
        }
        signed.key = call.key ?? token(inCookiesOf: call.request)
        let caller = try await member.reader(of: signed)
        let apps = member.operations.apps
        let found = try await apps.jobs(in: caller.tenant) { $0.task.kind == .executor }
        let jobs = found.compactMap { record, job -> Entry? in
            guard case .executor(let task) = job.spec.task else { return nil }
            return (record, job, task, task.jobID(of: record.uid))
        }
        let forms = Self(member: member, call: signed, form: form, caller: caller, jobs: jobs)
        return try await forms.respond(to: path)
    }

    private func respond(to path: String) async throws -> HTTPResponse {
        switch path {
        case "jobinfo/pageList": return try await listJobs()
        case "joblog/pageList": return try await listRuns()
        case "jobinfo/nextTriggerTime": return try await nextTimes()
        case _ where call.path.count != 2 || !["GET", "POST"].contains(call.request.method):
            throw call.unknownCall
        case _ where call.path[0] == "jobgroup": return try await respondForGroups()
        case "jobinfo/add", "jobinfo/insert":
            // Pick a random id between 2^30 and 2^31, far above those of imported jobs.
            let id = (1 << 30) + Int(SecureRandom.seed() >> 34)
            let ignored = try await put(form.with(["id": .of(id)]), over: nil)
            return XXLJobEndpoint.reply(.string("\(id)")).reportingIgnored(ignored)
        case "jobinfo/update":
            let ignored = try await put(form, over: try namedJobs().first)
            return XXLJobEndpoint.reply().reportingIgnored(ignored)
        case _ where call.path[0] == "jobinfo":
            for entry in try namedJobs() { try await performAction(on: entry) }
            let inputs = path == "jobinfo/trigger" ? ["executorParam", "addressList"] : []
            return reply(reading: ["id", "ids[]"] + inputs)
        default: throw call.unknownCall
        }
    }

    /// Removes, enables (`start`), pauses (`stop`) or runs (`trigger`) the job, as the path says.
    private func performAction(on entry: Entry) async throws {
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
            var inputs = [ExecutorTask.paramInput: form.text("executorParam")]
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

    // MARK: Cookies and fields

    /// A success response that reports every field outside `known` as ignored.
    func reply(_ content: Value = .null, reading known: [String]) -> HTTPResponse {
        XXLJobEndpoint.reply(content).reportingIgnored(form.fields(besides: known))
    }

    private static func reply(withCookie value: String, to request: HTTPRequest) -> HTTPResponse {
        var response = XXLJobEndpoint.reply()
        let path = request.prefix + "/compat/xxl-job"
        response.headers += Self.cookies.map {
            ("Set-Cookie", "\($0)=\(value); Path=\(path); HttpOnly; SameSite=Strict")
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

    /// The ids of the jobs or groups that the form names.
    var ids: [String] { form.texts("ids[]").isEmpty ? [form.text("id")] : form.texts("ids[]") }

    private func namedJobs() throws -> [Entry] {
        try ids.map { id in
            guard let entry = jobs.first(where: { $0.id == Int(id) }) else {
                throw Problems.compat.noJobWithID(String(id.prefix(20)).escapingInvisibles)
            }
            return entry
        }
    }

    // MARK: Jobs

    /// Creates or updates a job from `form`, and returns the ignored fields.
    private func put(_ form: Value, over entry: Entry?) async throws -> [String] {
        let group = Int(form.text("jobGroup"))
        guard let app = try await groups().first(where: { $0.value == group })?.key else {
            throw Problem.field("jobGroup", Problems.compat.noSuchGroup())
        }
        guard form.text("childJobId").isEmpty else {
            throw Problem.field("childJobId", Problems.compat.childJobsUnsupported())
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
