// Column definitions for list output.

/// One column of a list of `Item`s.
struct ListColumn<Item>: Sendable {
    let column: TextTable.Column
    let cell: @Sendable (Item) -> Cell

    init(_ column: TextTable.Column, cell: @escaping @Sendable (Item) -> Cell) {
        self.column = column
        self.cell = cell
    }

    /// Creates a plain text column that shows a dash for empty values.
    init(_ column: TextTable.Column, text: @escaping @Sendable (Item) -> String?) {
        self.init(column) { item in
            let text = text(item) ?? ""
            return Cell(text.isEmpty ? "-" : text)
        }
    }
}

extension TextTable {
    init<Item>(_ columns: [ListColumn<Item>], of items: [Item]) {
        self.init(columns.map(\.column))
        rows = items.map { item in columns.map { $0.cell(item) } }
    }
}
