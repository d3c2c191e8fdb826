/// A cursor over a sentence's words in normalized spelling; Chinese is translated word by word.
struct SentenceWords {
    static let weekdays = [
        "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
    ]
    static let months = [
        "january", "february", "march", "april", "may", "june", "july", "august", "september",
        "october", "november", "december",
    ]

    /// Maps the words that ``PhraseReader`` recognizes to their alternative spellings.
    private static let synonyms: [String: String] = [
        "every": "each", "to": "- – through thru until till", "and": "& plus", "noon": "midday",
        "at": "@",
        "every other": "alternate", "last": "final", "except": "excluding", "in": "during",
        "sec": "s secs seconds", "minute": "m min mins minutes", "hour": "h hr hrs hours",
        "day": "d days", "week": "w weeks", "month": "months", "weekend": "weekends",
        "weekday": "weekdays workday workdays", "morning": "mornings", "night": "nights",
        "evening": "evenings", "afternoon": "afternoons",
        "tuesday": "tues", "thursday": "thur thurs", "september": "sept",
        "every hour": "hourly", "every day": "daily everyday", "every night": "nightly",
        "every week": "weekly", "every 2 week": "fortnightly", "2 week": "fortnight",
        "every month": "monthly", "every quarter": "quarterly", "every year": "yearly annually",
        "1": "one", "2": "two", "3": "three", "4": "four", "5": "five", "6": "six", "8": "eight",
        "10": "ten",
        "12": "twelve", "15": "fifteen", "20": "twenty", "30": "thirty",
    ]

    private static let spellings: [Substring: [String]] = {
        var spellings: [Substring: [String]] = [:]
        for (words, others) in synonyms {
            for other in others.split(separator: " ") {
                spellings[other] = words.split(separator: " ").map(String.init)
            }
        }
        for name in weekdays + months { spellings[name.prefix(3)] = [name] }
        for name in weekdays { spellings[name[...] + "s"] = [name] }
        return spellings
    }()

    private static let idioms: KeyValuePairs = [
        "a.m.": "am", "p.m.": "pm", "o'clock": "", "business day": "weekday",
        "working day": "weekday",
        "half-hourly": "every 30 minute", "hour and a half": "90 minute",
        "every alternate": "every other", "half hour": "30 minute", "half an hour": "30 minute",
        "quarter hour": "15 minute",
        "quarter of an hour": "15 minute", "once a ": "every ", "once an ": "every ",
        "once per ": "every ", "once every": "every", "12 noon": "noon", "12 midnight": "midnight",
        "12:00 midnight": "midnight", "at the top of": "at :00",
        "on alternating": "every other",
    ]

    /// Translations of Chinese words; each must be listed before any word that it contains.
    private static let chinese: KeyValuePairs = [
        "工作日": "weekday", "周末": "weekend", "最后一天": "last day", "最后一个": "last",
        "第一个": "first", "第二个": "second", "第三个": "third", "第四个": "fourth",
        "分钟": "minute", "小时": "hour", "秒": "sec", "个月": "month", "月": "month", "周": "week",
        "天": "day", "年": "year", "每隔": "every", "每": "every", "二": "2", "到": "to", "至": "to",
        "和": "and", "、": "and", "，": ",", "；": ";", "的": "", "个": "",
    ]

    private(set) var rest: ArraySlice<String>

    init(_ sentence: String) {
        var text = sentence.lowercased()
        if !text.allSatisfy(\.isASCII) { text = Self.translatedFromChinese(text) }
        for (idiom, meaning) in Self.idioms { text.replace(idiom, with: meaning) }
        if text.hasSuffix(".") { text.removeLast() }
        rest = Self.split(text).flatMap { Self.spellings[$0] ?? [String($0)] }[...]
    }

    var next: String { rest.first ?? "" }

    /// Moves past the first of `choices` that comes next; each is one word or several.
    @discardableResult
    mutating func accept(_ choices: String...) -> Bool {
        for choice in choices {
            let words = choice.split(separator: " ")
            guard rest.starts(with: words, by: { $0 == $1 }) else { continue }
            rest = rest.dropFirst(words.count)
            return true
        }
        return false
    }

    /// Consumes the next word and returns its `meaning`, unless that is `nil`.
    mutating func take<Meaning>(_ meaning: (String) -> Meaning?) -> Meaning? {
        guard let found = rest.first.flatMap(meaning) else { return nil }
        rest = rest.dropFirst()
        return found
    }

