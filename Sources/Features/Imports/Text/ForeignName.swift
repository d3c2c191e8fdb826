internal import Vocabulary

/// Transliterates any string, such as another scheduler's name for a job, into a valid name.
package enum ForeignName {
    private static let lengthLimit = 80
    private static let spellings = table(
        """
        ssß aeæ oeœ thþ dð iı aа bб vв gгґ dд eеёэ yeє zhж zз iиі yiї yйы kк lл mм nн oо pп rр \
        sс tт uу fф khх tsц chч shш shchщ ъь yuю yaя
        """
    )
    private static let syllables = table(Pinyin.entries)

    /// The valid name closest to `text`, or an empty string if no characters remain.
    ///
    /// Accents are dropped, Cyrillic is transliterated to Latin letters, and Chinese to pinyin.
    package static func slug(_ text: String) -> String {
        guard !ObjectKey.isValid(name: text) else { return text }
        let spelled = text.lowercased().unicodeScalars.prefix(1_000).map(spelling).joined()
        let words = spelled.split { !$0.isLetter && !$0.isNumber }
        return String(words.joined(separator: "-").prefix(lengthLimit))
    }

    /// Returns `text` if it is a valid name, or else its transliteration with a hash appended.
    ///
    /// This is for clients that keep using their own names, which must not collide.
    package static func uniqueSlug(for text: String) -> String {
        guard !ObjectKey.isValid(name: text), !text.isEmpty else { return text }
        let hash = String(StableHash.of(text) >> 32, radix: 16)
        return [slug(text), hash].filter { !$0.isEmpty }.joined(separator: ".")
    }

    /// Converts `text` to an app name like `uniqueSlug(for:)`, except that uppercase is allowed.
    package static func app(_ text: String) -> String {
        AppName.isValid(text) ? text : uniqueSlug(for: text)
    }

    private static func spelling(of scalar: Unicode.Scalar) -> String {
        if scalar.isASCII { return String(scalar) }
        if scalar.properties.generalCategory == .nonspacingMark { return "" }
        if let letters = spellings[scalar] { return String(letters) }
        if scalar.properties.isIdeographic { return " \(syllables[scalar] ?? "") " }
        // Use the Unicode name, as in LATIN SMALL LETTER E WITH DIAERESIS.
        let words = (scalar.properties.name ?? "").split(separator: " ")
        let isLatin = words.starts(with: ["LATIN", "SMALL", "LETTER"]) && words.count > 3
        return isLatin && words[3].count == 1 ? words[3].lowercased() : " "
    }

    /// Builds a lookup table from words that each hold a spelling followed by its characters.
    private static func table(_ entries: String) -> [Unicode.Scalar: Substring] {
        var table: [Unicode.Scalar: Substring] = [:]
        for entry in entries.split(whereSeparator: \.isWhitespace) {
            let spelling = entry.prefix(while: \.isASCII)
            for scalar in entry[spelling.endIndex...].unicodeScalars { table[scalar] = spelling }
        }
        return table
    }
}
