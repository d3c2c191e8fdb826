// A job's timer and webhook settings.

/// The settings that let callers set timers: one-off starts of the job, each with its own payload.
package struct TimerSpec: Hashable, Sendable {
    package static let shortestKeep = Duration.seconds(60)

    /// How long a done or cancelled timer is kept; expired ones stay while the job accepts timers.
    package var keep = Duration.seconds(86_400)
    /// How late a timer's first attempt may start; with `nil`, timers never expire.
    package var deadline: Duration?
    /// How many timers of one group may run at once; with `nil`, no timer may name a group.
    package var groupLimit: Int?

    package init() {}
}

/// A job's webhook: how requests are authenticated, filtered and turned into the job's timers.
package struct HookSpec: Hashable, Sendable {
    /// The signature scheme that authenticates a request.
    package enum Scheme: String, CaseIterable, Sendable {
        case github, stripe, standard, token
    }

    /// What happens to a call with a token whose body equals that of an earlier call.
    package enum Duplicates: String, CaseIterable, Sendable {
        case drop, keep
    }

    package var scheme = Scheme.standard
    /// The name of the tenant's secret with which requests are authenticated.
    package var secret = ""
    /// The name of a second secret that is accepted while senders change to ``secret``.
    package var previousSecret: String?
    /// The header for the `token` scheme; `nil` for a `Bearer` token in `Authorization`.
    package var header: String?
    /// For the `token` scheme, the part of the request whose value identifies a repeated delivery;
    /// `nil` to use `Idempotency-Key`, and without that header ``duplicates``.
    package var key: HookSelector?
    /// How requests with equal bodies are handled; `nil` acts as `drop`, and causes a warning.
    package var duplicates: Duplicates?
    /// For each part of a request, the values of which it must have one to start a run.
    package var only: [HookSelector: [String]] = [:]
    /// Like ``only``, with patterns in which `*` stands for any text.
    package var onlyMatching: [HookSelector: [String]] = [:]
    /// For each job parameter, the part of the request that supplies its value.
    package var parameters: [String: HookSelector] = [:]
    /// The part of a request that names its timer's group.
    package var group: HookSelector?
    package var passesBody = true

    package init() {}

    /// The names of the secrets that authenticate a request.
    package var secretNames: [String] { [secret, previousSecret].compactMap(\.self) }

    /// The hook without the settings that release 0.3.0 cannot read.
    package var withoutNewerFields: Self {
        modified(self) {
            ($0.previousSecret, $0.duplicates, $0.onlyMatching) = (nil, nil, [:])
            $0.only = only.filter { $1.count == 1 }
        }
    }
}

/// A piece of a request: a header by its name, or a value in its JSON body by a pointer.
///
/// - SeeAlso: RFC 6901.
package struct HookSelector: Hashable, Comparable, Sendable {
    package static let byteLimit = 200

    package let text: String

    /// `nil` if `text` is neither a pointer nor the name of a header.
    package init?(_ text: String) {
        let isName =
            !text.isEmpty
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
        guard text.utf8.count <= Self.byteLimit, isName || text.hasPrefix("/") else { return nil }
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
    package var hasNewerHookFields: Bool { hook != hook?.withoutNewerFields }

    /// Whether a timer's payload would reach its task.
    package var takesPayload: Bool {
        // A payload becomes the input or body of a task that has none of its own.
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
    /// Whether the whole string matches `pattern`, in which each `*` stands for any text.
    package func matches(wildcards pattern: String) -> Bool {
        let parts = Array(pattern.utf8)
            .split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false)
        guard parts.count > 1, let first = parts.first, let last = parts.last else {
            return self == pattern
        }
        guard utf8.starts(with: first) else { return false }
        var rest = Array(utf8).dropFirst(first.count)
        for part in parts.dropFirst().dropLast() where !part.isEmpty {
            guard let found = rest.firstRange(of: part) else { return false }
            rest = rest[found.upperBound...]
        }
        return rest.suffix(last.count) == last
    }

    /// Whether the string contains `{{timer}}` or `{{payload}}`, with or without a `json.` prefix.
    package var namesTimer: Bool {
        // Only timer variables are parsed as placeholders, so any placeholder is one of them.
        let parsed = TaskTemplate(data: self) { RunVariable(rawValue: $0)?.isTimerVariable == true }
        return parsed?.isPlain == false
    }
}
