// The package's own source files, as text.

import Foundation

struct SourceFile {
    let path: String
    let lines: [String]

    var isTest: Bool { path.hasPrefix("Tests/") }
    var numbered: [(number: Int, line: String)] { zip(1..., lines).map { ($0, $1) } }

    /// The folder of `Sources` that holds this file's module; `nil` if that stands in none.
    var group: String? {
        guard path.hasPrefix("Sources/"), Self.groups.contains(folders[1]) else { return nil }
        return folders[1]
    }

    var target: String { folders[group == nil ? 1 : 2] }

    private var folders: [String] { path.split(separator: "/").map(String.init) }

    private static let groups: Set = [
        "Clients", "Cluster", "Control", "Features", "Model", "Programs", "Stores", "System",
    ]

    /// The modules this file imports.
    var imports: Set<String> {
        Set(
            lines.filter { $0.has("import ") }.compactMap { line in
                let words = line.split(separator: " ")
                // Up to two modifiers may precede `import`, and only the module follows.
                guard let at = words.firstIndex(of: "import"), at <= 2, words.count == at + 2 else {
                    return nil
                }
                return String(words[at + 1])
            }
        )
    }

    /// Functions and initialisers, each with the lines from its opening to its closing brace.
    ///
    /// They are found by indentation: swift-format guarantees that both braces line up.
    var functions: [(line: Int, length: Int)] {
        let keywords = ["func ", " init(", " init?(", " init<"]
        let starts = numbered.filter { keywords.contains(where: $0.line.has) && !$0.line.isComment }
        return starts.compactMap { number, line in
            let indent = line.prefix { $0 == " " }
            // `number` counts from 1, so as an index it selects the next line.
            // Lines of a signature are indented further, or begin with `)`, `>` or `{`.
            let continuation = lines[number...].prefix {
                [" ", ")", ">", "{"].contains(where: $0.dropFirst(indent.count).hasPrefix)
                    && $0.hasPrefix(indent)
            }
            // The body opens on the first line at the function's own indentation that ends with a
            // brace. A protocol requirement has none.
            let opening = ((number - 1)..<continuation.endIndex).first {
                lines[$0].hasSuffix("{") && !lines[$0].hasPrefix(indent + " ")
            }
            return opening.map { (number, lines[$0...].prefix { $0 != indent + "}" }.count + 1) }
        }
    }
}

enum SourceTree {
    static let root = URL(filePath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent()

    static func files() throws -> [SourceFile] { try sources.get() }

    /// Read once for all tests.
    private static let sources = Result {
        try paths().filter {
            ["Sources/", "Tests/", "Benchmarks/"].contains(where: $0.hasPrefix)
                && $0.hasSuffix(".swift")
        }
        .map { SourceFile(path: $0, lines: try text($0).components(separatedBy: "\n")) }
    }

    static func text(_ path: String) throws -> String {
        try String(contentsOf: root.appending(path: path), encoding: .utf8)
    }

    /// Every file of the project, build products left out.
    static func paths() throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: root.path)
            .filter { ![".build", ".testnet"].contains(where: $0.hasPrefix) }
            .filter { $0 != ".git" && $0 != "bin" }
            .flatMap(paths(under:))
            .sorted()
    }

    /// Returns `path` and all below it.
    ///
    /// Foundation's enumerator would remove the root's path from the middle of a path too, as in a
    /// checkout at `/rota`.
    private static func paths(under path: String) throws -> [String] {
        let whole = root.path + "/" + path
        let kind = try? FileManager.default.attributesOfItem(atPath: whole)[.type]
        guard kind as? FileAttributeType == .typeDirectory else { return [path] }
        let names = try FileManager.default.contentsOfDirectory(atPath: whole)
        return try [path] + names.flatMap { try paths(under: path + "/" + $0) }
    }
}

extension String {
    var isComment: Bool { trimmingCharacters(in: .whitespaces).hasPrefix("//") }

    /// As `contains`, by bytes: that is many times quicker, and these tests search every line.
    func has(_ word: String) -> Bool {
        unsafe strstr(self, word) != nil
    }
}
