package import HTTPService
package import Vocabulary

/// The preconditions in a request's `If-Match` and `If-None-Match` headers (RFC 9110, 13).
///
/// Versions are exact, so a tag that a proxy has marked as weak matches as well.
package struct Conditions: Equatable, Sendable {
    package enum Tags: Equatable, Sendable {
        case any
        case versions([Version])
    }

    package let match: Tags?
    package let noneMatch: Tags?

    /// - Throws: ``Problem`` if `If-Match` contains a tag that is not a Rota version.
    package init(_ request: HTTPRequest) throws {
        func list(_ name: String) -> String? {
            let values = request.headers.filter { $0.name == name }.map(\.value)
            return values.isEmpty ? nil : values.joined(separator: ",")
        }
        let text = list("if-match")
        match = text.flatMap { Self.tags($0) }
        noneMatch = list("if-none-match").map { Self.tags($0) ?? .versions([]) }
        if let text, match == nil {
            throw Problems.requests.ifMatchInvalid("\(text.prefix(80))")
        }
    }

    /// Parses `*` or a comma-separated list of versions; `nil` if any is invalid.
    private static func tags(_ text: String) -> Tags? {
        var versions: [Version] = []
        for part in text.split(separator: ",") {
            var tag = part.drop { $0 == " " || $0 == "\t" }
            if tag.hasPrefix("*") { return .any }
            if tag.hasPrefix("W/") { tag = tag.dropFirst(2) }
            guard let version = Int64(tag.filter { !"\" \t".contains($0) }) else { return nil }
            versions.append(Version(version))
        }
        return versions.isEmpty ? nil : .versions(versions)
    }

    /// Whether the request has no precondition that applies to a write.
    package var isUnconditional: Bool { match == nil && noneMatch != .any }

    /// Whether the client already has `present`, so that a 304 response is enough.
    package func isKnown(_ present: ObjectRecord) -> Bool {
        guard case .versions(let versions)? = noneMatch else { return noneMatch == .any }
        return versions.contains(present.version)
    }
}
