// `{{json.NAME}}`: a value that is escaped so that it cannot end the JSON string around it.

extension TaskTemplate {
    package static let jsonPrefix = "json."

    package struct JSONPlaceholder: Equatable, Sendable {
        /// The variable's name, without the `json.` prefix.
        package let name: String
        /// Whether the placeholder has the `json.` prefix, so that its value is escaped.
        package let isEscaped: Bool
        package let isInString: Bool
    }

    /// Whether the template uses `{{json.NAME}}`, which release 0.2.0 cannot fill.
    package var hasJSONNames: Bool { pieces.contains { $0 != $0.bare } }

    /// The placeholders other than secrets, each with whether it is inside a string if the template
    /// is read as JSON.
    package var jsonPlaceholders: [JSONPlaceholder] {
        var placeholders: [JSONPlaceholder] = []
        var isInString = false
        var followsBackslash = false
        for piece in pieces {
            switch piece.bare {
            case .text(let text):
                for byte in text.utf8 {
                    if byte == UInt8(ascii: "\""), !followsBackslash { isInString.toggle() }
                    followsBackslash = byte == UInt8(ascii: "\\") && !followsBackslash
                }
            case .name(let name):
                let isEscaped = piece != piece.bare
                placeholders.append(.init(name: name, isEscaped: isEscaped, isInString: isInString))
            case .secret: break
            }
        }
        return placeholders
    }

    /// `value` as it is written between the quotes of a JSON string.
    ///
    /// - SeeAlso: RFC 8259, section 7.
    package static func escapedForJSON(_ value: String) -> String {
        value.replacingScalars { scalar in
            switch scalar {
            case "\"": #"\""#
            case "\\": #"\\"#
            case "\n": #"\n"#
            case "\r": #"\r"#
            case "\t": #"\t"#
            case ..<" ": #"\u"# + scalar.value.padded(to: 4, radix: 16).lowercased()
            default: nil
            }
        }
    }

    /// Whether `name` is `json.` followed by a variable that is available to every task.
    static func isJSONName(_ name: String) -> Bool {
        let inner = bare(name)
        let isSecret = inner.hasPrefix(secretPrefix) && inner != secretPrefix
        return inner != name
            && (RunVariable(rawValue: inner) != nil || InputName.matches(inner) || isSecret)
    }

    /// `name` without a `json.` in front.
    static func bare(_ name: String) -> String {
        name.hasPrefix(jsonPrefix) ? String(name.dropFirst(jsonPrefix.count)) : name
    }

    /// Returns the value to substitute for `name`, escaped if it has the `json.` prefix.
    static func value(of name: String, in values: [String: String]) -> String? {
        name.hasPrefix(jsonPrefix) ? values[bare(name)].map(escapedForJSON) : values[name]
    }
}

extension TaskTemplate.Piece {
    /// This piece without its `json.` prefix.
    var bare: Self {
        guard case .name(let written) = self, written.hasPrefix(TaskTemplate.jsonPrefix) else {
            return self
        }
        let name = TaskTemplate.bare(written)
        let prefix = TaskTemplate.secretPrefix
        return name.hasPrefix(prefix) ? .secret(String(name.dropFirst(prefix.count))) : .name(name)
    }
}
