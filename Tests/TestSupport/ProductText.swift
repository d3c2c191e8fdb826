// The product's own source, for tests that search it.

internal import Foundation

/// One file of `Sources` or `console`, without the lines that are only a comment.
package struct ProductText: Sendable {
    /// From the root of the repository.
    package let path: String
    package let lines: [String]

    /// All Swift and JavaScript of the product that people write.
    package static func all() throws -> [Self] {
        let root = URL(filePath: #filePath).deletingLastPathComponent()
            .deletingLastPathComponent().deletingLastPathComponent()
        let paths = try ["Sources", "console"].flatMap { top in
            try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: top).path)
                .map { "\(top)/\($0)" }
        }
        return try paths.sorted().compactMap { path in
            guard path.hasSuffix(".swift") || path.hasSuffix(".js"),
                !path.hasPrefix("console/test/")
            else { return nil }
            let bytes = try Data(contentsOf: root.appending(path: path))
            guard !bytes.starts(with: "// Generated".utf8) else { return nil }
            let lines = [UInt8](bytes).split(separator: UInt8(ascii: "\n"))
                .filter { !$0.drop { $0 == UInt8(ascii: " ") }.starts(with: "//".utf8) }
            return Self(path: path, lines: lines.map { String(decoding: $0, as: UTF8.self) })
        }
    }

    /// The lines that have `text`; by bytes, which is many times quicker than `contains`.
    package func lines(with text: String) -> [String] {
        lines.filter { unsafe strstr($0, text) != nil }
    }
}
