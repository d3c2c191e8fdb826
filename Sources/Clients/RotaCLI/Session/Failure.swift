// How a command fails: its exit code, and at most three lines that say what, why and what next.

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
    /// The run waited for did not succeed.
    case runFailed = 6
    case timedOut = 7
    case unreachable = 8
    /// Refused by a safety check.
    case refused = 9
    /// A run that was to be killed counts as over, and may still be at work.
    case unconfirmed = 10
    case interrupted = 130

    package var meaning: String {
        switch self {
        case .done: "done"
        case .failed:
            [
                "failed",
                "for diff, apply --plan and calendar import --plan: something would change",
                "for calendar test: a day is out",
                "for cluster status: something is wrong with a member",
                "for doctor: a check has failed",
            ].joined(separator: ";\n       ")
        case .usage:
            "the command line cannot be followed;\n       for diff and apply --plan: any trouble"
        case .notFound: "there is nothing of that name"
        case .notAllowed: "not signed in, or not allowed"
        case .conflict: "somebody else changed it meanwhile"
        case .runFailed: "the run that was waited for did not succeed"
        case .timedOut: "the time for waiting is over"
        case .unreachable: "no master can be reached"
        case .refused: "refused by a safety check: it needs --yes"
        case .unconfirmed: "for kill --wait: nobody has confirmed that the run's work has ended"
        case .interrupted: "interrupted from the keyboard"
        }
    }
}

