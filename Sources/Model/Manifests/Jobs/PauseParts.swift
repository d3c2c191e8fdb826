// Pauses side by side: a job runs again when each of them has ended.

package import Vocabulary

/// The pauses that make up a job's ``Pause``, each with a reason and an end of its own.
///
/// A job is stored with one pause, whose reason has a line for each of them where there are
/// several: a node runs a job only if it knows all its fields, and those of older releases know no
/// list of pauses.
package struct PauseParts: Equatable, Sendable {
    package struct Part: Equatable, Sendable {
        package let reason: String
        /// `nil`: until somebody resumes the job.
        package fileprivate(set) var until: Instant?
    }

    private static let mark = "(until "
    private static let endless = "resumed"

    /// Oldest first; never empty but after ``remove(_:)``.
    package private(set) var all: [Part]

    package init(_ pause: Pause) {
        let lines = pause.reason.split(
            omittingEmptySubsequences: false,
            whereSeparator: \.isNewline
        )
        let parts = lines.compactMap(Self.part)
        let isList = parts.count > 1 && parts.count == lines.count
        all = isList ? parts : [Part(reason: pause.reason, until: pause.until)]
    }

    /// The reasons in one line, for people.
    package var words: String {
        all.count == 1 ? all[0].reason : all.map(Self.line).joined(separator: "; ")
    }

    /// Adds a pause; one that has the same reason already lasts until the later end of both.
    mutating func add(_ reason: String, until end: Instant?) {
        if let place = place(of: reason) {
            all[place].until = Self.later(all[place].until, end)
        } else {
            all.append(Part(reason: reason, until: end))
        }
    }

    /// Ends the pause that has this reason; nothing happens if there is none.
    mutating func remove(_ reason: String) {
        if let place = place(of: reason) { all.remove(at: place) }
    }

    /// Drops what has ended by `instant`.
    mutating func removeEnded(by instant: Instant) {
        all.removeAll { part in part.until.map { $0 <= instant } ?? false }
    }

    /// All of them as one pause; `nil` if none is left.
    func pause(since: Instant) -> Pause? {
        guard let first = all.first else { return nil }
        return Pause(
            reason: all.count == 1 ? first.reason : all.map(Self.line).joined(separator: "\n"),
            since: since,
            until: all.dropFirst().reduce(first.until) { Self.later($0, $1.until) }
        )
    }

    private func place(of reason: String) -> Int? {
        all.firstIndex { Self.inOneLine($0.reason) == Self.inOneLine(reason) }
    }

    private static func later(_ one: Instant?, _ other: Instant?) -> Instant? {
        guard let one, let other else { return nil }
        return max(one, other)
    }

    private static func inOneLine(_ reason: String) -> String {
        reason.split(whereSeparator: \.isNewline).joined(separator: " ")
    }

    /// One pause among several, as in `wrong amounts (until resumed)`.
    private static func line(_ part: Part) -> String {
        let end = "\(mark)\(part.until?.description ?? endless))"
        return part.reason.isEmpty ? end : "\(inOneLine(part.reason)) \(end)"
    }

    private static func part(_ line: Substring) -> Part? {
        guard line.hasSuffix(")"), let bracket = line.lastIndex(of: "("),
            line[bracket...].hasPrefix(mark)
        else { return nil }
        let end = String(line[bracket...].dropFirst(mark.count).dropLast())
        let until = Instant(rfc3339: end)
        guard until != nil || end == endless else { return nil }
        let reason = line[..<bracket]
        return Part(
            reason: String(reason.hasSuffix(" ") ? reason.dropLast() : reason),
            until: until
        )
    }
}
