// A script's statements and what they assign, told without parsing a shell.

/// What stands between two of `;`, `&`, `|` and the ends of lines, also inside quotes.
struct ShellStatement {
    /// What may stand before the command.
    private static let keywords: Set<Substring> = [
        "(", "{", "do", "elif", "else", "if", "then", "until", "while",
    ]
    /// Commands whose arguments are assignments.
    private static let declarations: Set<Substring> = ["declare", "export", "local", "readonly"]

    let text: Substring
    /// Whether it follows `&` or `|`, and so may be left out, or run in a shell of its own.
    let isChained: Bool
    /// Divided by spaces outside quotes and brackets; without a comment.
    let words: [Substring]

    static func all(in script: String) -> [Self] {
        script.split { $0.isNewline || $0 == ";" }.flatMap { list in
            list.split { $0 == "&" || $0 == "|" }.enumerated().map {
                Self(text: $1, isChained: $0 > 0, words: words(of: $1))
            }
        }
    }

    /// What `X=1`, `export X=1`, `for X in …` and `read X Y` set; `X=1 program` sets nothing.
    var assigned: Set<String> {
        let words = words.drop(while: Self.keywords.contains)
        let command = words.drop { Self.target(of: $0) != nil }
        guard let name = command.first else { return Set(words.compactMap(Self.target)) }
        let arguments = command.dropFirst()
        if Self.declarations.contains(name) { return Set(arguments.compactMap(Self.target)) }
        if name == "for" { return Set(arguments.prefix(1).map(String.init)) }
        return name == "read" ? Set(arguments.map(String.init)) : []
    }

    private static func target(of word: Substring) -> String? {
        let name = word.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        return !name.isEmpty && word[name.endIndex...].first == "=" ? String(name) : nil
    }

    private static func words(of text: Substring) -> [Substring] {
        let closers: [Character: Character] = ["\"": "\"", "'": "'", "`": "`", "(": ")"]
        var awaited: [Character] = []
        var former: Character = " "
        let words = text.split { character in
            defer { former = character }
            if former == "\\" { return false }
            if character == awaited.last {
                awaited.removeLast()
            } else if character == "(" {
                // One that begins a word opens a subshell, or is text.
                if awaited.last != "'", former == "$" || former == "=" || awaited.last == ")" {
                    awaited.append(")")
                }
            } else if let closer = closers[character], awaited.last ?? ")" == ")" {
                awaited.append(closer)
            }
            return awaited.isEmpty && character.isWhitespace
        }
        return Array(words.prefix { $0.first != "#" })
    }
}

/// The variables that a script has surely set when it comes to a statement.
struct ShellScope {
    private static let openers: Set<Substring> = ["(", "{", "case", "for", "if", "until", "while"]
    private static let closers: Set<Substring> = [")", "}", "done", "esac", "fi"]

    private var lasting: Set<String> = []
    /// What each open block has set, the whole script first.
    private var blocks: [[String]] = [[]]
    /// What was set behind `&&` or `|`, which holds for the rest of that list only.
    private var chained: Set<String> = []
    private var isChained = false

    func has(_ name: String) -> Bool { lasting.contains(name) || chained.contains(name) }

    mutating func enter(_ statement: ShellStatement) {
        isChained = statement.isChained
        if !isChained { chained = [] }
        guard let first = statement.words.first else { return }
        let isBranch = first == "else" || first == "elif"
        if blocks.count > 1, isBranch || Self.closers.contains(first) {
            lasting.subtract(blocks.removeLast())
            if isBranch { blocks.append([]) }
        }
        let command = statement.words.first { !["do", "else", "then"].contains($0) }
        if command.map(Self.openers.contains) == true || statement.words.last == "{" {
            blocks.append([])
            isChained = false
        }
    }

    /// Notes what the statement that was entered last assigns.
    mutating func set(_ names: Set<String>) {
        if isChained { return chained.formUnion(names) }
        let new = names.filter { !lasting.contains($0) }
        blocks[blocks.count - 1] += new
        lasting.formUnion(names)
    }
}
