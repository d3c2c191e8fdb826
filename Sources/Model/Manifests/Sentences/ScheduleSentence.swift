internal import CronEval
package import Vocabulary

/// Converts sentences such as "weekdays at 9 and weekends at 11" or "每天 9 点" to cron text.
///
/// ``SentenceWords`` splits the text, ``PhraseReader`` finds its phrases, and these are grouped
/// into clauses here. The schedule is the union of the clauses. No word is skipped, and an
/// ambiguous sentence is refused.
package enum ScheduleSentence {
    /// Why a sentence is refused, and what to write instead.
    package struct ParseError: Error {
        package let reason: Reason

        static var unclearClauses: Self { Self(reason: Reasons.sentences.clausesUnclear()) }
        static var unclearTime: Self { Self(reason: Reasons.sentences.timeUnclear()) }
        static var unclearDays: Self { Self(reason: Reasons.sentences.daysUnclear()) }
        static var unclearInterval: Self { Self(reason: Reasons.sentences.intervalUnclear()) }
        static var tooLong: Self { Self(reason: Reasons.sentences.sentenceTooLong()) }
    }

    private static let byteLimit = 500

    /// Converts each sentence in `text` to cron text for ``Schedule``, leaving cron text unchanged.
    ///
    /// With `narrowsEveryDay`, the days in "daily at 9am and 5pm mon-fri" apply to both times, as
    /// they did in release 0.3.0. Otherwise that sentence is refused, since it may be two clauses.
    package static func cron(
        of text: String,
        narrowsEveryDay: Bool = false
    ) throws(ParseError) -> String {
        let entries = Schedule.alternatives(in: text)
        guard entries.contains(where: isSentence) else { return text }
        var lines: [String] = []
        for entry in entries {
            lines += isSentence(entry) ? try self.lines(of: entry, narrowsEveryDay) : [entry]
        }
        let cron = lines.joined(separator: Schedule.separator)
        guard ScheduleList.counts.contains(lines.count), cron.utf8.count <= Limits.scheduleBytes
        else { throw .tooLong }
        return cron
    }

    /// Whether `text` is a sentence; invalid cron text is not, so that it gets a cron error.
    private static func isSentence(_ text: String) -> Bool {
        guard !text.utf8.contains(where: "*?=".utf8.contains), !text.trimmed.hasPrefix("@") else {
            return false
        }
        // Cron's first two fields have no colon, and no letter but the `H` of a hashed value.
        let start = text.split(maxSplits: 2, whereSeparator: \.isWhitespace).prefix(2).joined()
        return start.contains { $0 == ":" || ($0.isLetter && $0 != "H") }
    }

    private static func lines(
        of sentence: String,
        _ narrowsEveryDay: Bool
    ) throws(ParseError) -> [String] {
        guard sentence.utf8.count <= byteLimit else { throw .tooLong }
        guard !["holiday", "假日"].contains(where: { sentence.lowercased().contains($0) }) else {
            throw ParseError(reason: Reasons.sentences.holidaysNeedCalendar())
        }
        // Like "every 2d" and unlike "every day", this is elapsed time.
        if sentence.lowercased().trimmed.wholeMatch(of: /every\s+1?\s*d(ays)?/) != nil {
            return ["@every 1d"]
        }
        var lines: [String] = []
        for clause in try clauses(of: try PhraseReader.phrases(in: sentence)) {
            guard narrowsEveryDay || !clause.narrowsEveryDay else { throw .unclearClauses }
            lines += try clause.cronLines().filter { !lines.contains($0) }
        }
        return lines
    }

    /// Splits `phrases` into clauses at every "and", and at commas that cannot be mere punctuation.
    private static func clauses(of phrases: [Phrase]) throws(ParseError) -> [Clause] {
        var clauses: [Clause] = []
        for part in phrases.split(separator: .and) {
            let pieces = part.split(separator: .comma)
            let isList = pieces.allSatisfy { $0.contains(where: \.specifiesTime) }
            for piece in isList ? pieces : [part] { clauses.append(try Clause(piece)) }
        }
        guard let first = clauses.first else { throw .unclearDays }
        // A qualifier in only one clause, such as "in June", might be meant for the others too.
        guard clauses.count == 1 || clauses.allSatisfy({ $0.standsAlone(beside: first) }) else {
            throw .unclearClauses
        }
        return clauses
    }
}
