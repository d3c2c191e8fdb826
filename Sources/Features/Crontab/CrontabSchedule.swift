// Parses the schedule at the start of a crontab line, in any cron dialect.

internal import Vocabulary

/// A line's schedule translated to Rota's syntax, and the rest of the line.
struct CrontabSchedule {
    private static let macros = [
        "@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly",
    ]

    private(set) var text = ""
    /// The five fields as written, or empty for a macro.
    private(set) var fields: [Substring] = []
    private(set) var notes: [String] = []
    /// The rest of the line: the command, possibly preceded by a user.
    private(set) var rest: Substring

    init(_ line: Substring) throws(CrontabError) {
        rest = line
        if let quote = line.first, quote == "\"" || quote == "'" {
            throw CrontabError("the schedule is in quotes, which cron does not allow: remove them")
        }
        let next = line.dropFirst().first ?? " "
        if line.first == "-", next.isNumber || "*@".contains(next) {
            // In SUSE's cron and cronie, a leading minus keeps the line out of the log.
            rest = line.dropFirst()
            notes.append("the leading minus, which silences cron's log, is ignored")
        }
        let isMacro = rest.first == "@"
        var remainder = rest
        let words = (0..<(isMacro ? 1 : 5)).map { _ in remainder.takeWord() }
        let head = rest[..<(words.last { !$0.isEmpty }?.endIndex ?? rest.endIndex)]
        if let (code, column) = CrontabTokens.lookalikeSpace(in: head) {
            throw CrontabError(
                """
                column \(column) has \(code), which only looks like a space: replace it with a \
                space
                """
            )
        }
        if isMacro {
            rest = remainder
            try readMacro(words[0])
        } else {
            try Self.refuseAnacron(rest)
            guard !words.contains("") else {
                throw CrontabError("the line is incomplete: expected five fields and a command")
            }
            rest = remainder
            fields = words
            let translation = CrontabFields(words)
            text = translation.text
            notes += translation.notes
        }
    }

    private mutating func readMacro(_ word: Substring) throws(CrontabError) {
        let macro = String(word)
        switch macro {
        case "@reboot":
            throw CrontabError(
                "@reboot has no equivalent: a cluster does not boot. Start it with systemd instead"
            )
        case _ where Self.macros.contains(macro):
            try Self.refuseAnacron("\(macro) \(rest)")
            text = macro
        case "@every_minute": text = "* * * * *"
        case "@every_second": text = "@every 1s"
        case "@every":
            text = "@every \(rest.takeWord())"
            notes.append("@every is not standard cron syntax")
        default:
            guard let seconds = Int(macro.dropFirst()), (1...366 * 86_400).contains(seconds) else {
                throw CrontabError(
                    "unknown macro \(macro.escapingInvisibles); use one of "
                        + Self.macros.joined(separator: " ")
                )
            }
            text = "@every \(DurationText.format(.seconds(seconds)))"
            notes.append("FreeBSD counts this interval from a run's end, Rota from its start")
        }
    }

    /// Rejects an anacrontab line, which has a period, a delay in minutes, a name and a command.
    ///
    /// - SeeAlso: anacrontab(5).
    private static func refuseAnacron(_ line: Substring) throws(CrontabError) {
        var rest = line
        let period = rest.takeWord()
        let (delay, name) = (rest.takeWord(), rest.takeWord())
        // In a crontab, `name` would be the day of the month, which never has three letters.
        guard CrontabTokens.isNumber(delay), name.count(where: \.isLetter) > 2, !rest.isEmpty,
            CrontabTokens.isNumber(period) || period.first == "@"
        else { return }
        let macros = ["1": "@daily", "7": "@weekly", "30": "@monthly", "31": "@monthly"]
        let meant =
            period.first == "@"
            ? String(period) : macros[String(period)] ?? "@every \(period)d"
        throw CrontabError(
            "this is a line of an anacrontab: period, delay, name, command. Write: \(meant) \(rest)"
        )
    }
}

/// Five cron fields translated to Rota's syntax, with notes on differences from cron's behavior.
struct CrontabFields {
    /// The values of each of the five fields, and the names of those values by number.
    private typealias Field = (range: ClosedRange<Int>, names: [String])

