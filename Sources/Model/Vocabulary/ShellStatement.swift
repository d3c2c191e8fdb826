// A script's statements and assignments, found without a full shell parser.

/// The text between two separators (`;`, `&`, `|` or a line end), even if they are quoted.
struct ShellStatement {
    /// The keywords that may precede a command.
    private static let keywords: Set<Substring> = [
        "(", "{", "do", "elif", "else", "if", "then", "until", "while",
    ]
    /// Commands whose arguments are assignments.
    private static let declarations: Set<Substring> = ["declare", "export", "local", "readonly"]

    let text: Substring
    /// Whether the statement follows `&` or `|`, and so may be skipped or run in a subshell.
    let isChained: Bool
    /// The words, split at spaces outside quotes and parentheses, without any comment.
    let words: [Substring]

    static func all(in script: String) -> [Self] {
        var statements: [Self] = []
        var heredocEnd: Substring?
        var continues = false  // Whether the previous line ended with `&&`, `|` or a backslash.
        for line in script.split(whereSeparator: \.isNewline) {
            if let end = heredocEnd {
                // A here-document expands variables, and sets none.
                statements.append(Self(text: line, isChained: continues, words: []))
                if line.trimmed == end { heredocEnd = nil }
                continue
            }
            let firstOfLine = statements.count
            for list in line.split(separator: ";") {
                for (index, text) in list.split(whereSeparator: "&|".contains).enumerated() {
                    let isChained = index > 0 || (continues && statements.count == firstOfLine)
                    statements.append(
                        Self(text: text, isChained: isChained, words: words(of: text))
                    )
                }
            }
            let code = words(of: line)
            guard let last = code.last else { continue }
            continues = last.hasSuffix("&&") || last.hasSuffix("|") || last == "\\"
            heredocEnd = heredocDelimiter(openedBy: code)
        }
        return statements
    }

    /// The word that ends a here-document, if a line's `words` open one.
    private static func heredocDelimiter(openedBy words: [Substring]) -> Substring? {
        for (word, next) in zip(words, words.dropFirst() + [""]) {
            // `<<<` is a here-string; after a quote or `(`, `<<` may be text or a shift.
            guard let sign = word.firstRange(of: "<<"), !word.contains("<<<"),
                !word[..<sign.lowerBound].contains(where: "\"'(".contains)
            else { continue }
            let rest = word[sign.upperBound...].drop { $0 == "-" }
            let end = (rest.isEmpty ? next : rest).filter { !"\"'\\".contains($0) }
            return end.prefix { !";&|<>)".contains($0) }
        }
        return nil
    }

    /// The number of parentheses that the statement opens, minus those that it closes.
    var bracketBalance: Int {
        words.reduce(0) { sum, word in
            // After a split at quotes, the pieces with even offsets are outside quotes.
            let bare = word.split(omittingEmptySubsequences: false, whereSeparator: "\"'".contains)
                .enumerated().filter { $0.offset.isMultiple(of: 2) }.flatMap(\.element)
            return sum + bare.count { $0 == "(" } - bare.count { $0 == ")" }
        }
    }

    /// The variables set by `X=1`, `export X=1`, `for X in …` or `read X Y`, but not `X=1 program`.
    var assigned: Set<String> {
        let words = words.drop(while: Self.keywords.contains)
        let command = words.drop { Self.target(of: $0) != nil }
        guard let name = command.first else { return Set(words.compactMap(Self.target)) }
        let arguments = command.dropFirst()
        if Self.declarations.contains(name) { return Set(arguments.compactMap(Self.target)) }
        if name == "for" { return Set(arguments.prefix(1).map(String.init)) }
        return name == "read" ? Set(arguments.map(String.init)) : []
    }

    /// Returns the variable's name if `word` is an assignment such as `X=1`.
    private static func target(of word: Substring) -> String? {
        let name = word.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        return !name.isEmpty && word[name.endIndex...].first == "=" ? String(name) : nil
    }

