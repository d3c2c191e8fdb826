// Generates a program's Markdown reference page from the command table.

package import CommandTable
internal import Vocabulary

extension CommandTable {
    /// Every listed command in Markdown, with its arguments, options and examples.
    ///
    /// `introduction` precedes the commands. `notes` returns each command's closing paragraphs.
    package func referencePage(
        introduction: [String],
        notes: (Command) -> [String] = { _ in [] }
    ) -> String {
        let listed = commands.filter { $0.visibility == .listed }
        let index = listed.map { command in
            let name = name(of: command.path)
            // The root command's heading repeats the page's title, so its anchor ends in `-1`.
            let anchor = name.replacing(" ", with: "-") + (command.path.isEmpty ? "-1" : "")
            return ["[`\(name)`](#\(anchor))", command.summary.markdown]
        }
        var parts = ["# \(program)", summary.markdown + "."] + introduction
        parts += ["## Global options", Self.table(of: globalRows)]
        parts += ["## Commands", MarkdownTable.text(["command", "what it does"], index)]
        for command in listed { parts += section(of: command) + notes(command) }
        return parts.joined(separator: "\n\n") + "\n"
    }

    /// The commands of a daemon in Markdown.
    package var daemonReferencePage: String {
        referencePage(introduction: [
            "This page is generated from the program's command definitions. The daemon's options "
                + "can also be set in its [settings file](settings.md).",
            "Every command exits with 0 on success, 1 on failure, and 2 if its command line is "
                + "invalid. To check a host, use `rota doctor --local`, which exits with 1 if a "
                + "check fails.",
        ])
    }

    /// Returns a Markdown table of `options` in settings file syntax.
    package static func settingsTable(of options: [Option]) -> String {
        MarkdownTable.text(
            ["setting", "what it is"],
            options.map { ["`\($0.name) = \($0.valueName)`", fullSummary(of: $0).markdown] }
        )
    }

    private func section(of command: Command) -> [String] {
        var parts = ["### \(name(of: command.path))", command.summary.markdown + "."]
        parts.append("    " + usage(of: command))
        parts += command.details.split(separator: "\n").map { String($0).markdown }
        let rows =
            command.arguments.map { (left: $0.name, right: $0.summary) }
            + command.options.map { (left: $0.usage, right: Self.fullSummary(of: $0)) }
        if !rows.isEmpty { parts.append(Self.table(of: rows)) }
        let examples = command.examples.map { example in
            (example.purpose.isEmpty ? "" : "    # \(example.purpose)\n") + "    \(example.line)"
        }
        return parts + (examples.isEmpty ? [] : [examples.joined(separator: "\n")])
    }

    private static func table(of rows: [(left: String, right: String)]) -> String {
        MarkdownTable.text(
            ["name", "what it is"],
            rows.map { ["`\($0.left.trimmed)`", $0.right.markdown] }
        )
    }

    /// Returns an option's help text, plus the constraints that help omits for lack of space.
    private static func fullSummary(of option: Option) -> String {
        var parts = [summary(of: option)]
        if case .number(let range) = option.kind, range.upperBound != .max {
            parts.append("from \(range.lowerBound) to \(range.upperBound)")
        }
        if let company = option.requiredOptionsText { parts.append("only with \(company)") }
        if !option.excluded.isEmpty {
            parts.append("not with --" + option.excluded.joined(separator: ", --"))
        }
        return parts.joined(separator: "; ")
    }
}

/// Tables in Markdown.
package enum MarkdownTable {
    /// Returns a table whose cells are already Markdown, escaping any `|` in them.
    package static func text(_ headings: [String], _ rows: [[String]]) -> String {
        let line = { (cells: [String]) in
            "| " + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: " | ") + " |"
        }
        let rule = "|" + String(repeating: "---|", count: headings.count)
        return ([line(headings), rule] + rows.map(line)).joined(separator: "\n")
    }
}

extension String {
    /// The string, escaped so that Markdown renders it verbatim.
    fileprivate var markdown: String {
        map { "\\`*_<[".contains($0) ? "\\\($0)" : String($0) }.joined()
    }
}
