internal import Vocabulary

/// A cursor over one field of a cron expression, which is a list of items.
struct FieldReader {
    let bytes: [UInt8]
    let field: ScheduleField
    /// The text that `H` hashes, usually the job's uid; without it, `H` is an error.
    let seed: String?
    private(set) var position: Int
    private let end: Int
    private(set) var item: Range<Int>
    private var selection = FieldSelection()

    init(bytes: [UInt8], word: Range<Int>, field: ScheduleField, seed: String?) {
        self.bytes = bytes
        self.field = field
        self.seed = seed
        position = word.lowerBound
        end = word.upperBound
        item = word
    }

    /// - Throws: The leftmost error.
    mutating func read() throws(ScheduleError) -> FieldSelection {
        let first = bytes[position]
        selection.isStarred = first == UInt8(ascii: "*")
        if item.count == 1 {
            if first == UInt8(ascii: "?"), field.isDay { selection.isStarred = true }
            selection.isPlain = selection.isStarred  // The whole field is `*`, or `?` for a day.
            if selection.isPlain {
                select(from: field.cycle.lowerBound, through: field.cycle.upperBound)
                return selection
            }
        }
        selection.hasPlus = field == .dayOfWeek && accept("+")  // Both day fields must match.
        while true {
            let close = bytes[position..<end].firstIndex(of: UInt8(ascii: ",")) ?? end
            item = position..<close
            try readItem()
            guard close < end else { return selection }
            position = close + 1
        }
    }

    private mutating func readItem() throws(ScheduleError) {
        guard next != nil else { throw missingValue }
        if let index = bytes[item].firstIndex(of: UInt8(ascii: "?")) {
            let reason = reasons.cronQuestionMarkMisplaced(field.isDay ? nil : field.displayName)
            throw error(.unsupportedHere, at: index..<index + 1, reason)
        }
        if accept("H") { return try readHash() }
        if field == .dayOfMonth, accept(letter: "L") { return try readFromLast() }
        guard accept("*") else { return try readValues() }
        let step = try readStep() ?? 1
        try expectEnd()
        select(from: field.cycle.lowerBound, through: field.cycle.upperBound, by: step)
    }

    /// `a`, `a/n`, `a-b`, `a-b/n`, `nW`, `d#k`, `dL`.
    private mutating func readValues() throws(ScheduleError) {
        let hyphens = item.filter { bytes[$0] == UInt8(ascii: "-") }
        guard hyphens.count < 2 else {
            throw error(.invalidRange, at: hyphens[1]..<hyphens[1] + 1, reasons.cronTwoHyphens())
        }
        let start = try readValue()
        // In the day of week a leading 7 is 0.
        let low = field == .dayOfWeek ? start % 7 : start
        if next == nil {
            select(from: low, through: low)
        } else if let step = try readStep() {
            select(from: low, through: field.cycle.upperBound, by: step)
        } else if accept("-") {
            let close = try readValue()
            try refuseSpecial()
            let step = try readStep() ?? 1
            try expectEnd()
            guard start != close else { return select(from: low, through: low) }
            guard low <= close || field != .year else {
                throw error(.invalidRange, at: item, reasons.cronYearsBackward(start, close))
            }
            let wraparound = low <= close ? 0 : field.cycle.count
            select(from: low, through: close + wraparound, by: step)
        } else if field == .dayOfMonth, accept(letter: "W") {
            selection.special.nearest |= 1 << UInt32(start)
            try endSpecial()
        } else if field == .dayOfWeek {
            try readOccurrence(of: low)
        } else {
            throw unexpectedCharacter
        }
    }

    /// A number or a name, inside the field's bounds.
    private mutating func readValue() throws(ScheduleError) -> Int {
        guard let first = next, ![UInt8(ascii: "-"), UInt8(ascii: "/")].contains(first) else {
            throw missingValue
        }
        guard first.isDigit else { return try readName() }
        return try readNumber(within: field.allowed)
    }

    private mutating func readName() throws(ScheduleError) -> Int {
        guard field.hasNames, bytes[position].isLetter else { throw unexpectedCharacter }
        let word = bytes[position..<item.upperBound].prefix(while: \.isLetter).indices
        // FRIL is the last Friday.
        let isLast =
            field == .dayOfWeek && word.count == 4
            && bytes[position + 3] & 0xDF == UInt8(ascii: "L")  // The mask ignores the case.
        guard word.count == 3 || isLast,
            let value = field.value(
                named: bytes[position],
                bytes[position + 1],
                bytes[position + 2]
            )
        else { throw unknownName(at: word) }
        position += 3
        return value
    }

    /// Parses a number of at most ten digits within `bounds`.
    private mutating func readNumber(within bounds: ClosedRange<Int>) throws(ScheduleError) -> Int {
        let digits = bytes[position..<item.upperBound].prefix(while: \.isDigit)
        position = digits.endIndex
        guard !digits.isEmpty else {
            guard next == nil else { throw unexpectedCharacter }
            let reason = reasons.cronNumberMissing(text(bounds))
            throw error(.emptyElement, at: position..<position, reason)
        }
        guard digits.count <= 10, let value = digits.decimal, bounds.contains(value) else {
            throw outOfRange(at: digits.indices, bounds: bounds)
        }
        return value
    }

