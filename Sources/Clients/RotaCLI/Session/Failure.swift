// Command errors: an exit code, and up to three lines with the problem, cause and next step.

internal import API
internal import CommandTable
internal import Fields
package import Vocabulary

/// The exit codes, as promised in `rota help exit-codes`.
package enum ExitCode: Int32, CaseIterable, Sendable {
    case done = 0
    case failed = 1
    case usage = 2
    case notFound = 3
    case notAllowed = 4
    case conflict = 5
    case runFailed = 6
    case timedOut = 7
    case unreachable = 8
    case refused = 9
    /// A killed run is considered ended, but its task may still be running.
    case unconfirmed = 10
    case interrupted = 130

    package var meaning: String {
        switch self {
        case .done: "done"
        case .failed:
            [
                "failed",
                "for diff, apply --plan and calendar import --plan: something would change",
                "for calendar test: a day is not in the calendar",
                "for cluster status: something is wrong with a member",
                "for doctor: a check has failed",
            ].joined(separator: ";\n       ")
        case .usage:
            "the command line is not valid;\n       for diff and apply --plan: any error"
        case .notFound: "the named object was not found"
        case .notAllowed: "not signed in, or not allowed"
        case .conflict: "conflict: somebody else changed the object meanwhile"
        case .runFailed: "the run that was waited for did not succeed"
        case .timedOut: "timed out while waiting"
        case .unreachable: "no master can be reached"
        case .refused: "refused by a safety check: it needs --yes"
        case .unconfirmed: "for kill --wait: the run's task is not confirmed to have stopped"
        case .interrupted: "interrupted from the keyboard"
        }
    }
}