    mutating func number(in range: ClosedRange<Int>) -> Int? {
        take { Int($0).flatMap { range.contains($0) ? $0 : nil } }
    }

    /// Returns the result of `read`, and leaves the cursor unchanged if it is `nil`.
    mutating func attempt<Found>(_ read: (inout Self) -> Found?) -> Found? {
        var copy = self
        guard let found = read(&copy) else { return nil }
        self = copy
        return found
    }

    /// Parses one or more of `item`, with commas, "and" or nothing between them.
    ///
    /// Set `needsSeparator` where adjacent items would mean something else, as in "second last".
    mutating func list<Item>(
        needsSeparator: Bool = false,
        of item: (inout Self) -> [Item]?
    ) -> [Item]? {
        guard var items = attempt(item) else { return nil }
        func further(_ words: inout Self) -> [Item]? {
            words.accept(", and", ",", "and") || !needsSeparator ? item(&words) : nil
        }
        while let more = attempt(further) { items += more }
        return items
    }

    /// Splits `text` into runs of letters, runs of digits and colons, and single other characters.
    private static func split(_ text: String) -> [Substring] {
        var words: [Substring] = []
        var rest = text.drop(while: \.isWhitespace)
        while !rest.isEmpty {
            let runs = [rest.prefix(while: \.isLetter), rest.prefix { $0.isNumber || $0 == ":" }]
            let word = runs.first { !$0.isEmpty } ?? rest.prefix(1)
            words.append(word)
            rest = rest[word.endIndex...].drop(while: \.isWhitespace)
        }
        return words
    }

    private static func translatedFromChinese(_ text: String) -> String {
        // "每隔 1 天" means every day to some, and every second day to others.
        // "每 15 日" and "周一二十点" have two readings too.
        guard !text.contains(/每隔 *[0-9两二]* *个?[天日周月星]|每 *[0-9]+ *日|[周期].二十/) else { return text }
        let digits = Array("一二三四五六七八九")
        func value(_ sign: Substring?) -> Int? {
            sign?.first.flatMap(digits.firstIndex).map { $0 + 1 }
        }
        let days = Array("一二三四五六日")
        let halves: [Substring: String] = [
            "凌晨": "am", "早上": "am", "上午": "am", "下午": "pm", "晚上": "at night",
        ]
        // In turn: filler words, weekdays, numerals, months, days of the month, and times of day.
        let text = text.replacing(/跑?一次|执行|运行/, with: "").replacing(
            /(?:周|星期)([一二三四五六日](?:[、到至]?[一二三四五六日])*)/
        ) { match in
            match.1.map { sign in days.firstIndex(of: sign).map { " \(weekdays[$0]) " } ?? "\(sign)"
            }.joined()
        }
        .replacing("两", with: "二").replacing("每半小时", with: "每30分钟")
        .replacing(/(?:([一二三四五六七八九])?(十))?([一二三四五六七八九])?([点号分秒]|个?小时)/) { match in
            let (whole, tensDigit, tenSign, onesDigit, unit) = match.output
            let tens = tenSign == nil ? 0 : value(tensDigit) ?? 1
            let number = tens * 10 + (value(onesDigit) ?? 0)
            return number == 0 ? String(whole) : " \(number)\(unit)"
        }
        .replacing("每日", with: "每天")
        .replacing(/(每 *)?([0-9]+) *月/) { match in
            guard match.1 == nil, let month = Int(match.2), (1...12).contains(month) else {
                return String(match.0)
            }
            return " \(months[month - 1]) "
        }
        .replacing(/([0-9]+) *[号日]/) { " \($0.1)th " }
        .replacing(/(凌晨|早上|上午|下午|晚上)? *([0-9]+) *[点：:] *(半|[0-9]*) *分?/) { match in
            let (_, half, hour, minute) = match.output
            let digits = minute == "半" ? "30" : "00".dropFirst(minute.count) + minute
            // In Chinese the part of the day precedes its time. If the first time has none, it gets
            // a leading zero, so that a later time's "pm" is not applied to it as well.
            let needsZero =
                half == nil && hour.count == 1
                && !match.0.base[..<match.range.lowerBound].contains(where: "点：:".contains)
            return " \(needsZero ? "0" : "")\(hour):\(digits) \(half.flatMap { halves[$0] } ?? "") "
        }
        return chinese.reduce(text) { $0.replacing($1.key, with: " \($1.value) ") }
    }
}
