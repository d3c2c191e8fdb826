/// Compiles a regular expression to matching steps by recursive descent, at most 20 groups deep.
struct BytePatternReader {
    private typealias Step = BytePattern.Step

    private indirect enum Tree {
        case bytes(ByteSet)
        case anchor(Step)
        case sequence([Tree])
        case either([Tree])
        case repeated(Tree, minimum: Int, maximum: Int?)
    }

    private static let depthLimit = 20
    private let bytes: [UInt8]
    private var position = 0
    private var ignoresCase = false
    /// Whether the pattern uses `\b` or a lazy repetition, which release 0.2.0 cannot parse.
    private(set) var usesNewerSyntax = false

    init(_ text: String) {
        bytes = Array(text.utf8)
    }

    mutating func steps() throws(ValidationError) -> [BytePattern.Step] {
        if bytes.starts(with: "(?i)".utf8) {
            ignoresCase = true
            position = 4
        }
        let tree = try alternatives(depth: 0)
        guard position == bytes.count else {
            throw validationError("unmatched ); write \\) to match it literally")
        }
        var steps: [Step] = []
        try emit(tree, into: &steps)
        steps.append(.match)
        return steps
    }

    // MARK: Reading

    private var next: UInt8? { position < bytes.count ? bytes[position] : nil }

    private func validationError(_ message: String) -> ValidationError {
        ValidationError(detail: "character \(position + 1): \(message)")
    }

    private mutating func accept(_ character: Character) -> Bool {
        guard next == character.asciiValue else { return false }
        position += 1
        return true
    }

    private mutating func alternatives(depth: Int) throws(ValidationError) -> Tree {
        guard depth <= Self.depthLimit else {
            throw validationError("groups nest deeper than \(Self.depthLimit)")
        }
        var all = [try sequence(depth: depth)]
        while accept("|") { all.append(try sequence(depth: depth)) }
        return all.count == 1 ? all[0] : .either(all)
    }

    private mutating func sequence(depth: Int) throws(ValidationError) -> Tree {
        var all: [Tree] = []
        while let next, next != UInt8(ascii: "|"), next != UInt8(ascii: ")") {
            let atom = try atom(depth: depth)
            all.append(try repetition(of: atom))
        }
        return .sequence(all)
    }

    private mutating func atom(depth: Int) throws(ValidationError) -> Tree {
        let byte = bytes[position]
        position += 1
        switch Character(Unicode.Scalar(byte)) {
        case "(":
            if accept("?"), !accept(":") {
                throw validationError("unsupported (? syntax; use only (?:…) or a leading (?i)")
            }
            let inner = try alternatives(depth: depth + 1)
            guard accept(")") else {
                throw validationError("unmatched (; write \\( to match it literally")
            }
            return inner
        case "[": return .bytes(try set())
        case ".": return .bytes(ByteSet([0x0A]).inverted)
        case "^": return .anchor(.atStart)
        case "$": return .anchor(.atEnd)
        case "\\":
            guard accept("b") else { return .bytes(foldingCase(try escaped())) }
            usesNewerSyntax = true
            return .anchor(.atBoundary)
        case "*", "+", "?", "{":
            position -= 1
            throw validationError(
                "nothing to repeat here; write a \\ before the character to match it literally"
            )
        default: return .bytes(foldingCase(ByteSet([byte])))
        }
    }

    private func foldingCase(_ set: ByteSet) -> ByteSet { ignoresCase ? set.ignoringCase : set }

    private mutating func repetition(of atom: Tree) throws(ValidationError) -> Tree {
        guard let (minimum, maximum) = try repeatCounts() else { return atom }
        let tree = Tree.repeated(atom, minimum: minimum, maximum: maximum)
        // Lazy and greedy repetitions match the same inputs.
        if accept("?") { usesNewerSyntax = true }
        guard let next, "*+?{".utf8.contains(next) else { return tree }
        throw validationError("one repetition operator follows another; use a group, as in (a+)*")
    }

    private mutating func repeatCounts() throws(ValidationError) -> (minimum: Int, maximum: Int?)? {
        if accept("*") { return (0, nil) }
        if accept("+") { return (1, nil) }
        if accept("?") { return (0, 1) }
        guard accept("{") else { return nil }
        if let minimum = number() {
            let maximum = accept(",") ? number() : minimum
            if accept("}"), maximum.isNil(orAtLeast: minimum) { return (minimum, maximum) }
        }
        throw validationError("invalid repeat count; write counts such as {3}, {2,} or {2,5}")
    }

