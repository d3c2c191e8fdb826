internal import API
package import CommandTable
package import Vocabulary

/// How results are printed: for people, or exactly as the API has them.
package enum OutputFormat: String, CaseIterable, Sendable {
    case table, wide, json, jsonl, yaml, name

    /// `-o FORMAT`, or `--json` for short.
    package init(_ invocation: Invocation) {
        let word =
            invocation.text(GlobalOption.output)
            ?? (invocation.has(GlobalOption.json) ? "json" : "table")
        self = Self(rawValue: word) ?? .table
    }

    package var isForPeople: Bool { self == .table || self == .wide }

    /// Formats one API object; returns `nil` for the human-readable formats.
    ///
    /// `titles` is the output for ``name``, such as `job/etl`. The command supplies it because not
    /// every response identifies its subject.
    package func text(of object: Value, as titles: [String]) -> String? {
        switch self {
        case .table, .wide: nil
        case .json: Wire.pretty(object)
        case .jsonl: Wire.json(object) + "\n"
        case .yaml: Wire.yaml(object)
        case .name: titles.map { $0.sanitized + "\n" }.joined()
        }
    }

    /// Formats a list of objects; JSON puts them under `items`, as the API does.
    package func text(ofAll items: [Value]) -> String? {
        switch self {
        case .table, .wide: nil
        case .json: Wire.pretty(["items": .array(items)])
        case .jsonl: items.map { Wire.json($0) + "\n" }.joined()
        case .yaml: items.map { "---\n" + Wire.yaml($0) }.joined()
        case .name: items.map { Self.title(of: $0).sanitized + "\n" }.joined()
        }
    }

    /// Formats a list of response items exactly as the master sent them.
    func text<Item>(ofAll items: [Encoded<Item>], as title: (Item) -> String) -> String? {
        guard self == .name else { return text(ofAll: items.map(\.value)) }
        return text(of: .null, as: items.map { title($0.content) })
    }

    /// Returns `kind/name` for a document that has those fields, such as a manifest.
    package static func title(of manifest: Value) -> String {
        let name = manifest.text("name")
        return manifest.text("kind") + (name.isEmpty ? "" : "/\(name)")
    }
}
