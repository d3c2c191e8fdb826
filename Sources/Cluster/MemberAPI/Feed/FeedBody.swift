// The change feed over HTTP: server-sent events for browsers, one JSON text a line for programs.

internal import API
internal import Documents
package import HTTPService
package import JobList
package import Manifests
internal import Platform
internal import Synchronization
package import Vocabulary

/// The wire format of the feed.
///
/// - SeeAlso: WHATWG HTML, section 9.2, "Server-sent events";
///   <https://github.com/ndjson/ndjson-spec>.
package enum FeedFormat: Sendable {
    case lines
    case serverSentEvents

    package init(accept: String?) {
        self = accept?.contains("text/event-stream") == true ? .serverSentEvents : .lines
    }

    package var contentType: String {
        self == .lines ? EndpointDescription.lines : "text/event-stream"
    }

    /// The first bytes of a feed, which tell a browser to reconnect after a second.
    var preamble: [UInt8] { self == .serverSentEvents ? Array("retry: 1000\n\n".utf8) : [] }

    /// Encodes one whole event; a browser resumes from its `position`.
    func event(_ view: EventView, at position: FeedPosition?) -> [UInt8] {
        var bytes: [UInt8] = []
        open(at: position, &bytes)
        bytes += JSON.bytes(view.value)
        close(&bytes)
        return bytes
    }

    /// Appends the framing that precedes an event's JSON; `close` appends what follows it.
    func open(at position: FeedPosition?, _ bytes: inout [UInt8]) {
        guard self == .serverSentEvents else { return }
        if let position { bytes += Array("id: \(position)\n".utf8) }
        bytes.append(contentsOf: "data: ".utf8)
    }

    func close(_ bytes: inout [UInt8]) {
        bytes.append(0x0A)
        if self == .serverSentEvents { bytes.append(0x0A) }
    }
}

/// How often an idle feed sends keep-alives and bookmarks, which are events with only a revision.
package struct FeedIntervals: Equatable, Sendable {
    /// The interval between keep-alives, which stop proxies from dropping the connection.
    package var keepAlive = Duration.seconds(5)
    /// The interval between bookmarks, which keep a watcher's resume point ahead of compaction; at
    /// least `keepAlive`.
    package var bookmark = Duration.seconds(5)

    package init() {}
}

