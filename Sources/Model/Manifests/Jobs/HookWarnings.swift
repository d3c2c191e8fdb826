// Warnings about a webhook that would drop deliveries, or whose conditions cannot match.
//
// The conditions `only` (exact values) and `onlyMatching` (wildcards) filter incoming requests.
// Each applies to one part of a request: a header, or a JSON pointer into the body.

internal import Vocabulary

extension HookSpec {
    private static let warningLimit = 10

    var warnings: [Reason] {
        let texts = Reasons.warnings
        var found: [Reason] = []
        if scheme == .token, key == nil, duplicates == nil {
            found.append(texts.hookDropsEqualBodies())
        }
        if let key, key.text.lowercased() == "x-gitlab-event-uuid" {
            found.append(texts.hookKeyNotUnique(key.text))
        }
        for part in Set(only.keys).union(onlyMatching.keys).sorted() {
            found += warnings(aboutConditionOn: part)
        }
        return Array(found.prefix(Self.warningLimit))
    }

    private func warnings(aboutConditionOn part: HookSelector) -> [Reason] {
        let texts = Reasons.warnings
        let (values, patterns) = (only[part] ?? [], onlyMatching[part] ?? [])
        var found: [Reason] = []
        if let pointer = part.intendedPointer {
            found.append(texts.hookPartNotPointer(part.text.forDisplay, pointer.forDisplay))
        }
        for value in values where value.contains("*") {
            found.append(texts.hookValueNotPattern(value.forDisplay))
        }
        for text in patterns where Self.looksLikeRegex(text) {
            found.append(texts.hookPatternNotRegex(text.forDisplay))
        }
        if part.text == "/ref", expectsGitHubPushes {
            for text in values + patterns
            where !text.hasPrefix("refs") && !text.hasPrefix("*") && !text.hasPrefix("^") {
                found.append(texts.hookRefIncomplete(text.forDisplay))
            }
        }
        if scheme == .github, part.text.lowercased() == "x-github-event" {
            for event in values
            where event == "ping"
                || !event.allSatisfy({ $0.isLowercase || $0.isNumber || $0 == "_" })
            {
                found.append(texts.hookEventImpossible(event.forDisplay))
            }
        }
        if !values.isEmpty, !patterns.isEmpty,
            !values.contains(where: { patterns.contains(where: $0.matches(wildcards:)) })
        {
            found.append(texts.hookConditionsConflict(part.text.forDisplay))
        }
        return found
    }

    private static func looksLikeRegex(_ text: String) -> Bool {
        text.hasPrefix("^") || text.hasSuffix("$") || text.contains("/.*") || text.contains("]*")
            || text.contains("]+")
    }

    /// Whether this is a GitHub webhook whose conditions name no event other than `push`.
    ///
    /// A push has a full `ref` such as `refs/heads/main`, while some other events have a short one.
    private var expectsGitHubPushes: Bool {
        scheme == .github
            && [only, onlyMatching].joined().allSatisfy {
                $0.key.text.lowercased() != "x-github-event" || $0.value == ["push"]
            }
    }
}

extension HookSelector {
    /// The common request headers whose names have no hyphen.
    private static let oneWordHeaders: Set = [
        "accept", "authorization", "cookie", "date", "forwarded", "from", "host", "origin",
        "referer", "traceparent", "via",
    ]

    /// The JSON pointer that the author probably meant, as `/ref` for `ref` or `/a/b` for `/a.b`.
    fileprivate var intendedPointer: String? {
        if let path {
            return path.count == 1 && text.contains(".") ? text.replacing(".", with: "/") : nil
        }
        return text.contains("-") || Self.oneWordHeaders.contains(text.lowercased())
            ? nil : "/" + text
    }
}
