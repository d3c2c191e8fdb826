// The string forms of policies, such as `allow(3)`, `all(100)` and `retry(1)`.

internal import Fields
package import Vocabulary

/// Parses `word(N)`, and returns the number if it is in `range`.
private func argument(of word: String, in text: String, range: ClosedRange<Int>) -> Int? {
    guard text.hasPrefix(word + "("), text.hasSuffix(")") else { return nil }
    let digits = text.dropFirst(word.count + 1).dropLast()
    guard digits.allSatisfy(\.isWholeNumber), digits.count <= 9 else { return nil }
    return Int(digits).flatMap { range.contains($0) ? $0 : nil }
}

extension OverlapPolicy {
    package var text: String {
        switch self {
        case .forbid: "forbid"
        case .queue: "queue"
        case .allow(limit: nil): "allow"
        case .allow(limit: let limit?): "allow(\(limit))"
        case .replace: "replace"
        }
    }
}

extension MisfirePolicy {
    package var text: String {
        switch self {
        case .latest: "latest"
        case .skip: "skip"
        case .all(let limit): "all(\(limit))"
        }
    }
}

extension NodeLossPolicy {
    var text: String {
        switch self {
        case .lost: "lost"
        case .never: "never"
        case .retry(let limit): "retry(\(limit))"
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

    /// The policies that are written as one word.
    fileprivate static let plain: [Self] = [.spread, .leastLoaded, .sticky, .roundRobin]

    fileprivate static func parse(_ text: String) -> Self? {
        guard text.hasPrefix(nodePrefix) else { return plain.first { $0.text == text } }
        let name = text.dropFirst(nodePrefix.count)
        guard (1...Limits.tagBytes).contains(name.utf8.count) else { return nil }
        return name.contains(where: \.isWhitespace) ? nil : .node(NodeName(String(name)))
    }
}

extension Format<OverlapPolicy> {
    static var overlap: Self {
        parsed(
            .calls(["forbid", "queue", "allow", "allow(N)", "replace"]),
            advice: #""forbid", "queue", "allow", "allow(3)" or "replace""#,
            parse: { text in
                let words: [OverlapPolicy] = [.forbid, .queue, .replace, .allow(limit: nil)]
                let limit = argument(of: "allow", in: text, range: Limits.overlappingRuns)
                return limit.map { .allow(limit: $0) } ?? words.first { $0.text == text }
            },
            text: \.text
        )
    }
}

extension Format<MisfirePolicy> {
    static var misfire: Self {
        parsed(
            .calls(["latest", "skip", "all(N)"]),
            advice: #""latest", "skip" or "all(100)", with a number from 1 to 10000"#,
            parse: { text in
                let limit = argument(of: "all", in: text, range: Limits.catchUpRuns)
                return limit.map(MisfirePolicy.all) ?? [.latest, .skip].first { $0.text == text }
            },
            text: \.text
        )
    }
}

extension Format<NodeLossPolicy> {
    static var nodeLoss: Self {
        parsed(
            .calls(["lost", "retry(N)", "never"]),
            advice: #""lost", "never", or "retry(1)" with a number from 1 to 100"#,
            parse: { text in
                let limit = argument(of: "retry", in: text, range: Limits.nodeLossRetries)
                return limit.map(NodeLossPolicy.retry) ?? [.lost, .never].first { $0.text == text }
            },
            text: \.text
        )
    }
}

extension Format<RoutePolicy> {
    static var route: Self {
        let words = RoutePolicy.plain.map(\.text)
        return parsed(
            .phrase(
                forms: words + ["node=NAME"],
                pattern: #"^(\#(words.joined(separator: "|"))|node=\S+)$"#
            ),
            advice: #""spread", "least-loaded", "sticky", "round-robin" or "node=NAME""#,
            parse: RoutePolicy.parse,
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
