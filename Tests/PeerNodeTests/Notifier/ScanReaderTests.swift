// What a real scan reads, in a list that is longer than one of its pages.

import CronEval
import Documents
import Foundation
import JobList
import LockLease
import Manifests
import MemberAPI
import Membership
import Operations
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Notifier
@testable import PeerNode

@Suite(.tags(.integration)) final class ScanReaderTests: Sendable {
    private let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    private let node: NodeContext
    private let reader: NotifierReader

    init() async throws {
        try FileStore.makeFolder(folder)
        let member = MemberSettings(
            name: NodeName("n1"),
            dataFolder: folder,
            storeURL: "sqlite://\(folder)/store.db",
            keyRing: KeyRing(keyless: "test")
        )
        let log = DaemonLog(name: "test", minimumLevel: .error)
        node = try await NodeContext.make(
            NodeSettings(member),
            server: MemberServer(member, log: log),
            log: log
        )
        reader = NotifierReader(node, rules: MessageRuleCache(node.replica))
    }

    deinit {
        node.loop.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    @discardableResult
    private func save(
        _ names: [String],
        _ spec: Value = ["shell": "true"]
    ) async throws -> [ObjectRecord] {
        let job = Job(spec: try JobDocument.decodeSpec(spec, zones: node.zones), pause: nil)
        let change = ObjectEdit.Change.put(
            body: JobDocument.encodeBody(job),
            policy: ClaimPolicy(job)
        )
        let edits = names.map {
            ObjectEdit(
                key: ObjectKey(tenant: "default", kind: .job, name: $0),
                expecting: .any,
                uid: UID($0),
                change: change
            )
        }
        let batch = try await node.store.commit(
            edits,
            id: RequestID(UUID().uuidString),
            author: "ann"
        )
        _ = await node.tailer.catchUp()
        return batch.records
    }

    private static let other = NodeIdentity(
        name: NodeName("n2"),
        bootID: "b",
        processID: 1,
        address: ""
    )

    private func start(_ job: ObjectRecord, as run: String) async throws -> ClaimItem {
        let start = try await node.store.addManualStart(job.key, id: RequestID(run), author: "ann")
        return ClaimItem(
            job: job.uid,
            revision: job.revision,
            subject: .pendingStart(start.id, run: RunID(run))
        )
    }

    private func giveBackRun(of job: ObjectRecord) async throws {
        let store = node.store
        let session = try await store.openSession(Self.other, term: .seconds(600))
        let item = try await start(job, as: "run")
        let outcomes = try await store.claim(session, id: RequestID("claim"), items: [item])
        let grants: [Grant] = if case .won(let won)? = outcomes.first { won } else { [] }
        let grant = try #require(grants.first)
        let end = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .returned,
            exit: nil,
            ending: .unexplained,
            retryDelay: .zero
        )
        _ = try await store.finish(session, completions: [end])
    }

    private func healthScan(after position: EventPosition?) async throws -> RoundInput {
        try await reader.input(
            for: RoundRequest(
                checkpoint: .init(position: position, readUntil: .epoch),
                watched: [],
                scanned: []
            )
        )
    }

    @Test func `scans a job early if it was saved, or its run was given back`()
        async throws
    {
        // Two pages of other jobs sort first, so two scans reach a `z-` job only out of turn.
        try await save((0..<2 * HealthScan.pageSize).map { "job-\($0)" } + ["z-quiet"])
        let returned = try await save(["z-returned"])[0]
        let position = try await node.store.eventHead()
        _ = try await healthScan(after: position)
        try await save(["z-saved"])
        try await giveBackRun(of: returned)
        let names = try await healthScan(after: position).snapshot?.jobs.map(\.key.name)
        #expect(names?.filter { $0.hasPrefix("z-") }.sorted() == ["z-returned", "z-saved"])
    }

    @Test func `reads more open runs at a time the longer a round lasts`() async throws {
        let jobs = try await save((0...3 * HealthScan.pageSize).map { "job-\($0)" })
        let session = try await node.store.openSession(Self.other, term: .seconds(600))
        var items: [ClaimItem] = []
        for job in jobs { items.append(try await start(job, as: job.key.name)) }
        _ = try await node.store.claim(session, id: RequestID("claim"), items: items)
        var counts: [Int?] = []
        // A page is as large as all earlier pages of its round, and at least `pageSize`. So the
        // third has room for the remaining `pageSize + 1` runs, and the fourth begins a new round.
        for _ in 1...4 { counts.append(try await healthScan(after: nil).snapshot?.runs.count) }
        #expect(
            counts == [
                HealthScan.pageSize, HealthScan.pageSize, HealthScan.pageSize + 1,
                HealthScan.pageSize,
            ]
        )
    }

    @Test func `schedules one scan of a job for when its ping becomes overdue`() async throws {
        try await save(["watched"], ["ping": ["period": "1d", "grace": "5m"]])
        var upcoming = UpcomingTimes()
        let start = SystemClock.wall
        for _ in 1...3 {
            let job = try #require(try await healthScan(after: nil).snapshot?.jobs.first)
            for entry in job.upcomingTimes { upcoming.add(entry, after: start) }
        }
        // Nothing is due before the grace of 300 s ends. Then three scans have left one entry,
        // which is for a ping and not for a scheduled time.
        let limits = [
            start.advanced(by: .seconds(299)), SystemClock.wall.advanced(by: .seconds(302)),
        ]
        #expect(
            limits.map { upcoming.take(before: $0, limit: 10).map(\.isScheduled) } == [[], [false]]
        )
    }

    @Test func `reports lost events only if they were of the present epoch`() async throws {
        let head = try await node.store.eventHead()
        var losses: [Bool] = []
        // The positions are: none yet, the newest, another epoch's, and one before all events.
        for position in [
            nil, head, EventPosition(epoch: head.epoch + 1, commit: 0),
            EventPosition(epoch: head.epoch, commit: -5),
        ] {
            losses.append(try await healthScan(after: position).hasLostEvents)
        }
        #expect(losses == [false, false, false, true])
    }
}
