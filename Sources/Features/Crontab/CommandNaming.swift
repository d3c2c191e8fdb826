// Names for jobs, made from their commands: `/opt/sync.sh -v` becomes `opt-sync`.

internal import Vocabulary

/// Derives job names from commands, never from line positions.
///
/// Deleting a crontab's first line must not give its job the second line's work.
enum CommandNaming {
    struct Line: Hashable, Sendable {
        let command: String
        let schedule: String
    }

    private static let nameLength = 127
    private static let tailLength = 40
    private static let digestLength = 6

    /// A valid, unique name for each line.
    ///
    /// A line is named after its program. Lines that share a program also get their arguments or,
    /// if those are not enough, a digest of their text.
    ///
    /// - Complexity: O(bytes of all lines).
    static func names(for lines: [Line], prefix: String) -> [String] {
        let commands = lines.map { ParsedCommand(of: $0.command) }
        let stems = commands.map { stem(of: $0.program, prefix: prefix) }
        let programs = counts(stems)
        var names = zip(stems, commands).map { stem, command in
            programs[stem] == 1 ? stem : joined(stem, sanitized(command.subject, orElse: ""))
        }
        // Try a digest of the command alone first, so that the name survives a schedule change.
        let texts: [(Line) -> String] = [{ $0.command }, { $0.command + "\n" + $0.schedule }]
        for text in texts {
            let taken = counts(names)
            for index in lines.indices where taken[names[index], default: 0] > 1 {
                names[index] = joined(stems[index], digest(of: text(lines[index])))
            }
        }
        // The remaining duplicates are identical lines, so they can be numbered in any order.
        var seen: [String: Int] = [:]
        var used: Set<String> = []
        return names.map { name in
            var unique = name
            while !used.insert(unique).inserted {
                seen[name, default: 1] += 1
                unique = joined(name, "\(seen[name, default: 1])")
            }
            return unique
        }
    }

    /// The base name for jobs that run `program`, before anything is appended to make it unique.
    static func stem(of program: String, prefix: String) -> String {
        sanitized(prefix + sanitized(program))
    }

    /// `name` with a digest of `line` appended to make it unique.
    static func name(_ name: String, distinguishedBy line: Line) -> String {
        joined(name, digest(of: line.command + "\n" + line.schedule))
    }

    private static func counts(_ names: [String]) -> [String: Int] {
        names.reduce(into: [:]) { $0[$1, default: 0] += 1 }
    }

    private static func joined(_ stem: String, _ tail: String) -> String {
        guard !tail.isEmpty else { return stem }
        let tail = "-" + tail.prefix(tailLength)
        return stem.prefix(nameLength - tail.count) + tail
    }

    private static func digest(of text: String) -> String {
        String(String(StableHash.of(text), radix: 16).suffix(digestLength))
    }

    /// Lowercases `text` and turns invalid characters into hyphens, never doubled or at either end.
    static func sanitized(_ text: String, orElse standard: String = "job") -> String {
        var name = ""
        for character in text.lowercased() {
            let isPlain = character.isASCII && (character.isLetter || character.isNumber)
            if isPlain || (!name.isEmpty && "./".contains(character)) {
                name.append(character)
            } else if !name.isEmpty, name.last != "-" {
                name.append("-")
            }
        }
        name = String(name.prefix(nameLength))
        while let last = name.last, "-./".contains(last) { name.removeLast() }
        return name.isEmpty ? standard : name
    }
}

/// The main program of a command line, and its distinguishing arguments.
struct ParsedCommand {
    private static let setupCommands: Set = [
        "cd", "test", "[", "[[", ":", "true", "sleep", "export", "set", "source", ".", "umask",
        "if",
        "echo", "ulimit",
    ]
    private static let wrappers: Set = [
        "nice", "ionice", "flock", "timeout", "sudo", "env", "exec", "nohup", "time", "chronic",
        "command", "setsid", "runuser", "su", "stdbuf", "cronitor", "systemd-cat", "then", "chrt",
    ]
    private static let interpreters: Set = [
        "sh", "bash", "dash", "zsh", "ksh", "python", "python2", "python3", "perl", "ruby", "node",
        "php", "java",
    ]
    private static let genericFolders: Set = [
        "bin", "sbin", "usr", "local", "etc", "home", "lib", ".",
    ]