/// Why a command did not do what it was asked.
package struct Failure: Error, Equatable, Sendable {
    package let code: ExitCode
    package let what: String
    package let why: String
    package let next: String
    /// From the answer, which has it only if something before the masters, such as a proxy, adds
    /// it; shown with `--verbose`.
    package let requestID: String
    /// What was wrong with what was sent, each with its place.
    package let faults: [Fault]
    /// Whether the command line itself is at fault.
    package let isUsage: Bool
    /// The tenant that a refused change would have made.
    private(set) var newTenant: String?

    /// The refusal as the master has sent it; `nil` for a failure of another origin.
    private(set) var answer: Value?

    /// A fault in a request's body, as the answer names it.
    package struct Fault: Equatable, Sendable {
        /// As in `items/3/spec/owner`.
        package let place: String
        package let detail: String
    }

    /// So many faults are told one by one.
    private static let shownFaults = 5
    private static let updating = "update the master, whose release does not have this yet"

    package init(
        _ code: ExitCode,
        _ what: String,
        why: String = "",
        next: String = "",
        requestID: String = "",
        faults: [Fault] = []
    ) {
        isUsage = false
        self.faults = faults
        self.code = code
        self.what = what
        self.why = why
        self.next = next
        self.requestID = requestID
    }

    /// What the table cannot check.
    package static func usage(_ what: String, next: String = "") -> Self {
        Self(misused: what, example: next)
    }

    private init(misused what: String, example: String) {
        code = .usage
        self.what = what
        why = ""
        next = example
        requestID = ""
        faults = []
        isUsage = true
    }

    /// The failure said by an answer that is no 2xx: `application/problem+json`, or anything else.
    package init(answer: APIAnswer) {
        let document = Wire.value(answer.body)
        let problem = ProblemView(lenient: document ?? .null)
        let title =
            problem.title.isEmpty ? "The master answered HTTP \(answer.status)" : problem.title
        self.init(
            Self.code(ofStatus: answer.status),
            title.plain,
            why: Self.reason(in: problem).plain,
            next: Self.isTooNew(for: problem) ? Self.updating : problem.hint.plain,
            requestID: problem.requestID.plain,
            faults: Self.faults(in: problem)
        )
        newTenant = problem.newTenant
        if !problem.detail.isEmpty { self.answer = document }
    }

    /// The same failure with the names of `items` where the API counts them: people know
    /// `job/etl`, and not `items/3`.
    package func naming(_ items: [Value]) -> Self {
        func item(at place: Substring) -> (index: Int, title: String)? {
            let steps = place.split(separator: "/", maxSplits: 2)
            guard steps.count > 1, steps[0] == "items", let index = Int(steps[1]),
                items.indices.contains(index)
            else { return nil }
            return (index, OutputFormat.title(of: items[index]))
        }
        var why = why
        for (index, title) in faults.compactMap({ item(at: $0.place[...]) }) {
            why = why.replacing("items/\(index)/", with: "\(title.plain): ")
        }
        var named = Self(code, what, why: why, next: next, requestID: requestID, faults: faults)
        named.answer = answer
        let field = ProblemView.name(of: \.faults)
        guard let written = answer?[field]?.array else { return named }
        // As `apply --check` has it.
        let titled = written.map { fault in
            let place = ProblemView.Fault(lenient: fault).pointer.dropFirst("#/".count)
            return item(at: place).map { fault.with(["object": .string($0.title)]) } ?? fault
        }
        named.answer = answer?.with([field: .array(titled)])
        return named
    }

    /// What `application/problem+json` says is wrong, with its faults; of many the first ones.
    static func reason(in problem: ProblemView) -> String {
        let why = problem.detail
        let all = faults(in: problem).map { fault in
            fault.place.isEmpty ? fault.detail : "\(fault.place): \(fault.detail)"
        }
        if all.count == 1, let only = all.first, only.hasSuffix(": " + why) { return only }
        if all.isEmpty || all.allSatisfy({ why.contains($0) }) { return why }
        let further = all.count > shownFaults ? "; and \(all.count - shownFaults) more" : ""
        let list = all.prefix(shownFaults).joined(separator: "; ") + further
        return why + (why.isEmpty ? "" : " ") + "(\(list))"
    }

    /// Whether a master before 0.3.0, which sends no codes, does not know what `rota` has asked.
    private static func isTooNew(for problem: ProblemView) -> Bool {
        problem.code.isEmpty
            && ["There is nothing at /v1/", "There is no parameter"].contains(
                where: problem.detail.hasPrefix
            )
    }

    private static func faults(in problem: ProblemView) -> [Fault] {
        problem.faults.filter { !$0.detail.isEmpty }.map { fault in
            let place = fault.pointer.dropFirst(fault.pointer.hasPrefix("#/") ? 2 : 0)
            return Fault(place: String(place), detail: fault.detail)
        }
    }

    private static func code(ofStatus status: Int) -> ExitCode {
        switch status {
        case 401, 403: .notAllowed
        case 404: .notFound
        case 409, 412: .conflict
        case 502, 503, 504: .unreachable
        case _: .failed
        }
    }

    /// At most three lines, four with `--verbose`, each ending with a newline.
    package func text(styler: Styler, verbosity: Verbosity) -> String {
        var text = styler.apply(.bad, "✕") + " \(what)\n"
        if !why.isEmpty { text += "  \(why)\n" }
        if !next.isEmpty { text += "  Try: \(next)\n" }
        if verbosity == .verbose, !requestID.isEmpty { text += "  Request: \(requestID)\n" }
        return text
    }

    /// The failure for a `format` that programs read; a master's refusal comes whole.
    ///
    /// `nil` for a misused command, which is told as the table tells its own findings.
    package func document(in format: OutputFormat) -> String? {
        guard format != .name, !isUsage else { return nil }
        return format.text(of: answer ?? asProblem, as: [])
    }

    /// With those fields of a refusal that need no master.
    private var asProblem: Value {
        let reason = Reason.relaying(why.isEmpty ? what : why)
        var problem = WrittenFields<ProblemView>()
        problem[\.title] = .string(what)
        problem[\.detail] = .string(reason.text)
        problem[\.code] = .string(reason.code)
        problem[\.values] = .object(reason.values)
        problem[\.hint] = next.isEmpty ? nil : .string(next)
        return .object(problem.members)
    }

    /// The same failure with other advice.
    func advising(_ next: String) -> Self {
        var advised = Self(code, what, why: why, next: next, requestID: requestID, faults: faults)
        advised.answer = answer
        return advised
    }

    /// The same failure, whose advice stays in the `tenant` that was named.
    func inTenant(_ tenant: String?) -> Self { isUsage ? self : advising(next.inTenant(tenant)) }

    /// The same failure under the rules of diff(1), where 1 means that things differ.
    package var asTrouble: Self {
        guard code == .failed else { return self }
        var trouble = Self(.usage, what, why: why, next: next, requestID: requestID)
        trouble.answer = answer
        return trouble
    }
}

/// How much a command says.
package enum Verbosity: Sendable {
    case quiet, normal, verbose
}

extension String {
    /// Advice whose commands stay in `tenant`, unless they name one.
    func inTenant(_ tenant: String?) -> String {
        let option = "--\(GlobalOption.tenant.name)"
        guard let tenant, !contains(option) else { return self }
        return replacing(/(^|\s)rota (?=[a-z])/) { "\($0.0)\(option) \(tenant.plain) " }
    }
}
