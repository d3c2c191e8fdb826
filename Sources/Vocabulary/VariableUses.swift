// Which variables a command names, told from its text alone.

/// The variables that a command or script may read.
///
/// No shell is parsed: quotes and comments hide nothing, so it finds too many rather than too few.
package struct VariableUses: Sendable {
    /// Shells and Rota set these for every task.
    private static let given: Set = [
        "HOME", "HOSTNAME", "IFS", "LANG", "LINENO", "LOGNAME", "OLDPWD", "PATH", "PIPESTATUS",
        "PPID", "PWD", "RANDOM", "SECONDS", "SHELL", "UID", "USER", "_",
    ]
    /// `$(date)` runs a program; any other `$(NAME)` may be Kubernetes' spelling of a variable.
    private static let programs: Set = [
        "cat", "date", "hostname", "id", "ls", "mktemp", "nproc", "pwd", "uname", "uuidgen",
        "whoami",
    ]
    /// What may stand before an assignment in its statement.
    private static let keywords: Set<Substring> = [
        "(", "{", "declare", "do", "else", "export", "if", "local", "readonly", "then", "until",
        "while",
    ]

    private let text: String
    /// As in `$X`, `${X}`, `${X:-y}`, `${#X}`, `${!X}`, `$(X)` and `$((X + 1))`.
    private var expanded: Set<String> = []
    /// Every word that could name a variable.
    private var words: Set<String> = []

    /// - Complexity: O(bytes of `text`).
    package init(in text: String) {
        self.text = text
        let bytes = Array(text.utf8)
        var isInArithmetic = false
        var place = 0
        while place < bytes.count {
            let rest = bytes[place...]
            let word = rest.prefix(while: Self.isOfName)
            if let first = word.first, !Self.isDigit(first) {
                let name = String(decoding: word, as: UTF8.self)
                words.insert(name)
                if isInArithmetic || Self.beginsExpansion(bytes[..<place]) { expanded.insert(name) }
            } else if rest.starts(with: "$((".utf8) {
                isInArithmetic = true
            } else if rest.starts(with: "))".utf8) {
                isInArithmetic = false
            } else if let name = Self.nameInParentheses(beginning: rest) {
                expanded.insert(name)
            }
            place += max(1, word.count)
        }
    }

    /// Whether the text names `variable`.
    ///
    /// A name in capitals also counts without a dollar, as in `printenv X` and `os.environ["X"]`.
    package func contains(_ variable: String) -> Bool {
        expanded.contains(variable)
            || words.contains(variable) && !variable.contains(where: \.isLowercase)
    }

    /// The names that the text names, in order; see ``contains(_:)``.
    package var all: [String] { words.union(expanded).filter(contains).sorted() }

    /// The variables that the text expands before it has set them, but for those of every task.
    package var inherited: [String] {
        var own = Self.given
        var found: Set<String> = []
        for statement in text.split(whereSeparator: { $0.isNewline || ";&|".contains($0) }) {
            found.formUnion(Self(in: String(statement)).expanded.filter { !own.contains($0) })
            own.formUnion(Self.assigned(by: statement))
        }
        let called = Self.programs.filter { !text.contains("$\($0)") && !text.contains("${\($0)") }
        return found.subtracting(called).filter { !$0.hasPrefix("ROTA_") }.sorted()
    }

    /// What `X=1`, `for X in …` and `read X Y` set.
    private static func assigned(by statement: Substring) -> [String] {
        let words = statement.split(whereSeparator: \.isWhitespace).drop(while: keywords.contains)
        guard let first = words.first else { return [] }
        if first == "for" { return words.dropFirst().prefix(1).map(String.init) }
        let command = words.drop { $0.hasPrefix("IFS=") }
        if command.first == "read" { return command.dropFirst().map(String.init) }
        return first.firstIndex(of: "=").map { [String(first[..<$0])] } ?? []
    }

    private static func beginsExpansion(_ before: ArraySlice<UInt8>) -> Bool {
        ["$", "${", "${#", "${!"].contains { before.suffix($0.utf8.count).elementsEqual($0.utf8) }
    }

    /// Kubernetes allows dots and dashes in a name.
    private static func nameInParentheses(beginning rest: ArraySlice<UInt8>) -> String? {
        guard rest.starts(with: "$(".utf8) else { return nil }
        let name = rest.dropFirst(2).prefix { isOfName($0) || ".-".utf8.contains($0) }
        guard !name.isEmpty, rest.dropFirst(2 + name.count).first == UInt8(ascii: ")") else {
            return nil
        }
        return String(decoding: name, as: UTF8.self)
    }

    private static func isOfName(_ byte: UInt8) -> Bool {
        isDigit(byte) || byte == UInt8(ascii: "_") || (0x61...0x7A).contains(byte | 0x20)
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
}
