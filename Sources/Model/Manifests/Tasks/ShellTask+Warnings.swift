// Warnings about shell commands that may not behave as their author expects.

package import Vocabulary

extension JobSpec {
    private static let variableNoteLimit = 10

    /// The notes on those fields of the task that differ from `former`.
    ///
    /// What they point out is often intended, so they are given once, when the field is saved.
    package func notes(replacing former: JobSpec?) -> [Reason] {
        let (new, old) = (task.shellTask, former?.task.shellTask)
        let isSameCommand = new?.form == old?.form && new?.shell == old?.shell
        let known = former?.task.program?.environment ?? [:]
        let variables = (task.program?.environment ?? [:]).filter { known[$0] != $1 }
        let variableNotes = variables.sorted { $0.key < $1.key }.compactMap(ShellTask.note)
        return (isSameCommand ? [] : shellWarnings) + variableNotes.prefix(Self.variableNoteLimit)
    }

    /// Warnings that the shell may hide a failure; that is often intended, so only saves show them.
    package var shellWarnings: [Reason] {
        guard let started = task.shellTask?.effective else { return [] }
        // No warning is needed for a shell's `#!` line in `command`: the runner splits its words.
        let isSplit = task.shellTask?.script == nil && started.isRunByShell
        return (isSplit ? [] : started.shebangWarnings) + started.hiddenFailureWarnings
    }

    /// The shell that runs the job's command, if its `#!` line names a different program.
    var shellOverridingShebang: String? {
        var started = task.shellTask?.effective
        // A container's `SHELL -c COMMAND` is checked like a shell task.
        if let container = task.containerTask, container.commandLine.count == 3,
            container.commandLine[1] == "-c"
        {
            started = ShellTask(command: container.commandLine[2])
            started?.shell = container.commandLine[0]
        }
        return started?.namesOtherProgram == true ? started?.shell : nil
    }
}

extension ShellTask {
    /// The first part of a variable's `value` that a shell would expand, such as `$HOME`.
    package static func unexpandedText(in value: String) -> String? {
        guard value.contains("$") || value.hasPrefix("~/") else { return nil }
        // Matches `${name}`, `$(`, `$NAME` or a leading `~`, but no `$name`, which hashes contain.
        return value.firstMatch(of: /\$(?:\{\w+\}|\(|[A-Z_][A-Z0-9_]*(?![a-z]))|^~/).map {
            String($0.0)
        }
    }

    /// A note if the `value` of a variable is written as if a shell were to read it.
    fileprivate static func note(onVariable name: String, _ value: String) -> Reason? {
        if let text = unexpandedText(in: value) {
            return Reasons.warnings.variableNotExpanded(name, text.forDisplay)
        }
        guard value.count > 1, let quote = value.first, "'\"".contains(quote), value.last == quote
        else { return nil }
        return Reasons.warnings.variableKeepsQuotes(name)
    }

    private static let shells: Set<Substring> = ["sh", "bash", "dash", "ash", "ksh", "zsh"]

    /// Whether the command has a `#!` line for a program other than the task's shell.
    fileprivate var namesOtherProgram: Bool {
        func name(_ path: String?) -> Substring? { path?.split(separator: "/").last }
        return inlineScript.map { name($0.interpreter.last) != name(shell) } == true
    }

    /// Whether the command or script is run by a shell of the Bourne family.
    package var isRunByShell: Bool { interpreterTokens.contains(where: Self.shells.contains) }

    private var interpreterTokens: [Substring] {
        (script?.interpreter ?? [shell]).flatMap { $0.split { " /".contains($0) } }
    }

    /// A warning if the script's `#!` line has several arguments, which the kernel passes as one.
    ///
    /// Perl and `env -S` split that argument themselves, but shells and plain `env` do not.
    fileprivate var shebangWarnings: [Reason] {
        guard script != nil, isRunByShell || executable.hasSuffix("/env"),
            let argument = arguments.first,
            argument.contains(where: \.isWhitespace), !argument.hasPrefix("-S")
        else { return [] }
        return [Reasons.warnings.shebangOneArgument(argument.forDisplay)]
    }

    /// Warnings about failures that the exit code would not show, and about `[[` without bash.
    ///
    /// A failure is hidden by a later command without `set -e`, or by a pipe without `pipefail`.
    fileprivate var hiddenFailureWarnings: [Reason] {
        guard let text = command ?? script?.text, isRunByShell else { return [] }
        // Code after a here-document or `case` is ignored, since checking it needs a full parser.
        var code = Self.code(in: text)
        for word in ["<<", "case "] {
            if let found = code.firstRange(of: word) { code.removeSubrange(found.upperBound...) }
        }
        let lines = code.split(separator: "\n").map(\.trimmed).filter { !$0.isEmpty }
        let options =
            interpreterTokens
            + lines.filter { $0.hasPrefix("set ") }.flatMap { $0.split { " ;".contains($0) } }
        let stopsAtErrors = options.contains {
            $0 == "errexit" || ($0.hasPrefix("-") && $0.contains("e"))
        }
        var warnings: [Reason] = []
        let commandCount = lines.count { !$0.hasSuffix("&&") && !$0.hasSuffix("|") }
        if !stopsAtErrors, commandCount > 1 {
            warnings.append(Reasons.warnings.linesHideFailure())
        } else if !stopsAtErrors, lines.contains(where: { Self.isSequence(String($0)) }) {
            warnings.append(Reasons.warnings.semicolonHidesFailure())
        }
        if let space = code.unicodeScalars.first(where: \.isLookalikeSpace) {
            warnings.append(Reasons.warnings.lookalikeSpace(String(space).escapingInvisibles))
        }
        if executable == Self.defaultShell, code.contains("[[ ") {
            warnings.append(Reasons.warnings.bracketsNeedBash())
        }
        if !options.contains("pipefail"), code.replacing("||", with: "").contains("|") {
            warnings.append(Reasons.warnings.pipeHidesFailure())
        }
        return warnings
    }

    /// Whether `line` is like `a; b`; loops, conditions and groups need their semicolons.
    private static func isSequence(_ line: String) -> Bool {
        let starts = line.split(separator: ";").compactMap { $0.split(separator: " ").first }
        return starts.count > 1 && !starts.contains { ["do", "then", "{", "}"].contains($0) }
    }

    /// `text` without its comments, quoted parts and escaped characters.
    private static func code(in text: String) -> String {
        var code = ""
        var openQuote: Character?
        var rest = text[...]
        while let character = rest.popFirst() {
            if character == "\\", openQuote != "'" {
                rest = rest.dropFirst()
            } else if openQuote != nil {
                if character == openQuote { openQuote = nil }
            } else if character == "#", code.last?.isWhitespace ?? true {
                rest = rest.drop { $0 != "\n" }
            } else {
                if "'\"".contains(character) { openQuote = character }
                code.append(character)
            }
        }
        return code
    }
}
