/// The variables that a command or script may read, judging by its text alone.
///
/// This is not a shell parser: it also scans quotes and comments, so it may find too many.
package struct VariableUses: Sendable {
    /// Shells and Rota set these for every task.
    private static let predefined: Set = [
        "HOME", "HOSTNAME", "IFS", "LANG", "LINENO", "LOGNAME", "OLDPWD", "PATH", "PIPESTATUS",
        "PPID", "PWD", "RANDOM", "SECONDS", "SHELL", "UID", "USER", "_",
    ]
    /// `$(date)` runs a program; any other `$(NAME)` may be Kubernetes' spelling of a variable.
    private static let programs: Set = [
        "cat", "date", "hostname", "id", "ls", "mktemp", "nproc", "pwd", "uname", "uuidgen",
        "whoami",
    ]
    /// The words that precede a variable's name when a program looks it up.
    private static let lookups: Set = [
        "ENV", "ENVIRON", "Getenv", "_ENV", "env", "environ", "getenv", "printenv",
    ]

    private let text: String
    /// The names used as in `$X`, `${X}`, `${X:-y}`, `${#X}`, `${!X}`, `$(X)`, `$((X + 1))` or
    /// `getenv("X")`.
    private var expanded: Set<String> = []
    /// Every word that could name a variable.
    private var words: Set<String> = []
    /// The words that occur anywhere other than as the target of an assignment.
    private var mentioned: Set<String> = []

    /// Scans the command or script `text` for variable names.
    ///
    /// - Complexity: O(bytes of `text`).
    package init(in text: String) {
        self.text = text
        let bytes = Array(text.utf8)
        var isInArithmetic = false
        var position = 0
        var previous = (word: "", end: 0)  // The last name seen, which may be a lookup word.
        while position < bytes.count {
            let rest = bytes[position...]
            let word = rest.prefix(while: Self.isNameByte)
            if let first = word.first, !first.isDigit {
                let name = String(decoding: word, as: UTF8.self)
                words.insert(name)
                let after = rest.dropFirst(word.count)
                let isAssigned = after.starts(with: "=".utf8) && !after.starts(with: "==".utf8)
                if !isAssigned { mentioned.insert(name) }
                let gap = bytes[previous.end..<position]
                if isInArithmetic || Self.beginsExpansion(bytes[..<position])
                    || Self.isLookedUp(name, by: previous.word, over: gap)
                {
                    expanded.insert(name)
                }
                // `environ.get("X")` and `ENV.fetch("X")` look up as `environ["X"]` does.
                if name != "get", name != "fetch" { previous.word = name }
                previous.end = word.endIndex
            } else if rest.starts(with: "$((".utf8) {
                isInArithmetic = true
            } else if rest.starts(with: "))".utf8) {
                isInArithmetic = false
            } else if let name = Self.nameInParentheses(beginning: rest) {
                expanded.insert(name)
            }
            position += max(1, word.count)
        }
    }

    /// Whether the text names `variable`.
    ///
    /// A name in capitals also counts without a dollar, as in `printenv X` and `os.environ["X"]`.
    package func contains(_ variable: String) -> Bool {
        expanded.contains(variable)
            || (words.contains(variable) && !variable.contains(where: \.isLowercase))
    }

    /// All variable names in the text, sorted; see ``contains(_:)``.
    package var all: [String] { words.union(expanded).filter(contains).sorted() }

    /// The variables in ``all`` that the script may read; `env X=1 program` only sets X.
    package var read: [String] { expanded.union(mentioned).filter(contains).sorted() }

    /// The variables in ``read`` that the script may read before they are definitely set.
    package var needed: [String] {
        var scope = ShellScope()
        var found: Set<String> = []
        for statement in ShellStatement.all(in: text) {
            scope.enter(statement)
            let uses = Self(in: String(statement.text))
            let assigned = statement.assigned
            // A name that this statement assigns counts as read only if it is also expanded.
            let read = uses.read.filter { uses.expanded.contains($0) || !assigned.contains($0) }
            found.formUnion(read.filter { !scope.has($0) })
            scope.set(assigned)
        }
        return found.sorted()
    }

    /// The variables that the script evidently expects from its environment.
    ///
    /// Unlike ``needed``, this counts only explicit expansions and lookups, treats any earlier
    /// assignment as effective, even a conditional one, and omits the variables that every task
    /// gets.
    package var inherited: [String] {
        var own = Self.predefined
        var found: Set<String> = []
        for statement in ShellStatement.all(in: text) {
            found.formUnion(Self(in: String(statement.text)).expanded.filter { !own.contains($0) })
            own.formUnion(statement.assigned)
        }
        // A name such as `date` is a program, unless it also occurs as `$date` or `${date}`.
        let called = Self.programs.filter { !text.contains("$\($0)") && !text.contains("${\($0)") }
        return found.subtracting(called).filter { !$0.hasPrefix("ROTA_") }.sorted()
    }

    /// Whether `name` is looked up, if `gap` is all that stands between it and the word `lookup`.
    private static func isLookedUp(
        _ name: String,
        by lookup: String,
        over gap: ArraySlice<UInt8>
    ) -> Bool {
        guard lookups.contains(lookup), gap.allSatisfy(#"([{.'"\ "#.utf8.contains) else {
            return false
        }
        // Only `printenv` takes the name after a space.
        let isOperand = gap.first == UInt8(ascii: " ")
        guard isOperand == (lookup == "printenv") else { return false }
        // A name with lowercase letters counts only in quotes.
        return !name.contains(where: \.isLowercase) || gap.contains(where: "'\"".utf8.contains)
    }

    private static func beginsExpansion(_ before: ArraySlice<UInt8>) -> Bool {
        ["$", "${", "${#", "${!"].contains { before.suffix($0.utf8.count).elementsEqual($0.utf8) }
    }

    /// Parses a leading `$(NAME)`, allowing dots and dashes in the name as Kubernetes does.
    private static func nameInParentheses(beginning rest: ArraySlice<UInt8>) -> String? {
        guard rest.starts(with: "$(".utf8) else { return nil }
        let name = rest.dropFirst(2).prefix { isNameByte($0) || ".-".utf8.contains($0) }
        guard !name.isEmpty, rest.dropFirst(2 + name.count).first == UInt8(ascii: ")") else {
            return nil
        }
        return String(decoding: name, as: UTF8.self)
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        byte.isLetterOrDigit || byte == UInt8(ascii: "_")
    }
}
