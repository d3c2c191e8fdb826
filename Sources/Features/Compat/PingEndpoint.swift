internal import API
internal import HTTPService
internal import Imports
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// Serves `/ping/UUID` and `/ping/KEY/SLUG`, optionally followed by `/start`, `/fail`, `/log` or an
/// exit code.
///
/// - SeeAlso: Healthchecks 4.3, "Pinging API".
struct PingEndpoint: Endpoint {
    private typealias Target = (record: ObjectRecord, caller: Caller, isNew: Bool)

    let member: CompatMember

    /// Headers that allow pings from web pages and prevent caching.
    private static let headers = [
        (name: "Access-Control-Allow-Origin", value: "*"),
        (name: "Cache-Control", value: "no-store"),
    ]
    private static let notFound = Problems.compat.pingNotFound()
    private static let malformed = Problems.compat.pingURLInvalid()

    func respond(_ call: CompatCall) async throws -> HTTPResponse {
        guard ["GET", "HEAD", "POST", "PUT"].contains(call.request.method) else {
            throw Problems.compat.pingMethodWrong()
        }
        guard let name = call.path.first, call.path.count <= 2 else { throw Self.malformed }
        let (signal, digits) = try await read(call, for: name)
        let (job, caller, isNew) = try await job(named: name, call)
        let body = String(decoding: call.request.body.prefix(PingState.textBytes), as: UTF8.self)
        do {
            try await member.operations.pings.ping(job, signal, id: digits, body: body, as: caller)
        } catch {
            record(error.problem, for: job.key)
            throw error
        }
        var response = HTTPResponse.text(isNew ? "Created" : "OK", status: isNew ? 201 : 200)
        response.headers.append(("Ping-Body-Limit", "\(PingState.textBytes)"))
        response.headers += Self.headers
        return response
    }

    /// Parses the signal, such as `start`, and the client's run id `rid`; a malformed ping is
    /// recorded as a refused request if the caller may ping the job.
    private func read(
        _ call: CompatCall,
        for name: String
    ) async throws -> (PingState.Signal, String) {
        do {
            let signal = try Self.signal(call.path.dropFirst().first)
            guard let runID = call.parameter("rid") else { return (signal, "") }
            guard let digits = PingTask.digits(of: runID) else {
                throw Problems.compat.pingUUIDInvalid()
            }
            return (signal, digits)
        } catch {
            // A malformed ping must create no job.
            guard call.request.parameter("create") != "1" else { throw error }
            if let key = await ifAvailable({ try await job(named: name, call).record.key }) {
                record(error.problem, for: key)
            }
            throw error
        }
    }

    private func record(_ problem: Problem, for job: ObjectKey) {
        let rejections = member.operations.rejections
        rejections.recordRefusal(problem, from: .ping, for: job.name, in: job.tenant)
    }

    func errorResponse(_ problem: Problem) -> HTTPResponse {
        let response = HTTPResponse.text(problem.sentence, status: problem.kind.status)
        return modified(response) { $0.headers += Self.headers }
    }

    private static func signal(_ word: String?) throws -> PingState.Signal {
        switch word {
        case nil: return .success
        case "start": return .start
        case "log": return .log
        case "fail": return .failure("it reported a failure")
        case let word?:
            guard let code = UInt8(word) else { throw malformed }
            return .exit(code)
        }
    }

    /// Looks up a job by its slug or, without a key, by its ping UUID, which is the credential.
    private func job(named name: String, _ call: CompatCall) async throws -> Target {
        guard call.key == nil else { return try await job(slug: name, call) }
        // The call uses an anonymous connection slot until its job is found, then one of the job's.
        try call.open.slot.acquire(for: .anonymous(address: call.request.peer))
        guard let digits = PingTask.digits(of: name),
            let job = try await member.operations.pings.pingedJob(digits)
        else { throw Self.notFound }
        try call.open.slot.acquire(for: .pings(job: job.key))
        return (job, Caller(name: "ping", tenant: job.key.tenant, role: .operator), false)
    }

    /// Authenticates the call and finds its ping job, creating a missing one if `create=1` is set.
    private func job(slug written: String, _ call: CompatCall) async throws -> Target {
        // Unlike a job's name, a slug may begin with `_` or `-`, so it is checked after an `a`.
        let beginsWithSign = "_-".contains(written.prefix(1))
        let isSlugOnly = beginsWithSign && ObjectKey.isValid(name: "a" + written)
        guard isSlugOnly || ObjectKey.isValid(name: written) else { throw Self.malformed }
        let slug = ForeignName.uniqueSlug(for: written)
        let caller: Caller
        do { caller = try await member.caller(of: call) } catch {
            throw error.problem.kind == .notSignedIn ? Self.notFound : error
        }
        guard caller.role > .reader else {
            throw Problems.compat.pingKeyTooWeak()
        }
        guard caller.filter.admits(slug) else { throw Self.notFound }
        let (editor, key) = (member.operations.editor, caller.job(slug))
        if call.parameter("create") == "1", try await editor.current(key) == nil {
            // Without its own uuid, the job could be pinged by every reader.
            let spec: Value = ["ping": ["uuid": .string(RandomUUID.text())]]
            do {
                let added = try await member.operations.jobs.add(slug, spec, as: caller)
                return (added.record, caller, true)
            } catch { if error.problem.kind != .nameTaken { throw error } }
        }
        guard let job = try await editor.current(key), job.validJob?.spec.task.kind == .ping
        else { throw Self.notFound }
        return (job, caller, false)
    }
}
