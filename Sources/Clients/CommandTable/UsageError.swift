internal import Vocabulary

/// The reason a command line is invalid, printed in at most three lines; programs exit with 2.
package struct UsageError: Error, Equatable, Sendable {
    package enum Problem: Equatable, Sendable {
        /// No command was given; carries the commands to choose from.
        case commandMissing([String])
        case unknownCommand(String, known: [String], nearest: String? = nil)
        case unknownOption(String, nearest: String?)
        /// An option lacks its value; `value` is the placeholder from the help, such as `FILE`.
        case valueMissing(option: String, value: String)
        case valueUnexpected(option: String, value: String)
        case badValue(of: String, value: String, expected: String)
        case givenTwice(option: String)
        /// A missing argument, with its name and summary.
        case argumentMissing(String, String)
        case argumentUnexpected(String)
        /// Any other error, such as two mutually exclusive options.
        case other(String)
    }

    /// The command's full name, as far as it was parsed, such as `rota job add`.
    package let command: String
    package let problem: Problem
    package let example: String?

    package init(command: String, problem: Problem, example: String? = nil) {
        self.command = command
        self.problem = problem
        self.example = example
    }
}

extension UsageError: CustomStringConvertible {
    /// The error message, an example if one is useful, and a pointer to the help.
    package var description: String {
        var lines = ["\(command): \(sentence)"]
        if showsExample, let example { lines.append("  Example: \(example)") }
        lines.append("  More help: \(command) --help")
        return lines.joined(separator: "\n")
    }

    private var sentence: String {
        switch problem {
        case .commandMissing(let choices):
            "a command is required. Use one of \(choices.joined(separator: ", "))"
        case .unknownCommand(let word, let known, let nearest):
            "there is no command \(word.quoted)"
                + (nearest.map(Self.didYouMean)
                    ?? ". Use one of \(known.joined(separator: ", "))")
        case .unknownOption(let option, let nearest):
            "there is no option \(option.escapingInvisibles)" + Self.didYouMean(nearest)
        case .valueMissing(let option, let value):
            "--\(option) needs a value: --\(option) \(value)"
        case .valueUnexpected(let option, let value):
            "--\(option) takes no value, but got \(value.quoted). Write just --\(option)"
        case .badValue(let name, let value, let expected):
            "\(name) cannot be \(value.quoted). Expected \(expected)"
        case .givenTwice(let option):
            "--\(option) is given twice. Give it once"
        case .argumentMissing(let name, let summary):
            "\(name) is missing: \(summary)"
        case .argumentUnexpected(let word):
            "unexpected argument \(word.quoted). Quote values that contain spaces"
        case .other(let sentence):
            sentence
        }
    }

    private var showsExample: Bool {
        switch problem {
        case .argumentMissing, .argumentUnexpected, .valueMissing, .other: true
        default: false
        }
    }

    private static func didYouMean(_ nearest: String?) -> String {
        nearest.map { ". Did you mean \"\($0)\"?" } ?? ""
    }
}
