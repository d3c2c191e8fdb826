// Decimals that a `Double` would round.

internal import Vocabulary

extension Value {
    /// Creates the number written as `text` in JSON or YAML, without losing any digits.
    ///
    /// The result is `nearest`, the closest `Double`, if that has the same digits; otherwise it is
    /// the text as raw JSON.
    init(decimal text: String, nearest: Double) {
        guard Self.digits(of: text) != Self.digits(of: nearest.description) else {
            self = .number(nearest)
            return
        }
        // YAML also allows `+1.5`, `.5` and `1.`.
        let unsigned = text.drop { $0 == "+" || $0 == "-" }
        let mantissa = unsigned.prefix { $0 != "e" && $0 != "E" }
        let start = (text.hasPrefix("-") ? "-" : "") + (mantissa.hasPrefix(".") ? "0" : "")
        let end = mantissa.hasSuffix(".") ? "0" : ""
        self = .verbatim("\(start)\(mantissa)\(end)\(unsigned[mantissa.endIndex...])")
    }

    /// Returns the significant digits of `text`.
    private static func digits(of text: String) -> Substring {
        var digits = text.prefix { $0 != "e" && $0 != "E" }.filter(\.isNumber).drop { $0 == "0" }
        while digits.last == "0" { digits.removeLast() }
        return digits
    }
}
