// Which list updates a node's scheduler gets, also when the list has to be read again.

import ListFixtures
import CronEval
import Foundation
import JobList
import LockLease
import Manifests
import Platform
import Scheduler
import StoreOpening
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct ListFollowerTests {
    private let folder: String
    private let replica: Replica
    private let log = DaemonLog(name: "test", minimumLevel: .error)

    init() throws {
        folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        try FileStore.makeFolder(folder)
        replica = try Replica(ReplicaSettings(path: folder + "/list.db"))
    }

    /// Follows while `work` runs.
    private func following(
        _ consumer: any JobListConsumer,
        pageLimit: Int = 1_000,
        _ work: () async throws -> Void
    ) async throws {
        var settings = FeedSettings()
        settings.pageLimit = pageLimit
        let feed = ChangeFeed(replica, settings: settings)
        let follower = JobListFollower(
            replica: replica,
            feed: feed,
            consumer: consumer,
            me: NodeName("n1"),
            log: log
        )
        let monitor = ActivityMonitor(
            threshold: .seconds(20),
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        let running = Task { await follower.run(under: monitor) }
        defer { running.cancel() }
        try await work()
        running.cancel()
        await running.value
        await replica.close()
        try FileManager.default.removeItem(atPath: folder)
    }

    @Test func `jobs deleted while the list was unreadable are removed by the next read`()
        async throws
    {
        let consumer = RecordingConsumer()
        var list = WrittenList()
        let first = list.write(["a", "b", "c"], calendars: ["x", "y"], isDraining: true)
        #expect(try await replica.apply([first]) == .applied(first.position))
        try await following(consumer) {
            try await requireEventually {
                let list = await consumer.list
                return list.jobs == ["a", "b", "c"] && list.calendars == ["x", "y"]
                    && list.isDraining
            }
            // A first read has nothing to remove.
            #expect(await consumer.loads == 1)
            // The replica jumps to a snapshot 40 commits later, so no change names the deletions.
            var later = WrittenList(after: 40)
            let second = later.write(["b", "d"], calendars: ["y"], isDraining: nil)
            try await replica.install(second.records, at: second.position)
            try await requireEventually {
                let list = await consumer.list
                return list.jobs == ["b", "d"] && list.calendars == ["y"] && !list.isDraining
            }
            #expect(await consumer.loads == 2)
            #expect(await consumer.loadedCalendars == ["y"])
            let end = later.delete("d")
            _ = try await replica.apply([end])
            try await requireEventually { await consumer.list.jobs == ["b"] }
        }
    }

    @Test func `no job is removed before the list has been read to its end`() async throws {
        let consumer = RecordingConsumer()
        let names = (10..<40).map { "job-\($0)" }
        var list = WrittenList()
        let first = list.write(names + ["gone"], calendars: ["x"], isDraining: true)
        _ = try await replica.apply([first])
        try await following(consumer, pageLimit: 3) {
            try await requireEventually { await consumer.list.jobs.count == 31 }
            var later = WrittenList(after: 40)
            let second = later.write(names, calendars: ["x"], isDraining: true)
            try await replica.install(second.records, at: second.position)
            try await requireEventually { await consumer.list.jobs.count == 30 }
            #expect(await consumer.removedNames == ["gone"])
            #expect(
                await consumer.list
                    == RecordingConsumer.RecordedUpdate(names, ["x"], isDraining: true)
            )
        }
    }

    @Test func `an unreadable edit removes its job until a readable one arrives`()
        async throws
    {
        let consumer = RecordingConsumer()
        var list = WrittenList()
        _ = try await replica.apply([list.write(["a", "b"], calendars: [], isDraining: nil)])
        try await following(consumer) {
            try await requireEventually { await consumer.list.jobs == ["a", "b"] }
            _ = try await replica.apply([list.write("a", body: #"{"spec":{"warp":9}}"#)])
            try await requireEventually { await consumer.list.jobs == ["b"] }
            _ = try await replica.apply([list.write(["a"], calendars: [], isDraining: nil)])
            try await requireEventually { await consumer.list.jobs == ["a", "b"] }
            #expect(await consumer.loads == 1)
        }
    }

    @Test func `of several edits of a job that come at once the last one counts`() async throws {
        let consumer = RecordingConsumer()
        var list = WrittenList()
        _ = try await replica.apply([list.write(["a"], calendars: [], isDraining: nil)])
        try await following(consumer) {
            try await requireEventually { await consumer.list.jobs == ["a"] }
            let batches = [
                list.write(["brief", "later"], calendars: [], isDraining: nil),
                list.write("later", body: "unreadable"), list.delete("brief"),
                list.write(["end"], calendars: [], isDraining: nil),
            ]
            _ = try await replica.apply(batches)
            try await requireEventually { await consumer.list.jobs.contains("end") }
            #expect(await consumer.list.jobs == ["a", "end"])
        }
    }

    @Test func `the dispatcher drops all jobs except the listed ones`() async throws {
        let loop = EventLoop(name: "test")
        let scheduler = SchedulerMachine(
            me: NodeName("n1"),
            settings: SchedulerSettings(),
            zones: ZoneCatalog(load: ZoneInfoFiles.bytes(named:)),
            seed: 1
        )
        let dispatcher = Dispatcher(
            loop: loop,
            store: try openStore("sqlite://\(folder)/store.db"),
            machine: DispatchMachine(me: NodeName("n1"), scheduler: scheduler, slots: 1),
            log: log,
            definitions: { _ in [:] },
            notify: { _ in }
        )
        var list = WrittenList()
        _ = try await replica.apply([list.write(["a", "b", "c"], calendars: [], isDraining: nil)])
        try await following(dispatcher) {
            try await requireEventually { await dispatcher.status.jobs == 3 }
            var later = WrittenList(after: 40)
            let second = later.write(["b"], calendars: [], isDraining: nil)
            try await replica.install(second.records, at: second.position)
            try await requireEventually { await dispatcher.status.jobs == 1 }
        }
        loop.stop()
    }

    @Test func `a feed that keeps failing is a fault although the list can be read`() async throws {
        // The feed uses a second, closed replica, while the list is read from the open one.
        let closed = try Replica(ReplicaSettings(path: folder + "/closed.db"))
        let feed = ChangeFeed(closed, settings: FeedSettings())
        await closed.close()
        let consumer = RecordingConsumer()
        let follower = JobListFollower(
            replica: replica,
            feed: feed,
            consumer: consumer,
            me: NodeName("n1"),
            log: log
        )
        let monitor = ActivityMonitor(threshold: .milliseconds(300), log: log)
        let running = Task { await follower.run(under: monitor) }
        await eventually("the loop is failing") {
            guard case .failing? = monitor.failures[.loop("job-list")] else { return false }
            return true
        }
        running.cancel()
        await running.value
        // The follower has read the whole list again after the feed failed.
        #expect(await consumer.loads > 1)
        await replica.close()
        try FileManager.default.removeItem(atPath: folder)
    }
}

/// Records the updates that a follower delivers.
private actor RecordingConsumer: JobListConsumer {
    struct RecordedUpdate: Equatable {
        var jobs: Set<String> = []
        var calendars: Set<String> = []
        var isDraining = false

        init() {}

        init(_ jobs: [String], _ calendars: [String], isDraining: Bool) {
            self.jobs = Set(jobs)
            self.calendars = Set(calendars)
            self.isDraining = isDraining
        }
    }

    private(set) var list = RecordedUpdate()
    private(set) var removedNames: [String] = []
    /// How often the whole list has been delivered, up to its last page.
    private(set) var loads = 0
    /// The calendars that were delivered as part of the whole list.
    private(set) var loadedCalendars: [String] = []
    private var found: Set<String> = []

    func update(_ event: SchedulerEvent) {
        switch event {
        case .load(let page): load(page)
        case .loadCalendars(let calendars): load(calendars)
        case .calendars(let entries): putCalendars(entries)
        case .calendarsRemoved(let names): removeCalendars(names)
        case .put(let entries): put(entries)
        case .removed(let uids): removeJobs(uids)
        default: Issue.record("a follower sent \(event)")
        }
    }

    func load(_ calendars: [CalendarEntry]) {
        list.calendars.formUnion(calendars.map(\.name.name))
        loadedCalendars = calendars.map(\.name.name)
    }

    func putCalendars(_ entries: [CalendarEntry]) {
        list.calendars.formUnion(entries.map(\.name.name))
    }

    func removeCalendars(_ names: [ObjectKey]) {
        list.calendars.subtract(names.map(\.name))
        removedNames += names.map(\.name)
    }

    func removeCalendars(allBut kept: Set<ObjectKey>) {
        let gone = list.calendars.subtracting(kept.map(\.name))
        list.calendars.subtract(gone)
        removedNames += gone
    }

    func load(_ page: JobPage) {
        if page.isFirst { found = [] }
        put(page.others)
        found.formUnion(page.rows.map(\.uid.uid.text))
        found.formUnion(page.others.map(\.uid.text))
        list.jobs.formUnion(found)
        guard page.isLast else { return }
        loads += 1
        removeJobs(list.jobs.subtracting(found).map { UID($0) })
    }

    func put(_ entries: [JobEntry]) {
        list.jobs.formUnion(entries.map(\.uid.text))
    }

    func removeJobs(_ uids: [UID]) {
        list.jobs.subtract(uids.map(\.text))
        removedNames += uids.map(\.text)
    }

    func drain(_ isDraining: Bool) {
        list.isDraining = isDraining
    }
}

/// A store's list, written in few commits.
private struct WrittenList {
    private var head = Position.start

    /// `revisions`: How many commits there were that this node has not received.
    init(after revisions: UInt64 = 0) {
        guard revisions > 0 else { return }
        head = Position(
            revision: Revision(epoch: 1, sequence: revisions),
            digest: Digest(high: revisions, low: 1)
        )
    }

    /// One commit of all of these; `nil`: nothing is said about the node.
    mutating func write(
        _ jobs: [String],
        calendars: [String],
        isDraining: Bool?
    ) -> ChangeBatch {
        var bodies: [(key: ObjectKey, body: [UInt8]?)] = jobs.map {
            (Self.key($0, .job), Array(#"{"spec":{"shell":"true"}}"#.utf8))
        }
        bodies += calendars.map {
            (Self.key($0, .calendar), CalendarDocument.encodeBody(CalendarBody(spec: .init())))
        }
        if let isDraining {
            let key = NodeDocument.key(of: NodeName("n1"))
            bodies.append((key, NodeDocument.body(isDraining: isDraining)))
        }
        return commit(bodies)
    }

    mutating func write(_ job: String, body: String) -> ChangeBatch {
        commit([(Self.key(job, .job), Array(body.utf8))])
    }

    mutating func delete(_ job: String) -> ChangeBatch {
        commit([(Self.key(job, .job), nil)])
    }

    private static func key(_ name: String, _ kind: ObjectKind) -> ObjectKey {
        ObjectKey(tenant: "home", kind: kind, name: name)
    }

    private mutating func commit(_ bodies: [(key: ObjectKey, body: [UInt8]?)]) -> ChangeBatch {
        let revision = Revision(epoch: 1, sequence: head.revision.sequence + 1)
        let records = bodies.sorted { $0.key < $1.key }.map { key, body in
            ObjectRecord(
                key: key,
                uid: UID(key.name),
                version: Version(1),
                revision: revision,
                isDeleted: body == nil,
                body: body ?? [],
                digest: ChainDigest.digest(ofBody: body ?? []),
                createdAt: .epoch,
                updatedAt: .epoch,
                author: "kim"
            )
        }
        let digest = ChainDigest.next(after: head.digest, revision: revision, records: records)
        let batch = ChangeBatch(
            previous: head,
            position: Position(revision: revision, digest: digest),
            records: records
        )
        head = batch.position
        return batch
    }
}
