// Pagination for list endpoints.

internal import API
internal import Vocabulary

extension APIClient {
    /// Fetches pages of a list, up to `limit` items, and calls `atEnd` if it reaches the last page.
    ///
    /// `endpoint` must not set `limit` or `cursor`. The list ends before the first item that
    /// satisfies `isBeyond`. `atEnd` receives the fields that accompany the last page's items.
    ///
    /// Items that fail `isWanted` or satisfy `isOmitted` are dropped. The two differ in cost: with
    /// `isWanted`, every request asks for a full page; with `isOmitted`, requests ask only for the
    /// items still needed, until the first one is dropped.
    func list<Item, More>(
        _ endpoint: EndpointRequest<Listing<Item, More>>,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        omitting isOmitted: (Item) -> Bool = { _ in false },
        until isBeyond: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Encoded<Item>] {
        var items: [Encoded<Item>] = []
        var cursor: String?
        var needsFullPages = isWanted != nil
        repeat {
            let pageSize = needsFullPages ? .max : limit - items.count
            let page = PageQuery(limit: min(PageLimits.items, pageSize), cursor: cursor)
            let response = try await get(endpoint.adding(page))
            let within = response.items.prefix { !isBeyond($0.content) }
            let kept = within.filter { !isOmitted($0.content) }
            needsFullPages = needsFullPages || kept.count < within.count
            items += kept.filter { isWanted?($0.content) ?? true }
            guard within.count == response.items.count else { break }
            if response.next == nil { atEnd(response.more) }
            // Stop if the cursor does not advance, to avoid an endless loop.
            cursor = response.next == cursor ? nil : response.next
        } while cursor != nil && items.count < limit
        return Array(items.prefix(limit))
    }

    /// Returns the item titled `noun/name`, for lists that have no endpoint for a single item.
    func find<Item: Titled, More>(
        _ noun: Noun,
        _ name: String,
        in endpoint: EndpointRequest<Listing<Item, More>>
    ) async throws(Failure) -> Encoded<Item> {
        let item = try await list(endpoint).first { $0.content.title == "\(noun.word)/\(name)" }
        guard let item else { throw noun.missing(name) }
        return item
    }

    /// Merges the results of `endpoints`, up to `limit` items each, removing duplicates by `id`.
    func list<Item, More, ID: Hashable>(
        each endpoints: [EndpointRequest<Listing<Item, More>>],
        by id: (Item) -> ID,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        omitting isOmitted: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Encoded<Item>] {
        var found: [Encoded<Item>] = []
        for endpoint in endpoints {
            let seen = Set(found.map { id($0.content) })
            let items = try await list(
                endpoint,
                limit: limit,
                keeping: isWanted,
                omitting: isOmitted,
                atEnd: atEnd
            )
            found += items.filter { !seen.contains(id($0.content)) }
        }
        return found
    }
}