/// Why a command did not do what it was asked.
package struct Failure: Error, Equatable, Sendable {
    package private(set) var code: ExitCode
    /// The problem; `why` is its cause, and `next` is the suggested next step.
    package var what: String
    package var why: String?
    package var next: String?
    /// The response's request id, shown with `--verbose`; set only by an intermediary like a proxy.
    package private(set) var requestID: String?
    /// The validation errors in the request, each with its location.
    package private(set) var errors: [InvalidField] = []
    /// Whether the command line itself is at fault.
    package private(set) var isUsage = false
    /// The tenant that the rejected request would have created.
    private(set) var newTenant: String?

    /// The master's error response as received; `nil` if the failure has another origin.
    private(set) var response: Value?

    /// A validation error in a request's body, as reported by the master.
    package struct InvalidField: Equatable, Sendable {
        /// The path of the invalid field, as in `items/3/spec/owner`.
        package let path: String
        package let detail: String
    }

    private static let shownErrorLimit = 5
    private static let updateMasterHint =
        "update the master; its release does not support this command or option"

    package init(_ code: ExitCode, _ what: String, why: String? = nil, next: String? = nil) {
        self.code = code
        self.what = what
        self.why = why?.nonEmpty
        self.next = next?.nonEmpty
    }

    /// Creates a failure with the general exit code, 1.
    init(_ what: String, why: String? = nil, next: String? = nil) {
        self.init(.failed, what, why: why, next: next)
    }

    /// Keeps `error` if it is a failure, and otherwise uses its description as the problem.
    init(_ error: any Error) { self = error as? Self ?? Self("\(error)".sanitized) }

    var detail: String { why ?? what }

    var message: String { why.map { "\(what). \($0)" } ?? what }

    /// Returns a usage error for a mistake that the command table cannot detect.
    package static func usage(_ what: String, next: String? = nil) -> Self {
        modified(Self(.usage, what, next: next)) { $0.isUsage = true }
    }

    /// Returns the usage error for an option or argument `name` that was given a bad `value`.
    static func invalid(_ name: String, _ value: String, expected: String) -> Self {
        usage("\(name) cannot be \(value.quoted). Expected \(expected)")
    }

    /// Returns the refusal of a file that holds `secrets` and that other users can access.
    static func exposed(_ path: String, holding secrets: String, mode: UInt32) -> Self {
        let what = "\(path) holds \(secrets) and is accessible to other users"
        let why = "Its mode is 0\(String(mode, radix: 8)); it must be 0600."
        return Self(.refused, what, why: why, next: "chmod 600 \(path)")
    }

    /// Runs `work`, and turns its error into a failure with the same message.
    static func wrapping<Result>(_ work: () throws -> Result) throws(Failure) -> Result {
        do { return try work() } catch { throw Failure("\(error)".sanitized) }
    }

    /// Runs `work`, and turns its error into the cause of the failure `what`.
    static func wrapping<Result>(
        as what: String,
        next: String? = nil,
        _ work: () throws -> Result
    ) throws(Failure) -> Result {
        do { return try work() } catch {
            throw Failure(what, why: "\(error)".sanitized, next: next)
        }
    }

    /// Creates a failure from a non-2xx response, whether or not it is `application/problem+json`.
    package init(response: ClientResponse) {
        let document = Wire.value(response.body)
        let problem = ProblemView(lenient: document ?? .null)
        // A master sends these statuses only with a problem document.
        let isFromProxy = problem.title.isEmpty && [413, 502, 504].contains(response.status)
        let sender = isFromProxy ? "A proxy in front of the master" : "The master"
        let title =
            problem.title.isEmpty ? "\(sender) returned HTTP \(response.status)" : problem.title
        self.init(Self.code(ofStatus: response.status), title.sanitized)
        why = Self.reason(in: problem).sanitized.nonEmpty
        next = problem.hint.sanitized.nonEmpty
        if Self.isUnknownToOldMaster(problem) { next = Self.updateMasterHint }
        if isFromProxy, response.status == 413 {
            why = "The request is larger than the proxy allows."
            next = "raise the proxy's limit; in nginx, set client_max_body_size 4m"
        }
        requestID = problem.requestID.sanitized.nonEmpty
        errors = Self.errors(in: problem)
        newTenant = problem.newTenant
        if !problem.detail.isEmpty { self.response = document }
    }

    /// Returns a copy that refers to `items` by name, as in `job/etl`, rather than as `items/3`.
    package func naming(_ items: [Value]) -> Self {
        func item(at path: Substring) -> (index: Int, title: String)? {
            let steps = path.split(separator: "/", maxSplits: 2)
            guard steps.count > 1, steps[0] == "items", let index = Int(steps[1]),
                items.indices.contains(index)
            else { return nil }
            return (index, OutputFormat.title(of: items[index]))
        }
        var named = withHint(next)  // This makes a copy that keeps the errors and the response.
        for (index, title) in errors.compactMap({ item(at: $0.path[...]) }) {
            named.why?.replace("items/\(index)/", with: "\(title.sanitized): ")
        }
        let field = ProblemView.name(of: \.errors)
        guard let written = response?[field]?.array else { return named }
        // Add the `object` field, to match the output of `apply --check`.
        let titled = written.map { fieldError in
            let path = ProblemView.Fault(lenient: fieldError).pointer.dropFirst("#/".count)
            return item(at: path).map { fieldError.with(["object": .string($0.title)]) }
                ?? fieldError
        }
        named.response = response?.with([field: .array(titled)])
        return named
    }

    /// Returns the problem's detail, followed by its first few validation errors.
    static func reason(in problem: ProblemView) -> String {
        let why = problem.detail
        let all = errors(in: problem).map { fieldError in
            fieldError.path.isEmpty ? fieldError.detail : "\(fieldError.path): \(fieldError.detail)"
        }
        if all.count == 1, let only = all.first {
            let endsWithDetail = only.hasSuffix(": \(why)") || "\(only).".hasSuffix(": \(why)")
            if endsWithDetail { return only }
        }
        let isCoveredByDetail = all.allSatisfy { why.contains($0) }
        if isCoveredByDetail { return why }
        let further = all.count > shownErrorLimit ? "; and \(all.count - shownErrorLimit) more" : ""
        let list = all.prefix(shownErrorLimit).joined(separator: "; ") + further
        return why + (why.isEmpty ? "" : " ") + "(\(list))"
    }

    /// Whether a master older than 0.3.0 rejected an endpoint or parameter that it does not know.
    ///
    /// Such masters send no error codes, so this matches the text of the message.
    private static func isUnknownToOldMaster(_ problem: ProblemView) -> Bool {
        problem.code.isEmpty
            && ["There is nothing at /v1/", "There is no parameter"].contains(
                where: problem.detail.hasPrefix
            )
    }

    private static func errors(in problem: ProblemView) -> [InvalidField] {
        problem.errors.filter { !$0.detail.isEmpty }.map { fieldError in
            let path = fieldError.pointer.dropFirst(fieldError.pointer.hasPrefix("#/") ? 2 : 0)
            return InvalidField(path: String(path), detail: fieldError.detail)
        }
    }

    private static func code(ofStatus status: Int) -> ExitCode {
        switch status {
        case 401, 403: .notAllowed
        case 404: .notFound
        case 409, 412: .conflict
        case 502, 503, 504: .unreachable
        default: .failed
        }
    }

    /// Formats the failure as at most three newline-terminated lines, or four with `--verbose`.
    package func text(styler: Styler, verbosity: Verbosity) -> String {
        var text = styler.apply(.bad, "✕") + " \(what)\n"
        if let why { text += "  \(why)\n" }
        if let next { text += "  Try: \(next)\n" }
        if verbosity == .verbose, let requestID { text += "  Request: \(requestID)\n" }
        return text
    }

    /// Returns the failure in a machine-readable `format`, passing a master's error on unchanged.
    ///
    /// Returns `nil` for a usage error, which is printed like the parser's errors.
    package func document(in format: OutputFormat) -> String? {
        guard format != .name, !isUsage else { return nil }
        return format.text(of: response ?? asProblem, as: [])
    }

    /// The failure as a problem document, with the fields that the client can fill in itself.
    private var asProblem: Value {
        let reason = Reason.relaying(detail)
        var problem = WrittenFields<ProblemView>()
        problem[\.title] = .string(what)
        problem[\.detail] = .string(reason.text)
        problem[\.code] = .string(reason.code)
        problem[\.values] = .object(reason.values)
        problem[\.hint] = next.map(Value.string)
        return .object(problem.members)
    }

    func withHint(_ next: String?) -> Self {
        var advised = reworded(why: why, next: next)
        advised.errors = errors
        advised.response = response
        return advised
    }

    /// Returns the same problem with another cause and next step, without the master's response.
    func reworded(why: String?, next: String?) -> Self {
        var failure = Self(code, what, why: why, next: next)
        failure.requestID = requestID
        return failure
    }

    /// Returns a copy whose suggested commands include `--tenant`, if `tenant` is set.
    func inTenant(_ tenant: String?) -> Self { isUsage ? self : withHint(next?.inTenant(tenant)) }

    /// The failure with exit code 1 changed to 2, as in diff(1), where 1 means that inputs differ.
    package var withUsageExitCode: Self {
        guard code == .failed else { return self }
        var failure = reworded(why: why, next: next)
        failure.code = .usage
        failure.response = response
        return failure
    }
}

/// Returns the result of `request`, or `nil` if it fails with one of `codes`.
func ignoring<Response>(
    _ codes: ExitCode...,
    in request: () async throws -> Response
) async throws(Failure) -> Response? {
    do { return try await request() } catch {
        let failure = Failure(error)
        guard codes.contains(failure.code) else { throw failure }
        return nil
    }
}

/// Returns the result of `request`, or `nil` if the object does not exist.
func ifFound<Response>(_ request: () async throws -> Response) async throws(Failure) -> Response? {
    try await ignoring(.notFound, in: request)
}

package enum Verbosity: Sendable {
    case quiet, normal, verbose
}

extension String {
    /// Adds `--tenant` to the `rota` commands in the string, unless it already has that option.
    func inTenant(_ tenant: String?) -> String {
        let option = "--\(GlobalOption.tenant.name)"
        guard let tenant, !contains(option) else { return self }
        return replacing(/(^|\s)rota (?=[a-z])/) { "\($0.0)\(option) \(tenant.sanitized) " }
    }
}
