// Parsing of the progress and result lines in a task's output.

internal import Platform
package import Vocabulary

/// A progress report or a result that a task has printed.
package enum ProgressLine: Equatable, Sendable {
    /// `::progress 40 dumping`: a percentage and a description.
    case progress(percent: Int, text: String)
    /// `::set name=value`.
    case result(name: String, value: String)

    /// The maximum length in bytes of a result's value or a progress description.
    package static let textLimit = 1_024
    /// The maximum number of different result names that one run may set.
    package static let resultLimit = 64

    /// Parses one line without its newline; returns `nil` for plain output.
    ///
    /// A number with a dot is a fraction, `0.4`, and one without is a percentage, `40`; both are
    /// rounded down, so that 100 means done. A trailing carriage return is ignored.
    package init?(_ line: [UInt8]) {
        guard line.starts(with: Self.marker), line.count <= 2 * Self.textLimit else { return nil }
        let text = line.last == UInt8(ascii: "\r") ? line.dropLast() : line[...]
        guard let text = String(validating: text.dropFirst(Self.marker.count), as: UTF8.self) else {
            return nil
        }
        let fields = text.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
        let rest = fields.count > 1 ? fields[1] : ""
        switch fields[0] {
        case "progress": self.init(progress: rest)
        case "set": self.init(result: rest)
        default: return nil
        }
    }

    static let marker = Array("::".utf8)

    private init?(progress text: Substring) {
        let fields = text.split(separator: " ", maxSplits: 1, omittingEmptySubsequences: false)
        let rest = fields.count > 1 ? String(fields[1]) : ""
        guard let number = fields.first, let percent = Self.percent(number),
            rest.utf8.count <= Self.textLimit
        else { return nil }
        self = .progress(percent: percent, text: rest)
    }

    private init?(result text: Substring) {
        guard let equals = text.firstIndex(of: "=") else { return nil }
        let name = text[..<equals]
        let value = text[equals...].dropFirst()
        guard ResultName.isValid(name), value.utf8.count <= Self.textLimit else { return nil }
        self = .result(name: String(name), value: String(value))
    }

    /// Converts `40` or `0.4` to a percentage; returns `nil` if it is malformed or above 100.
    private static func percent(_ text: Substring) -> Int? {
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let hasOnlyDigits = parts.allSatisfy { $0.allSatisfy { (0x30...0x39).contains($0) } }
        guard hasOnlyDigits, parts.count <= 2, !parts.contains(where: \.isEmpty) else { return nil }
        guard text.utf8.count <= 12, let whole = Int(Substring(parts[0])) else { return nil }
        let isPercentage = parts.count == 1
        if isPercentage { return whole <= 100 ? whole : nil }
        if whole == 1, parts[1].allSatisfy({ $0 == UInt8(ascii: "0") }) { return 100 }
        guard whole == 0 else { return nil }
        // Uses the digits, because 0.29 * 100 is not 29 in floating point.
        let decimals = parts[1].prefix(2).map { Int($0) - 0x30 } + [0]  // Pads `.4` to `.40`.
        return decimals[0] * 10 + decimals[1]
    }
}

/// Extracts progress reports and results from a run's output.
///
/// Scanning a gigabyte of plain 80-byte lines takes a few tenths of a second.
package struct ProgressReader: Equatable, Sendable {
    /// The result names set so far, at most ``ProgressLine/resultLimit``.
    private var names: Set<String> = []
    private var reserved: Set<String> = []

    /// The first few results whose latest `::set` was rejected.
    package private(set) var dropped: [String: ResultLoss] = [:]

    package init() {}

    /// Treats lines that set `name` as plain output; the name counts toward the limit.
    package mutating func reserve(_ name: String) {
        names.insert(name)
        reserved.insert(name)
    }

    /// Returns the last progress report in `batch`, then the last value of each result, in order.
    ///
    /// The lines stay in the output as well. A name beyond the limit is plain output.
    package mutating func read(_ batch: LogBatch) -> [ProgressLine] {
        var progress: ProgressLine?
        var results: [(name: String, line: ProgressLine)] = []
        Self.eachMarked(in: batch) { bytes in
            guard let line = ProgressLine(bytes) else { return recordRejection(of: bytes) }
            switch line {
            case .progress: progress = line
            case .result(let name, _) where reserved.contains(name): break
            case .result(let name, _):
                guard names.contains(name) || names.count < ProgressLine.resultLimit else {
                    return drop(name, .count)
                }
                names.insert(name)
                dropped[name] = nil
                results.removeAll { $0.name == name }
                results.append((name, line))
            }
        }
        return (progress.map { [$0] } ?? []) + results.map(\.line)
    }

    /// Records why `line` was rejected, if it is an invalid `::set`.
    private mutating func recordRejection(of line: [UInt8]) {
        let start = ProgressLine.marker + "set ".utf8
        guard line.starts(with: start), let sign = line.firstIndex(of: UInt8(ascii: "=")) else {
            return
        }
        let name = String(decoding: line[start.count..<sign], as: UTF8.self)
        guard ResultName.isValid(name) else {
            return drop(name.truncated(to: ResultName.byteLimit).sanitized, .name)
        }
        drop(name, line.count - sign - 1 > ProgressLine.textLimit ? .length : .encoding)
    }

    private mutating func drop(_ name: String, _ loss: ResultLoss) {
        guard !reserved.contains(name) else { return }
        // An earlier value must not be mistaken for the latest, however many others are dropped.
        if dropped.count < ResultLoss.namedLimit || names.contains(name) { dropped[name] = loss }
    }

    /// Calls `body` with each line of task output that begins with `::`.
    private static func eachMarked(in batch: LogBatch, _ body: ([UInt8]) -> Void) {
        let text = batch.text
        let colon = ProgressLine.marker[0]
        var start = 0
        for segment in batch.segments {
            let end = start + segment.size
            while start < end, segment.stream != .note {
                // One search skips all lines without a colon.
                guard let position = text.firstIndex(of: colon, in: start..<end) else { break }
                let newline = text.firstIndex(of: LogLine.newline, in: position..<end)
                let startsLine = position == start || text[position - 1] == LogLine.newline
                if startsLine, position + 1 < end, text[position + 1] == colon {
                    body(Array(text[position..<(newline ?? end)]))
                }
                start = newline.map { $0 + 1 } ?? end
            }
            start = end
        }
    }
}
