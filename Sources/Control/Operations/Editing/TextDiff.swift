internal import Fields
internal import Manifests
internal import Vocabulary

/// Compares the scripts, files and other multi-line texts of two specs, line by line.
///
/// Lines are compared byte for byte, and one limit on the lines shown applies to all texts.
struct TextDiff {
    private typealias Lines = ArraySlice<ArraySlice<UInt8>>

    /// The most changed lines shown for one spec, and how far ahead a matching line is sought.
    private static let shownLines = 40
    private static let lineBytes = 200
    private static let task = TaskKind.shell.rawValue
    private static let script = ShellTask.name(of: \.script)
    private static let files = ShellTask.name(of: \.files)

    /// Lines such as `shell.script:12: + exit 1`; those of an attachment follow its sizes.
    private(set) var lines: [String] = []
    private var linesLeft = shownLines
    /// Whether multi-line fields are compared by line too, and not only attachments.
    let includesFields: Bool

    init(includesFields: Bool) { self.includesFields = includesFields }

    /// Adds the changed lines of the field at `path`; `nil` means that it is not set.
    mutating func addField(from old: String?, to new: String?, at path: String) {
        let split = { (text: String?) -> Lines in text.map { Self.split(Array($0.utf8)) } ?? [] }
        compare(split(old), split(new), at: path)
    }

    /// Adds the changes to the script and the attached files of a spec.
    mutating func addAttachments(from old: Value, to new: Value) {
        let before = Self.texts(in: old)
        let after = Self.texts(in: new)
        let paths = Set(before.keys).union(after.keys).sorted { $0.lexicographicallyPrecedes($1) }
        for path in paths where before[path] != after[path] {
            let shown = String(decoding: path, as: UTF8.self)
            lines.append("\(shown): \(Self.size(before[path])) → \(Self.size(after[path]))")
            guard let left = before[path], let right = after[path] else { continue }
            compare(Self.split(left), Self.split(right), at: shown)
        }
    }

    /// `spec` without its script and files.
    static func withoutAttachments(of spec: Value) -> Value {
        guard let fields = spec[task]?.object else { return spec }
        return spec.with([task: .object(fields.filter { $0.key != script && $0.key != files })])
    }

    private static func texts(in spec: Value) -> [[UInt8]: [UInt8]] {
        var texts: [[UInt8]: [UInt8]] = [:]
        func add(_ value: Value?, at path: String) {
            texts[Array("\(task).\(path)".utf8)] = value?.string.map { Array($0.utf8) }
        }
        add(spec[task]?[script], at: script)
        for (name, text) in spec[task]?[files]?.object ?? [:] { add(text, at: "\(files).\(name)") }
        return texts
    }

    private static func size(_ text: [UInt8]?) -> String {
        text.map { $0.count == 1 ? "1 byte" : "\($0.count) bytes" } ?? "(none)"
    }

    private static func split(_ text: [UInt8]) -> Lines {
        text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)[...]
    }

    /// Appends the differing lines, in linear time since it stops when no more can be shown.
    private mutating func compare(_ old: Lines, _ new: Lines, at path: String) {
        var old = old
        var new = new
        while !old.isEmpty || !new.isEmpty {
            if old.first == new.first {
                old.removeFirst()
                new.removeFirst()
                continue
            }
            let change = Self.shortestChange(from: old, to: new)
            let (removed, added) = (old.prefix(change.removed), new.prefix(change.added))
            // Slices keep their indices, so `index + 1` is the line's number in its own text.
            for (sign, part, others) in [("-", removed, added), ("+", added, removed)] {
                for index in part.indices {
                    guard linesLeft > 0 else { return lines.append("\(path): and more") }
                    linesLeft -= 1
                    let other = others.dropFirst(index - part.startIndex).first ?? []
                    let shown = Self.excerpt(of: part[index], beside: other)
                    lines.append("\(path):\(index + 1): \(sign) \(shown)")
                }
            }
            old = old.dropFirst(change.removed)
            new = new.dropFirst(change.added)
        }
    }

    /// `line`, or if it is too long, a part that has its first difference from `other`.
    private static func excerpt(
        of line: ArraySlice<UInt8>,
        beside other: ArraySlice<UInt8>
    ) -> String {
        let common = zip(line, other).prefix { $0.0 == $0.1 }.count
        let skipped = max(line.count, other.count) > lineBytes ? max(0, common - lineBytes / 2) : 0
        let rest = line.dropFirst(skipped).drop(while: UTF8.isContinuation)
        let text = (skipped > 0 ? "…" : "") + String(decoding: rest, as: UTF8.self)
        return text.truncated(to: lineBytes)
    }

    /// The fewest lines to remove and add until both sides match or end, up to `shownLines` in all.
    private static func shortestChange(
        from old: Lines,
        to new: Lines
    ) -> (removed: Int, added: Int) {
        for total in 1...shownLines {
            for removed in 0...total
            where old.dropFirst(removed).first == new.dropFirst(total - removed).first {
                return (removed, total - removed)
            }
        }
        return (shownLines / 2, shownLines / 2)  // No match is near, so both sides get half.
    }
}
