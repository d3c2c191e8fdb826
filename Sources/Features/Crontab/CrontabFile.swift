// A crontab, line by line, as crontab(5) describes it; pure text in, values out.

package import Vocabulary

/// What each line of a crontab says.
///
/// - SeeAlso: crontab(5) of Debian's cron 3.0pl1; cronie's for `CRON_TZ` and `RANDOM_DELAY`.
package struct CrontabFile: Equatable, Sendable {
    /// How the lines are laid out.
    package enum Layout: Equatable, Sendable {
        /// A user's own, as `crontab -l` prints it.
        case user
        /// With a user before each command, as in `/etc/crontab` and `/etc/cron.d`.
        case system
    }

    package struct Line: Equatable, Sendable {
        /// From 1.
        package let number: Int
        package let text: String
        package let content: Content
    }

    package enum Content: Equatable, Sendable {
        /// An assignment that later lines are read under, and what comes of it.
        case variable(name: String, value: String, note: String)
        case entry(CrontabEntry)
        case refused(String)
    }

    /// Every line that says something; comments and blank lines are left out.
    package let lines: [Line]

    /// Reads a whole file, saved in any way; a line that is no text is refused by itself.
    ///
    /// Reading ends before the first line that `isTaken` turns down.
    ///
    /// - Throws: ``SavedTextError/cutUTF16`` alone.
    /// - Complexity: O(bytes).
    package init(
        reading bytes: some Collection<UInt8>,
        layout: Layout,
        on host: CrontabHost = .unknown,
        while isTaken: (Line) -> Bool = { _ in true }
    ) throws(SavedTextError) {
        var reader = CrontabReader(layout: layout, host: host)
        var comments = CrontabComments()
        var found: [Line] = []
        for line in try SavedText.eachLine(of: bytes) {
            var text = line.text[...]
            // Files that were put together have marks in the middle.
            if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
            if text.last == "\r" { text.removeLast() }
            let body = text.drop { $0 == " " || $0 == "\t" }
            guard let first = body.first else {
                comments.forget()
                continue
            }
            guard first != "#" else {
                if line.fault == nil { comments.append(body) } else { comments.forget() }
                continue
            }
            let content: Content
            if let fault = line.fault {
                content = reader.refuse(body, because: "\(fault)")
            } else {
                content = reader.content(of: body, under: comments.description)
            }
            comments.forget()
            let read = Line(number: line.number, text: String(body), content: content)
            guard isTaken(read) else { break }
            found.append(read)
        }
        self.lines = found
    }
}

/// One command of a crontab with all that was in force on its line.
package struct CrontabEntry: Equatable, Sendable {
    /// In Rota's words.
    package let schedule: String
    /// As the shell gets it, its percent signs resolved.
    package let command: String
    /// What follows the first percent sign.
    package let input: String?
    /// As whom a system crontab runs it.
    package let user: String?
    package let settings: CrontabSettings
    /// The comment right above it; may be empty.
    package let description: String
    /// What its reader should know.
    package let notes: [String]
}

/// The machine that a crontab is read on, as far as it helps to tell a user from a command.
package struct CrontabHost: Sendable {
    package let isUser: @Sendable (String) -> Bool
    /// Whether a file is at this path.
    package let isFile: @Sendable (String) -> Bool

    package static let unknown = Self(isUser: { _ in false }, isFile: { _ in false })

    package init(
        isUser: @escaping @Sendable (String) -> Bool,
        isFile: @escaping @Sendable (String) -> Bool
    ) {
        self.isUser = isUser
        self.isFile = isFile
    }
}

/// Why a line is not taken over, as a sentence.
struct CrontabRefusal: Error {
    let reason: String

    init(_ reason: String) {
        self.reason = reason
    }
}

/// The comments right above a line, by which people know a job.
struct CrontabComments {
    private static let limit = 5

    private var lines: [String] = []

    /// The last ones, as one text.
    var description: String {
        let text = lines.suffix(Self.limit).joined(separator: " ")
        guard text.utf8.count > JobSpec.Limits.descriptionBytes else { return text }
        return String(text.prefix(JobSpec.Limits.descriptionBytes / 4))
    }

    mutating func forget() { lines = [] }

    /// Keeps a sentence; a heading, a drawing or a line that was switched off begins anew.
    mutating func append(_ comment: Substring) {
        var text = String(comment.drop { $0 == "#" }.trimmed)
        // Ansible finds its jobs by such a line.
        let mark = "Ansible: "
        if text.hasPrefix(mark) { text.removeFirst(mark.count) }
        if Self.isSentence(text) { lines.append(text) } else { forget() }
    }

    private static func isSentence(_ text: String) -> Bool {
        guard let first = text.first, first.isLetter || first.isNumber else { return false }
        var rest = text[...]
        let words = (0..<5).map { _ in rest.takeWord() }
        if words.allSatisfy({ CrontabWords.isField($0) }) { return false }
        if CrontabSettings.assignment(text[...]) != nil { return false }
        // `m h dom mon dow command`, which Debian writes above the first line.
        let heading = Set(text.lowercased().split(separator: " "))
        return !heading.contains("dow") && !heading.isSuperset(of: ["hour", "command"])
    }
}
