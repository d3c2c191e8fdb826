// The Dkron-compatible `/v1` API.

internal import API
internal import Documents
internal import Gossip
internal import HTTPService
internal import Imports
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Vocabulary

/// Authenticates requests to the Dkron API, and renders its errors.
struct DkronEndpoint: Endpoint {
    let member: CompatMember

    func respond(_ call: CompatCall) async throws -> HTTPResponse {
        let caller = try await member.reader(of: call)
        return try await DkronRequest(member: member, call: call, caller: caller).respond()
    }

    func errorResponse(_ problem: Problem) -> HTTPResponse {
        .text(problem.sentence, status: problem.kind.status == 422 ? 400 : problem.kind.status)
    }
}

/// Presents the tenant's shell and HTTP jobs as Dkron jobs, and accepts jobs in Dkron's format.
///
/// - SeeAlso: Dkron 4.0, "REST API".
struct DkronRequest {
    /// The number of executions per job that Dkron retains.
    static let keptRuns = 100
    static let outputBytes = 65_536
    /// How Dkron writes a time that is not set.
    static let zeroTime = "0001-01-01T00:00:00Z"
    private static let restoredJobLimit = 1_000

    let member: CompatMember
    let call: CompatCall
    let caller: Caller

    var operations: Operations { member.operations }

    func respond() async throws -> HTTPResponse {
        // `pretty` only affects whitespace, so do not report it as ignored.
        call.tracker.markUsed(["pretty"])
        if call.path == ["health"] { return .json(["status": "healthy"]) }
        guard call.path.first == "v1" else { throw call.unknownCall }
        let path = Array(call.path.dropFirst())
        switch (call.request.method, path) {
        case ("GET", []):
            let agent: Value = ["name": .string(member.name.text), "version": .string(rotaVersion)]
            return .json(["agent": agent, "serf": [:], "tags": [:]])
        case ("GET", ["members"]):
            return Self.list(member.services.gossip.members.map { Self.view($0, for: caller) })
        case ("GET", ["leader"]):
            let own = member.services.gossip.members.first { $0.name == member.name }
            return .json(own.map { Self.view($0, for: caller) } ?? [:])
        // Every member accepts edits.
        case ("GET", ["isleader"]): return .json("I am a leader")
        case ("GET", ["pause"]), ("POST", ["unpause"]): return .json(["paused": false])
        case ("POST", ["pause"]): throw Problems.compat.dkronPauseUnsupported()
        case ("POST", ["restore"]): return try await restore()
        case ("GET", ["busy"]):
            return Self.list(try await member.openRuns(in: caller.tenant).map { Self.view($0) })
        case ("GET", ["jobs"]): return try await list()
        case ("POST", ["jobs"]), ("PATCH", ["jobs"]): return try await put(named: nil)
        case ("PUT", _) where path.count == 2 && path[0] == "jobs":
            return try await put(named: path[1])
        case ("GET", _) where path.count == 2 && path[0] == "executions":
            return try await respond(["executions"], job: path[1])
        case _ where path.count >= 2 && path[0] == "jobs":
            return try await respond(Array(path[2...]), job: path[1])
        default: throw call.unknownCall
        }
    }

