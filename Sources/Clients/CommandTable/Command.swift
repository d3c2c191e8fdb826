// Value types that describe a program's commands, arguments, options and examples.

internal import Vocabulary

package struct Command: Equatable, Sendable {
    /// The words that name it, such as `["job", "add"]`; empty for a program with one command.
    package let path: [String]
    /// One line, without a full stop.
    package let summary: String
    /// Paragraphs below the usage line, divided by newlines; may be empty.
    package let details: String
    package let arguments: [Argument]
    package let options: [Option]
    package private(set) var examples: [Example]
    package let visibility: Visibility

    package enum Visibility: Equatable, Sendable {
        case listed
        /// Parsed, but not offered by help and completion.
        case hidden
    }

    package init(
        _ path: String,
        _ summary: String,
        details: String = "",
        arguments: [Argument] = [],
        options: [Option] = [],
        examples: [Example] = [],
        visibility: Visibility = .listed
    ) {
        self.path = path.split(separator: " ").map(String.init)
        self.summary = summary
        self.details = details
        self.arguments = arguments
        self.options = options
        self.examples = examples
        self.visibility = visibility
    }

    /// Creates a listed command whose `examples` map each command line to its purpose.
    package init(
        _ path: String,
        _ summary: String,
        details: String = "",
        arguments: [Argument] = [],
        options: [Option] = [],
        examples: KeyValuePairs<String, String>
    ) {
        self.init(path, summary, details: details, arguments: arguments, options: options)
        self.examples = examples.map { Example($0, $1) }
    }

    /// Returns an error message if an option conflicts with another or lacks one it requires.
    package func optionConflict(in invocation: Invocation) -> String? {
        func isGiven(_ name: String) -> Bool { invocation.options[name] != nil }
        for option in options where isGiven(option.name) {
            if let other = option.excluded.first(where: isGiven) {
                return "--\(other) and --\(option.name) cannot be used together. Use one of them"
            }
            if let requiredOptionsText = option.requiredOptionsText,
                !option.requiredOptions.contains(where: isGiven)
            {
                return "--\(option.name) requires \(requiredOptionsText)"
            }
        }
        return nil
    }
}

/// A word that opens a group of commands, such as `job`.
package struct CommandGroup: Equatable, Sendable {
    package let path: [String]
    package let summary: String

    package init(_ path: String, _ summary: String) {
        self.path = path.split(separator: " ").map(String.init)
        self.summary = summary
    }
}

/// A command line shown in help; a test parses every one of them.
package struct Example: Equatable, Sendable {
    /// The command line as typed into a shell, starting with the program's name.
    package let line: String
    package let purpose: String

    package init(_ line: String, _ purpose: String = "") {
        self.line = line
        self.purpose = purpose
    }
}

/// Where the possible values of an option or argument come from.
package enum ValueSource: Equatable, Sendable {
    case anything
    /// One of these; anything else is refused.
    case choices([String])
    case files
    /// Object names of the given kind, such as `job`, looked up during completion.
    case names(of: String)
}

/// A positional argument of a command.
package struct Argument: Equatable, Sendable {
    package enum Count: Equatable, Sendable {
        case one
        case optional
        /// Any number, none included; only for the last argument.
        case any
        /// At least one; only for the last argument.
        case several
    }

    /// The name in capitals, as shown in the usage line.
    package let name: String
    package let summary: String
    package let count: Count
    package let source: ValueSource

    package init(
        _ name: String,
        _ summary: String,
        count: Count = .one,
        from source: ValueSource = .anything
    ) {
        self.name = name
        self.summary = summary
        self.count = count
        self.source = source
    }

    var isRequired: Bool { count == .one || count == .several }
    var takesRest: Bool { count == .any || count == .several }

    package var usage: String {
        switch count {
        case .one: name
        case .optional: "[\(name)]"
        case .any: "[\(name)...]"
        case .several: "\(name)..."
        }
    }
}

/// A `--long` option, with or without a value.
package struct Option: Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        case flag
        case text
        case number(ClosedRange<Int>)
        /// A duration in the syntax of ``DurationText``, such as `90s` or `1h30m`.
        case duration
    }

    package enum Count: Equatable, Sendable {
        /// Repeating the option is an error, because it would be ambiguous.
        ///
        /// Global options are exempt: the last value wins, so that it can override a shell alias.
        case once
        /// Every value is kept.
        ///
        /// An option with fixed choices also accepts a comma-separated list.
        case repeated
    }

    /// The long name, without the leading dashes.
    package let name: String
    package let short: Character?
    package private(set) var kind = Kind.text
    package private(set) var count = Count.once
    /// The value's placeholder in help, in capitals; empty for a flag.
    package let valueName: String
    package let summary: String
    package private(set) var source = ValueSource.anything
    /// If not empty, at least one of these options must be given with this one.
    private(set) var requiredOptions: [String] = []
    /// The options that cannot be combined with this one.
    package private(set) var excluded: [String] = []
    /// The section of help that lists it; `nil` for the first.
    package var heading: String?

    package static func flag(_ name: String, short: Character? = nil, _ summary: String) -> Self {
        Self(name: name, short: short, kind: .flag, valueName: "", summary: summary)
    }

    package static func text(
        _ name: String,
        short: Character? = nil,
        _ valueName: String,
        _ summary: String,
        from source: ValueSource = .anything
    ) -> Self {
        Self(name: name, short: short, valueName: valueName, summary: summary, source: source)
    }

    package static func repeated(
        _ name: String,
        short: Character? = nil,
        _ valueName: String,
        _ summary: String,
        from source: ValueSource = .anything
    ) -> Self {
        let option = text(name, short: short, valueName, summary, from: source)
        return modified(option) { $0.count = .repeated }
    }

    package static func number(
        _ name: String,
        short: Character? = nil,
        _ valueName: String,
        _ summary: String,
        in range: ClosedRange<Int> = 0...Int.max
    ) -> Self {
        modified(text(name, short: short, valueName, summary)) { $0.kind = .number(range) }
    }

    package static func duration(_ name: String, _ valueName: String, _ summary: String) -> Self {
        Self(name: name, short: nil, kind: .duration, valueName: valueName, summary: summary)
    }

    /// Returns a copy of the option that requires at least one of `others`.
    package func only(with others: String...) -> Self {
        modified(self) { $0.requiredOptions = others }
    }

    /// Returns a copy of the option that cannot be combined with any of `others`.
    package func excluding(_ others: String...) -> Self {
        modified(self) { $0.excluded += others }
    }

    /// The required options, formatted as `--a or --b`; `nil` if there are none.
    package var requiredOptionsText: String? {
        requiredOptions.isEmpty ? nil : requiredOptions.map { "--" + $0 }.joined(separator: " or ")
    }

    var takesValue: Bool { kind != .flag }

    /// Splits `text` at commas if the option is repeated and has fixed choices.
    func values(in text: String) -> [String] {
        guard count == .repeated, case .choices = source else { return [text] }
        return text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }

    /// The help label, such as `-o, --output FORMAT`, padded if there is no short form.
    package var usage: String {
        let start = short.map { "-\($0), " } ?? "    "
        return start + "--\(name)" + (takesValue ? " \(valueName)" : "")
    }
}