    /// Parses a `/n` step, which ends the item, or returns `nil` if there is none.
    private mutating func readStep() throws(ScheduleError) -> Int? {
        guard next == UInt8(ascii: "/") else { return nil }
        let range = position + 1..<item.upperBound
        guard (1...10).contains(range.count), let step = bytes[range].decimal, step > 0 else {
            throw invalidStep(at: range)
        }
        position = item.upperBound
        if step > field.cycle.upperBound - field.cycle.lowerBound {
            selection.hasExcessiveStep = true
        }
        return step
    }

    /// Parses the rest of `L`, `L-n`, `LW` or `L-nW` after the `L`.
    private mutating func readFromLast() throws(ScheduleError) {
        let days = try accept("-") ? readNumber(within: 1...30) : 0
        let isNearest = accept(letter: "W")
        try endSpecial()
        let bit: UInt32 = 1 << UInt32(31 - days)  // `L` is bit 31, and `L-3` is bit 28.
        if isNearest {
            selection.special.nearestFromLast |= bit
        } else {
            selection.special.fromLast |= bit
        }
    }

    /// Parses the rest of `d#k`, `d#L` or `dL` after the weekday `d`.
    private mutating func readOccurrence(of day: Int) throws(ScheduleError) {
        let isNumbered = accept("#")
        if accept(letter: "L") {
            selection.special.lastWeek |= 1 << UInt8(day)
        } else {
            guard isNumbered else { throw unexpectedCharacter }
            let occurrence = try readNumber(within: 1...5)
            // `weeks` has seven bits, one per weekday, for each of the five occurrences.
            selection.special.weeks |= 1 << UInt64(7 * (occurrence - 1) + day)
        }
        try endSpecial()
    }

    /// Parses the rest of an item after its `H`, which picks a value by hashing `seed`.
    private mutating func readHash() throws(ScheduleError) {
        guard field != .year else {
            throw error(.unsupportedHere, at: item.prefix(1), reasons.cronHashInYear(field.bounds))
        }
        let bounds = try accept("(") ? readHashBounds() : field.hashRange
        try refuseSpecial()
        let hadExcessiveStep = selection.hasExcessiveStep
        let stepStart = position + 1
        let step = try readStep()
        try expectEnd()
        // A step that is too large is an error here, not a warning.
        selection.hasExcessiveStep = hadExcessiveStep
        if let step, step > bounds.count {
            let reason = reasons.cronHashStepWide(bounds.count)
            throw error(.invalidStep, at: stepStart..<item.upperBound, reason)
        }
        guard let seed else {
            throw error(.hashSeedRequired, at: item, reasons.cronHashWithoutJob())
        }
        let hash = Spread.hash(seed: seed, field: field)
        let modulus = UInt64(step ?? bounds.count)
        selection.moduli.append(modulus)
        let low = bounds.lowerBound + Int(hash % modulus)
        guard let step else { return select(from: low, through: low) }
        select(from: low, through: bounds.upperBound, by: step)
    }

    /// Parses the `n-n)` that follows `H(`.
    private mutating func readHashBounds() throws(ScheduleError) -> ClosedRange<Int> {
        let start = position
        let low = try readNumber(within: field.allowed)
        try expect("-")
        let high = try readNumber(within: field.allowed)
        guard low <= high else {
            throw error(.invalidRange, at: start..<position, reasons.cronHashBackward(low, high))
        }
        try expect(")")
        return low...high
    }

    /// The byte at the cursor, or `nil` at the item's end.
    private var next: UInt8? {
        position < item.upperBound ? bytes[position] : nil
    }

    private mutating func accept(_ character: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: character) else { return false }
        position += 1
        return true
    }

    /// Moves past the capital `letter` or its lowercase form (bit 0x20 set), if it is next.
    private mutating func accept(letter: Unicode.Scalar) -> Bool {
        accept(letter) || accept(Unicode.Scalar(UInt8(ascii: letter) | 0x20))
    }

    private mutating func expect(_ character: Unicode.Scalar) throws(ScheduleError) {
        guard accept(character) else { throw next == nil ? missingValue : unexpectedCharacter }
    }

    private func expectEnd() throws(ScheduleError) {
        guard next == nil else { throw unexpectedCharacter }
    }

    /// Ends an item that is allowed in a list, but not in a range or with a step.
    private func endSpecial() throws(ScheduleError) {
        switch next {
        case UInt8(ascii: "-"): throw misplacedSpecial(.invalidRange)
        case UInt8(ascii: "/"): throw misplacedSpecial(.invalidStep)
        default: try expectEnd()
        }
    }

    /// Refuses `1-5#1`, `1-15W` and `H-5`.
    private func refuseSpecial() throws(ScheduleError) {
        guard let byte = next else { return }
        let isSpecial =
            switch field {
            case .dayOfWeek: byte == UInt8(ascii: "#") || byte & 0xDF == UInt8(ascii: "L")
            case .dayOfMonth: byte & 0xDF == UInt8(ascii: "W")
            case .second, .minute, .hour, .month, .year: false
            }
        guard !isSpecial, byte != UInt8(ascii: "-") else { throw misplacedSpecial(.invalidRange) }
    }

    /// Selects every `step`-th value, wrapping around at the end of the field's cycle.
    private mutating func select(from low: Int, through high: Int, by step: Int = 1) {
        let cycle = field.cycle
        if field == .year {
            for year in stride(from: low, through: high, by: step) { selection.years.insert(year) }
            return
        }
        for value in stride(from: low, through: high, by: step) {
            let folded = value > cycle.upperBound ? value - cycle.count : value
            selection.values |= 1 << UInt64(folded)
        }
    }
}
