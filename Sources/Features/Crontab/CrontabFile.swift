// A crontab, line by line, as crontab(5) describes it; pure text in, values out.

package import Vocabulary

/// A parsed crontab.
///
/// - SeeAlso: crontab(5) of Debian's cron 3.0pl1; cronie's for `CRON_TZ` and `RANDOM_DELAY`.
package struct CrontabFile: Equatable, Sendable {
    package enum Layout: Equatable, Sendable {
        /// A per-user crontab, as `crontab -l` prints it.
        case user
        /// With a user before each command, as in `/etc/crontab` and `/etc/cron.d`.
        case system
    }

    package struct Line: Equatable, Sendable {
        /// The 1-based line number.
        package let number: Int
        package let text: String
        package let content: Content
    }

    package enum Content: Equatable, Sendable {
        /// An assignment that applies to later lines, with a note on its effect.
        case variable(name: String, value: String, note: String)
        case entry(CrontabEntry)
        /// A line that cannot be imported, with the reason.
        case refused(String)
    }

    /// All lines except comments and blank lines.
    package let lines: [Line]

    /// Parses a whole file, however it was saved; invalid text refuses only the line it is on.
    ///
    /// Parsing stops before the first line that `isAccepted` rejects.
    ///
    /// - Throws: Only ``TextFileError/invalidUTF16``.
    /// - Complexity: O(bytes).
    package init(
        reading bytes: some Collection<UInt8>,
        layout: Layout,
        on host: CrontabHost = .unknown,
        while isAccepted: (Line) -> Bool = { _ in true }
    ) throws(TextFileError) {
        var reader = CrontabReader(layout: layout, host: host)
        var comments = CrontabComments()
        var found: [Line] = []
        for line in try TextFileDecoder.eachLine(of: bytes) {
            var text = line.text[...]
            // Concatenated files have byte order marks in the middle.
            if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
            if text.last == "\r" { text.removeLast() }
            let body = text.drop(while: \.isSpaceOrTab)
            guard let first = body.first else {
                comments.reset()
                continue
            }
            guard first != "#" else {
                if line.decodingError == nil { comments.append(body) } else { comments.reset() }
                continue
            }
            let refusal = line.decodingError.map { reader.refuse(body, because: "\($0)") }
            let content = refusal ?? reader.content(of: body, under: comments.description)
            comments.reset()
            let read = Line(number: line.number, text: String(body), content: content)
            guard isAccepted(read) else { break }
            found.append(read)
        }
        self.lines = found
    }
}

/// One command of a crontab, with the settings in effect on its line.
package struct CrontabEntry: Equatable, Sendable {
    /// The schedule in Rota's syntax.
    package let schedule: String
    /// The command as the shell receives it, with percent signs resolved.
    package let command: String
    /// The standard input, which is the text after the first percent sign.
    package let input: String?
    /// The user to run as, in a system crontab.
    package let user: String?
    package let settings: CrontabSettings
    /// The comment directly above the line; may be empty.
    package let description: String
    /// Remarks to show to the user who imports the line.
    package let notes: [String]
}

/// Lookups on the local machine that help to distinguish a user name from a command.
package struct CrontabHost: Sendable {
    package let isUser: @Sendable (String) -> Bool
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

/// The reason why a line is not imported, as a sentence.
struct CrontabError: Error {
    let reason: String

    init(_ reason: String) { self.reason = reason }
}

/// Collects the comments directly above a line, which become the job's description.
struct CrontabComments {
    private static let limit = 5

    private var lines: [String] = []

    /// The last few comment lines, joined; if too long, they are cut assuming 4 bytes a character.
    var description: String {
        let text = lines.suffix(Self.limit).joined(separator: " ")
        guard text.utf8.count > JobSpec.Limits.descriptionBytes else { return text }
        return String(text.prefix(JobSpec.Limits.descriptionBytes / 4))
    }

    mutating func reset() { lines = [] }

    /// Adds a line of prose; a heading, a drawing or a commented-out entry clears the collection.
    mutating func append(_ comment: Substring) {
        var text = String(comment.drop { $0 == "#" }.trimmed)
        // Ansible marks its jobs with this prefix.
        let prefix = "Ansible: "
        if text.hasPrefix(prefix) { text.removeFirst(prefix.count) }
        if Self.isSentence(text) { lines.append(text) } else { reset() }
    }

    private static func isSentence(_ text: String) -> Bool {
        guard let first = text.first, first.isLetter || first.isNumber else { return false }
        var rest = text[...]
        let words = (0..<5).map { _ in rest.takeWord() }  // An entry starts with five time fields.
        if words.allSatisfy({ CrontabTokens.isField($0) }) { return false }
        if CrontabSettings.assignment(text[...]) != nil { return false }
        // `m h dom mon dow command`, which Debian writes above the first line.
        let heading = Set(text.lowercased().split(separator: " "))
        return !heading.contains("dow") && !heading.isSuperset(of: ["hour", "command"])
    }
}
