/// Finds the first line that matches a ``BytePattern``, in O(1) per byte, without keeping input.
///
/// One thread reads the output of all runs, so the pattern is first turned into a table of states.
///
/// - SeeAlso: Aho, Sethi and Ullman, Compilers, 3.6: the subset construction.
package struct LineSearch: Equatable, Sendable {
    /// The pattern's steps that await the next byte; `last` is "a" after a word byte, " " after
    /// any other, and `nil` at the start of a line.
    private struct State: Hashable {
        var positions: [Int] = []
        var last: UInt8?
    }

    /// Bounds the time that building the table takes: its entries times the pattern's steps.
    private static let workLimit = 400_000
    private static let newline = UInt8(ascii: "\n")
    private static let matched = Int32(-1)

    /// For each byte, the column of those bytes that the pattern cannot tell from it.
    private var columns: [Int] = []
    /// A row for each state, in which an entry is the offset of the next row, or ``matched``.
    private var table: [Int32] = []
    private var row = Int32(0)
    private var line = 1
    private var isLineOpen = false

    /// - Throws: If `text` is not a pattern, or its table would be too large.
    package init(_ text: String) throws(ValidationError) {
        let pattern = try BytePattern(text)
        let samples = groupBytes(by: pattern)
        var states = [State()]
        var rows = [State(): 0]
        // Each pass fills one entry. A state that it finds for the first time adds a row to fill.
        while table.count < states.count * samples.count {
            guard states.count * samples.count * pattern.steps.count <= Self.workLimit else {
                throw ValidationError(
                    detail: "the expression is too complex; use fewer repetitions"
                )
            }
            let (index, column) = table.count.quotientAndRemainder(dividingBy: samples.count)
            guard let next = Self.state(after: states[index], samples[column], in: pattern) else {
                table.append(Self.matched)
                continue
            }
            if rows[next] == nil {
                rows[next] = states.count * samples.count
                states.append(next)
            }
            table.append(Int32(rows[next] ?? 0))
        }
    }

    /// The number of the first line that matches, if the input ends here.
    package var matchingLine: Int? {
        guard row != Self.matched else { return line }
        let atEnd = table[Int(row) + columns[Int(Self.newline)]]
        return isLineOpen && atEnd == Self.matched ? line : nil
    }

    package mutating func read(_ bytes: [UInt8]) {
        for byte in bytes where row != Self.matched {
            row = table[Int(row) + columns[Int(byte)]]
            isLineOpen = byte != Self.newline
            if !isLineOpen, row != Self.matched { line += 1 }
        }
    }

    /// Fills in ``columns``, and returns one byte of each column.
    private mutating func groupBytes(by pattern: BytePattern) -> [UInt8] {
        var sets = [ByteSet.wordBytes, ByteSet([Self.newline])]
        for case .bytes(let set) in pattern.steps where !sets.contains(set) { sets.append(set) }
        var known: [[Bool]: Int] = [:]
        var samples: [UInt8] = []
        for byte in UInt8.min...UInt8.max {
            let signature = sets.map { $0.contains(byte) }
            if known[signature] == nil {
                known[signature] = samples.count
                samples.append(byte)
            }
            columns.append(known[signature] ?? 0)
        }
        return samples
    }

    /// Returns `nil` if the pattern has matched before `byte`.
    private static func state(after state: State, _ byte: UInt8, in pattern: BytePattern) -> State?
    {
        var threads = Threads(count: pattern.steps.count)
        let gap: BytePattern.Gap = (state.last, byte == newline ? nil : byte)
        // Step 0 is always added, because a match may begin at any byte.
        for start in state.positions + [0] where pattern.add(start, to: &threads, in: gap) {
            return nil
        }
        guard byte != newline else { return State() }
        let taken = threads.positions.filter { position in
            if case .bytes(let set) = pattern.steps[position] { set.contains(byte) } else { false }
        }
        let last = UInt8(ascii: ByteSet.wordBytes.contains(byte) ? "a" : " ")
        return State(positions: taken.sorted().map { $0 + 1 }, last: last)
    }
}
