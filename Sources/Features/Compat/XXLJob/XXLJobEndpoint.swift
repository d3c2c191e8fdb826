internal import Gossip
internal import HTTPClient
internal import HTTPService
internal import Imports
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Operations
internal import Vocabulary

/// Lets executors, the processes that run XXL-JOB's jobs, register and report results at `/api`.
///
/// All other paths are passed to ``XXLJobForms``.
///
/// - SeeAlso: XXL-JOB 2.2 to 3.4, "RESTful API".
struct XXLJobEndpoint: Endpoint {
    /// The longest address, token, name or title.
    static let textBytes = 255
    /// The known fields of registrations and callbacks; `logDateTim` is XXL-JOB's own spelling.
    private static let protocolFields = [
        "registryGroup", "registryKey", "registryValue", "logId", "logDateTim", "logDateTime",
        "handleCode", "handleMsg", "executeResult",
    ]

    let member: CompatMember

    func respond(_ call: CompatCall) async throws -> HTTPResponse {
        // The admin's usual context path, which some clients add by themselves.
        var call = call
        if call.path.first == "xxl-job-admin" { call.path.removeFirst() }
        guard call.path.first == "api" else {
            return try await XXLJobForms.respond(call, at: member)
        }
        let token = call.request.header("xxl-job-access-token")
        call.key = call.key ?? token
        let caller = try await member.caller(of: call)
        switch (call.request.method, call.path.dropFirst()) {
        case ("POST", ["registry"]):
            try await register(try call.document(), token: token ?? "", caller)
        case ("POST", ["registryRemove"]):
            try await register(try call.document(), token: nil, caller)
        case ("POST", ["callback"]): try await handleCallbacks(try call.document(), caller)
        default: throw call.unknownCall
        }
        let body = try call.document()  // Read again to record which fields were ignored.
        for item in body.array ?? body["callbackList"]?.array ?? [body] {
            call.tracker.markIgnored(item.fields(besides: Self.protocolFields))
        }
        return Self.reply()
    }

    func errorResponse(_ problem: Problem) -> HTTPResponse {
        .json(["code": 500, "msg": .string(problem.sentence)])
    }

    /// A success response, with the result in both `content` (up to 3.2) and `data` (since then).
    static func reply(_ content: Value = .null) -> HTTPResponse {
        .json(["code": 200, "msg": .null, "content": content, "data": content])
    }

    static func check(_ address: String, in field: String) throws {
        guard address.hasPrefix("http://") || address.hasPrefix("https://"),
            address.utf8.count <= textBytes,
            address.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !",?#".utf8.contains($0) })
        else { throw Problem.field(field, Problems.compat.executorAddressInvalid()) }
    }

    /// Unwraps a handler's exception from Java's wrapper, keeping its causes but no stack frames.
    private static func causeFirst(in message: String) -> String {
        guard message.hasPrefix("java.lang.reflect.InvocationTargetException") else {
            return message
        }
        let prefix = "Caused by: "
        let causes = message.split(whereSeparator: \.isNewline).filter { $0.hasPrefix(prefix) }
        return causes.isEmpty
            ? message : causes.map { $0.dropFirst(prefix.count) }.joined(separator: "; caused by ")
    }

    /// Registers the executor in `body`, or unregisters it if `token` is `nil`.
    private func register(_ body: Value, token: String?, _ caller: Caller) async throws {
        let app = ForeignName.app(body.text("registryKey"))
        let address = body.text("registryValue")
        guard AppName.isValid(app) else {
            throw Problem.field("registryKey", Problems.compat.appNameInvalid(AppName.form))
        }
        try Self.check(address, in: "registryValue")
        guard (token?.utf8.count ?? 0) <= Self.textBytes else {
            throw Problem.field("XXL-JOB-ACCESS-TOKEN", Problems.compat.accessTokenTooLong())
        }
        try await member.registry.register(address, token: token, of: app, as: caller)
    }

    /// Forwards each result to its run's node, or drops it without error if the end is known.
    private func handleCallbacks(_ body: Value, _ caller: Caller) async throws {
        guard let items = body.array ?? body["callbackList"]?.array else {
            throw Problems.compat.callbacksMalformed()
        }
        let runs = try await runs(among: Set(items.compactMap { $0["logId"]?.integer }), caller)
        var unreached: NodeName?
        for item in items {
            guard let run = item["logId"]?.integer.flatMap({ runs[$0] }) else { continue }
            try await member.operations.jobs.requireExecutor(of: run, caller)
            let message = item["handleMsg"]?.string ?? item.text(at: "executeResult.msg") ?? ""
            let outcome: Value = [
                "succeeded": .bool((item["handleCode"] ?? item["executeResult"]?["code"]) == 200),
                "message": .string(Self.causeFirst(in: message)),
            ]
            if await !forward(outcome, of: run) { unreached = run.node }
        }
        if let unreached { throw Problems.compat.callbackNodeUnreachable("\(unreached)") }
    }

    /// The open runs by log id, plus the lost ones with an unconfirmed end if `ids` has others.
    private func runs(among ids: Set<Int64>, _ caller: Caller) async throws -> [Int64: RunRecord] {
        var runs = try await member.openRuns(in: caller.tenant)
        if !ids.isSubset(of: runs.map { ExecutorTask.logID(of: $0.id) }) {
            let lost = RunFilter.matching(tenant: caller.tenant, states: [.lost], limit: 1_000)
            runs += try await member.runs(lost).filter { $0.ending.unconfirmedEnd != nil }
        }
        return Dictionary(runs.map { (ExecutorTask.logID(of: $0.id), $0) }) { $1 }
    }

    /// Sends a run's outcome to its node, and returns whether the node accepted it.
    ///
    /// Any node can report the end of a lost run, but its own knows whether it has sent a kill.
    private func forward(_ outcome: Value, of run: RunRecord) async -> Bool {
        let members = member.services.gossip.members
        let candidates = run.state.isOpen ? members : members.aliveNodes
        let own = candidates.first { $0.name == run.node }
        let node = run.state.isOpen ? own : own ?? candidates.randomElement()
        guard let host = node?.httpAddress else { return false }
        let path = "/v1/member/runs/\(run.id)/end"
        return await ifSuccessful {
            try await member.client.send("POST", path, to: host, body: outcome, within: .seconds(2))
        }?.status == 200
    }
}
