// One table from which a program's parser, help and completion are made.

internal import Vocabulary

/// All commands and options of one program.
///
/// A ``Command`` with an empty path is the default: it runs unless the first word names another.
package struct CommandTable: Equatable, Sendable {
    package let program: String
    package let version: String
    package let summary: String
    package let groups: [CommandGroup]
    package let commands: [Command]
    /// Options that every command accepts, before or after the command's name.
    package let globalOptions: [Option]
    /// Maps a command word or option to its names in other programs; used only for suggestions.
    let synonyms: [String: [String]]
    /// Maps a nonexistent command or option, such as `job add --notify`, to a line to suggest.
    ///
    /// If the key is an existing command, the line is suggested when it gets an extra argument.
    let suggestedLines: [String: String]

    /// The commands with which the program's help begins, such as `job add`.
    package let commonCommands: [String]
    /// The sections of the program's help, with the first words of their commands.
    package let sections: [Section]

    package struct Section: Equatable, Sendable {
        let heading: String
        package let words: [String]

        /// Creates a section; `words` are the first words of its commands, divided by spaces.
        package init(_ heading: String, _ words: String) {
            self.heading = heading
            self.words = words.split(separator: " ").map(String.init)
        }
    }

    /// - Precondition: Command paths are unique, and no nonempty path is a prefix of another.
    package init(
        program: String,
        version: String,
        summary: String,
        groups: [CommandGroup] = [],
        commands: [Command],
        globalOptions: [Option] = [],
        synonyms: [String: [String]] = [:],
        suggestedLines: [String: String] = [:],
        commonCommands: [String] = [],
        sections: [Section] = []
    ) {
        (self.commonCommands, self.sections) = (commonCommands, sections)
        self.program = program
        self.version = version
        self.summary = summary
        self.groups = groups
        self.commands = commands
        self.globalOptions = globalOptions
        self.synonyms = synonyms
        self.suggestedLines = suggestedLines
        let paths = Set(commands.map(\.path))
        precondition(paths.count == commands.count, "two commands have the same path")
        for path in paths {
            for length in path.indices.dropFirst() {
                let beginning = Array(path[..<length])
                precondition(
                    !paths.contains(beginning),
                    "commands \(beginning) and \(path) cannot be told apart"
                )
            }
        }
    }

    /// Parses a command line by the GNU conventions.
    ///
    /// Accepts `--long value`, `--long=value`, `-s value`, `-svalue`, combined flags as in `-fv`,
    /// `--` to end the options, and `-` as an ordinary word. Options and arguments may be mixed.
    /// Everything after `-h` or `-V` is ignored.
    ///
    /// - Parameter words: The command line without the program's own name.
    /// - Returns: A command to run, or a request for help or the version.
    /// - Throws: ``UsageError`` for the first invalid word.
    package func parse(_ words: [String]) throws(UsageError) -> Request {
        var reader = CommandLineReader(table: self)
        return try reader.read(words)
    }

    package func command(at path: [String]) -> Command? {
        commands.first { $0.path == path }
    }

    /// The words that may follow `path`, hidden commands left out, in the table's order.
    package func subcommands(after path: [String]) -> [(word: String, summary: String)] {
        let below = commands.filter { $0.visibility == .listed && $0.path.starts(with: path) }
        let words = below.compactMap { $0.path.dropFirst(path.count).first }
        return words.withoutDuplicates.map { ($0, summary(of: path + [$0])) }
    }

    /// The first of `known` for which `word` is a synonym.
    func canonicalName(of word: String, among known: [String]) -> String? {
        known.first { synonyms[$0]?.contains(word) == true }
    }

    /// Suggests a command for an unknown `word` after `path`, trying synonyms, the same verb under
    /// another noun, and similar spellings.
    func suggestion(for word: String, after path: [String]) -> String? {
        let known = subcommands(after: path).map(\.word)
        if let meant = canonicalName(of: word, among: known) { return meant }
        let paths = commands.filter { $0.visibility == .listed }.map { Array($0.path.prefix(2)) }
        if let withVerb = paths.first(where: { $0.last == word }) { return name(of: withVerb) }
        let withSynonym = paths.first { canonicalName(of: word, among: $0.suffix(1)) != nil }
        if let withSynonym { return name(of: withSynonym) }
        if let similar = word.nearest(among: known) { return similar }
        // In `rota run JOB`, the noun `run` is meant as the verb of another noun.
        let asVerb = paths.first { $0.count == 2 && path == [$0[1]] }
        return asVerb.map { name(of: $0 + [word.escapingInvisibles]) }
    }

    /// Whether `path` has subcommands.
    func isGroup(_ path: [String]) -> Bool {
        commands.contains { $0.path.count > path.count && $0.path.starts(with: path) }
    }

    package func summary(of path: [String]) -> String {
        command(at: path)?.summary ?? groups.first { $0.path == path }?.summary ?? ""
    }

    /// Returns the full name of a command, such as `rota job add`.
    package func name(of path: [String]) -> String {
        ([program] + path).joined(separator: " ")
    }
}

package enum Request: Equatable, Sendable {
    case run(Invocation)
    /// Help for the command or group with this path.
    case help(for: [String])
    case version
}

/// One command with the values it was given.
package struct Invocation: Equatable, Sendable {
    package let path: [String]
    /// The values of each argument in the order given, keyed by argument name.
    let arguments: [String: [String]]
    /// The values of each option, keyed by option name; a flag has one empty value.
    let options: [String: [String]]
    var reads = OptionReads()

    /// The names of the options that were given but have not been read yet.
    package var unreadOptions: [String] { options.keys.filter { !reads.contains($0) }.sorted() }

    package func flag(_ name: String) -> Bool { !texts(name).isEmpty }
    package func text(_ name: String) -> String? { texts(name).last }
    /// All values of a repeated option, in the order given.
    package func texts(_ name: String) -> [String] {
        reads.insert(name)  // This removes the option from `unreadOptions`.
        return options[name] ?? []
    }
    package func number(_ name: String) -> Int? { text(name).flatMap { Int($0) } }
    package func duration(_ name: String) -> Duration? {
        text(name).flatMap { DurationText.parseArgument($0) }
    }

    /// The argument called `name`, or `nil` if it is optional and was left out.
    package func argument(_ name: String) -> String? { arguments[name]?.first }
    package func arguments(_ name: String) -> [String] { arguments[name] ?? [] }
}