    /// Parses a repeat count, capped at the step limit, which already makes a pattern too long.
    private mutating func number() -> Int? {
        var value: Int?
        while let next, next.isDigit {
            value = min(BytePattern.stepLimit, (value ?? 0) * 10 + Int(next - 0x30))
            position += 1
        }
        return value
    }

    private mutating func escaped() throws(ValidationError) -> ByteSet {
        guard let byte = next else {
            throw validationError("trailing \\; write \\\\ to match a backslash")
        }
        position += 1
        switch Character(Unicode.Scalar(byte)) {
        case "d": return .digits
        case "D": return ByteSet.digits.inverted
        case "w": return .wordBytes
        case "W": return ByteSet.wordBytes.inverted
        case "s": return .spaces
        case "S": return ByteSet.spaces.inverted
        case "n": return ByteSet([0x0A])
        case "r": return ByteSet([0x0D])
        case "t": return ByteSet([0x09])
        default:
            guard !ByteSet.wordBytes.contains(byte), byte < 0x80 else {
                position -= 1
                throw validationError(
                    "unknown escape; the supported letters are d, w, s, D, W, S, n, r and t"
                )
            }
            return ByteSet([byte])
        }
    }

    /// Parses a character class, from after the `[` through the `]`.
    private mutating func set() throws(ValidationError) -> ByteSet {
        let isInverted = accept("^")
        var set = ByteSet()
        // A `]` at the start is a member of the class.
        repeat {
            guard let byte = next else { throw validationError("unmatched [; close it with ]") }
            guard byte < 0x80 else {
                throw validationError("a character class can hold only ASCII; write (ä|ö) instead")
            }
            position += 1
            if byte == UInt8(ascii: "\\") {
                set.formUnion(try escaped())
                continue
            }
            let isRange =
                next == UInt8(ascii: "-") && position + 1 < bytes.count
                && bytes[position + 1] != UInt8(ascii: "]")
            guard isRange else {
                set.insert(byte)
                continue
            }
            let last = bytes[position + 1]
            guard byte <= last, last < 0x80, last != UInt8(ascii: "\\") else {
                throw validationError(
                    "invalid range; write two unescaped ASCII characters, the lower one first"
                )
            }
            position += 2
            set.formUnion(ByteSet(byte...last))
        } while !accept("]")
        return isInverted ? foldingCase(set).inverted : foldingCase(set)
    }

    // MARK: Steps

    /// Appends the steps of `tree`; a `.match` stands in for a jump until its target is known.
    private func emit(_ tree: Tree, into steps: inout [Step]) throws(ValidationError) {
        guard steps.count < BytePattern.stepLimit else {
            throw ValidationError(
                detail: """
                    the pattern is too complex (more than \(BytePattern.stepLimit) steps); use \
                    smaller repeat counts
                    """
            )
        }
        switch tree {
        case .bytes(let set): steps.append(.bytes(set))
        case .anchor(let step): steps.append(step)
        case .sequence(let all):
            for part in all { try emit(part, into: &steps) }
        case .either(let all): try emit(all[...], into: &steps)
        case .repeated(let part, let minimum, let maximum):
            for _ in 0..<minimum {
                let count = steps.count
                try emit(part, into: &steps)
                // Repeating an empty expression emits nothing, so stop early.
                if steps.count == count { break }
            }
            // Without a maximum, one optional copy loops back to its start.
            for _ in minimum..<(maximum ?? minimum + 1) {
                let start = steps.count
                steps.append(.match)
                try emit(part, into: &steps)
                if maximum == nil { steps.append(.jump(start)) }
                steps[start] = .either(start + 1, steps.count)
            }
        }
    }

    /// Appends alternatives: a choice between the first, which then jumps to the end, and the rest.
    private func emit(_ all: ArraySlice<Tree>, into steps: inout [Step]) throws(ValidationError) {
        guard let first = all.first else { return }
        guard all.count > 1 else { return try emit(first, into: &steps) }
        let start = steps.count
        steps.append(.match)
        try emit(first, into: &steps)
        let end = steps.count
        steps.append(.match)
        steps[start] = .either(start + 1, steps.count)
        try emit(all.dropFirst(), into: &steps)
        steps[end] = .jump(steps.count)
    }
}