/// A long-lived response body that streams changes to the job list.
///
/// Events look like `{"type":"put","kind":"job","rev":"1.17","object":{…}}`, with the types `put`,
/// `delete`, `bookmark`, `lagging` and `reset`. A new watch can always resume from `rev` without a
/// gap. If a revision changed several objects, all its events but the last carry the previous
/// revision. During the initial listing `rev` is `0.0` until the bookmark. The object's own
/// revision is `object.rev`.
///
/// `lagging` reports how many revisions the client is `behind` the `head`, once until it has caught
/// up. `reset` ends the body, and the client must list again; its `reason` is `compacted`, `epoch`
/// (the store was restored) or `future`. A keep-alive is a comment, or an empty line in NDJSON;
/// clients skip it.
package final class FeedBody: HTTPBodyStream {
    package var isEndless: Bool { true }

    private struct State {
        var resumable: Revision
        var lastBookmark: MonotonicInstant
        var isOpening = true
        var hasEnded = false
    }

    /// Encodes only one of a tenant's feeds at a time, so that it cannot occupy every thread.
    private static let turns = TenantSerialQueue()

    private let cursor: FeedCursor
    /// The first of this feed's tenants, whose queue in `turns` it uses; `nil` if it covers all.
    private let tenant: String?
    private let form: FeedFormat
    private let intervals: FeedIntervals
    private let watcher: Principal
    private let state: Mutex<State>

    private init(
        _ cursor: FeedCursor,
        tenant: String?,
        since: Revision?,
        form: FeedFormat,
        intervals: FeedIntervals,
        watcher: Principal
    ) {
        self.cursor = cursor
        self.tenant = tenant
        self.form = form
        self.intervals = intervals
        self.watcher = watcher
        state = Mutex(State(resumable: since ?? .zero, lastBookmark: SystemClock.monotonic))
    }

    /// Opens a body for one watcher, or throws before anything is sent.
    ///
    /// - Throws: ``FeedError/compacted(horizon:head:)`` and ``FeedError/reset(head:)``, which map
    ///   to 410; ``FeedError/future(head:)`` after the feed's timeout, which maps to 503 with
    ///   `Retry-After`.
    package static func open(
        _ feed: ChangeFeed,
        since revision: Revision?,
        filter: FeedFilter = FeedFilter(),
        mode: FeedMode = .every,
        form: FeedFormat,
        intervals: FeedIntervals = FeedIntervals(),
        for watcher: Principal = .anonymous
    ) async throws(FeedError) -> FeedBody {
        let cursor = feed.cursor(since: revision, filter: filter, mode: mode)
        try await cursor.prepare()
        return FeedBody(
            cursor,
            tenant: filter.tenants?.min(),
            since: revision,
            form: form,
            intervals: intervals,
            watcher: watcher
        )
    }

    package var response: HTTPResponse { Self.response(form, self) }

    /// The response that carries a feed of either form.
    static func response(_ form: FeedFormat, _ body: any HTTPBodyStream) -> HTTPResponse {
        HTTPResponse(
            status: 200,
            headers: [
                ("Content-Type", form.contentType), ("Cache-Control", "no-store"),
                ("X-Accel-Buffering", "no"),
            ],
            body: .stream(body)
        )
    }

    package func next() async -> [UInt8]? {
        let (isOpening, hasEnded) = state.withLock { state in
            (exchange(&state.isOpening, with: false), state.hasEnded)
        }
        if hasEnded { return nil }
        if isOpening, form == .serverSentEvents { return form.preamble }
        do throws(FeedError) {
            // Wait for changes outside the tenant's turn; a listing never waits, so read it inside.
            let isListing = cursor.resumable == nil
            let changes = isListing ? [] : try await cursor.next(timeout: intervals.keepAlive)
            return try await Self.turns.run(for: tenant) { () async throws(FeedError) in
                bytes(of: isListing ? try await cursor.next(timeout: intervals.keepAlive) : changes)
            }
        } catch {
            state.withLock { $0.hasEnded = true }
            guard let (reason, head) = error.resetEvent else { return nil }
            return form.event(EventView(reset: reason, error.description, head: head), at: nil)
        }
    }

    package func cancel() { cursor.cancel() }

    private func bytes(of items: [FeedItem]) -> [UInt8] {
        let isListing = cursor.resumable == nil
        if items.count == 1, case .bookmark(let revision) = items[0] {
            return bookmark(revision)
        }
        var bytes: [UInt8] = []
        var text = FeedEventEncoder(for: watcher)
        for (index, item) in items.enumerated() {
            if case .lagging(let behind, let head) = item {
                bytes += lagging(behind: behind, head: head)
            }
            guard let record = item.record else { continue }
            let resumable = state.withLock { state in
                if items.endsRevision(at: index), !isListing { state.resumable = record.revision }
                return FeedPosition(list: state.resumable)
            }
            form.open(at: isListing ? nil : resumable, &bytes)
            text.append(record, type: item.type, resumable: resumable, to: &bytes)
            form.close(&bytes)
        }
        return bytes
    }

    private func lagging(behind: UInt64, head: Revision) -> [UInt8] {
        let resumable = state.withLock(\.resumable)
        var view = EventView(.lagging, at: resumable)
        view.lag = Int64(clamping: behind)
        view.head = head
        return form.event(view, at: FeedPosition(list: resumable))
    }

    /// Encodes a bookmark if the revision has moved or one is due, and a keep-alive otherwise.
    private func bookmark(_ revision: Revision) -> [UInt8] {
        let now = SystemClock.monotonic
        let isDue = state.withLock { state in
            let isDue =
                state.resumable != revision
                || state.lastBookmark.duration(to: now) >= intervals.bookmark
            if isDue {
                state.resumable = revision
                state.lastBookmark = now
            }
            return isDue
        }
        if isDue {
            return form.event(EventView(.bookmark, at: revision), at: FeedPosition(list: revision))
        }
        return Array((form == .lines ? "\n" : ":\n\n").utf8)
    }
}

extension FeedError {
    /// Why the client must list again; `nil` if it can reconnect from its last position.
    var resetEvent: (reason: EventView.ResetReason, head: Revision)? {
        switch self {
        case .compacted(_, let head): (.compacted, head)
        case .reset(let head): (.epoch, head)
        case .future(let head): (.future, head)
        case .unavailable, .cancelled: nil
        }
    }
}

extension FeedItem {
    var record: ObjectRecord? {
        switch self {
        case .put(let record), .delete(let record): record
        case .bookmark, .lagging: nil
        }
    }

    /// The event type of an item that has a `record`.
    var type: String { if case .delete = self { "delete" } else { "put" } }
}

extension [FeedItem] {
    /// Whether the record at `index` is the last of those that its revision has changed.
    func endsRevision(at index: Int) -> Bool {
        index + 1 == count || self[index + 1].record?.revision != self[index].record?.revision
    }
}
