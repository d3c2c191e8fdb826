// Names of other schedulers, in the letters that Rota's names have.

internal import Vocabulary

/// Spells any text as a name.
package enum ForeignName {
    private static let lengthLimit = 80
    private static let spellings: [Unicode.Scalar: Substring] = {
        let others = """
            ssß aeæ oeœ thþ dð iı aа bб vв gгґ dд eеёэ yeє zhж zз iиі yiї yйы kк lл mм nн oо pп rр \
            sс tт uу fф khх tsц chч shш shchщ ъь yuю yaя
            """
        return table(others)
    }()
    private static let syllables = table(Pinyin.entries)

    /// The nearest to `text` that a name may be; empty if nothing of it is left.
    ///
    /// Accents are dropped, Cyrillic is spelled in Latin letters, and Chinese in pinyin.
    package static func like(_ text: String) -> String {
        guard !ObjectKey.isValid(name: text) else { return text }
        let spelled = text.lowercased().unicodeScalars.prefix(1_000).map(spelling).joined()
        let words = spelled.split { !$0.isLetter && !$0.isNumber }
        return String(words.joined(separator: "-").prefix(lengthLimit))
    }

    /// The same with a hash of `text` behind it, unless `text` is a name already.
    ///
    /// For clients that go on using their own names, of which no two may become one.
    package static func standing(for text: String) -> String {
        guard !ObjectKey.isValid(name: text), !text.isEmpty else { return text }
        let hash = String(StableHash.of(text) >> 32, radix: 16)
        return [like(text), hash].filter { !$0.isEmpty }.joined(separator: ".")
    }

    /// The same for an app, whose name may have capitals.
    package static func app(_ text: String) -> String {
        AppName.isValid(text) ? text : standing(for: text)
    }

    private static func spelling(of scalar: Unicode.Scalar) -> String {
        if scalar.isASCII { return String(scalar) }
        if scalar.properties.generalCategory == .nonspacingMark { return "" }
        if let letters = spellings[scalar] { return String(letters) }
        if scalar.properties.isIdeographic { return " \(syllables[scalar] ?? "") " }
        // As in LATIN SMALL LETTER E WITH DIAERESIS.
        let words = (scalar.properties.name ?? "").split(separator: " ")
        let isLatin = words.starts(with: ["LATIN", "SMALL", "LETTER"]) && words.count > 3
        return isLatin && words[3].count == 1 ? words[3].lowercased() : " "
    }

    /// Each word of `entries` is a spelling, and then the characters that have it.
    private static func table(_ entries: String) -> [Unicode.Scalar: Substring] {
        var table: [Unicode.Scalar: Substring] = [:]
        for entry in entries.split(whereSeparator: \.isWhitespace) {
            let spelling = entry.prefix(while: \.isASCII)
            for scalar in entry[spelling.endIndex...].unicodeScalars { table[scalar] = spelling }
        }
        return table
    }
}
