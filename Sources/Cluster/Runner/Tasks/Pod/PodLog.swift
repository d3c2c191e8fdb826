internal import Vocabulary

/// Joins several reads of a container's log, stripping timestamps and dropping duplicates by them.
///
/// A read ends when the kubelet, Kubernetes' agent on the Pod's machine, rotates the log file. The
/// next read overlaps it on purpose: if no known line comes again, some may have been missed.
struct PodLog {
    /// How much of the kubelet's error is kept.
    private static let errorBytes = 300
    /// The lengths of a timestamp in RFC 3339, with or without fractions of a second.
    private static let timeBytes = 20...40

    enum Piece: Equatable {
        case text([UInt8])
        /// A possible gap: the following text is not known to continue the previous text.
        case gap
    }

    /// How many timestamps to remember, since lines of two streams are not strictly in order.
    private static let historyLimit = 1_000
    /// The length above which a line is passed on before it is complete.
    private static let lineBytes = 1 << 20

    /// The times of the last lines; a kubelet writes them all with the same number of digits.
    private var recent: ArraySlice<String> = []
    /// How many duplicate lines to expect per timestamp, until the read yields a new line.
    private var repeats: [String: Int]?
    private var oldest = ""  // The earliest time in `recent` when the current read began.
    /// Whether the current read has repeated a known line, which proves that none was missed.
    private var overlaps = false
    private var unfinished: [UInt8] = []
    /// Whether to pass on the rest of the current line, because it is new; `nil` between lines.
    private var isRestKept: Bool?
    /// Whether a read ended inside a long line, whose lost rest is yet to be reported as a gap.
    private var isLineCut = false
    /// The message that the kubelet sent instead of a log line.
    private(set) var kubeletError: String?

    /// Begins a read, and returns the timestamp from which to request the log.
    mutating func begin() -> String? {
        isLineCut = isLineCut || isRestKept == true
        unfinished = []
        isRestKept = nil
        kubeletError = nil
        overlaps = false
        guard let first = recent.min() else { return nil }
        oldest = first
        repeats = recent.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        return first
    }

    /// Consumes bytes of the current read, and returns the text not seen before.
    mutating func append(_ chunk: [UInt8]) -> [Piece] {
        let hadGap = isAtGap
        var text: [UInt8] = []
        var rest = chunk[...]
        while let end = rest.firstIndex(of: 0x0A) {
            unfinished += rest[...end]
            rest = rest[(end + 1)...]
            flush(into: &text)
            isRestKept = nil
        }
        unfinished += rest
        if unfinished.count > Self.lineBytes { flush(into: &text) }
        let resumesWithoutOverlap = !text.isEmpty && hadGap && !overlaps
        let hasGap = isLineCut || resumesWithoutOverlap
        isLineCut = false
        return (hasGap ? [.gap] : []) + (text.isEmpty ? [] : [.text(text)])
    }

    /// Finishes the final read, whose last line may lack a newline.
    mutating func end() -> [Piece] {
        let hadGap = isAtGap
        var text: [UInt8] = []
        if !unfinished.isEmpty { flush(into: &text) }
        return (hadGap && !overlaps && kubeletError == nil ? [.gap] : [])
            + (text.isEmpty ? [] : [.text(text)])
    }

    /// Whether a resumed read has yielded no line yet, so that a gap is still possible.
    private var isAtGap: Bool { repeats != nil && !overlaps }

    /// Moves `unfinished` to `text` unless it is a duplicate; a line without a time is an error.
    private mutating func flush(into text: inout [UInt8]) {
        var line = exchange(&unfinished, with: [])[...]
        if isRestKept == nil {
            let time = line.prefix(Self.timeBytes.upperBound).prefix { $0 != UInt8(ascii: " ") }
            guard Self.timeBytes.contains(time.count), time[4] == UInt8(ascii: "-"),
                time[10] == UInt8(ascii: "T")
            else {
                kubeletError =
                    String(decoding: line.prefix(Self.errorBytes), as: UTF8.self).sanitized
                return
            }
            isRestKept = isNew(String(decoding: time, as: UTF8.self))
            line = line.dropFirst(time.count + 1)
        }
        if isRestKept == true { text += line }
    }

    /// Records a line's timestamp, and returns `false` if an earlier read already had the line.
    private mutating func isNew(_ time: String) -> Bool {
        // A resumed read repeats lines from before `oldest`, and those counted in `repeats`.
        if repeats != nil, time < oldest || (repeats?[time] ?? 0) > 0 {
            repeats?[time]? -= 1
            overlaps = true
            return false
        }
        repeats = nil
        recent.append(time)
        if recent.count >= 2 * Self.historyLimit {
            // Forget lines with the same timestamp together, or some of them would count as new.
            let border = recent[recent.endIndex - Self.historyLimit]
            if recent.first != border { recent = ArraySlice(Array(recent.drop { $0 != border })) }
        }
        return true
    }
}
