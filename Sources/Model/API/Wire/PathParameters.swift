// The path parameters that fill the braces in a route's pattern.

package import Vocabulary

/// The path segments that vary from request to request.
package protocol PathParameters: Sendable {
    static var segmentCount: Int { get }
    /// Creates the parameters from ``segmentCount`` percent-decoded segments.
    init(segments: [String])
    var segments: [String] { get }
}

/// Two path parameters; an extension for each `Subject` gives them their names.
package struct PathPair<Subject>: PathParameters {
    package static var segmentCount: Int { 2 }

    package let segments: [String]

    package init(segments: [String]) { self.segments = segments }
}

extension Nothing: PathParameters {
    package static let segmentCount = 0

    package init(segments: [String]) {}

    package var segments: [String] { [] }
}

extension String: PathParameters {
    package static let segmentCount = 1

    package init(segments: [String]) { self = segments.joined() }

    package var segments: [String] { [self] }
}

extension RunID: PathParameters {
    package static let segmentCount = 1

    /// Converts the id to upper case, because people also type ids in lower case.
    package init(segments: [String]) { self.init(segments.joined().uppercased()) }

    package var segments: [String] { [text] }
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
            default:
                text += "%\(digits[Int(byte >> 4)])\(digits[Int(byte & 15)])"
            }
        }
        return text
    }
}
