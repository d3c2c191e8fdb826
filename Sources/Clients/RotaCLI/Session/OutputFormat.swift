// The forms a result may be printed in.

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

    /// Whether people read it.
    package var isForPeople: Bool { self == .table || self == .wide }

    /// One object as the API has it; `nil` for the forms that people read.
    ///
    /// `titles`: What ``name`` prints of it, such as `job/etl`. Not every answer says what it is
    /// about, so the command does.
    package func text(of object: Value, as titles: [String]) -> String? {
        switch self {
        case .table, .wide: nil
        case .json: Wire.pretty(object)
        case .jsonl: Wire.json(object) + "\n"
        case .yaml: Wire.yaml(object)
        case .name: titles.map { $0.plain + "\n" }.joined()
        }
    }

    /// Many objects; JSON has them as the API does, under `items`.
    package func text(ofAll items: [Value], as title: (Value) -> String) -> String? {
        switch self {
        case .table, .wide: nil
        case .json: Wire.pretty(["items": .array(items)])
        case .jsonl: items.map { Wire.json($0) + "\n" }.joined()
        case .yaml: items.map { "---\n" + Wire.yaml($0) }.joined()
        case .name: items.map { title($0).plain + "\n" }.joined()
        }
    }

    /// Many answers, each as the master has sent it.
    func text<Item>(ofAll items: [Written<Item>], as title: (Item) -> String) -> String? {
        guard self == .name else { return text(ofAll: items.map(\.value)) { _ in "" } }
        return text(of: .null, as: items.map { title($0.content) })
    }

    /// The title of what says its kind and name itself, as manifests do.
    package static func title(of manifest: Value) -> String {
        let name = manifest.text("name")
        return manifest.text("kind") + (name.isEmpty ? "" : "/\(name)")
    }
}
