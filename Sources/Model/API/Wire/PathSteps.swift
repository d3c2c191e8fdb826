// The path parameters that fill the braces in a route's pattern.

package import Vocabulary

/// The path segments that vary from request to request.
package protocol PathSteps: Sendable {
    static var stepCount: Int { get }
    /// Creates the parameters from ``stepCount`` percent-decoded segments.
    init(steps: [String])
    var steps: [String] { get }
}

extension Nothing: PathSteps {
    package static let stepCount = 0

    package init(steps: [String]) {}

    package var steps: [String] { [] }
}

extension String: PathSteps {
    package static let stepCount = 1

    package init(steps: [String]) { self = steps.joined() }

    package var steps: [String] { [self] }
}

extension RunID: PathSteps {
    package static let stepCount = 1

    /// Converts the id to upper case, because people also type ids in lower case.
    package init(steps: [String]) { self.init(steps.joined().uppercased()) }

    package var steps: [String] { [text] }
}

extension String {
    /// The string with all but RFC 3986's unreserved characters encoded as `%XX`, including
    /// slashes.
    package var percentEncoded: String {
        let digits = Array("0123456789ABCDEF")
        var text = ""
        for byte in utf8 {
            switch byte {
            case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F, 0x7E:
                text.unicodeScalars.append(Unicode.Scalar(byte))
            case _:
                text += "%\(digits[Int(byte >> 4)])\(digits[Int(byte & 15)])"
            }
        }
        return text
    }
}
