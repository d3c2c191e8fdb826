import Foundation
import LockLease
import Postgres
import PostgresStore
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// Servers that stop, lose power, are restored, or wait for a standby: a server for each test.
///
/// Mutations that these tests were seen to catch: a store reused without a check of its history; a
/// commit trusted that no standby has confirmed; a call without a deadline; a claim that was
/// acknowledged before it was on disk.
@Suite struct `A PostgreSQL server that` {
    let folder = PostgresServer.folder()
    let url: String

    init() async throws {
        url = try await PostgresServer.start(in: folder, whileWeLive: true)
    }

    @Test(.tags(.integration))
    func `is down is reported as unavailable at once, and verified when it is back`() async throws {
        // A call that waited for its limit would hang.
        let fixture = try PostgresFixture(on: url) {
            // A pooler makes its clients wait for a server.
            $0.callTimeout = PostgresServer.isPooled ? $0.callTimeout : .forever
            $0.connectTimeout = .forever
        }
        let job = try await fixture.put()
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        try await PostgresServer.run(["stop", folder])
        await expectFailure(\.isUnavailable) { try await fixture.other.sessions() }
        for _ in 0..<(PostgresServer.isPooled ? 1 : 20) {
            await expectFailure(\.isUnavailable) { try await fixture.other.renew(session) }
            await expectFailure(\.isUnavailable) { try await fixture.other.identify() }
        }
        try await PostgresServer.start(in: folder)
        // It responds again, but has not been identified yet.
        await expectFailure(\.isUnavailable) { try await fixture.other.renew(session) }
        await eventually("it is found") { (try? await fixture.other.identify()) != nil }
        // This is the first renewal that has reached the server.
        #expect(try await fixture.other.renew(session).beat == Beat(1))
        #expect(try await fixture.other.object(job.key) == job)
        try await PostgresServer.run(["remove", folder])
    }

    @Test(.tags(.integration))
    func `is killed repeatedly loses nothing that it acknowledged`() async throws {
        let fixture = try PostgresFixture(on: url)
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(36_000))
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let progress = Progress()
        let killing = Task { [folder] in
            defer { progress.isDone.store(true, ordering: .relaxed) }
            for round in 1...3 {
                // Let more claims succeed first, so that the server is killed while it is busy.
                await eventually("it is at work") {
                    progress.claims.load(ordering: .relaxed) > round * 30
                }
                try await PostgresServer.run(["kill", folder])
                try await PostgresServer.start(in: folder)
            }
        }
        var (won, cursor, number) = ([Grant](), StoreFixture.start, 0)
        while !progress.isDone.load(ordering: .relaxed) {
            number += 1
            let item = fixture.item(job, from: cursor)
            let id = RequestID("claim-\(number)")
            var outcome: ClaimOutcome?
            while outcome == nil {
                do {
                    outcome = try await fixture.other.claim(session, id: id, items: [item])[0]
                } catch {
                    guard error.isUnknown || error.isUnavailable else { throw error }
                    _ = try? await fixture.other.identify()
                }
            }
            won.append(try #require(outcome?.grants.first))
            progress.claims.wrappingAdd(1, ordering: .relaxed)
            cursor = cursor.advanced(by: .seconds(1))
        }
        try await killing.value
        var filter = RunFilter()
        filter.limit = 10_000
        let runs = try await fixture.other.runs(filter)
        // The last of the three kills waited for more than 90 claims.
        #expect(runs.count == won.count && won.count > 90)
        #expect(Set(runs.map(\.id)) == Set(won.map(\.run)))
        #expect(won.map(\.fence.rawValue) == (1...Int64(won.count)).map { $0 })
        try await PostgresServer.run(["remove", folder])
    }

    @Test(.tags(.integration))
    func `was restored from an old backup is refused until the restore is accepted`() async throws {
        let fixture = try PostgresFixture(on: url)
        let store = WitnessedStore(fixture.other, witness: HistoryWitness())
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        try await PostgresServer.run(["stop", folder])
        // The file `place` names the folder that holds the data directory of the server.
        let place = try String(contentsOfFile: folder + "/place", encoding: .utf8)
            .trimmingCharacters(in: .whitespacesAndNewlines)
        try await copy("\(place)/data", to: "\(place)/yesterday")
        try await PostgresServer.start(in: folder)
        await eventually("it is back") { (try? await store.identify()) != nil }
        let item = try await fixture.nextItem(job)
        let first = try await store.claim(session, id: RequestID("1"), items: [item])
        #expect(first[0].grants.count == 1)
        _ = try await store.renew(session)
        try await PostgresServer.run(["stop", folder])
        try FileManager.default.removeItem(atPath: "\(place)/data")
        try FileManager.default.moveItem(atPath: "\(place)/yesterday", toPath: "\(place)/data")
        try await PostgresServer.start(in: folder)
        // The same instant would be won again, if anybody were allowed to ask for it.
        await eventually("it is refused") {
            let error = await failure { () async throws(StoreError) in
                try await store.claim(session, id: RequestID("2"), items: [item])
            }
            if case .historyRegressed? = error { return true }
            return false
        }
        _ = try await store.acceptHistory()
        // The run was lost with the restore. Accepting moves the cursor to the present, so that its
        // time is not run again.
        #expect(try await fixture.other.runs(RunFilter()).isEmpty)
        #expect(try await fixture.other.cursors(of: [job.uid]) == [job.uid: fixture.clock.now])
        try await PostgresServer.run(["remove", folder])
    }