    /// Handles a call about the job that Dkron calls `title`; `path` is what follows that name.
    private func respond(_ path: [String], job title: String) async throws -> HTTPResponse {
        // None of these calls uses a body.
        call.tracker.markIgnored(JSON.parseIfValid(call.request.body)?.fields(besides: []) ?? [])
        let name = ForeignName.uniqueSlug(for: title)
        var entry = try await operations.editor.job(name, tenant: caller.tenant)
        guard Self.isShown(entry.job.spec) else {
            throw Problems.compat.notShellOrHTTP(name)
        }
        switch (call.request.method, path) {
        case ("GET", []): break
        case ("DELETE", []):
            let last = try await views([entry])[0]
            try await operations.foreignJobs.removeForeignJob(entry.record, as: caller)
            return .json(last)
        case ("POST", []), ("POST", ["run"]): _ = try await operations.runs.start(name, as: caller)
        case ("POST", ["toggle"]):
            let isPaused = entry.job.isDisabledForDkron
            try await operations.pauses.setDisabled(!isPaused, job: name, as: caller)
            entry = try await operations.editor.job(name, tenant: caller.tenant)
        case ("GET", _) where path.first == "executions" && path.count <= 2:
            let wantsAll = path.count == 1  // Otherwise `path[1]` is the id of one execution.
            let all = try await member.runs(of: entry.record.uid, limit: Self.keptRuns).reversed()
                .filter { wantsAll || Self.view($0).text("id") == path[1] }
            let runs = page(of: all, order: "DESC") { Self.view($0) }
            let limit = call.parameter("output_size_limit").flatMap { UInt32($0) } ?? .max
            let views = await executions(runs, of: title, limit: Int(limit))
            if wantsAll { return Self.list(views, of: all.count) }
            guard let only = views.first else { throw Problems.compat.noSuchExecution() }
            return .json(only)
        default: throw call.unknownCall
        }
        return .json(try await views([entry])[0])
    }

    /// Creates or updates the job in the request's body, and runs it if `runoncreate` is set.
    private func put(named given: String?) async throws -> HTTPResponse {
        var document = try call.document().withLowercaseNames
        if let given { document = document.with(["name": .string(given)]) }
        let (entry, leftOut) = try await save(document)
        call.tracker.markIgnored(leftOut)
        if call.parameter("runoncreate") != nil {
            _ = try await operations.runs.start(entry.record.key.name, as: caller)
        }
        let location = "/v1/jobs/" + PercentCoding.encode(document.text("name"))
        return .json(try await views([entry])[0], status: 201, headers: [("Location", location)])
    }

    /// Translates and stores a Dkron job, and returns it with the fields that Rota ignored.
    private func save(_ document: Value) async throws -> (StoredJob, leftOut: [String]) {
        let title = document.text("name")
        let isDkronName = title.allSatisfy { $0.isLowercase || "0123456789_-".contains($0) }
        guard isDkronName || ObjectKey.isValid(name: title), !title.isEmpty, !title.contains("/")
        else {
            throw Problems.compat.dkronNameInvalid(String(title.prefix(60)).escapingInvisibles)
        }
        let url = document["executor"] == "http" ? document.text(at: "executor_config.url") : nil
        let password = URLPassword(in: url)
        func replacingURL(by url: String?) -> Value {
            url.map { document.setting(["executor_config", "url"], to: .string($0)) } ?? document
        }
        var job = DkronJob.translate(replacingURL(by: password?.bare))
        // Differences in nodes and alerts do not refuse the job. Most clients send no tags, and
        // their jobs have run on one node since release 0.2.0.
        job.accepted = [.nodes, .alerts]
        if let objection = job.apiRefusal { throw Problem(.badRequest, .relaying(objection)) }
        if let parent = job.parent {
            _ = try await operations.editor.job(parent, tenant: caller.tenant)  // It must exist.
        }
        if let present = try await operations.editor.current(caller.job(job.name))?.validJob {
            job.spec = DkronJob.spec(job, over: JobDocument.encodeSpec(present.spec))
        }
        let entry = try await operations.foreignJobs.putForeignJob(
            job.name,
            password?.completing(job.spec) ?? job.spec,
            replacing: DkronJob.specFields,
            isPaused: job.isPaused,
            original: replacingURL(by: password?.masked),
            // Do not report absent tags as ignored: the client has no field to remove.
            leftOut: job.ignoredFields.filter { $0 != "tags" || !document.pairs("tags").isEmpty },
            password: password?.text,
            as: caller
        )
        return (entry, job.ignoredFields)
    }

