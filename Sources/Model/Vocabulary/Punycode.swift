/// Writes domain names in the ASCII that DNS and mail servers accept: `bücher` as `xn--bcher-kva`.
///
/// - SeeAlso: RFC 3492, sections 5 and 6; RFC 5891, section 4.4.
package enum Punycode {
    private static let digits = Array("abcdefghijklmnopqrstuvwxyz0123456789")
    private static let base = 36
    private static let thresholds = 1...26
    /// The other parameters of RFC 3492, section 5, under its names.
    private static let initialN = 128
    private static let initialBias = 72
    private static let damp = 700
    private static let skew = 38
    /// The maximum size of a DNS label in bytes.
    private static let labelLimit = 63

    /// Encodes one domain label as ASCII; returns `nil` if it is not a valid label.
    package static func label(_ text: Substring) -> String? {
        guard !text.allSatisfy(\.isASCII) else { return String(text) }
        let scalars = text.lowercased().unicodeScalars
        guard scalars.count <= labelLimit, scalars.allSatisfy(isAllowed) else { return nil }
        let label = "xn--" + encoded(scalars)
        return label.utf8.count <= labelLimit ? label : nil
    }

    /// Whether `scalar` is valid in a label; one that needs normalising would name another domain.
    private static func isAllowed(_ scalar: Unicode.Scalar) -> Bool {
        // These are valid although the tests below reject them, as punctuation or by case folding.
        if "-ßς".unicodeScalars.contains(scalar) { return true }
        let isLooseAccent =
            (0x300...0x36F).contains(scalar.value) || (0x3099...0x309A).contains(scalar.value)
        let categories: [Unicode.GeneralCategory] = [
            .lowercaseLetter, .otherLetter, .modifierLetter, .decimalNumber, .nonspacingMark,
            .spacingMark,
        ]
        return categories.contains(scalar.properties.generalCategory) && !isLooseAccent
            && !scalar.properties.changesWhenNFKCCaseFolded
    }

    private static func encoded(_ scalars: String.UnicodeScalarView) -> String {
        let points = scalars.map { Int($0.value) }
        var text = String(scalars.filter(\.isASCII))
        let basicCount = text.utf8.count
        if basicCount > 0 { text += "-" }
        var doneCount = basicCount
        var next = initialN
        var delta = 0
        var bias = initialBias
        for point in Set(points).filter({ $0 >= initialN }).sorted() {
            delta += (point - next) * (doneCount + 1)
            for other in points {
                if other < point { delta += 1 }
                guard other == point else { continue }
                text += number(delta, bias: bias)
                doneCount += 1
                bias = Self.bias(after: delta / (doneCount == basicCount + 1 ? damp : 2), doneCount)
                delta = 0
            }
            delta += 1
            next = point + 1
        }
        return text
    }

    /// Encodes a variable-length integer, which ends at the first digit below its threshold.
    private static func number(_ value: Int, bias: Int) -> String {
        var text = ""
        var rest = value
        while true {
            let position = base * (text.count + 1)
            let threshold = min(max(position - bias, thresholds.lowerBound), thresholds.upperBound)
            guard rest >= threshold else { return text + [digits[rest]] }
            text.append(digits[threshold + (rest - threshold) % (base - threshold)])
            rest = (rest - threshold) / (base - threshold)
        }
    }

    private static func bias(after dampedDelta: Int, _ doneCount: Int) -> Int {
        let span = base - thresholds.lowerBound
        var delta = dampedDelta + dampedDelta / doneCount
        var bias = 0
        while delta > span * thresholds.upperBound / 2 {
            delta /= span
            bias += base
        }
        return bias + (span + 1) * delta / (delta + skew)
    }
}
