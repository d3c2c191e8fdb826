internal import CronEval
internal import Vocabulary

/// Evaluates lines such as `{"expr":"0 3 * * *","after":"2026-11-21T00:00:00Z","n":2}`.
///
/// Each gets one JSON line as its result. Parsed schedules are cached, so that a repeated
/// expression costs only the search.
struct ScheduleBatch {
    private typealias ValidationError = ScheduleBatchQuery.ValidationError

    private struct CacheKey: Hashable {
        let expr: String
        let zone: String
        let seed: String?
        let anchor: Instant
        let rules: ScheduleRules
    }

    private static let cacheLimit = 10_000
    private static let lineLimit = 65_536
    private static let countLimit = 100_000

    private let zones: ZoneCatalog
    private let now: Instant
    private var cache: [CacheKey: Result<Schedule, ScheduleError>] = [:]
    private var rest: [UInt8] = []
    private var lineCount = 0
    /// The unknown fields seen so far, which callers may include for their own use.
    private(set) var ignoredFields: Set<String> = []

    /// Creates a batch that starts from `now` when a query has neither `after` nor `before`.
    init(zones: ZoneCatalog, now: Instant) {
        self.zones = zones
        self.now = now
    }

    /// Consumes `bytes`, and returns the results for all lines that are now complete.
    mutating func evaluate(_ bytes: [UInt8]) -> [UInt8] {
        var output: [UInt8] = []
        rest += bytes
        var start = rest.startIndex
        while let end = rest[start...].firstIndex(of: 0x0A) {
            evaluate(line: rest[start..<end], into: &output)
            start = end + 1
        }
        rest.removeSubrange(..<start)
        // An overlong line will be rejected anyway, so do not buffer the rest of it.
        if rest.count > Self.lineLimit { rest.removeSubrange((Self.lineLimit + 1)...) }
        return output
    }

    /// Returns the result for a final line without a newline, if there is one.
    mutating func finish() -> [UInt8] {
        var output: [UInt8] = []
        if !rest.isEmpty { evaluate(line: rest[...], into: &output) }
        rest = []
        return output
    }

    private mutating func evaluate(line: ArraySlice<UInt8>, into output: inout [UInt8]) {
        lineCount += 1
        do throws(ValidationError) {
            try answer(line, into: &output)
        } catch {
            output += Self.errorLine("invalidLine", field: nil, column: 1, error.sentence)
        }
    }

    private mutating func answer(
        _ line: ArraySlice<UInt8>,
        into output: inout [UInt8]
    ) throws(ValidationError) {
        guard line.count <= Self.lineLimit else {
            throw ValidationError("the line is longer than \(Self.lineLimit) bytes")
        }
        let query = try ScheduleBatchQuery(line, isFirst: lineCount == 1)
        ignoredFields.formUnion(query.ignoredFields)
        if query.after != nil, query.before != nil {
            throw ValidationError(
                "a query may have the field after or the field before, but not both"
            )
        }
        guard let start = parseTime(query.after ?? query.before, ifAbsent: now),
            let anchor = parseTime(query.anchor, ifAbsent: .epoch)
        else {
            throw ValidationError(
                "after, before and anchor must be times such as 2026-11-21T03:00:00Z"
            )
        }
        let count = query.n ?? 1
        guard (1...Self.countLimit).contains(count) else {
            throw ValidationError("n cannot be \(count); expected 1 to \(Self.countLimit)")
        }
        let key = CacheKey(
            expr: query.expr,
            zone: query.tz ?? "UTC",
            seed: query.seed,
            anchor: anchor,
            rules: query.rules
        )
        switch schedule(key) {
        case .failure(let error):
            let (code, field) = (error.code.rawValue, error.field?.rawValue)
            output += Self.errorLine(code, field: field, column: error.column, error.message)
        case .success(let schedule):
            let isForward = query.before == nil
            output += (isForward ? "{\"next\":[" : "{\"previous\":[").utf8
            var last = start
            for index in 0..<count {
                let found = isForward ? schedule.next(after: last) : schedule.previous(before: last)
                guard let found else { break }
                if index > 0 { output.append(UInt8(ascii: ",")) }
                output.appendText(of: found)
                last = found
            }
            output += "]}\n".utf8
        }
    }

    private func parseTime(_ text: String?, ifAbsent standard: Instant) -> Instant? {
        guard let text else { return standard }
        return Instant(rfc3339: text)
    }

    private mutating func schedule(_ key: CacheKey) -> Result<Schedule, ScheduleError> {
        if let known = cache[key] { return known }
        let result = Result { [zones] () throws(ScheduleError) in
            try Schedule(
                parsing: key.expr,
                zone: key.zone,
                in: zones,
                seed: key.seed,
                anchor: key.anchor,
                clockChanges: key.rules.clockChanges,
                jitter: key.rules.jitter
            )
        }
        if cache.count >= Self.cacheLimit { cache.removeAll(keepingCapacity: true) }
        cache[key] = result
        return result
    }

    private static func errorLine(
        _ code: String,
        field: String?,
        column: Int,
        _ message: String
    ) -> [UInt8] {
        let error: Value = [
            "code": .string(code), "field": .of(field), "column": .of(column),
            "message": .string(message),
        ]
        return Array((Wire.json(["error": error]) + "\n").utf8)
    }
}

extension [UInt8] {
    /// Appends an instant as quoted RFC 3339 in UTC, without making a string of it.
    fileprivate mutating func appendText(of instant: Instant) {
        let date = instant.dateInUTC
        let second = Int(instant.unixSeconds.floorRemainder(dividingBy: 86_400))
        let fraction = Int(instant.unixMilliseconds.floorRemainder(dividingBy: 1_000))
        append("\"", date.year, width: 4)
        append("-", date.month, width: 2)
        append("-", date.day, width: 2)
        append("T", second / 3_600, width: 2)
        append(":", second / 60 % 60, width: 2)
        append(":", second % 60, width: 2)
        if fraction > 0 { append(".", fraction, width: 3) }
        append(UInt8(ascii: "Z"))
        append(UInt8(ascii: "\""))
    }

    private mutating func append(_ separator: Unicode.Scalar, _ number: Int, width: Int) {
        append(UInt8(ascii: separator))
        var divisor = 1
        for _ in 1..<width { divisor *= 10 }
        while divisor > 0 {
            append(UInt8(ascii: "0") + UInt8(number / divisor % 10))
            divisor /= 10
        }
    }
}