    /// Imports each job independently and returns a JSON list inside a string, as Dkron does.
    private func restore() async throws -> HTTPResponse {
        try caller.require(.editJob)
        let fields = call.request.formFields  // The query's fields come before the body's.
        call.tracker.markUsed(["file"])
        call.tracker.markIgnored(
            fields.dropFirst(call.request.query.count).map(\.name).filter { $0 != "file" }
        )
        let file = fields.first { $0.name == "file" }?.value ?? ""
        guard let documents = JSON.parseIfValid(Array(file.utf8))?.array,
            documents.count <= Self.restoredJobLimit
        else { throw Problems.compat.dkronBackupMalformed() }
        let jobs = documents.map(DkronJob.translate(_:))
        let order = jobs.parentsFirst
        var lines: [String] = []

        // `order` omits jobs whose parents form a cycle; those are tried last.
        for index in order + Set(jobs.indices).subtracting(order).sorted() {
            do {
                let leftOut = try await save(documents[index].withLowercaseNames).leftOut
                let note = leftOut.isEmpty ? "" : "; left out: " + leftOut.joined(separator: ", ")
                lines.append("success create \(jobs[index].title)" + note)
            } catch  where error.problem.kind.status < 500 {
                lines.append("fail create \(jobs[index].title): \(error.problem.sentence)")
            }
        }
        return .json(.string(String(decoding: JSON.bytes(.of(lines)), as: UTF8.self)))
    }

    private func list() async throws -> HTTPResponse {
        let metadata = call.request.query.filter { $0.name.hasPrefix("metadata[") }
        call.tracker.markUsed(metadata.map(\.name))
        let wanted = metadata.map {
            (key: String($0.name.dropFirst("metadata[".count).dropLast()), value: $0.value)
        }
        // Longer metadata entries are not labels; they exist only in the job's original document.
        let labels = wanted.map { "\($0)=\($1)" }.filter { $0.utf8.count <= Limits.labelBytes }
        let text = call.parameter("q") ?? ""
        let (wantedStatus, disabled) = (call.parameter("status"), call.parameter("disabled"))
        let entries = try await operations.apps.jobs(in: caller.tenant) { spec in
            Self.isShown(spec) && labels.allSatisfy(spec.labels.contains)
        }.filter { record, _ in !record.key.name.contains("/") }
        let matching = try await views(entries) { view in
            let hasMetadata = wanted.allSatisfy { view["metadata"]?[$0.key]?.scalar == $0.value }
            guard hasMetadata else { return false }
            return text.isEmpty
                || ["name", "displayname"].contains { view.text($0).contains(text) }
        }
        let all = matching.filter { view in
            let status = view["status"] == "" ? "untriggered" : view.text("status")
            // A filter that is absent or empty matches every job.
            return [nil, "", status].contains(wantedStatus)
                && [nil, "", view["disabled"]?.scalar].contains(disabled)
        }.sorted { $0.text("name") < $1.text("name") }
        return Self.list(page(of: all, order: "ASC") { $0 }, of: all.count)
    }

    /// Applies `_sort`, `_order`, `_start` and `_end` to `items`, which are in ascending order.
    private func page<Item>(of items: [Item], order: String, view: (Item) -> Value) -> [Item] {
        let field = call.parameter("_sort") ?? ""
        func key(_ item: Item) -> (Int64, String) {
            let value = view(item)[field]
            return (value?.integer ?? value?.instant?.unixMilliseconds ?? 0, value?.scalar ?? "")
        }
        var sorted = items.map { (key: key($0), item: $0) }.sorted { $0.key < $1.key }.map(\.item)
        if (call.parameter("_order") ?? order) == "DESC" { sorted.reverse() }
        let start = call.parameter("_start").flatMap { UInt32($0) } ?? 0
        let end = call.parameter("_end").flatMap { UInt32($0) } ?? .max
        return Array(sorted.prefix(Int(end)).dropFirst(Int(start)))
    }
}
