internal import Vocabulary

/// A line of `job next --batch`, like `{"expr":"0 3 * * *","after":"2026-11-21T00:00:00Z","n":2}`.
struct ScheduleBatchQuery {
    struct ValidationError: Error {
        let sentence: String

        init(_ sentence: String) { self.sentence = sentence }
    }

    private static let names = [
        "expr", "tz", "after", "before", "n", "seed", "anchor", "jitter", "dst",
    ]
    /// Maps field names used elsewhere, including in Rota's specs, to the names used here.
    private static let synonyms = [
        "zone": "tz", "timezone": "tz", "time_zone": "tz", "count": "n", "limit": "n",
        "schedule": "expr", "expression": "expr", "cron": "expr", "from": "after",
        "since": "after", "until": "before", "uid": "seed", "clock_changes": "dst",
    ]

    let expr: String
    let tz: String?
    let after: String?
    let before: String?
    let n: Int?
    /// The string from which `H` fields and jitter are derived.
    let seed: String?
    /// The time from which `@every` intervals are counted.
    let anchor: String?
    let rules: ScheduleRules
    /// The ignored fields, which are unknown and do not resemble a known field.
    let ignoredFields: [String]

    /// Parses a line, which may begin with a byte order mark if `isFirst`.
    init(_ line: ArraySlice<UInt8>, isFirst: Bool) throws(ValidationError) {
        var line = line
        if isFirst {
            if line.starts(with: [0xFF, 0xFE]) || line.starts(with: [0xFE, 0xFF]) {
                throw ValidationError("the input is UTF-16; save it as UTF-8")
            }
            if line.starts(with: [0xEF, 0xBB, 0xBF]) { line = line.dropFirst(3) }
        }
        guard line.contains(where: { !" \t\r".utf8.contains($0) }) else {
            throw ValidationError("the line is blank")
        }
        guard let members = Wire.value(Array(line))?.object else {
            throw ValidationError("the line is not a JSON object")
        }
        ignoredFields = try Self.unknown(in: members)
        func text(_ name: String) throws(ValidationError) -> String? {
            guard let value = members[name], value != .null else { return nil }
            guard let text = value.string else { throw Self.wrongType(name) }
            return text
        }
        guard let expr = try text("expr") else {
            throw ValidationError("the field expr is missing")
        }
        self.expr = expr
        tz = try text("tz")
        after = try text("after")
        before = try text("before")
        n = try Self.count(members["n"])
        seed = try text("seed")
        anchor = try text("anchor")
        rules = try Self.rules(jitter: try text("jitter"), members["dst"])
    }

    /// Returns the unknown fields, but throws for a likely typo, which would change the result.
    private static func unknown(in members: [String: Value]) throws(ValidationError) -> [String] {
        guard members.keys.contains(where: { !names.contains($0) }) else { return [] }
        let unknown = members.keys.filter { !names.contains($0) }.sorted()
        for name in unknown {
            let lowercased = name.lowercased()
            let inOtherCase = names.first { $0 == lowercased }
            let oneEditAway = names.first { $0.count > 3 && lowercased.editDistance(to: $0) == 1 }
            if let meant = synonyms[lowercased] ?? inOtherCase ?? oneEditAway {
                throw ValidationError(
                    "there is no field \(name.escapingInvisibles): did you mean \(meant)?"
                )
            }
        }
        return unknown
    }

    private static func wrongType(_ name: String) -> ValidationError {
        ValidationError(
            """
            \(name) has the wrong type: n must be a number, dst an object, and other fields strings
            """
        )
    }

    private static func count(_ value: Value?) throws(ValidationError) -> Int? {
        switch value {
        case nil, .null?: return nil
        case .integer(let number)?: return Int(number)
        case .number(let number)?:
            guard let whole = Int(exactly: number) else { throw wrongType("n") }
            return whole
        case _?: throw wrongType("n")
        }
    }

    private static func rules(
        jitter: String?,
        _ dst: Value?
    ) throws(ValidationError) -> ScheduleRules {
        var rules = ScheduleRules.standard
        if let text = jitter {
            guard let jitter = DurationText.parse(text), jitter <= ScheduleRules.jitterLimit else {
                throw ValidationError("jitter must be a duration such as 5m, at most 1d")
            }
            rules.jitter = jitter
        }
        guard let dst, dst != .null else { return rules }
        guard let members = dst.object else { throw wrongType("dst") }
        func choice<Choice: RawRepresentable<String>>(
            _ name: String,
            of choices: String
        ) throws(ValidationError) -> Choice? {
            guard let word = members[name], word != .null else { return nil }
            if let choice = word.string.flatMap(Choice.init) { return choice }
            throw ValidationError("dst.\(name) must be \(choices)")
        }
        rules.clockChanges.gap = try choice("gap", of: "next or skip")
        rules.clockChanges.overlap = try choice("overlap", of: "first, last or both")
        return rules
    }
}
