import EtcdStore
import Foundation
import LockLease
import TestSupport
import Testing
import Vocabulary

/// What a real etcd does when it is killed, full, restored, or not the one that was meant.
@Suite(.tags(.integration), .serialized) struct `A real etcd` {
    private func put(
        _ store: any LeaseStore,
        _ name: String = "job",
        id: String = "1",
        body: [UInt8] = []
    ) async throws -> ObjectRecord {
        let edit = ObjectEdit(
            key: StoreFixture.key(name),
            expecting: .any,
            uid: UID("uid-\(name)"),
            change: .put(body: body, policy: StoreFixture.policy(.allow(limit: nil)))
        )
        return try await store.commit([edit], id: RequestID(id), author: "ann").records[0]
    }

    /// The text of the error that `call` throws, or of its answer.
    private func outcomeText(_ call: () async throws -> some Sendable) async -> String {
        do {
            return "answered \(try await call())"
        } catch {
            return "\(error)"
        }
    }

    // MARK: Deaths

    /// Claims one instant after the other, however often etcd dies; answers what was acknowledged.
    private func claimEachSecond(
        _ store: EtcdLeaseStore,
        as name: String,
        _ job: ObjectRecord,
        count: Int
    ) async throws -> [Grant] {
        var grants: [Grant] = []
        var session: SessionID?
        var unansweredClaim: (RequestID, ClaimItem)?
        var number = 0
        while !Task.isCancelled {
            do throws(StoreError) {
                let mine: SessionID
                if let session {
                    mine = session
                } else {
                    mine = try await store.openSession(
                        StoreFixture.node("\(name)-\(number)"),
                        term: .seconds(10)
                    )
                }
                session = mine
                if unansweredClaim == nil {
                    let from = try await store.cursors(of: [job.uid])[job.uid] ?? .epoch
                    guard from < job.createdAt.advanced(by: .seconds(count)) else { return grants }
                    number += 1
                    let next = from.advanced(by: .seconds(1))
                    let run = RunID("run-\(number)-\(name)")
                    let plan = PlannedRun(scheduledTime: next, run: run, cause: .schedule)
                    let item = ClaimItem(
                        job: job.uid,
                        revision: job.revision,
                        subject: .scheduledTimes(from: from, to: next, runs: [plan], skips: [])
                    )
                    unansweredClaim = (RequestID("\(name)-\(number)"), item)
                }
                guard let (id, item) = unansweredClaim else { continue }
                grants += try await store.claim(mine, id: id, items: [item]).flatMap(\.grants)
                unansweredClaim = nil
            } catch {
                // An unanswered claim is sent again as it is. A session that could not be opened is
                // tried under a new name, since the old one may be taken now.
                switch error {
                case .unknown: break
                case .unavailable where unansweredClaim != nil: break
                case .unavailable, .nodeNameInUse: number += 1
                default: throw error
                }
                _ = try? await store.identify()
            }
        }
        return grants
    }

    @Test func `that is killed repeatedly loses no claim and duplicates none`() async throws {
        let server = try await EtcdServer()
        let clock = ManualClock(at: StoreFixture.start)
        var settings = server.settings()
        settings.clock = { clock.now }
        settings.callTimeout = .deadline
        let stores = (0..<2).map { [settings] _ in EtcdLeaseStore(settings) }
        let job = try await put(stores[0])
        // All the times to be claimed are now in the past.
        clock.advance(by: .seconds(100_000))
        let count = 300
        let grants = try await withThrowingTaskGroup(of: [Grant].self) { group in
            for (index, store) in stores.enumerated() {
                group.addTask {
                    try await claimEachSecond(store, as: "n\(index)", job, count: count)
                }
            }
            for progress: Int64 in [60, 150, 240] {
                let goal = job.createdAt.advanced(by: .seconds(progress))
                try await requireEventually {
                    ((try? await stores[0].cursors(of: [job.uid]))?[job.uid] ?? .epoch) >= goal
                }
                try await server.kill()
                try await server.start()
            }
            return try await group.reduce(into: []) { $0 += $1 }
        }
        #expect(grants.count == count)
        #expect(Set(grants.map(\.key.scheduledTime)).count == count)
        #expect(Set(grants.map(\.fence)).count == count)
        var filter = RunFilter()
        filter.limit = 10_000
        #expect(try await stores[0].runs(filter).count == count)
    }

    @Test func `that is down is reported as unavailable, and verified before it is used again`()
        async throws
    {
        let server = try await EtcdServer()
        let store = EtcdLeaseStore(server.settings())
        let job = try await put(store)
        try await server.stop()
        let away = await outcomeText { try await store.object(job.key) }
        #expect(away.contains("the store is unavailable (nothing was changed)"))
        #expect(away.contains("cannot connect"))
        try await server.start()
        #expect(
            await outcomeText { try await store.object(job.key) }.contains(
                "has not been verified again"
            )
        )
        _ = try await store.identify()
        #expect(try await store.object(job.key) == job)
    }

    @Test func `that was restored to an older state is refused`() async throws {
        let server = try await EtcdServer()
        let store = EtcdLeaseStore(server.settings())
        let witnessed = WitnessedStore(store, witness: HistoryWitness())
        _ = try await put(witnessed)
        try await server.stop()
        let (data, kept) = (server.folder + "/data", server.folder + "/kept")
        try FileManager.default.copyItem(atPath: data, toPath: kept)
        try await server.start()
        // After a restart, the store is identified again before it is used.
        _ = await outcomeText { try await witnessed.identify() }
        let job = try await put(witnessed, id: "2", body: [1])
        try await server.kill()
        try FileManager.default.removeItem(atPath: data)
        try FileManager.default.moveItem(atPath: kept, toPath: data)
        try await server.start()
        // The connection broke with the old server, and the first read finds an older history.
        try await requireEventually {
            await outcomeText { try await put(witnessed, id: "3") }.contains("until you accept")
        }
        // The second edit was lost with the restore, and the third was refused.
        #expect(try await store.object(job.key)?.version == Version(1))
        _ = try await witnessed.acceptHistory()
        #expect(try await put(witnessed, id: "4").revision > job.revision)
    }

    // MARK: Room

    @Test(arguments: [false, true])
    func `is not filled by the large timers of a restore or a move`(isMove: Bool) async throws {
        let server = try await EtcdServer(flags: ["--quota-backend-bytes=8388608"])
        defer { withExtendedLifetime(server) {} }
        let store = EtcdLeaseStore(modified(server.settings()) { $0.quotaBytes = 8 << 20 })
        let job = try await put(store).uid
        // A timer counts three times its size, so four do not fit in three quarters of the quota.
        let plan = TimerPlan(
            due: .epoch,
            data: TimerData(payload: String(repeating: "x", count: 800_000))
        )
        let timers = (0..<4).map {
            TimerRecord(TimerID(TimerKey("k\($0)"), of: job), plan, at: .epoch)
        }
        let header = MoveHeader(
            of: StoreModel(storeID: "old", tolerance: .zero, requestMemory: .zero)
        )
        if isMove { try await store.beginMove(header, replacing: store.identify().id) }
        let error = await #expect(throws: StoreError.self) {
            if isMove {
                for timer in timers {
                    try await store.insert(moved: [.timer(timer)], for: header.ticket)
                }
            } else {
                _ = try await store.timers(TimerOrder(.restore(timers), of: job), posting: [])
            }
        }
        #expect(error?.description.contains("no space for more timers") == true)
        #expect(try await store.count(moved: .timers) < timers.count)
    }

    @Test func `that is full reports it, and warns beforehand`() async throws {
        let server = try await EtcdServer(flags: ["--quota-backend-bytes=8388608"])
        var settings = server.settings()
        settings.quotaBytes = 8 << 20
        let store = EtcdLeaseStore(settings)
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        #expect(try await store.examine() == [])
        var error = ""
        var warnings: [Reason] = []
        for number in 0..<100 where error.isEmpty {
            do {
                let body = [UInt8](repeating: 7, count: 200_000)
                _ = try await put(store, "job-\(number)", id: "\(number)", body: body)
                if warnings.isEmpty { warnings = try await store.examine() }
            } catch StoreError.full(let why) {
                error = why
            } catch StoreError.unknown(let why) where why.contains("database space exceeded") {
                // etcd may carry out the write that fills it, and refuse only the next.
                // After any unknown outcome, a member identifies the store before it goes on.
                _ = try await store.identify()
                #expect(try await store.object(StoreFixture.key("job-\(number)")) != nil)
            }
        }
        #expect(error.contains("database space exceeded"))
        #expect(warnings.first?.text.contains("of its quota of 8 MiB") == true)
        // Reads still work. A write that is refused for space does not make the store unavailable,
        // so the second renewal also fails as "full".
        #expect(try await store.snapshot(after: nil, limit: 1).records.count == 1)
        await #expect(throws: StoreError.self) { try await store.renew(session) }
        #expect(await outcomeText { try await store.renew(session) }.contains("full"))
    }

    @Test func `refuses a commit above its request limit, and accepts later ones`()
        async throws
    {
        let store = EtcdLeaseStore(try EtcdServer.share().settings())
        let error = await outcomeText {
            try await put(store, "large", body: [UInt8](repeating: 7, count: 3 << 20))
        }
        #expect(error.contains("the request is too large for the store (nothing was changed)"))
        #expect(error.contains("--max-request-bytes"))
        #expect(try await put(store, id: "2").version == Version(1))
    }

    @Test func `commits hundreds of jobs at once, and lists them page by page`()
        async throws
    {
        let store = EtcdLeaseStore(try EtcdServer.share().settings())
        func edits(_ change: (String) -> ObjectEdit.Change) -> [ObjectEdit] {
            (0..<600).map { number in
                // Numbers of equal length make the names sort in this order.
                let name = "job-\(1_000 + number)"
                return ObjectEdit(
                    key: StoreFixture.key(name),
                    expecting: .any,
                    uid: UID("uid-\(name)"),
                    change: change(name)
                )
            }
        }
        let made = edits { .put(body: Array($0.utf8), policy: StoreFixture.policy()) }
        let batch = try await store.commit(made, id: RequestID("1"), author: "ann")
        #expect(batch.records.count == 600)
        #expect(try await store.snapshot(after: nil, limit: 10_000).records == batch.records)
        #expect(try await store.changes(after: .zero, limit: 10) == [batch])
        let uids = batch.records.map(\.uid)
        #expect(try await store.cursors(of: uids).count == 600)
        let gone = try await store.commit(edits { _ in .delete }, id: RequestID("2"), author: "ann")
        #expect(gone.records.filter(\.isDeleted).count == 600)
        #expect(try await store.cursors(of: uids).isEmpty)
    }

    // MARK: Others

    @Test func `of another cluster is distinguished from the previous one`() async throws {
        let one = try await EtcdServer()
        let two = try await EtcdServer()
        var settings = one.settings()
        let first = EtcdLeaseStore(settings)
        _ = try await put(first)
        try await two.stop()
        settings.endpoints = [one.endpoint, two.endpoint]
        let store = EtcdLeaseStore(settings)
        // With one of two members away, whichever it asks first, it works.
        _ = try await store.identify()
        _ = try await put(store, id: "2")
        try await two.start()
        try await one.stop()
        try await requireEventually {
            _ = try? await store.identify()
            let error = await outcomeText { try await store.identify() }
            return error.contains("belongs to the etcd cluster") && error.contains(two.endpoint)
        }
    }

    @Test func `whose prefix holds something else is left alone`() async throws {
        let server = try EtcdServer.share()
        // Each call of `settings()` gives a new prefix, so this store is apart from those below.
        let owner = EtcdLeaseStore(server.settings())
        _ = try await put(owner)
        // The keys of a store under `inner` are foreign to a store at the enclosing prefix.
        var settings = server.settings()
        let inner = settings.prefix + "/inner"
        var other = settings
        other.prefix = inner
        _ = try await put(EtcdLeaseStore(other))
        let error = await outcomeText { try await put(EtcdLeaseStore(settings)) }
        #expect(error.contains("contains keys that are not Rota's, such as \(inner)/"))
        #expect(error.contains("Use another prefix"))
        // A server that cannot be reached gives a different error than a foreign prefix.
        settings.endpoints = ["127.0.0.1:1"]
        #expect(
            await outcomeText { try await put(EtcdLeaseStore(settings)) }.contains(
                "store is unavailable"
            )
        )
    }

    // MARK: Pulses

    @Test func `notifies at once of a change, and times out without one`() async throws {
        let settings = try EtcdServer.share().settings()
        let (store, other) = (EtcdLeaseStore(settings), EtcdLeaseStore(settings))
        _ = try await put(store)
        let seen = try await store.pulse()
        #expect(try await store.pulse(after: seen, within: .milliseconds(300)) == seen)
        async let moved = store.pulse(after: seen, within: .forever)
        _ = try await put(other, id: "2")
        #expect(try await moved != seen)
    }
}
