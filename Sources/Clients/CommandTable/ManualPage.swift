// A program's manual page, laid out from the table.

internal import Vocabulary

extension CommandTable {
    /// The first word of a command line that asks for ``manualPage(section:topics:)``.
    package static let manualCommand = "__manual"

    /// The manual page of the whole program, in man(7) macros.
    ///
    /// It has no date, to keep builds reproducible. `topics` must be preformatted.
    package func manualPage(section: Int, topics: [(title: String, text: String)] = []) -> String {
        var lines = [
            ".TH \(program.uppercased()) \(section) \"\" \"Rota \(version)\" \"Rota Manual\"",
            // These turn off hyphenation and justification.
            ".nh", ".ad l",
            ".SH NAME", "\(program) \\- \(summary.roff)",
            ".SH SYNOPSIS", ".B \(program.roff)",
            command(at: []) == nil ? "COMMAND [OPTIONS]" : "[COMMAND] [OPTIONS]",
            ".SH COMMANDS",
        ]
        lines += commands.filter { $0.visibility == .listed }.flatMap(manualLines)
        lines += [".SH GLOBAL OPTIONS"] + globalRows.flatMap(Self.item)
        for (title, text) in topics {
            lines +=
                [".SH \(title.uppercased().roff)", ".nf"]
                + TextFileDecoder.lines(in: text).map(\.roff)
                + [".fi"]
        }
        lines += [
            ".SH SEE ALSO", "rota(1), rota-node(8), rota-master(8), /usr/share/doc/rota".roff,
        ]
        return lines.joined(separator: "\n") + "\n"
    }

    private func manualLines(of command: Command) -> [String] {
        var lines = [".SS \(usage(of: command).roff)", command.summary.roff + "."]
        lines += command.details.split(separator: "\n").map(\.roff)
        lines += command.arguments.flatMap { Self.item($0.name, $0.summary) }
        lines += command.options.flatMap { Self.item($0.usage, Self.summary(of: $0)) }
        return lines + command.examples.flatMap { Self.item("$ " + $0.line, $0.purpose) }
    }

    private static func item(_ tag: String, _ text: String) -> [String] {
        [".TP", "\\fB\(tag.trimmed.roff)\\fR", text.roff]
    }
}

extension StringProtocol {
    /// The line, escaped so that groff prints it verbatim and commands can be copied.
    ///
    /// - SeeAlso: groff_char(7).
    fileprivate var roff: String {
        let escaped = unicodeScalars.map { scalar in
            switch scalar {
            case "\\": return "\\e"
            case "-": return "\\-"
            case "'": return "\\(aq"
            case "~": return "\\(ti"
            default: return String(scalar)
            }
        }
        // `\&` has no width, and keeps groff from reading the line as a request or a break.
        return (isEmpty || first == "." ? "\\&" : "") + escaped.joined()
    }
}
