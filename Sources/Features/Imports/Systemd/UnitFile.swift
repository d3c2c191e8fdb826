// The text of systemd's units.

internal import Vocabulary

/// One unit with its drop-ins.
///
/// - SeeAlso: systemd.syntax(7).
struct UnitFile {
    let name: String
    /// By section and key, every value in its order.
    private(set) var sections: [String: [String: [String]]] = [:]
    private var section = ""

    /// The units in one file, or in what `systemctl cat` prints, where a comment names each file.
    static func all(in text: String, named fileName: String) -> [Self] {
        var units = [Self(name: fileName)]
        var (current, pending) = (0, "")
        for line in text.split(whereSeparator: \.isNewline).map(\.trimmed) {
            if let name = unit(namedBy: line) {
                if !units.contains(where: { $0.name == name }) { units.append(Self(name: name)) }
                current = units.firstIndex { $0.name == name } ?? 0
            } else if line.hasPrefix("#") || line.hasPrefix(";") {
                continue
            } else if line.hasSuffix("\\") {
                pending += line.dropLast() + " "
            } else {
                units[current].read(exchange(&pending, with: "") + line)
            }
        }
        units[current].read(pending)
        return units.filter { !$0.sections.isEmpty }
    }

    private static func unit(namedBy line: Substring) -> String? {
        guard line.hasPrefix("# /"), !line.dropFirst(2).contains(" ") else { return nil }
        let names = line.split(separator: "/").map { $0.hasSuffix(".d") ? $0.dropLast(2) : $0 }
        return names.last { $0.hasSuffix(".timer") || $0.hasSuffix(".service") }.map(String.init)
    }

    private mutating func read(_ line: String) {
        if line.hasPrefix("["), line.hasSuffix("]") {
            section = String(line.dropFirst().dropLast())
        } else if let place = line.firstIndex(of: "=") {
            let (key, value) = (String(line[..<place].trimmed), line[place...].dropFirst().trimmed)
            // An empty value takes back those before it.
            let former = sections[section]?[key] ?? []
            sections[section, default: [:]][key] = value.isEmpty ? [] : former + [String(value)]
        }
    }

    /// The last value of a key is the one that counts, but for the keys in `lists`.
    func value(lists: Set<String>) -> Value {
        .object(
            sections.mapValues { keys in
                let members = keys.map { ($0, lists.contains($0) ? Value.of($1) : .of($1.last)) }
                return .object(Dictionary(uniqueKeysWithValues: members))
            }
        )
    }
}
