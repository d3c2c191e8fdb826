// One page of a list, bounded in items and in bytes.

/// The bounds of every page.
package enum PageLimits {
    package static let items = 1_000
    /// Half of what the command line of release 0.2.0 reads in one answer.
    package static let bytes = 2 << 20
}

/// Takes items until it is full, and then knows where the list goes on.
///
/// The first item is taken whatever its size, so that a list always gets to its end.
package struct ListPage<Item> {
    package private(set) var items: [Item] = []
    /// For each item, the cursor of what follows it.
    package private(set) var cursors: [String] = []
    /// The cursor of the next page; `nil`: the list ends with this one.
    package var next: String?
    private let limit: Int
    private var budget = ByteBudget(PageLimits.bytes)
    private var lastCursor: String?

    /// `next`: Where the list goes on if all that is offered fits.
    package init(limit: Int = PageLimits.items, next: String? = nil) {
        self.limit = limit
        self.next = next
    }

    /// Appends `item`, or answers `false` and ends the page before it.
    package mutating func add(_ item: Item, bytes: Int, cursor: String) -> Bool {
        guard skip(bytes: bytes, cursor: cursor) else { return false }
        items.append(item)
        cursors.append(cursor)
        return true
    }

    /// Counts an item that was read and is not wanted, or answers `false` and ends the page.
    package mutating func skip(bytes: Int, cursor: String) -> Bool {
        // One more for the comma between items.
        guard items.count < limit, budget.spend(bytes + 1) || lastCursor == nil else {
            next = lastCursor
            return false
        }
        lastCursor = cursor
        return true
    }
}

extension ListPage: Sendable where Item: Sendable {}
