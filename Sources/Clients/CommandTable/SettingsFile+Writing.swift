// Generates and edits settings files.

internal import Vocabulary

extension SettingsFile {
    /// Returns a settings file that lists all `options`, each described and commented out.
    package static func blank(of program: String, options: [Option]) -> String {
        let head = """
            # The settings of \(program). Each has the name of its flag, and a flag wins over it.
            # Defaults are shown in parentheses. After a change:
            #   systemctl restart \(program); rota doctor --local

            """
        return head
            + options.map { option in
                let more = option.count == .repeated ? "; may be repeated" : ""
                return "\n# \(option.summary)\(more)\n#\(option.name) = \(option.valueName)\n"
            }.joined()
    }

    /// Returns `text` with `name` set to `value` and all other lines unchanged.
    ///
    /// Replaces the line that sets `name` or, failing that, its commented-out example.
    package static func setting(_ name: String, to value: String, in text: String) -> String {
        var lines = TextFileDecoder.lines(in: text)
        if lines.last == "" { lines.removeLast() }
        let line: Substring = value.contains("#") ? "\(name) = \"\(value)\"" : "\(name) = \(value)"
        let matches = [name, "#" + name].lazy.compactMap { [lines] name in
            lines.firstIndex { split($0)?.name == name }
        }
        if let index = matches.first { lines[index] = line } else { lines.append(line) }
        return lines.joined(separator: "\n") + "\n"
    }
}
