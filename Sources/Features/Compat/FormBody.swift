// Forms, as browsers and `curl -d` or `curl -F` send them.

internal import HTTPService
internal import Vocabulary

extension HTTPRequest {
    /// The longest boundary between parts (RFC 2046, 5.1.1).
    private static let boundaryBytes = 70

    /// The fields of query and body, in their order; a file is a field too.
    ///
    /// - SeeAlso: RFC 7578.
    var formFields: [(name: String, value: String)] {
        let type = header("content-type") ?? ""
        guard type.lowercased().hasPrefix("multipart/form-data"),
            let boundary = Self.attribute("boundary", in: type[...]),
            boundary.utf8.count <= Self.boundaryBytes
        else {
            return query
                + String(decoding: body, as: UTF8.self).split(separator: "&").map { pair in
                    let name = pair.prefix { $0 != "=" }
                    let texts = [name, pair.dropFirst(name.count + 1)].map {
                        PercentCoding.decode($0.replacing("+", with: " "))
                    }
                    return (name: texts[0], value: texts[1])
                }
        }
        let delimiter = Array("\r\n--\(boundary)".utf8)
        // The first boundary has no CRLF before it, so one is added to make it match `delimiter`.
        let parts: [ArraySlice<UInt8>] = ([0x0D, 0x0A] + body).split(separator: delimiter)
        return query
            + parts.compactMap { part in
                guard let gap = part.firstRange(of: "\r\n\r\n".utf8) else { return nil }
                let head = String(decoding: part[..<gap.lowerBound], as: UTF8.self)
                let lines = head.split(whereSeparator: \.isNewline)
                let name = lines.compactMap { Self.attribute("name", in: $0) }.first
                return name.map { ($0, String(decoding: part[gap.upperBound...], as: UTF8.self)) }
            }
    }

    private static func attribute(_ name: String, in header: Substring) -> String? {
        header.split(separator: ";").map(\.trimmed).first { $0.lowercased().hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.count + 1).filter { $0 != "\"" }) }
    }
}
