// Which fields of a manifest hold text, so that `VERSION: 2.0` is not read as the number 2.

/// The fields of documents whose values are text even if they look like numbers or flags.
///
/// YAML and JSON know no such thing: to them `2.0`, `0x1F` and `False` are a number, a number and a
/// flag, of which only the value is left. Readers that are given this keep the letters instead.
package struct TextFields: Sendable {
    /// What a field is to its document.
    package enum Place: Sendable {
        /// Its value is what it looks like.
        case other
        /// Its value is text.
        case text
        /// A list or mapping whose values are text.
        case texts
        /// An application's own document: every value in it is what it looks like.
        case data
    }

    private let single: Set<String>
    private let several: Set<String>

    /// None: every value is what it looks like.
    package static let none = Self(single: [], several: [])

    /// Those of jobs and calendars.
    ///
    /// `umask` is missing on purpose: YAML's `027` and JSON's `27` would not be the same.
    package static let ofManifests = Self(
        single: [
            "name", "description", "owner", "schedule", "time_zone", "command", "directory",
            "input", "user", "url", "method", "body", "expect_body", "connection", "password",
            "token", "statement", "only", "default", "pattern", "pool", "title", "text", "code",
            "secret", "channel", "template_code", "app", "handler", "param", "uuid",
        ],
        several: [
            "labels", "environment", "headers", "secrets", "tags", "nodes", "argv", "parameters",
            "except", "choices", "fields", "people", "variables",
        ]
    )

    /// What the field called `name` is, in a mapping that is itself `parent`.
    package func place(of name: String, in parent: Place = .other) -> Place {
        // Most documents are read without any, and should not pay for hashing each name.
        if single.isEmpty, several.isEmpty { return .other }
        return switch parent {
        case .texts: .text
        case .data: .data
        case .other where name == "payload": .data
        case .text, .other: single.contains(name) ? .text : several.contains(name) ? .texts : .other
        }
    }

    /// What the elements of a list are that is itself `list`.
    package func place(ofElementsIn list: Place) -> Place {
        switch list {
        case .texts: .text
        case .data: .data
        case .text, .other: .other
        }
    }
}
