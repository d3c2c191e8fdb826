// The label-and-value layout that `show` commands print.

internal import Vocabulary

/// Labels with their values, one a line; a fact without a value is left out.
struct FactSheet {
    private var facts: [(label: String, value: Cell)] = []

    init(_ facts: KeyValuePairs<String, String> = [:]) {
        for (label, value) in facts { add(label, value) }
    }

    /// Creates a sheet from the list `columns` of `item`, using their headings as labels.
    init<Item>(_ columns: [ListColumn<Item>], of item: Item) {
        for column in columns {
            let cell = column.cell(item)
            if cell.text != "-" { add(column.column.heading.lowercased(), cell) }
        }
    }

    mutating func add(_ label: String, _ value: String?) { add(label, Cell(value ?? "")) }

    mutating func add(_ label: String, _ value: Cell) {
        if !value.text.isEmpty { facts.append((label.sanitized, value)) }
    }

    /// Returns one line per fact, with the values aligned.
    func text(styler: Styler, fitting limit: Int? = nil) -> String {
        let width = (facts.map(\.label.displayWidth).max() ?? 0) + 2
        return facts.map { label, value in
            let gap = String(repeating: " ", count: width - label.displayWidth)
            let line = styler.apply(.dim, label) + gap + styler.apply(value.style, value.text)
            return line.wrapped(to: limit, indent: width) + "\n"
        }.joined()
    }
}

extension [String: String] {
    /// The entries as `KEY=VALUE`, sorted by key.
    var sortedAssignments: [String] { sorted { $0.key < $1.key }.map { "\($0)=\($1)" } }
}
