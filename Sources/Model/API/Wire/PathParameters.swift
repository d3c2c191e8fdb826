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

    package init(segments: [String]) { self = Self(segments.joined()).normalized }

    /// The id in upper case, because people also type ids in lower case.
    package var normalized: Self { Self(text.uppercased()) }

    package var segments: [String] { [text] }
}
