// Shell completion: computes the candidates and generates the shell scripts.

package struct CompletionWord: Equatable, Sendable {
    package let word: String
    package let summary: String

    package init(_ word: String, _ summary: String = "") {
        self.word = word
        self.summary = summary
    }
}

/// The candidates for the word being completed.
package enum Completion: Equatable, Sendable {
    case words([CompletionWord])
    case files

    /// The output for the scripts: one tab-separated word and summary per line, or `:files`.
    package var lines: [String] {
        switch self {
        case .files: [":files"]
        case .words(let candidates):
            candidates.map { $0.summary.isEmpty ? $0.word : "\($0.word)\t\($0.summary)" }
        }
    }
}

package enum Shell: String, CaseIterable, Sendable {
    case bash, zsh, fish
}

extension CommandTable {
    /// Returns the completions for the last of `words`, which may be partly typed.
    ///
    /// `lookUp` returns the object names of a kind, for ``ValueSource/names(of:)``.
    package func complete(
        _ words: [String],
        names lookUp: (String) -> [CompletionWord] = { _ in [] }
    ) -> Completion {
        var state = CompletionState(table: self)
        for word in words.dropLast() { state.consume(word) }
        return state.finish(words.last ?? "", names: lookUp)
    }

    /// Returns a completion script for `shell` that calls the hidden command `__complete`.
    package func completionScript(_ shell: Shell) -> String {
        let function = "_" + program.map { $0 == "-" ? "_" : $0 }
        return switch shell {
        case .bash:
            """
            # bash completion for \(program); it asks \(program) itself.
            \(function)() {
                local line
                COMPREPLY=()
                while IFS= read -r line; do
                    if [[ $line == :files ]]; then
                        compopt -o default
                    else
                        COMPREPLY+=("${line%%$'\\t'*}")
                    fi
                done < <(\(program) __complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
                if [[ ${COMPREPLY[0]-} == *= ]]; then compopt -o nospace; fi
            }
            complete -F \(function) \(program)

            """
        case .zsh:
            """
            #compdef \(program)
            # zsh completion for \(program); it asks \(program) itself.
            \(function)() {
                local -a lines found suffix
                lines=("${(@f)$(\(program) __complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
                if [[ $lines[1] == :files ]]; then
                    _files
                    return
                fi
                for line in $lines; do
                    found+=("${${line%%$'\\t'*}//:/\\\\:}:${line#*$'\\t'}")
                done
                if [[ $lines[1] == *=$'\\t'* ]]; then suffix=(-S ''); fi
                _describe '\(program)' found $suffix
            }
            compdef \(function) \(program)

            """
        case .fish:
            """
            # fish completion for \(program); it asks \(program) itself.
            function \(function)
                set -l words (commandline -opc) (commandline -ct)
                set -l lines (\(program) __complete -- $words[2..] 2>/dev/null)
                if test "$lines[1]" = :files
                    __fish_complete_path (commandline -ct)
                else
                    printf '%s\\n' $lines
                end
            end
            complete -c \(program) -f -a '(\(function))'

            """
        }
    }
}

/// The parser state after the words before the cursor; invalid words are not reported.
private struct CompletionState {
    let table: CommandTable
    private var path: [String] = []
    private var command: Command?
    private var argumentCount = 0
    private var pendingOption: Option?
    private var mayBeOption = true

    init(table: CommandTable) {
        self.table = table
        command = table.command(at: [])
    }

    private var options: [Option] { (command?.options ?? []) + table.globalOptions }

    mutating func consume(_ word: String) {
        if pendingOption != nil {
            // Bash splits `--option=value` at the equals sign.
            if word != "=" { pendingOption = nil }
        } else if mayBeOption, word == "--" {
            mayBeOption = false
        } else if mayBeOption, word.hasPrefix("-"), word != "-" {
            pendingOption = option(leftOpenBy: word)
        } else if command != nil {
            argumentCount += 1
        } else {
            path.append(word)
            command = table.command(at: path)
        }
    }

    /// Returns the option in `word` that takes its value from the next word, if any.
    private func option(leftOpenBy word: String) -> Option? {
        if word.hasPrefix("--") {
            return options.first { "--\($0.name)" == word && $0.takesValue }
        }
        // In a group such as `-abc`, the letters after an option that takes a value are that value.
        for (index, letter) in word.enumerated().dropFirst() {
            guard let option = options.first(where: { $0.short == letter }) else { return nil }
            if option.takesValue { return index == word.count - 1 ? option : nil }
        }
        return nil
    }

    /// Returns the candidates for `typed`, the partial word at the cursor.
    func finish(_ typed: String, names lookUp: (String) -> [CompletionWord]) -> Completion {
        func matching(_ all: [CompletionWord], _ prefix: String, lead: String = "") -> Completion {
            let found = all.filter { $0.word.hasPrefix(prefix) }
            return .words(found.map { CompletionWord(lead + $0.word, $0.summary) })
        }
        func values(of source: ValueSource?, _ prefix: String, lead: String = "") -> Completion {
            switch source {
            case .anything, nil: .words([])
            case .files: .files
            case .choices(let all): matching(all.map { CompletionWord($0) }, prefix, lead: lead)
            case .names(let kind): matching(lookUp(kind), prefix, lead: lead)
            }
        }
        if let pendingOption { return values(of: pendingOption.source, typed == "=" ? "" : typed) }
        if mayBeOption, typed.hasPrefix("-") {
            guard let equals = typed.firstIndex(of: "=") else {
                let all = options.map { CompletionWord("--\($0.name)", $0.summary) }
                return matching(all + [CompletionWord("--help", "Show help")], typed)
            }
            let name = typed[..<equals]
            let source = options.first { "--\($0.name)" == name }?.source
            return values(of: source, String(typed[equals...].dropFirst()), lead: "\(name)=")
        }
        guard let arguments = command?.arguments else {
            return matching(table.subcommands(after: path).map(CompletionWord.init), typed)
        }
        let repeated = arguments.last?.takesRest == true ? arguments.last : nil
        return values(of: (arguments.dropFirst(argumentCount).first ?? repeated)?.source, typed)
    }
}
