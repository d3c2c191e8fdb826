// One page of a list, bounded in items and in bytes.

/// The bounds of every page.
package enum PageLimits {
    package static let items = 1_000
    /// The size limit: half of what the command line of release 0.2.0 accepts in one response.
    package static let bytes = 2 << 20
}

/// Collects items until the page is full, and then records the cursor of the next page.
///
/// The first item is accepted whatever its size, so that paging always reaches the end.
package struct ListPage<Item> {
    package private(set) var items: [Item] = []
    /// For each item, the cursor of what follows it.
    package private(set) var cursors: [String] = []
    /// The cursor of the next page; `nil`: the list ends with this one.
    package var next: String?
    private let limit: Int
    private var budget = ByteBudget(PageLimits.bytes)
    private var lastCursor: String?

    /// Creates an empty page; `next` is the next page's cursor if every offered item fits.
    package init(limit: Int = PageLimits.items, next: String? = nil) {
        self.limit = limit
        self.next = next
    }

    /// Appends `item`, or returns `false` and ends the page before it.
    package mutating func add(_ item: Item, bytes: Int, cursor: String) -> Bool {
        guard skip(bytes: bytes, cursor: cursor) else { return false }
        items.append(item)
        cursors.append(cursor)
        return true
    }

    /// Counts an item that was read but filtered out, or returns `false` and ends the page.
    package mutating func skip(bytes: Int, cursor: String) -> Bool {
        guard items.count < limit else { return end() }
        // One more for the comma between items.
        let fits = budget.spend(bytes + 1)
        guard fits || lastCursor == nil else { return end() }
        lastCursor = cursor
        return true
    }

    /// Ends the page after the last item that was added or skipped, and returns `false`.
    package mutating func end() -> Bool {
        next = lastCursor
        return false
    }
}

extension ListPage: Sendable where Item: Sendable {}