    /// The maximum number of words examined, which bounds the recursion through wrappers.
    private static let wordLimit = 256
    /// The longest extension of a file name, with its dot.
    private static let extensionLength = 5

    /// The program's file name, prefixed with its directory if that is informative.
    let program: String
    /// The arguments that distinguish this use of the program; may be empty.
    let subject: String

    init(of command: String) {
        for segment in command.split(whereSeparator: { "&|;\n".contains($0) }) {
            let words = Self.words(segment)
            guard let program = Self.program(in: words[...]) else { continue }
            let index = words.firstIndex(of: program).map { $0 + 1 } ?? words.endIndex
            self.program = Self.shortened(program)
            subject = Self.subject(in: words[index...])
            return
        }
        program = Self.words(command[...]).first.map { Self.shortened($0) } ?? "job"
        subject = ""
    }

    private static func words(_ text: Substring) -> [String] {
        text.split(whereSeparator: \.isSpaceOrTab).prefix(wordLimit).map { word in
            word.filter { !"\"'()`{}$".contains($0) }
        }.filter { !$0.isEmpty }
    }

    /// The first non-option arguments, or the options if there is nothing else.
    private static func subject(in arguments: ArraySlice<String>) -> String {
        let words = arguments.prefix { !$0.contains(">") && !$0.contains("<") }
        let plain = words.filter { !$0.hasPrefix("-") }
        return (plain.isEmpty ? Array(words) : Array(plain)).prefix(3).map { word in
            shortened(String(word.drop { $0 == "-" }))
        }.joined(separator: "-")
    }

    /// The program behind any assignments, wrappers and interpreters; `nil` for a setup command.
    private static func program(in words: ArraySlice<String>) -> String? {
        guard let first = words.first else { return nil }
        let rest = words.dropFirst()
        let base = first.split(separator: "/").last.map(String.init) ?? first
        if setupCommands.contains(base) || first.hasPrefix(">") || first.hasPrefix("<") {
            return nil
        }
        if first.contains("="), !first.hasPrefix("/") { return program(in: rest) }
        if wrappers.contains(base) {
            return program(in: afterOptions(rest, of: base)) ?? base
        }
        guard interpreters.contains(base) else { return first }
        var left = rest
        while let word = left.popFirst() {
            if word == "-m", let module = left.first { return module }
            if word == "-c" || word == "-lc" { return program(in: left) ?? base }
            if word == "-jar", let archive = left.first { return archive }
            if !word.hasPrefix("-") { return word }
        }
        return base
    }

    /// Skips a wrapper's options and operands: a number, `flock`'s file or `su`'s user name.
    private static func afterOptions(
        _ words: ArraySlice<String>,
        of wrapper: String
    ) -> ArraySlice<String> {
        var rest = words
        var expectsLockFile = wrapper == "flock"
        let optionsWithValue: Set =
            switch wrapper {
            case "sudo", "su", "runuser": ["-u", "-g", "-s"]
            case "systemd-cat": ["-t", "-p"]
            case "timeout": ["-s", "-k"]
            case "flock": ["-w", "-E"]
            default: ["-n", "-c"]  // As in `nice -n 5` and `ionice -c 3`.
            }
        while let word = rest.first {
            if word.hasPrefix("-") {
                rest = rest.dropFirst()
                if word == "-c", wrapper == "su" || wrapper == "flock" { return rest }
                if optionsWithValue.contains(word) { rest = rest.dropFirst() }
            } else if expectsLockFile {
                expectsLockFile = false
                rest = rest.dropFirst()
            } else if word.first?.isNumber == true || (wrapper == "su" && !word.contains("/")) {
                rest = rest.dropFirst()
            } else {
                return rest
            }
        }
        return rest
    }

    /// The file name without its extension, prefixed with its directory if that is informative.
    private static func shortened(_ program: String) -> String {
        var parts = program.split(separator: "/").map(String.init)
        guard var file = parts.popLast() else { return "job" }
        if let dot = file.lastIndex(of: "."), dot != file.startIndex,
            file.distance(from: dot, to: file.endIndex) <= extensionLength
        {
            file = String(file[..<dot])
        }
        guard program.hasPrefix("/"), let folder = parts.last, !genericFolders.contains(folder)
        else {
            return file
        }
        return "\(folder)-\(file)"
    }
}
