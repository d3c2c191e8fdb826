/// An HTML literal that escapes interpolated values, unless they are HTML themselves.
struct HTML: Sendable, ExpressibleByStringInterpolation, StringInterpolationProtocol {
    typealias StringInterpolation = Self

    private(set) var text = ""

    init(stringLiteral markup: String) { text = markup }
    init(stringInterpolation markup: Self) { self = markup }
    init(literalCapacity: Int, interpolationCount: Int) {}

    mutating func appendLiteral(_ markup: String) { text += markup }
    mutating func appendInterpolation(_ markup: Self) { text += markup.text }

    mutating func appendInterpolation(_ plain: String) {
        for scalar in plain.unicodeScalars {
            text += "&<>\"'".unicodeScalars.contains(scalar) ? "&#\(scalar.value);" : String(scalar)
        }
    }
}