    private static let fields: [Field] = [
        (0...59, []), (0...23, []), (1...31, []), (1...12, [""] + CrontabTokens.months),
        (0...7, CrontabTokens.weekdays),
    ]

    private(set) var text = ""
    private(set) var notes: [String] = []
    /// Backward ranges by field index; Debian's cron accepts them, but they never match.
    private var backward: [Int: [Substring]] = [:]
    private var nonstandard: [Substring] = []
    private var isRandom = false

    init(_ words: [Substring]) {
        let texts = zip(words, Self.fields.indices).map { word, index -> String in
            let elements = word.split(separator: ",", omittingEmptySubsequences: false)
            return elements.map { translate($0, inField: index) }.joined(separator: ",")
        }
        text = texts.joined(separator: " ")
        if isRandom {
            notes.append("~ becomes H: a fixed value for each job, not a new random one each time")
        }
        if !nonstandard.isEmpty {
            notes.append("\(nonstandard.joined(separator: ", ")) is not standard cron syntax")
        }
        warnOfBackwardRanges(words)
    }

    private mutating func translate(_ element: Substring, inField index: Int) -> String {
        let field = Self.fields[index]
        let steps = element.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        let ends = steps[0].split(separator: "~", omittingEmptySubsequences: false)
        if ends.count == 2 {
            isRandom = true
            let step = steps.count == 2 ? "/\(steps[1])" : ""
            if ends.allSatisfy(\.isEmpty) { return "H\(step)" }
            // Field 4 is the weekday; an open range ends at 6, because both 0 and 7 are Sunday.
            let last = index == 4 ? 6 : field.range.upperBound
            let low = ends[0].isEmpty ? "\(field.range.lowerBound)" : String(ends[0])
            let high = ends[1].isEmpty ? "\(last)" : String(ends[1])
            return "H(\(low)-\(high))\(step)"
        }
        let bounds = steps[0].split(separator: "-", omittingEmptySubsequences: false)
        let values = bounds.map { Self.value(of: $0, field) }
        let isRange = values.count == 2
        if isRange, let low = values[0], let high = values[1], low > high {
            backward[index, default: []].append(element)
        }
        let isStar = steps[0] == "*"
        let hasStandardValues = isStar || (values.count <= 2 && !values.contains(nil))
        let allowsStep = isStar || isRange
        let hasStandardStep = steps.count == 1 || (allowsStep && CrontabTokens.isNumber(steps[1]))
        if !hasStandardValues || !hasStandardStep { nonstandard.append(element) }
        return String(element)
    }

    private static func value(of text: Substring, _ field: Field) -> Int? {
        if CrontabTokens.isNumber(text) { return Int(text) }
        return text.isEmpty ? nil : field.names.firstIndex(of: text.lowercased())
    }

    /// Adds a note about backward ranges.
    ///
    /// Under cron, a field with only such ranges matched nothing, so the line never ran. However,
    /// one matching day field is enough if neither begins with a star.
    private mutating func warnOfBackwardRanges(_ words: [Substring]) {
        guard !backward.isEmpty else { return }
        let onlyBackward = backward.filter { index, ranges in
            ranges.count == words[index].split(separator: ",").count
        }
        let empty = Set(onlyBackward.keys)
        let dayFields = [2, 4]  // The day of the month and the weekday.
        let isEitherDay = dayFields.allSatisfy { words[$0].first != "*" }
        let hasDays =
            isEitherDay ? !empty.isSuperset(of: dayFields) : empty.isDisjoint(with: dayFields)
        let list = backward.sorted { $0.key < $1.key }.flatMap(\.value).joined(separator: ", ")
        let lacksMinuteHourOrMonth = !empty.isSubset(of: dayFields)
        if lacksMinuteHourOrMonth || !hasDays {
            notes.append(
                """
                cron never ran this line, because it treats a backward range (\(list)) as empty. \
                Rota wraps the range around and will run it. Do you still want it?
                """
            )
        } else {
            notes.append(
                "cron ignored the backward range \(list); Rota wraps it around and runs then too"
            )
        }
    }
}
