// Turns the change feed into jobs for the dispatcher.

internal import JobList
internal import Manifests
internal import Platform
internal import Scheduler
internal import Vocabulary

/// The receiver of the job list and its changes, implemented by the dispatcher.
protocol JobListConsumer: Sendable {
    /// Applies an event about jobs or calendars.
    func update(_ event: SchedulerEvent) async
    func removeCalendars(allBut kept: Set<ObjectKey>) async
    /// Sets whether this node is draining, and so takes no new runs.
    func drain(_ isDraining: Bool) async
}

/// Loads this node's copy of the job list in full, and then follows its changes.
///
/// If the history at its cursor is gone, it reloads everything. Objects that are then missing were
/// deleted meanwhile, and no change will report that.
struct JobListFollower: Sendable {
    let replica: Replica
    let feed: ChangeFeed
    let consumer: any JobListConsumer
    let me: NodeName
    let log: DaemonLog

    /// Follows until the surrounding task is cancelled.
    func run(under monitor: ActivityMonitor) async {
        var cursor: FeedCursor?
        await monitor.loop(.jobList, every: .zero) {
            // A load alone does not count as a success, or it would hide a feed that keeps failing.
            if cursor == nil {
                let start = try await load()
                await setDrain(try await replica.record(NodeDocument.key(of: me)))
                let filter = FeedFilter(kinds: [.calendar, .job, .node])
                cursor = feed.cursor(since: start, filter: filter)
            }
            // Discard a cursor that has thrown, since it would only repeat its error.
            if let current = cursor.take(), try await follow(current) { cursor = current }
        }
    }

    /// Applies the next changes; returns `false` if the history at `cursor` is gone.
    private func follow(_ cursor: FeedCursor) async throws -> Bool {
        try await withTaskCancellationHandler {
            do throws(FeedError) {
                await apply(try await cursor.next(timeout: .seconds(3)))
                return true
            } catch {
                if case .unavailable = error { throw error }
                if !Task.isCancelled { log.info("list.restarted", ["reason": "\(error)"]) }
                return false
            }
        } onCancel: {
            cursor.cancel()
        }
    }

    private func apply(_ items: [FeedItem]) async {
        // The last change to each object wins; `nil` means that it is gone.
        var jobs: [UID: JobEntry?] = [:]
        var calendars: [ObjectKey: CalendarEntry?] = [:]
        for item in items {
            switch item {
            case .put(let record):
                switch record.key.kind {
                // An unreadable edit removes the job, so its previous version is not scheduled.
                case .job: jobs.updateValue(parse(record, "job", JobEntry.init), forKey: record.uid)
                case .node: await setDrain(record)
                case .calendar: calendars.updateValue(calendar(in: record), forKey: record.key)
                case .channel, .template, .policy, .pool, .secret, .token, .member, .keyring: break
                }
            case .delete(let record):
                if record.key.kind == .job { jobs.updateValue(nil, forKey: record.uid) }
                if record.key.kind == .node { await setDrain(record) }
                if record.key.kind == .calendar { calendars.updateValue(nil, forKey: record.key) }
            case .bookmark, .lagging: break
            }
        }
        // Apply calendars before the jobs that refer to them.
        let gone = calendars.filter { $0.value == nil }.keys.sorted()
        if !gone.isEmpty { await consumer.update(.calendarsRemoved(gone)) }
        let present = calendars.values.compactMap { $0 }.sorted { $0.name < $1.name }
        if !present.isEmpty { await consumer.update(.calendars(present)) }
        let removed = jobs.filter { $0.value == nil }.keys.sorted()
        if !removed.isEmpty { await consumer.update(.removed(removed)) }
        let changed = jobs.values.compactMap { $0 }.sorted { $0.name < $1.name }
        if !changed.isEmpty { await consumer.update(.put(changed)) }
    }

    /// Parses a calendar; an unreadable one counts as deleted, so its jobs wait and report why.
    func calendar(in record: ObjectRecord) -> CalendarEntry? {
        parse(record, "calendar") {
            let days = try CalendarDocument.decode($0)
            return .init(name: $0.key, revision: $0.revision, digest: $0.digest, calendar: days)
        }
    }

    /// Parses a record; if this release cannot, it logs that and returns `nil`, so others continue.
    private func parse<Entry>(
        _ record: ObjectRecord,
        _ kind: String,
        _ decode: (ObjectRecord) throws -> Entry
    ) -> Entry? {
        do {
            return try decode(record)
        } catch {
            log.error("\(kind).unreadable", [kind: record.key.description, "error": "\(error)"])
            return nil
        }
    }

    /// Applies the drain state in `record` if it is this node's; `nil` means not draining.
    private func setDrain(_ record: ObjectRecord?) async {
        guard let record else { return await consumer.drain(false) }
        guard record.key.name == me.text else { return }
        let isDraining = !record.isDeleted && NodeDocument.isDraining(record.body)
        log.info("node.drain", ["draining": "\(isDraining)"])
        await consumer.drain(isDraining)
    }
}

extension JobEntry {
    init(_ record: ObjectRecord) throws {
        self.init(
            uid: record.uid,
            name: record.key,
            revision: record.revision,
            job: try JobDocument.decodeBody(record.body),
            createdAt: record.createdAt
        )
    }
}
