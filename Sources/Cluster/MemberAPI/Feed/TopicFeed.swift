internal import API
package import Gossip
internal import HTTPService
package import JobList
package import LockLease
internal import Operations
internal import Synchronization
internal import Vocabulary
internal import Platform

/// Serves a member's event stream from the job list, run events and membership.
package struct TopicFeed: Sendable {
    private static let keepAliveInterval = Duration.seconds(5)
    private static let nodeInterval = Duration.seconds(1)

    private let feed: ChangeFeed
    private let store: any LeaseStore
    private let runs: RunEventFeed
    private let members: @Sendable () -> [Member]

    package init(
        feed: ChangeFeed,
        store: any LeaseStore,
        members: @escaping @Sendable () -> [Member]
    ) {
        self.feed = feed
        self.store = store
        runs = RunEventFeed(store)
        self.members = members
    }

    /// The `/v1/events` route, identical on masters and nodes.
    package var route: Route {
        Route(Endpoints.events, .role(.reader)) { request in
            .other(try await respond(request.call, topics: request.query.topics))
        }
    }

    /// Serves `/v1/events`; without topics it streams only the job list, through ``FeedResponse``.
    ///
    /// - Throws: A refusal for unknown topics, and 410 for a position that is no longer kept.
    func respond(_ call: Call, topics names: [String]) async throws -> HTTPResponse {
        guard !names.isEmpty else {
            return try await FeedResponse.make(for: call, feed: feed, kinds: nil)
        }
        let topics = try FeedTopics(names)
        if topics.hasEvents { try requireRunEventSupport() }
        let since = try FeedResponse.position(call)
        let start = try await start(since, topics)
        let tenants = FeedResponse.tenants(of: call, kinds: nil)
        let form = FeedFormat(accept: call.request.header("accept"))
        let body = TopicBody(topics, tenants: tenants, from: start, form: form, for: call.principal)
        if !topics.kinds.isEmpty {
            let filter = FeedFilter(tenants: tenants, kinds: topics.kinds, names: call.filter)
            let mode = try FeedResponse.mode(call)
            let cursor = feed.cursor(since: since?.list, filter: filter, mode: mode)
            do throws(FeedError) { try await cursor.prepare() } catch { throw Problem(error) }
            body.follow { await Self.update(of: cursor) }
        }
        if let position = start.nextCommits { follow(position, for: body) }
        if topics.hasNodes { followNodes(for: body, of: call.principal) }
        body.follow { await Task.pause(for: Self.keepAliveInterval) ? .keepAlive : nil }
        return FeedBody.response(form, body)
    }

    private func requireRunEventSupport() throws {
        let old = members().lacking(.runEvents).sorted { $0.name < $1.name }
        guard let first = old.first else { return }
        let names = old.map(\.name)
        throw Problems.feeds.releaseLacksRunEvents(names, "\(first.release)")
    }

    /// Returns `since`, with run events starting now if it has none; throws if they have expired.
    private func start(_ since: FeedPosition?, _ topics: FeedTopics) async throws -> FeedPosition {
        var start = since ?? FeedPosition(list: .zero)
        guard topics.hasEvents else {
            (start.runs, start.delivered) = (nil, 0)
            return start
        }
        do throws(StoreError) {
            if let position = start.nextCommits {
                guard try await store.events(after: position, limit: 1) != nil else {
                    throw .compacted(oldest: start.list)  // The `catch` below ignores the revision.
                }
            } else {
                start.runs = try await store.eventHead()
            }
        } catch {
            guard case .compacted = error else { throw Problem(error) }
            throw Problems.feeds.runEventsExpired("\(start)")
        }
        return start
    }

    private static func update(of cursor: FeedCursor) async -> TopicBody.Update? {
        do throws(FeedError) {
            let items = try await cursor.next(timeout: keepAliveInterval)
            return .list(items, resumePoint: cursor.resumable)
        } catch {
            guard let reason = error.resetEvent?.reason else { return .broken }
            return .end(reason: reason, detail: error.description)
        }
    }

    private func follow(_ start: EventPosition, for body: TopicBody) {
        let position = Mutex(start)
        body.follow { [runs] in
            while !Task.isCancelled {
                let behind = position.withLock(\.self)
                let found: [RunEventBatch]?
                do {
                    found = try await runs.next(after: behind)
                } catch {
                    // The store is unavailable; nothing is lost by waiting.
                    await Task.pause(for: Self.nodeInterval)
                    continue
                }
                guard let batches = found else {
                    return .end(
                        reason: .compacted,
                        detail: "the run events after \(behind.commit) are no longer available"
                    )
                }
                guard let last = batches.last else { continue }
                position.withLock { $0 = last.position }
                return .runs(batches)
            }
            return nil
        }
    }

    private func followNodes(for body: TopicBody, of reader: Principal) {
        let changes = Mutex(NodeChanges(showing: TagFilter(for: reader)))
        body.follow { [members] in
            while true {
                let update = changes.withLock { $0.next(members()) }
                if !update.isEmpty { return .nodes(update) }
                do { try await Task.sleep(for: Self.nodeInterval) } catch { return nil }
            }
        }
    }
}
