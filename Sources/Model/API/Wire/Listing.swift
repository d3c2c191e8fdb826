// Lists, a page at a time.

internal import Documents
package import Fields
package import Vocabulary

/// One page of a list; the fields of `More` are inlined next to its items.
package struct Listing<Item: Payload, More: Payload>: PayloadStruct {
    package var items: [Encoded<Item>] = []
    package var next: String?
    /// Further fields about the list as a whole, such as a total count.
    package var more = More()

    package init() {}

    package init(_ page: ListPage<Encoded<Item>>, more: More = More()) {
        items = page.items
        next = page.next
        self.more = more
    }

    /// Creates an unpaginated listing; use it only for lists that are inherently short.
    package init(all items: [Item], more: More = More()) {
        self.items = items.map(Encoded.init)
        self.more = more
    }

    package static var schemaName: String? {
        Item.schemaName.map { $0 + "Page" + (More.schemaName.map { "With\($0)" } ?? "") }
    }

    package static var table: FieldTable<Self> {
        FieldTable(
            [
                .always("items", \.items, "The items on this page."),
                .always("next", \.next, "The cursor of the next page; null at the end.", as: .null),
            ],
            .fields(of: \.more)
        )
    }
}

extension ListPage {
    /// Appends `item` if its JSON fits; otherwise ends the page before it and returns `false`.
    package mutating func add<Content: Payload>(_ item: Content, cursor: String) -> Bool
    where Item == Encoded<Content> {
        let written = Encoded(item)
        return add(written, bytes: JSON.bytes(written.value).count, cursor: cursor)
    }
}

/// Which page of a list is asked for.
package struct PageQuery: PayloadStruct {
    /// The page size; `nil` uses the list's default.
    package var limit: Int?
    private var rawCursor = ""

    package init() {}

    package init(limit: Int?, cursor: String? = nil) {
        self.limit = limit
        rawCursor = cursor ?? ""
    }

    /// Where the page begins; an empty string, which scripts send for the first page, gives `nil`.
    package var cursor: String? { rawCursor.nonEmpty }

    package static let table = FieldTable<Self>([
        .limit(\.limit),
        .defaulted("cursor", \.rawCursor, "The `next` value of the previous page.", as: ""),
    ])
}

extension Field where Owner: Payload {
    /// The parameter `limit` of a list.
    package static func limit(
        _ path: Path<Int?>,
        _ help: String = "The maximum number of items."
    ) -> Self {
        .optional("limit", path, help, as: 50, format: .integer(in: 1...PageLimits.items))
    }
}

extension Problem {
    /// Returns the error for a cursor that no page has issued.
    package static func invalidCursor(_ text: String) -> Self {
        Problems.queries.cursorInvalid(text.queryExcerpt)
    }
}
