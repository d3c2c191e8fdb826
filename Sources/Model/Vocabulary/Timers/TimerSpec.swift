// A job's timer and webhook settings.

/// The settings that enable and configure timers for a job.
package struct TimerSpec: Hashable, Sendable {
    /// How long a done or cancelled timer is kept; expired ones stay as long as the job accepts
    /// timers.
    package var keep = Duration.seconds(86_400)
    /// How late a timer's first attempt may start; with `nil`, timers never expire.
    package var deadline: Duration?

    package init() {}
}

/// A job's webhook: how requests are authenticated, filtered and turned into timers that start the
/// job.
package struct HookSpec: Hashable, Sendable {
    /// The signature scheme that authenticates a request.
    package enum Scheme: String, CaseIterable, Sendable {
        case github, stripe, standard, token
    }

    package var scheme = Scheme.standard
    /// The name of the tenant's secret with which requests are authenticated.
    package var secret = ""
    /// The header for the `token` scheme; `nil` for a `Bearer` token in `Authorization`.
    package var header: String?
    /// For the `token` scheme, the part of the request whose value identifies a repeated delivery;
    /// `nil` to use the body's digest.
    package var key: HookSelector?
    /// The values that a request must have to start a run.
    package var only: [HookSelector: String] = [:]
    /// For each job parameter, the part of the request that supplies its value.
    package var parameters: [String: HookSelector] = [:]
    /// Whether the task gets the body.
    package var passesBody = true

    package init() {}
}

/// A piece of a request: a header by its name, or a value in its JSON body by a pointer.
///
/// - SeeAlso: RFC 6901.
package struct HookSelector: Hashable, Comparable, Sendable {
    package let text: String

    /// `nil` if `text` is neither a pointer nor the name of a header.
    package init?(_ text: String) {
        let isName =
            !text.isEmpty
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
        guard text.utf8.count <= 200, isName || text.hasPrefix("/") else { return nil }
        self.text = text
    }

    /// The unescaped components of the JSON pointer; `nil` for a header.
    package var path: [String]? {
        guard text.hasPrefix("/") else { return nil }
        return text.split(separator: "/", omittingEmptySubsequences: false).dropFirst().map {
            $0.replacing("~1", with: "/").replacing("~0", with: "~")
        }.map(String.init)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.text < rhs.text }
}

extension JobSpec {
    /// Whether a timer's payload would reach its task.
    package var takesPayload: Bool {
        let isTaken =
            switch task {
            case .shell, .container: task.process?.input == nil
            case .http(let task): task.takesPayload
            case .worker(let task): task.payload == .null
            case .sql, .approval, .message, .executor, .ping, .pod: false
            }
        return isTaken || inputTemplates.contains { $0.template.names.contains(InputName.payload) }
    }
}

extension HTTPTask {
    /// Whether a timer's payload is sent as the request's body.
    package var takesPayload: Bool { body == nil && !["GET", "HEAD"].contains(method) }
}

extension String {
    /// Whether the string contains `{{timer}}` or `{{payload}}`, with or without a `json.` prefix.
    package var namesTimer: Bool {
        TaskTemplate(data: self) { RunVariable(rawValue: $0)?.isTimerVariable == true }?.isPlain
            == false
    }
}
