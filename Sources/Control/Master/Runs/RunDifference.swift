// Finds the values and log lines that differ between two runs.

internal import API
internal import Vocabulary

enum RunDifference {
    /// The least change of duration that is worth reporting.
    private static let notableMilliseconds: Int64 = 10_000
    /// The names of days and months in the times that `date` and syslog print.
    private static let dateWords = Set(
        "Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec AM PM"
            .split(separator: " ").map { Array($0.utf8) }
    )

    /// The shard, node, parameters, given results and results that differ, in this order.
    static func changes(from old: RunView, to new: RunView) -> [RunDiffView.Change] {
        let values: [(RunDiffView.Change.Kind, (RunView) -> [String: String])] = [
            (.shard, { ["": $0.shard] }), (.node, { ["": $0.node.text] }),
            (.parameter, \.parameters), (.given, \.givenResults),
            (.result, \.results),
        ]
        return values.flatMap { kind, read in
            let before = read(old)
            let after = read(new)
            return Set(before.keys).union(after.keys).sorted().filter { before[$0] != after[$0] }
                .map { RunDiffView.Change(kind, $0, from: before[$0], to: after[$0]) }
        }
    }

    /// The two durations, if `new` timed out, or one is at least twice the other and 10 s longer.
    ///
    /// A lost run is not compared, since its end is only the time at which the loss was noticed.
    static func duration(from old: RunView, to new: RunView) -> RunDiffView.Change? {
        guard let before = old.durationMilliseconds, let after = new.durationMilliseconds,
            !old.isLost, !new.isLost,
            new.state.known == .timedOut
                || abs(after - before) >= max(Self.notableMilliseconds, min(before, after))
        else { return nil }
        func text(_ length: Int64) -> String {
            DurationText.format(length < 1_000 ? .milliseconds(length) : .seconds(length / 1_000))
        }
        guard text(before) != text(after) else { return nil }
        return RunDiffView.Change(.duration, from: text(before), to: text(after))
    }

    /// The indexes of the `lines` that resemble none of `others`.
    ///
    /// The line at the index `exact` is left out only if `others` has the very same line.
    static func newLines(_ lines: [[UInt8]], beside others: [[UInt8]], exact: Int? = nil) -> [Int] {
        let known = Set(others.map(normalized))
        return lines.indices.filter { index in
            if index == exact { return !others.contains(lines[index]) }
            let normalized = normalized(of: lines[index])
            return !normalized.isEmpty && !known.contains(normalized)
        }
    }

    /// Normalizes a line by removing whitespace and replacing each number, time or id with `0`.
    private static func normalized(of line: [UInt8]) -> [UInt8] {
        let zero = UInt8(ascii: "0")
        var normalized: [UInt8] = []
        func addNumber() {
            // Drop a separator between two numbers, so that 9, 10.5 and 06:30:00 all become `0`.
            if normalized.dropLast().last == zero,
                normalized.last.map(".,:-/".utf8.contains) == true
            {
                normalized.removeLast()
            }
            if normalized.last != zero { normalized.append(zero) }
        }
        var rest = line[...]
        while let first = rest.first {
            let word = rest.prefix { $0.isLetterOrDigit }
            rest = rest.dropFirst(max(1, word.count))
            if word.isEmpty {
                if first > 0x20 { normalized.append(first) }
            } else if isVolatile(word) {
                addNumber()
            } else {
                for byte in word {
                    if byte.isDigit { addNumber() } else { normalized.append(byte) }
                }
            }
        }
        return normalized
    }

    /// Whether `word` is part of a date, is a hexadecimal number, or has the length of a run id.
    private static func isVolatile(_ word: ArraySlice<UInt8>) -> Bool {
        guard word.contains(where: \.isDigit) else {
            return word.count <= 3 && dateWords.contains(Array(word))
        }
        // The word has only letters and digits, and `| 0x20` makes a letter lowercase.
        return word.count == RunID.length || word.allSatisfy { $0 | 0x20 <= UInt8(ascii: "f") }
    }
}

extension UInt8 {
    fileprivate var isDigit: Bool { self >= 0x30 && self <= 0x39 }
}

extension RunDiffView.Change {
    init(_ kind: Kind, _ name: String = "", from before: String?, to after: String?) {
        self.init()
        self.kind = OpenEnum(kind)
        self.name = name
        self.before = before
        self.after = after
    }
}
