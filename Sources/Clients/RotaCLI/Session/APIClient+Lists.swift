// Pagination for list endpoints.

internal import API
internal import Vocabulary

extension APIClient {
    /// Fetches pages of a list, up to `limit` items, and calls `atEnd` if it reaches the last page.
    ///
    /// `question` must not set `limit` or `cursor`. Only items that satisfy `isWanted` count, and
    /// the list ends before the first that satisfies `isBeyond`. Items that satisfy `isFolded` are
    /// omitted too, and are expected to be rare.
    func list<Item, More>(
        _ question: EndpointRequest<Listing<Item, More>>,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        folding isFolded: (Item) -> Bool = { _ in false },
        until isBeyond: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Encoded<Item>] {
        var items: [Encoded<Item>] = []
        var cursor: String?
        var leavesOut = isWanted != nil
        repeat {
            let lacking = leavesOut ? .max : limit - items.count
            let page = PageQuery(limit: min(PageLimits.items, lacking), cursor: cursor)
            let response = try await get(question.adding(page))
            let within = response.items.prefix { !isBeyond($0.content) }
            let unfolded = within.filter { !isFolded($0.content) }
            leavesOut = leavesOut || unfolded.count < within.count
            items += unfolded.filter { isWanted?($0.content) ?? true }
            guard within.count == response.items.count else { break }
            if response.next == nil { atEnd(response.more) }
            // Stop if the cursor does not advance, to avoid an endless loop.
            cursor = response.next == cursor ? nil : response.next
        } while cursor != nil && items.count < limit
        return Array(items.prefix(limit))
    }

    /// Merges the results of `questions`, up to `limit` items each, removing duplicates by `id`.
    func list<Item, More, ID: Hashable>(
        each questions: [EndpointRequest<Listing<Item, More>>],
        by id: (Item) -> ID,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        folding isFolded: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Encoded<Item>] {
        var found: [Encoded<Item>] = []
        for question in questions {
            let seen = Set(found.map { id($0.content) })
            let items = try await list(
                question,
                limit: limit,
                keeping: isWanted,
                folding: isFolded,
                atEnd: atEnd
            )
            found += items.filter { !seen.contains(id($0.content)) }
        }
        return found
    }
}
