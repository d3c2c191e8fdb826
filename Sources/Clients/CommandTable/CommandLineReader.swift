// Parses one command line against the command table.

internal import Vocabulary

/// The state of reading one command line from left to right.
struct CommandLineReader {
    /// Why parsing ended early: `--help` or `--version`, or an error.
    private enum Stop: Error {
        case request(Request)
        case invalid(UsageError.Problem)
        case usage(UsageError)
    }

    private let table: CommandTable
    private var path: [String] = []
    private var command: Command?
    private var rest: ArraySlice<String> = []
    private var positionals: [String] = []
    private var options: [String: [String]] = [:]

    init(table: CommandTable) {
        self.table = table
        command = table.command(at: [])
    }

    mutating func read(_ line: [String]) throws(UsageError) -> Request {
        rest = line[...]
        // If the program has subcommands too, a leading word names one instead of the root command.
        if table.isGroup([]), line.first?.hasPrefix("-") == false { command = nil }
        do throws(Stop) {
            try parseAll()
        } catch {
            switch error {
            case .request(let request): return request
            case .invalid(let problem): throw usageError(problem)
            case .usage(let error): throw error
            }
        }
        guard let command else {
            throw usageError(.commandMissing(table.subcommands(after: path).map(\.word)))
        }
        let arguments = try assignArguments(of: command)
        return .run(Invocation(path: path, arguments: arguments, options: options))
    }

    private mutating func parseAll() throws(Stop) {
        var mayBeOption = true
        while let word = rest.popFirst() {
            if mayBeOption, word == "--" {
                mayBeOption = false
            } else if mayBeOption, word.hasPrefix("--") {
                try parseLongOption(word.dropFirst(2))
            } else if mayBeOption, word.hasPrefix("-"), word != "-" {
                try parseShortOptions(word.dropFirst())
            } else {
                try parsePositional(word)
            }
        }
    }

    private mutating func parsePositional(_ word: String) throws(Stop) {
        guard command == nil else {
            positionals.append(word)
            return
        }
        let next = path + [word]
        if let found = table.command(at: next) {
            command = found
        } else if !table.isGroup(next) {
            try stopIfSuggestionExists(word)
            let known = table.subcommands(after: path).map(\.word)
            let nearest = table.suggestion(for: word, after: path)
            throw .invalid(.unknownCommand(word, known: known, nearest: nearest))
        }
        path = next
    }

    private mutating func parseLongOption(_ text: Substring) throws(Stop) {
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let name = String(parts[0])
        guard let option = knownOptions.first(where: { $0.name == name }) else {
            try stopIfBuiltIn("--\(name)")
            try stopIfSuggestionExists("--\(name)")
            let nearest =
                table.canonicalName(of: name, among: knownOptions.map(\.name))
                ?? name.nearest(among: knownOptions.map(\.name) + ["help", "version"])
            throw .invalid(.unknownOption("--\(name)", nearest: nearest.map { "--\($0)" }))
        }
        if parts.count == 2 {
            guard option.takesValue else {
                throw .invalid(.valueUnexpected(option: name, value: String(parts[1])))
            }
            try set(option, to: String(parts[1]))
        } else {
            try set(option, to: option.takesValue ? value(of: option) : "")
        }
    }

    private mutating func parseShortOptions(_ text: Substring) throws(Stop) {
        var letters = text
        while let letter = letters.popFirst() {
            guard let option = knownOptions.first(where: { $0.short == letter }) else {
                try stopIfBuiltIn("-\(letter)")
                throw .invalid(.unknownOption("-\(letter)", nearest: nil))
            }
            guard option.takesValue else {
                try set(option, to: "")
                continue
            }
            try set(option, to: letters.isEmpty ? value(of: option) : String(letters))
            return
        }
    }

    private func stopIfBuiltIn(_ option: String) throws(Stop) {
        switch option {
        case "--help", "-h": throw .request(.help(for: path))
        case "--version", "-V": throw .request(.version)
        default: return
        }
    }

    /// Throws a usage error if the table suggests a command line in place of the unknown `word`.
    private func stopIfSuggestionExists(_ word: String) throws(Stop) {
        guard let line = table.suggestedLines[(path + [word]).joined(separator: " ")] else {
            return
        }
        let missing = command == nil ? "command \(word.quoted)" : "option \(word)"
        let problem = UsageError.Problem.other("there is no \(missing). Use: \(line)")
        throw .usage(UsageError(command: table.name(of: path), problem: problem))
    }

    private var knownOptions: [Option] { (command?.options ?? []) + table.globalOptions }

    private mutating func value(of option: Option) throws(Stop) -> String {
        guard let value = rest.popFirst() else {
            throw .invalid(.valueMissing(option: option.name, value: option.valueName))
        }
        return value
    }

    private mutating func set(_ option: Option, to value: String) throws(Stop) {
        // A global option may be repeated, so that it can override one that an alias sets.
        if option.takesValue, option.count == .once, options[option.name] != nil,
            !table.globalOptions.contains(where: { $0.name == option.name })
        {
            throw .invalid(.givenTwice(option: option.name))
        }
        for value in option.values(in: value) {
            if let expected = option.expectation(unmetBy: value) {
                throw .invalid(.badValue(of: "--\(option.name)", value: value, expected: expected))
            }
            options[option.name, default: []].append(value)
        }
    }

    private func assignArguments(of command: Command) throws(UsageError) -> [String: [String]] {
        var left = positionals[...]
        var found: [String: [String]] = [:]
        for argument in command.arguments {
            let taken = argument.takesRest ? left : left.prefix(1)
            guard !taken.isEmpty || !argument.isRequired else {
                throw usageError(.argumentMissing(argument.name, argument.summary))
            }
            if case .choices(let choices) = argument.source,
                let wrong = taken.first(where: { !choices.contains($0) })
            {
                let expected = "one of \(choices.joined(separator: ", "))"
                throw usageError(.badValue(of: argument.name, value: wrong, expected: expected))
            }
            found[argument.name] = Array(taken)
            left = left.dropFirst(taken.count)
        }
        guard let extra = left.first else { return found }
        guard let line = table.suggestedLines[path.joined(separator: " ")] else {
            throw usageError(.argumentUnexpected(extra))
        }
        throw usageError(.other("unexpected argument \(extra.quoted). Use: \(line)"))
    }

    private func usageError(_ problem: UsageError.Problem) -> UsageError {
        UsageError(
            command: table.name(of: path),
            problem: problem,
            example: command?.examples.first?.line
        )
    }
}

extension Option {
    /// Returns a description of the expected value, or `nil` if `value` is valid.
    func expectation(unmetBy value: String) -> String? {
        switch kind {
        case .flag: return nil
        case .duration:
            return DurationText.parseArgument(value) == nil
                ? "a duration such as 90s, 15m or 1h30m" : nil
        case .number(let range):
            if let number = Int(value), range.contains(number) { return nil }
            if range.upperBound == .max {
                return range.lowerBound == .min
                    ? "a whole number" : "a whole number of at least \(range.lowerBound)"
            }
            return "a whole number from \(range.lowerBound) to \(range.upperBound)"
        case .text:
            guard case .choices(let choices) = source, !choices.contains(value) else { return nil }
            return "one of \(choices.joined(separator: ", "))"
        }
    }
}