    private static func words(of text: Substring) -> [Substring] {
        let closers: [Character: Character] = ["\"": "\"", "'": "'", "`": "`", "(": ")"]
        var awaitedClosers: [Character] = []
        var previous: Character = " "
        let words = text.split { character in
            defer { previous = character }
            if previous == "\\" { return false }
            if character == awaitedClosers.last {
                awaitedClosers.removeLast()
            } else if character == "(" {
                // Only `$(`, `=(` and nested ones join words; others open a subshell or are text.
                let joinsWords = previous == "$" || previous == "=" || awaitedClosers.last == ")"
                let isSingleQuoted = awaitedClosers.last == "'"
                if joinsWords, !isSingleQuoted { awaitedClosers.append(")") }
            } else if let closer = closers[character], awaitedClosers.last.isNil(or: ")") {
                awaitedClosers.append(closer)
            }
            return awaitedClosers.isEmpty && character.isWhitespace
        }
        return Array(words.prefix { $0.first != "#" })
    }
}

/// The variables that are definitely set when a script reaches a statement.
struct ShellScope {
    private static let openers: Set<Substring> = ["{", "case", "for", "if", "until", "while"]
    private static let closers: Set<Substring> = ["}", "done", "esac", "fi"]

    /// A condition, loop, function or subshell, with the variables that were first set in it.
    private struct Block {
        var isSubshell = false
        var names: [String] = []
    }

    private var definite: Set<String> = []
    /// The stack of open blocks, beginning with the whole script.
    private var blocks = [Block()]
    /// How many subshells end with the statement that was entered last.
    private var endingSubshells = 0
    /// How many subshells begin within the statement that was entered last.
    private var pendingSubshells = 0
    /// The variables set after `&&` or `|`, which count as set only for the rest of that list.
    private var chained: Set<String> = []
    private var isChained = false

    func has(_ name: String) -> Bool { definite.contains(name) || chained.contains(name) }

    /// Advances to `statement`, opening and closing the blocks that it begins or ends.
    mutating func enter(_ statement: ShellStatement) {
        isChained = statement.isChained
        if !isChained { chained = [] }
        guard let first = statement.words.first else { return }
        let balance = statement.bracketBalance
        // A parenthesis that closes no subshell ends a pattern of `case`.
        let isPattern = balance < 0 && blocks.last?.isSubshell == false
        let isBranch = first == "else" || first == "elif" || (isPattern && first != "case")
        if blocks.count > 1, isBranch || Self.closers.contains(first) {
            leaveBlock()
            if isBranch { blocks.append(Block()) }
        }
        // In `X=$(a | b)` the subshell begins after the assigned name.
        let beginsSubshell = statement.words.contains { $0.first == "(" }
        if beginsSubshell { openSubshells(balance) }
        pendingSubshells = beginsSubshell ? 0 : balance
        endingSubshells = isPattern ? 0 : max(0, -balance)
        let command = statement.words.first { !["do", "else", "then"].contains($0) }
        if command.map(Self.openers.contains) == true || statement.words.last == "{" {
            blocks.append(Block())
            isChained = false
        }
    }

    /// Records the variables assigned by the statement that was entered last, then opens and closes
    /// the subshells that begin or end within it.
    mutating func set(_ names: Set<String>) {
        if isChained {
            chained.formUnion(names)
        } else {
            blocks[blocks.count - 1].names += names.filter { !definite.contains($0) }
            definite.formUnion(names)
        }
        openSubshells(pendingSubshells)
        while endingSubshells > 0, blocks.last?.isSubshell == true {
            endingSubshells -= 1
            leaveBlock()
            chained = []
        }
    }

    private mutating func openSubshells(_ count: Int) {
        blocks += repeatElement(Block(isSubshell: true), count: max(0, count))
    }

    private mutating func leaveBlock() { definite.subtract(blocks.removeLast().names) }
}
