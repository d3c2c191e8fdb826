// What stands for the braces in the pattern of a route.

package import Vocabulary

/// The steps of a path that differ from request to request.
package protocol PathSteps: Sendable {
    static var stepCount: Int { get }
    /// Reads ``stepCount`` steps, which are percent-decoded.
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

    /// People also type ids in small letters.
    package init(steps: [String]) { self.init(steps.joined().uppercased()) }

    package var steps: [String] { [text] }
}

extension String {
    /// Everything but RFC 3986's unreserved characters as `%XX`; slashes too.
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
