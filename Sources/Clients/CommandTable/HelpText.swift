// Help, laid out from the table in 80 columns.

internal import Vocabulary

extension CommandTable {
    private static let width = 80
    /// A longer label stands on a line of its own.
    private static let labelWidthLimit = 28

    /// The help of the command or group with this path; of the whole program if there is none.
    ///
    /// Ends with a newline. Examples come first: they are what most readers look for.
    package func help(for path: [String]) -> String {
        if let command = command(at: path) { return help(of: command) }
        return isGroup(path) ? help(ofGroup: path) : help(for: [])
    }

    private func help(of command: Command) -> String {
        let title = command.path.isEmpty ? summary : command.summary
        var sections = ["\(name(of: command.path)): \(title)"]
        sections.append("Usage: \(usage(of: command))")
        let paragraphs = command.details.split(separator: "\n").map { paragraph in
            Self.wrapped(String(paragraph), width: Self.width).joined(separator: "\n")
        }
        let details = paragraphs.isEmpty ? [] : [paragraphs.joined(separator: "\n")]
        let arguments = command.arguments.map { (left: $0.name, right: $0.summary) }
        func rows(under heading: String?) -> [(left: String, right: String)] {
            command.options.filter { $0.heading == heading }.map {
                ($0.usage, Self.summary(of: $0))
            }
        }
        let options = rows(under: nil)
        let headings = command.options.compactMap(\.heading).withoutDuplicates
        guard headings.isEmpty else {
            // Options have headings if there are many, so the first screen shows only common ones.
            sections += Self.section("Examples:", command.examples.prefix(2))
            sections += Self.section("Arguments:", arguments)
            sections += Self.section("Common options:", options) + details
            sections += Self.section("More examples:", command.examples.dropFirst(2))
            sections += headings.flatMap { Self.section("\($0):", rows(under: $0)) }
            sections += Self.section("Global options:", globalRows)
            return sections.joined(separator: "\n\n") + "\n"
        }
        sections += details + Self.section("Examples:", command.examples[...])
        sections += Self.section("Arguments:", arguments)
        if command.path.isEmpty {
            sections += Self.section("Options:", options + globalRows)
            sections += Self.section(
                "Other commands:",
                subcommands(after: []).map { ($0.word, $0.summary) }
            )
        } else {
            sections += Self.section("Options:", options)
            sections += Self.section("Global options:", globalRows)
        }
        return sections.joined(separator: "\n\n") + "\n"
    }

    private func help(ofGroup path: [String]) -> String {
        let title = path.isEmpty ? summary : summary(of: path)
        var sections = ["\(name(of: path)): \(title)"]
        sections.append("Usage: \(name(of: path)) COMMAND [OPTIONS]")
        let rows = subcommands(after: path).map { entry -> (left: String, right: String) in
            let below = subcommands(after: path + [entry.word]).map(\.word)
            let list = below.isEmpty ? "" : ": \(below.joined(separator: ", "))"
            return (entry.word, entry.summary + list)
        }
        let common = commonCommands.map {
            ($0, summary(of: $0.split(separator: " ").map(String.init)))
        }
        if path.isEmpty { sections += Self.section("Common commands:", common) }
        // Subheadings, which have no right column, divide one section that scripts can search.
        let topics = path.isEmpty ? self.sections : []
        var rowsByTopic = topics.flatMap { topic in
            [(topic.heading.uppercased(), "")] + rows.filter { topic.words.contains($0.left) }
        }
        let others = rows.filter { row in !topics.contains { $0.words.contains(row.left) } }
        if !topics.isEmpty, !others.isEmpty { rowsByTopic.append(("OTHER", "")) }
        sections += Self.section("Commands:", rowsByTopic + others)
        if path.isEmpty { sections += Self.section("Global options:", globalRows) }
        sections.append("More help: \(name(of: path)) COMMAND --help")
        return sections.joined(separator: "\n\n") + "\n"
    }

    package func usage(of command: Command) -> String {
        var words = [name(of: command.path)] + command.arguments.map(\.usage)
        if !command.options.isEmpty || !globalOptions.isEmpty { words.append("[OPTIONS]") }
        return words.joined(separator: " ")
    }

    /// The label and summary of each global option, followed by `--help` and `--version`.
    package var globalRows: [(left: String, right: String)] {
        globalOptions.map { (left: $0.usage, right: Self.summary(of: $0)) } + [
            (left: "-h, --help", right: "Show this help"),
            (left: "-V, --version", right: "Show the version"),
        ]
    }

    package static func summary(of option: Option) -> String {
        var text = option.summary
        if case .choices(let choices) = option.source {
            text += " (\(choices.joined(separator: ", ")))"
        }
        if option.count == .repeated { text += "; may be repeated" }
        return text
    }

    private static func section(_ heading: String, _ examples: ArraySlice<Example>) -> [String] {
        let lines = examples.flatMap { ["  \($0.line)", "      \($0.purpose)"] }
        return lines.isEmpty ? [] : [([heading] + lines).joined(separator: "\n")]
    }

    /// A heading with two columns below it, or nothing for no rows.
    private static func section(
        _ heading: String,
        _ rows: [(left: String, right: String)]
    ) -> [String] {
        guard !rows.isEmpty else { return [] }
        let widest = rows.map { $0.right.isEmpty ? 0 : $0.left.count }.max() ?? 0
        let column = min(widest, labelWidthLimit) + 4  // Two spaces on each side of a label.
        var lines = [heading]
        for row in rows {
            var texts = wrapped(row.right, width: width - column)
            let left = "  " + row.left
            if left.count > column - 2 {
                lines.append(left)
            } else {
                let gap = String(repeating: " ", count: column - left.count)
                lines.append(left + gap + (texts.isEmpty ? "" : texts.removeFirst()))
            }
            lines += texts.map { String(repeating: " ", count: column) + $0 }
        }
        return [lines.map(\.withoutTrailingSpaces).joined(separator: "\n")]
    }

    /// `text` broken between words so that no line is longer than `width`, unless a word is.
    private static func wrapped(_ text: String, width: Int) -> [String] {
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, last.count + 1 + word.count <= width {
                lines[lines.count - 1] += " \(word)"
            } else {
                lines.append(String(word))
            }
        }
        return lines
    }
}

extension String {
    package var withoutTrailingSpaces: String {
        var text = self
        while text.last == " " { text.removeLast() }
        return text
    }
}
