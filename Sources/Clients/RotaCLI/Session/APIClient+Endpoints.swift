// Requests by the endpoints' types.

internal import API
internal import Fields
internal import Vocabulary

/// The answer to a change.
struct Changed<Answer: Payload> {
    let answer: Written<Answer>
    /// That of the list which the change has made, if it has made one.
    let revision: String?
}

extension APIClient {
    /// One page or object; no master is waited for beyond `deadline`.
    func get<Answer>(
        _ question: Question<Answer>,
        until deadline: Deadline? = nil
    ) async throws(Failure) -> Written<Answer> {
        Written(reading: try await get(question.path, question.query, until: deadline))
    }

    /// Every page of a list, up to `limit` items; `atEnd` is told of the last page, if it is
    /// reached.
    ///
    /// `question` has no `limit` and no `cursor` of its own.
    func list<Item, More>(
        _ question: Question<Listing<Item, More>>,
        limit: Int = .max,
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Written<Item>] {
        var items: [Written<Item>] = []
        var cursor: String?
        repeat {
            let page = PageQuery(limit: min(PageLimits.items, limit - items.count), cursor: cursor)
            let answer = Listing<Item, More>(
                lenient: try await get(question.path, question.query + page.query)
            )
            items += answer.items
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
        atEnd: (More) -> Void = { _ in }
    ) async throws(Failure) -> [Written<Item>] {
        var found: [Written<Item>] = []
        for question in questions {
            let seen = Set(found.map { id($0.content) })
            let items = try await list(question, limit: limit, atEnd: atEnd)
            found += items.filter { !seen.contains(id($0.content)) }
        }
        return found
    }

    /// An answer that is no document; `type` is a media type that is preferred to JSON.
    func bytes(
        _ question: Question<Nothing>,
        preferring type: String?
    ) async throws(Failure) -> [UInt8] {
        try await text(question.path, question.query, preferring: type)
    }

    /// A feed, handed over as it comes; `nil` if it was cut, or ended by `deadline`.
    func stream(
        _ question: Question<Nothing>,
        until deadline: Deadline,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(Failure) -> APIAnswer? {
        try await stream(question.path, question.query, until: deadline, receive: receive)
    }

    /// Makes a change, whose revision later reads will wait for.
    ///
    /// `key`: Makes it take effect once, however often it is sent.
    func change<Answer>(
        _ question: Question<Answer>,
        ifVersion version: Int64? = nil,
        key: String? = nil
    ) async throws(Failure) -> Changed<Answer> {
        let (object, revision) = try await change(
            question.method.rawValue,
            question.path,
            question.query,
            body: question.body,
            ifVersion: version,
            key: key
        )
        return Changed(answer: Written(reading: object), revision: revision)
    }
}