    @Test(.tags(.integration))
    func `waits for a missing standby has not yet confirmed the commit`() async throws {
        let fixture = try PostgresFixture(on: url) { $0.callTimeout = .deadline }
        let job = try await fixture.put()
        fixture.clock.advance(by: .seconds(3_600))
        let session = try await fixture.other.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        let item = try await fixture.nextItem(job)
        let admin = try PostgresFixture.connection(to: url)
        func set(_ names: String) throws {
            let sql = "ALTER SYSTEM SET synchronous_standby_names = '\(names)'"
            _ = try admin.run([.once(sql)], until: PostgresFixture.soon)
            _ = try admin.run([.once("SELECT pg_reload_conf()")], until: PostgresFixture.soon)
            try admin.waitForSetting("synchronous_standby_names", names)
        }
        // Commits now wait for a standby named `nobody`, which does not exist.
        try set("nobody")
        await eventually("it is remarked upon") {
            let remarks = try? await fixture.other.examine()
            return remarks?.contains { $0.code == "store-no-standby" } == true
        }
        // The deadline passes while the server waits for the standby.
        let impatient = try await withGrowingTimeout(from: .milliseconds(700)) {
            timeout -> PostgresLeaseStore? in
            var settings = PostgresStoreSettings()
            settings.clock = { [clock = fixture.clock] in clock.now }
            settings.callTimeout = timeout
            let impatient = try PostgresLeaseStore(url: url, settings: settings)
            let error = await #expect(throws: StoreError.self) {
                try await impatient.claim(session, id: RequestID("1"), items: [item])
            }
            let waiting = Step("SELECT count(*) FROM pg_stat_activity WHERE wait_event='SyncRep'")
            let count = try admin.run([waiting], until: PostgresFixture.soon)[0].first?.integer(0)
            // Try again with a longer timeout if this one expired before the commit was sent.
            guard count != 0 || error?.isUnknown == true else { return nil }
            #expect(error?.isUnknown == true)
            return impatient
        }
        await eventually("the same store recovers") { (try? await impatient.identify()) != nil }
        // The claim is resent and its wait for the standby is cancelled. PostgreSQL then reports a
        // commit that only one machine has, so the store must call the outcome unknown.
        _ = try await fixture.other.identify()
        let cancelling = Task { [url] in try await Self.cancelWaiting(at: url) }
        let error = await expectFailure(\.isUnknown) {
            try await fixture.other.claim(session, id: RequestID("1"), items: [item])
        }
        cancelling.cancel()
        try await cancelling.value
        #expect(error?.description.contains("canceling wait for synchronous replication") == true)
        try set("")
        _ = try await fixture.other.identify()
        let outcomes = try await fixture.other.claim(session, id: RequestID("1"), items: [item])
        #expect(outcomes[0].grants.map(\.fence) == [FencingToken(1)])
        try await PostgresServer.run(["remove", folder])
    }

    /// Ends every wait for a standby, until the task is cancelled.
    private static func cancelWaiting(at url: String) async throws {
        let admin = try PostgresFixture.connection(to: url)
        let sql = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event='SyncRep'"
        while !Task.isCancelled {
            _ = try admin.run([Step(sql)], until: PostgresFixture.soon)
            await Task.yield()
        }
    }

    @Test(.tags(.integration))
    func `has fsync off, or is read-only, is refused with the reason`() async throws {
        let admin = try PostgresFixture.connection(to: url)
        func set(_ sql: String) throws {
            _ = try admin.run([.once("ALTER SYSTEM SET \(sql)")], until: PostgresFixture.soon)
            _ = try admin.run([.once("SELECT pg_reload_conf()")], until: PostgresFixture.soon)
        }
        try set("fsync = off")
        try admin.waitForSetting("fsync", "off")
        let careless = try PostgresLeaseStore(url: url)
        let error = await expectFailure(\.isIncompatible) { try await careless.identify() }
        #expect(error?.description.contains("fsync = off") == true)
        try set("fsync = on")
        try set("default_transaction_read_only = on")
        try admin.waitForSetting("default_transaction_read_only", "on")
        // Behind a pooler, another client may have left this setting, so it is overridden there.
        let closed = try PostgresLeaseStore(url: PostgresServer.direct(url))
        let refusal = await expectFailure(\.isUnavailable) { try await closed.identify() }
        #expect(refusal?.description.contains("read-only") == true)
        try await PostgresServer.run(["remove", folder])
    }

    private func copy(_ source: String, to target: String) async throws {
        try await TestChild.output(of: ["/bin/cp", "-a", source, target])
    }
}

/// The progress of one task, for another to read.
private final class Progress: Sendable {
    let claims = Atomic(0)
    let isDone = Atomic(false)
}

extension Connection {
    /// Waits until a change of the server's settings has come through to this connection.
    fileprivate func waitForSetting(_ name: String, _ value: String) throws {
        let ask = Step("SELECT current_setting($1)", [.text(name)])
        let deadline = PostgresFixture.soon
        while try run([ask], until: deadline)[0].first?.text(0) != value {}
    }
}

/// What `work` throws, if it throws.
private func failure<Answer>(_ work: () async throws(StoreError) -> Answer) async -> StoreError? {
    do throws(StoreError) {
        _ = try await work()
        return nil
    } catch {
        return error
    }
}
