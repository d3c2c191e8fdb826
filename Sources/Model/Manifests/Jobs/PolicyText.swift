// The string forms of policies, such as `allow(3)`, `all(100)` and `retry(1)`.

internal import Fields
package import Vocabulary

/// A word with an optional number in parentheses.
private struct PolicyExpression {
    let word: String
    let number: Int?

    init?(_ text: String) {
        guard let open = text.firstIndex(of: "(") else {
            word = text
            number = nil
            return
        }
        let inside = text[text.index(after: open)...].dropLast()
        guard text.hasSuffix(")"), inside.allSatisfy(\.isWholeNumber), inside.count <= 9,
            let number = Int(inside)
        else { return nil }
        word = String(text[..<open])
        self.number = number
    }
}

extension OverlapPolicy {
    /// The policy as it is written in a manifest.
    package var text: String {
        switch self {
        case .forbid: "forbid"
        case .queue: "queue"
        case .allow(limit: nil): "allow"
        case .allow(limit: let limit?): "allow(\(limit))"
        case .replace: "replace"
        }
    }

    init?(text: String) {
        guard let call = PolicyExpression(text) else { return nil }
        switch (call.word, call.number) {
        case ("forbid", nil): self = .forbid
        case ("queue", nil): self = .queue
        case ("replace", nil): self = .replace
        case ("allow", nil): self = .allow(limit: nil)
        case ("allow", let limit?) where Limits.overlappingRuns.contains(limit):
            self = .allow(limit: limit)
        default: return nil
        }
    }
}

extension MisfirePolicy {
    /// The policy as it is written in a manifest.
    package var text: String {
        switch self {
        case .latest: "latest"
        case .skip: "skip"
        case .all(let limit): "all(\(limit))"
        }
    }

    init?(text: String) {
        guard let call = PolicyExpression(text) else { return nil }
        switch (call.word, call.number) {
        case ("latest", nil): self = .latest
        case ("skip", nil): self = .skip
        case ("all", let limit?) where Limits.catchUpRuns.contains(limit): self = .all(limit: limit)
        default: return nil
        }
    }
}

extension NodeLossPolicy {
    var text: String {
        switch self {
        case .lost: "lost"
        case .retry(let limit): "retry(\(limit))"
        }
    }

    init?(text: String) {
        guard let call = PolicyExpression(text) else { return nil }
        switch (call.word, call.number) {
        case ("lost", nil): self = .lost
        case ("retry", let limit?) where Limits.nodeLossRetries.contains(limit):
            self = .retry(limit: limit)
        default: return nil
        }
    }
}

extension RoutePolicy {
    private static let nodePrefix = "node="

    var text: String {
        switch self {
        case .spread: "spread"
        case .leastLoaded: "least-loaded"
        case .sticky: "sticky"
        case .roundRobin: "round-robin"
        case .node(let name): "\(Self.nodePrefix)\(name.text)"
        }
    }

    init?(text: String) {
        switch text {
        case "spread": self = .spread
        case "least-loaded": self = .leastLoaded
        case "sticky": self = .sticky
        case "round-robin": self = .roundRobin
        default:
            guard text.hasPrefix(Self.nodePrefix) else { return nil }
            let name = text.dropFirst(Self.nodePrefix.count)
            guard !name.isEmpty, name.utf8.count <= Limits.tagBytes,
                name.allSatisfy({ !$0.isWhitespace })
            else { return nil }
            self = .node(NodeName(String(name)))
        }
    }
}

extension Format<OverlapPolicy> {
    static var overlap: Self {
        parsed(
            .calls(["forbid", "queue", "allow", "allow(N)", "replace"]),
            advice: #""forbid", "queue", "allow", "allow(3)" or "replace""#,
            parse: OverlapPolicy.init(text:),
            text: \.text
        )
    }
}

extension Format<MisfirePolicy> {
    static var misfire: Self {
        parsed(
            .calls(["latest", "skip", "all(N)"]),
            advice: #""latest", "skip" or "all(100)", with a number from 1 to 10000"#,
            parse: MisfirePolicy.init(text:),
            text: \.text
        )
    }
}

extension Format<NodeLossPolicy> {
    static var nodeLoss: Self {
        parsed(
            .calls(["lost", "retry(N)"]),
            advice: #""lost", or "retry(1)" with a number from 1 to 100"#,
            parse: NodeLossPolicy.init(text:),
            text: \.text
        )
    }
}

extension Format<RoutePolicy> {
    static var route: Self {
        let words = [RoutePolicy.spread, .leastLoaded, .sticky, .roundRobin].map(\.text)
        return parsed(
            .phrase(
                forms: words + ["node=NAME"],
                pattern: #"^(\#(words.joined(separator: "|"))|node=\S+)$"#
            ),
            advice: #""spread", "least-loaded", "sticky", "round-robin" or "node=NAME""#,
            parse: RoutePolicy.init(text:),
            text: \.text
        )
    }
}

extension Shape {
    /// Returns a shape that accepts `forms`, in which `(N)` stands for a number in parentheses.
    fileprivate static func calls(_ forms: [String]) -> Self {
        let choices = forms.map { $0.replacing("(N)", with: #"\([0-9]+\)"#) }
        return .phrase(forms: forms, pattern: "^(\(choices.joined(separator: "|")))$")
    }
}
