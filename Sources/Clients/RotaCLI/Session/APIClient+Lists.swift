// Lists, page after page.

internal import API
internal import Vocabulary

extension APIClient {
    /// Every page of a list, up to `limit` items; `atEnd` is told of the last page, if it is
    /// reached.
    ///
    /// `question` has no `limit` and no `cursor` of its own. Only the items that `isWanted` count,
    /// and the list ends before the first that `isBeyond`. One that `isFolded` is left out as well;
    /// few are expected to be.
    func list<Item, More>(
        _ question: Question<Listing<Item, More>>,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        folding isFolded: (Item) -> Bool = { _ in false },
        until isBeyond: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Written<Item>] {
        var items: [Written<Item>] = []
        var cursor: String?
        var leavesOut = isWanted != nil
        repeat {
            let lacking = leavesOut ? .max : limit - items.count
            let page = PageQuery(limit: min(PageLimits.items, lacking), cursor: cursor)
            let answer = try await get(question.adding(page))
            let within = answer.items.prefix { !isBeyond($0.content) }
            let unfolded = within.filter { !isFolded($0.content) }
            leavesOut = leavesOut || unfolded.count < within.count
            items += unfolded.filter { isWanted?($0.content) ?? true }
            guard within.count == answer.items.count else { break }
            if answer.next == nil { atEnd(answer.more) }
            // A cursor that does not move would be asked for ever.
            cursor = answer.next == cursor ? nil : answer.next
        } while cursor != nil && items.count < limit
        return Array(items.prefix(limit))
    }

    /// All that the `questions` find, up to `limit` items for each; `id` tells items apart.
    func list<Item, More, ID: Hashable>(
        each questions: [Question<Listing<Item, More>>],
        by id: (Item) -> ID,
        limit: Int = .max,
        keeping isWanted: ((Item) -> Bool)? = nil,
        folding isFolded: (Item) -> Bool = { _ in false },
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Written<Item>] {
        var found: [Written<Item>] = []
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
