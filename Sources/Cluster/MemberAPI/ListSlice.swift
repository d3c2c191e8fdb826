// The part of a list that a request asks for.

package import API
internal import Vocabulary

/// The items selected for a page, before encoding; the page may not hold all of them.
package struct ListSlice<Item> {
    package let items: [Item]
    private let cursors: [String]
    private let next: String?

    /// Creates a slice; `cursor` gives the resume point after an item, and `next` after all items.
    package init(_ items: [Item], next: String?, cursor: (Item) -> String) {
        self.items = items
        self.next = next
        cursors = items.map(cursor)
    }

    /// Builds the page from as many `views` (one per item) as fit; `more` holds its extra fields.
    package func listing<View: Payload, More: Payload>(
        of views: [View],
        more: More = More()
    ) -> Listing<View, More> {
        var page = ListPage<Encoded<View>>(next: next)
        for (view, cursor) in zip(views, cursors) {
            guard page.add(view, cursor: cursor) else { break }
        }
        return Listing(page, more: more)
    }
}

extension PageQuery {
    /// The part of `all` that is asked for, in the order of `key`.
    package func slice<Item>(of all: [Item], by key: (Item) -> String) -> ListSlice<Item> {
        let limit = limit ?? PageLimits.items
        let start = cursor ?? ""
        let rest = all.filter { key($0) > start }.sorted { key($0) < key($1) }
        let next = rest.count > limit ? key(rest[limit - 1]) : nil
        return ListSlice(Array(rest.prefix(limit)), next: next, cursor: key)
    }
}
