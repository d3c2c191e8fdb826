// Regular expressions with bounded running time, for untrusted input.

/// A regular expression that matches bytes.
///
/// It supports `.` (any byte but a newline), `[a-z]`, `[^…]`, `\d \w \s` and their negations, `* +
/// ?`, `{2,5}`, `|`, groups, `\b`, `^` and `$` for the input's ends, and a leading `(?i)` to ignore
/// case. There are no backreferences, so matching takes time proportional to the input's size times
/// the expression's length (at most 1,000 steps).
///
/// - SeeAlso: Thompson, Regular Expression Search Algorithm, CACM 11 (1968).
package struct BytePattern: Equatable, Sendable {
    package static let stepLimit = 1_000

    /// One instruction of the compiled pattern; a number is the index of the step to go to.
    enum Step: Equatable {
        case match
        case bytes(ByteSet)
        case atStart
        case atEnd
        case atBoundary
        case jump(Int)
        case either(Int, Int)
    }

    let steps: [Step]
    /// Whether the pattern uses `\b` or a lazy repetition, which release 0.2.0 cannot parse.
    package let usesNewerSyntax: Bool

    package init(_ text: String) throws(ValidationError) {
        var reader = BytePatternReader(text)
        steps = try reader.steps()
        usesNewerSyntax = reader.usesNewerSyntax
    }

    /// Whether the pattern matches anywhere in `bytes`.
    ///
    /// - Complexity: O(bytes × steps).
    package func isFound(in bytes: some Collection<UInt8>) -> Bool {
        var current = Threads(count: steps.count)
        var next = Threads(count: steps.count)
        var rest = bytes.makeIterator()
        var gap: Gap = (nil, rest.next())
        while let byte = gap.after {
            if add(0, to: &current, in: gap) { return true }  // A match may begin at any byte.
            gap = (byte, rest.next())
            next.removeAll()
            for position in current.positions {
                guard case .bytes(let set) = steps[position], set.contains(byte) else { continue }
                if add(position + 1, to: &next, in: gap) { return true }
            }
            swap(&current, &next)
        }
        return add(0, to: &current, in: gap)
    }

    /// The bytes on both sides of a place in the text.
    typealias Gap = (before: UInt8?, after: UInt8?)

    /// Adds threads at `start` and at all steps reachable without input; returns `true` on a match.
    func add(_ start: Int, to threads: inout Threads, in gap: Gap) -> Bool {
        var waiting = [start]
        while let position = waiting.popLast() {
            guard threads.insert(position) else { continue }
            switch steps[position] {
            case .match: return true
            case .bytes: break
            case .atStart: if gap.before == nil { waiting.append(position + 1) }
            case .atEnd: if gap.after == nil { waiting.append(position + 1) }
            case .atBoundary:
                let word = ByteSet.wordBytes  // The input's ends count as the non-word byte 0.
                if word.contains(gap.before ?? 0) != word.contains(gap.after ?? 0) {
                    waiting.append(position + 1)
                }
            case .jump(let other): waiting.append(other)
            case .either(let one, let other): waiting += [other, one]
            }
        }
        return false
    }
}

/// The set of pattern positions that are currently being tried.
struct Threads {
    private(set) var positions: [Int] = []
    private var isMember: [Bool]

    init(count: Int) {
        isMember = [Bool](repeating: false, count: count)
    }

    mutating func insert(_ position: Int) -> Bool {
        guard !isMember[position] else { return false }
        isMember[position] = true
        positions.append(position)
        return true
    }

    mutating func removeAll() {
        for position in positions { isMember[position] = false }
        positions.removeAll(keepingCapacity: true)
    }
}

struct ByteSet: Equatable, Sendable {
    private var words = SIMD4<UInt64>.zero  // One bit for each of the 256 values.

    init(_ bytes: some Sequence<UInt8> = []) {
        for byte in bytes { insert(byte) }
    }

    func contains(_ byte: UInt8) -> Bool { words[Int(byte >> 6)] & 1 << UInt64(byte & 63) != 0 }
    mutating func insert(_ byte: UInt8) { words[Int(byte >> 6)] |= 1 << UInt64(byte & 63) }
    mutating func formUnion(_ other: Self) { words |= other.words }
    var inverted: Self { modified(self) { $0.words = ~words } }
    /// This set with both cases of each of its letters.
    var ignoringCase: Self {
        var other = self
        for byte in UInt8(0x41)...0x5A where contains(byte) || contains(byte | 0x20) {
            other.insert(byte)
            other.insert(byte | 0x20)
        }
        return other
    }

    static let digits = Self(0x30...0x39)
    static let spaces = Self([0x20, 0x09, 0x0A, 0x0B, 0x0C, 0x0D])
    static let wordBytes = Self((0...UInt8.max).filter(\.isLetterOrDigit) + [UInt8(ascii: "_")])
}

extension JobSpec {
    package var hasNewerPatterns: Bool {
        var patterns = flow.parameters.values.map(\.pattern)
        if case .http(let request) = task { patterns.append(request.expectedBody) }
        return patterns.contains {
            $0.flatMap { text in ifValid { try BytePattern(text) } }?.usesNewerSyntax == true
        }
    }
}
