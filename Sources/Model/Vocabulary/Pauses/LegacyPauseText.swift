// The encoding of several pauses as one string, the only form in manifests and releases up to
// 0.3.0.

/// Encodes a job's concurrent pauses, called parts, as the lines of one reason, and parses them.
enum LegacyPauseText {
    /// The size limit that earlier releases have for a reason.
    private static let byteLimit = 1_024
    private static let untilPrefix = "(until "
    private static let endless = "resumed"

    /// Returns one line for each of `parts`, shortening the longest reasons until all fit.
    static func text(of parts: [Pause.Part]) -> String {
        guard parts.count != 1 else { return parts[0].reason }
        var text = ""
        for limit in stride(from: byteLimit, through: 16, by: -16) {
            let lines = parts.map { line(shortened($0, to: limit)) }
            text = lines.joined(separator: "\n")
            if text.utf8.count <= byteLimit { break }
        }
        return text
    }

    /// Truncates a user's reason, or a window's up to its label; other reasons identify the owner.
    private static func shortened(_ part: Pause.Part, to limit: Int) -> Pause.Part {
        var part = part
        let label = part.owner.kind == .window ? part.reason.lastIndex(of: "(") : nil
        let keptFrom = part.owner == .user ? part.reason.endIndex : label ?? part.reason.startIndex
        part.reason =
            String(part.reason[..<keptFrom]).truncated(to: limit) + part.reason[keptFrom...]
        return part
    }

    /// Parses the output of ``text(of:)``; any other text becomes a single part that ends at
    /// `until`.
    static func parts(of text: String, until: Instant?) -> [Pause.Part] {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let parts = lines.compactMap(part(inLine:))
        return parts.count > 1 && parts.count == lines.count ? parts : [part(text, until: until)]
    }

    static func inOneLine(_ reason: String) -> String {
        reason.split(whereSeparator: \.isNewline).joined(separator: " ")
    }

    /// Formats one of several pauses, as in `wrong amounts (until resumed)`.
    static func line(_ part: Pause.Part) -> String {
        let end = "\(untilPrefix)\(part.until?.description ?? endless))"
        return part.reason.isEmpty ? end : "\(inOneLine(part.reason)) \(end)"
    }

    private static func part(inLine line: Substring) -> Pause.Part? {
        guard let end = finalParenthesis(of: line, after: untilPrefix) else { return nil }
        let until = Instant(rfc3339: String(end))
        guard until != nil || end == endless else { return nil }
        let reason = line[..<end.startIndex].dropLast(untilPrefix.count)
        return part(String(reason.hasSuffix(" ") ? reason.dropLast() : reason), until: until)
    }

    /// Creates a part whose owner is inferred from `reason`, as earlier releases did.
    private static func part(_ reason: String, until: Instant?) -> Pause.Part {
        var part = Pause.Part(reason: reason, until: until)
        if let label = finalParenthesis(of: reason[...], after: "(window ") {
            part.owner = Pause.Owner(.window, name: String(label.prefix { $0 != "," }))
            part.catchesUp = label.hasSuffix(", catches up")
            return part
        }
        // The app's name is the third or the fourth word of the reasons that Rota itself writes.
        let words = reason.split(separator: " ", maxSplits: 4)
        let names = words.dropFirst(2).prefix(2).map(String.init)
        let known =
            names.map(Pause.Part.ofApp) + names.map(Pause.Part.undeclared) + [.disabledByClient]
        part.owner = known.first { $0.reason == reason }?.owner ?? .user
        return part
    }

    /// The rest of the parenthesis at the end of `text`, if that begins with `opening`.
    private static func finalParenthesis(of text: Substring, after opening: String) -> Substring? {
        guard text.hasSuffix(")"), let bracket = text.lastIndex(of: "("),
            text[bracket...].hasPrefix(opening)
        else { return nil }
        return text[bracket...].dropFirst(opening.count).dropLast()
    }
}
