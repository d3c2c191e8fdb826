// The filtering and printing shared by all `list` commands.

internal import API
internal import CommandTable
internal import Vocabulary

/// An item of a list that knows its own name.
protocol Titled: Payload {
    /// The name that `-o name` prints, such as `token/5f0c`.
    var title: String { get }
}

extension Session {
    /// Prints and returns the items of `all` that `--filter` and `--limit` select.
    ///
    /// `value` gives an item's machine-readable form. `none` is printed if `all` is empty.
    @discardableResult
    func list<Item>(
        _ all: [Item],
        value: (Item) -> Value,
        as title: (Item) -> String,
        ifEmpty none: String,
        table: @escaping ([Item]) -> TextTable
    ) throws(Failure) -> [Item] {
        let wanted = all.filter(try filter(over: table) ?? { _ in true })
        let items = Array(wanted.prefix(invocation.number(RotaTable.limit) ?? .max))
        if settings.format == .name {
            printDocument(.null, as: items.map(title))
        } else if let text = settings.format.text(ofAll: items.map(value)) {
            print(text)
        } else if items.isEmpty {
            printNote(all.isEmpty ? none : "Nothing matches.")
        } else {
            print(table(items))
        }
        return items
    }

    /// Prints the items of an API response in `columns`, applying `--filter` and `--limit`.
    func list<Item: Titled>(
        _ all: [Encoded<Item>],
        in columns: [ListColumn<Item>],
        ifEmpty none: String
    ) throws(Failure) {
        try list(all, value: \.value, as: \.content.title, ifEmpty: none) { items in
            TextTable(columns, of: items.map(\.content))
        }
    }

    /// Returns a predicate that applies `--filter` to an item's row; `nil` if there is no filter.
    func filter<Item>(
        over table: @escaping ([Item]) -> TextTable
    ) throws(Failure) -> ((Item) -> Bool)? {
        guard let terms = invocation.text(RowFilter.option) else { return nil }
        let filter = try RowFilter(terms, over: table([]).columns)
        return { table([$0]).rows.allSatisfy(filter.matches) }
    }
}

extension Command {
    /// Defines a `list` command, appending the common list options to `options`.
    static func list(
        _ noun: String,
        _ summary: String,
        arguments: [Argument] = [],
        options: [Option] = [],
        examples: [Example] = []
    ) -> Self {
        Self(
            "\(noun) list",
            summary,
            details: RowFilter.help,
            arguments: arguments,
            options: options + [RowFilter.option, RotaTable.limit],
            examples: examples.isEmpty ? [Example("rota \(noun) list")] : examples
        )
    }
}
