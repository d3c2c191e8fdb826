internal import API
internal import HTTPService
internal import JobList
internal import LockLease
internal import Synchronization
internal import Vocabulary

/// A long-lived response body that streams changes to the job list, runs and nodes.
///
/// Events are as in ``FeedBody``, with more kinds. `run` carries the object that `/v1/runs`
/// returns, once when claimed and once when ended. `skip` reports skips. `node` reports every node
/// first, then changes. `rev` is a ``FeedPosition``: a client that resumes from it misses nothing
/// and gets no run event twice.
final class TopicBody: HTTPBodyStream {
    var isEndless: Bool { true }

    /// An item produced by one of the followed sources.
    enum Update: Sendable {
        /// Changes to the job list, and the revision from which a client can resume after them.
        ///
        /// `resumePoint` is `nil` until the initial listing is complete.
        case list([FeedItem], resumePoint: Revision?)
        case runs([RunEventBatch])
        case nodes([(name: NodeName, view: MemberNewsView?)])
        case keepAlive
        case end(reason: EventView.ResetReason, detail: String)
        /// One source has failed, and continuing with the others would hide the gap.
        case broken
    }

    private struct State {
        var position: FeedPosition
        var isOpening = true
        var hasEnded = false
    }

    private let topics: FeedTopics
    private let tenants: Set<String>?
    private let form: FeedFormat
    private let watcher: Principal
    private let mailbox = Mailbox<Update>()
    private let state: Mutex<State>
    private let followers: Mutex<[Task<Void, Never>]> = Mutex([])

    /// Creates a body that reports the runs of `tenants`, or of all tenants if `nil`.
    init(
        _ topics: FeedTopics,
        tenants: Set<String>?,
        from position: FeedPosition,
        form: FeedFormat,
        for watcher: Principal = .anonymous
    ) {
        self.topics = topics
        self.tenants = tenants
        self.form = form
        self.watcher = watcher
        state = Mutex(State(position: position))
    }

    deinit {
        cancel()
    }

    /// Calls `follow` repeatedly for updates, until it returns `nil` or the client disconnects.
    func follow(_ follow: @escaping @Sendable () async -> Update?) {
        let task = Task { [mailbox] in
            while !Task.isCancelled, let update = await follow() {
                guard await mailbox.put(update) else { return }
            }
        }
        followers.withLock { $0.append(task) }
    }

    func cancel() {
        for task in followers.withLock(\.self) { task.cancel() }
        mailbox.close()
    }

    func next() async -> [UInt8]? {
        let (isOpening, hasEnded) = state.withLock { state in
            (exchange(&state.isOpening, with: false), state.hasEnded)
        }
        if hasEnded { return nil }
        // Start with a bookmark, so that a client can list the current runs and resume here.
        if isOpening { return form.preamble + bookmark() }
        while let update = await mailbox.receive() {
            if case .broken = update { return nil }
            let bytes = bytes(of: update)
            if !bytes.isEmpty { return bytes }
        }
        return nil
    }

    // MARK: Encoding updates

    private func bytes(of update: Update) -> [UInt8] {
        switch update {
        case .list(let items, let resumePoint): list(items, resumePoint)
        case .runs(let batches): batches.flatMap(runs)
        case .nodes(let changes): changes.flatMap(node)
        case .keepAlive: bookmark()
        case .end(let reason, let detail): end(reason, detail)
        case .broken: []
        }
    }

    /// Encodes `items` and advances the position; returns a bookmark if only the position moved.
    private func list(_ items: [FeedItem], _ resumePoint: Revision?) -> [UInt8] {
        var bytes: [UInt8] = []
        var text = FeedEventEncoder(for: watcher)
        for (index, item) in items.enumerated() {
            guard let record = item.record else { continue }
            let position = state.withLock { state in
                if items.endsRevision(at: index), resumePoint != nil {
                    state.position.list = record.revision
                }
                return state.position
            }
            form.open(at: position, &bytes)
            text.append(record, type: item.type, resumable: position, to: &bytes)
            form.close(&bytes)
        }
        let wasAtResumePoint = state.withLock { state in
            let reached = state.position.list
            if let resumePoint { state.position.list = max(reached, resumePoint) }
            return reached == resumePoint
        }
        guard bytes.isEmpty else { return bytes }
        return wasAtResumePoint ? [] : bookmark()
    }

    /// Encodes the requested events of `batch` that were not yet sent, and advances the position.
    private func runs(_ batch: RunEventBatch) -> [UInt8] {
        let alreadySent = state.withLock { state in
            state.position.runs == batch.position ? state.position.delivered : 0
        }
        var bytes: [UInt8] = []
        for (index, event) in batch.events.enumerated().dropFirst(alreadySent) {
            let position = state.withLock { state in
                state.position.runs = batch.position
                // A count of 0 means that the whole batch was delivered.
                state.position.delivered = index + 1 < batch.events.count ? index + 1 : 0
                return state.position
            }
            let isWatchedTenant = tenants?.contains(event.name.tenant) ?? true
            guard topics.matches(event), isWatchedTenant,
                watcher.filter(in: event.name.tenant).admits(event.name.name)
            else { continue }
            bytes += change(.put, event.kind, event.view, at: position)
        }
        return bytes
    }

    private func node(_ name: NodeName, _ view: MemberNewsView?) -> [UInt8] {
        let object = view?.value ?? GoneNodeView { $0.name = name }.value
        return change(view == nil ? .delete : .put, "node", object, at: state.withLock(\.position))
    }

    /// Encodes a bookmark, an event that carries only the position from which a client can resume.
    private func bookmark() -> [UInt8] {
        let position = state.withLock(\.position)
        return form.event(EventView(.bookmark, at: position), at: position)
    }

    private func end(_ reason: EventView.ResetReason, _ detail: String) -> [UInt8] {
        state.withLock { $0.hasEnded = true }
        return form.event(EventView(reset: reason, detail), at: nil)
    }

    private func change(
        _ type: EventView.EventType,
        _ kind: String,
        _ object: Value,
        at position: FeedPosition
    ) -> [UInt8] {
        var view = EventView(type, at: position)
        view.kind = kind
        view.object = object
        return form.event(view, at: position)
    }
}

extension RunEvent {
    fileprivate var kind: String { if case .skipped = self { "skip" } else { "run" } }

    fileprivate var view: Value {
        switch self {
        case .claimed(let run), .ended(let run, _): RunView(run).value
        case .skipped(_, let job, let range):
            SkipEventView { skip in
                skip.tenant = job.tenant
                skip.job = job.name
                skip.first = range.from
                skip.last = range.through
                skip.count = range.count
                skip.reason = OpenEnum(range.reason)
            }.value
        }
    }
}
