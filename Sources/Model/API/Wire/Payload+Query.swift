// Conversion between payloads and URL query parameters.

internal import Fields
package import Vocabulary

extension Payload {
    /// Parses the query parameters in the payload's field table, and ignores all others.
    ///
    /// A list's values may be separated by commas, given in repeated parameters, or both.
    ///
    /// - Throws: `badRequest` for the first invalid parameter.
    package init(query: [(name: String, value: String)]) throws(Problem) {
        var members: [String: Value] = [:]
        for field in Self.table.descriptions {
            let texts = query.filter { $0.name == field.name }.map(\.value)
            if !texts.isEmpty { members[field.name] = try field.shape.value(of: field.name, texts) }
        }
        do throws(Problem) {
            try self.init(checking: .object(members))
        } catch {
            throw Self.queryProblem(of: members, for: error)
        }
    }

    /// Rewrites `problem` to name the parameter, and its allowed words if it has a fixed set.
    private static func queryProblem(of members: [String: Value], for problem: Problem) -> Problem {
        let steps = problem.errors.first?.pointer.split(separator: "/").dropFirst() ?? []
        guard let field = table.descriptions.first(where: { $0.name[...] == steps.first }) else {
            return Problem(.badRequest, problem.reason)
        }
        let given = members[field.name]
        let entry = steps.last.flatMap { Int($0) }.flatMap { given?.array?.dropFirst($0).first }
        guard case .word(let words)? = (field.shape.entries + field.shape.choices).first,
            let word = (entry ?? given)?.string
        else { return Problem(.badRequest, Reasons.validation.atField(field.name, problem.reason)) }
        return Problems.queries.unknownValue(field.name, word.queryExcerpt, words)
    }

    /// The payload as query parameters, in the order of its field table and not yet encoded.
    package var query: [(name: String, value: String)] {
        let value = value
        return Self.table.names.compactMap { name in
            guard let member = value[name] else { return nil }
            let texts = (member.array ?? [member]).compactMap { entry in
                entry.bool.map { $0 ? "1" : "0" } ?? entry.scalarText
            }
            return (name, texts.joined(separator: ","))
        }
    }
}

/// The spellings of true and false in a query parameter.
package enum QueryBoolean {
    /// Parses `text` as a Boolean; returns `nil` if it is neither true nor false.
    package static func parse(_ text: String) -> Bool? {
        ["1": true, "true": true, "0": false, "false": false][text]
    }
}

extension String {
    /// The start of a query parameter's name or value, made safe to quote in an error.
    package var queryExcerpt: String { String(prefix(40)).sanitized }
}

extension Shape {
    /// Converts the query parameter `name` to a value; errors quote it as it appears in a URL.
    fileprivate func value(of name: String, _ texts: [String]) throws(Problem) -> Value {
        let text = texts.first ?? ""
        let shown = text.queryExcerpt
        switch choices.first ?? self {
        case .list(let entry, count: _):
            let words = texts.flatMap { $0.split(separator: ",") }.map(String.init)
            return .array(
                try words.map { (word) throws(Problem) in try entry.value(of: name, [word]) }
            )
        // A script sends an empty string for a filter that is not set.
        case .word where text.isEmpty: return .null
        case .flag:
            if let flag = QueryBoolean.parse(text) { return .bool(flag) }
            throw Problems.queries.notABoolean(name, shown)
        case .integer(let range):
            if let number = Int(text), range.contains(number) { return .of(number) }
            let isUnbounded = range == Int.min...Int.max
            let bounds = isUnbounded ? nil : range
            throw Problems.queries.notANumber(name, shown, bounds?.lowerBound, bounds?.upperBound)
        case .instant where Instant(rfc3339: text) == nil:
            throw Problems.queries.notATimestamp(name, shown)
        default: return .string(text)
        }
    }
}
