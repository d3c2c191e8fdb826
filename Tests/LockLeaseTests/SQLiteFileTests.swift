import Foundation
import LockLease
import Platform
import SQLite
import SQLiteStore
import StoreOpening
import TestSupport
import Testing
import Vocabulary

@Suite struct `A store's file` {
    let folder: TemporaryFolder
    var path: String { folder.path + "/store.db" }

    init() throws {
        folder = try TemporaryFolder()
    }

    @Test func `keeps everything over a restart`() async throws {
        let fixture = try StoreFixture(.sqlite)
        let first = try SQLiteLeaseStore(path: path)
        let edit = ObjectEdit(
            key: StoreFixture.key("job"),
            expecting: .absent,
            uid: UID("uid"),
            change: .put(body: [1, 2], policy: StoreFixture.policy())
        )
        let batch = try await first.commit([edit], id: fixture.request(), author: "ann")
        let identity = try await first.identify()
        await first.shutDown()
        let second = try SQLiteLeaseStore(path: path)
        #expect(try await second.object(StoreFixture.key("job")) == batch.records[0])
        #expect(try await second.identify().id == identity.id)
        #expect(try await second.identify().writes == identity.writes)
        await #expect(throws: StoreError.unavailable("this store has been shut down")) {
            try await first.pulse()
        }
    }

    @Test func `counts a renewal and a claim as one write each`() async throws {
        let fixture = try StoreFixture(.sqlite)
        let (job, session) = (try await fixture.put(), try await fixture.session())
        let before = try await fixture.store.identify().writes
        #expect(try await fixture.store.renew(session).writes == before + 1)
        _ = try await fixture.claimRun(session, job)
        #expect(try await fixture.store.identify().writes == before + 2)
        #expect(try await fixture.store.renew(session).writes == before + 3)
    }

    @Test func `also counts the heartbeats of pruned sessions`() async throws {
        let fixture = try StoreFixture(.sqlite)
        let session = try await fixture.store.openSession(
            StoreFixture.node("a"),
            term: .seconds(10)
        )
        for _ in 0..<50 { _ = try await fixture.store.renew(session) }
        try await fixture.store.closeSession(session)
        let before = try await fixture.store.identify().writes
        fixture.clock.advance(by: .seconds(2 * 3_600))
        // Pruning the session must not subtract its 50 renewals from the count of writes.
        #expect(try await fixture.store.prune(StoreRetention()) == 1)
        #expect(try await fixture.store.identify().writes > before)
    }

    @Test func `remembers requests for as long as it must, and not much longer`() async throws {
        let clock = ManualClock(at: StoreFixture.at(0))
        var settings = SQLiteStoreSettings()
        settings.clock = { clock.now }
        settings.requestRetention = .seconds(160)
        let store = try SQLiteLeaseStore(path: path, settings: settings)
        let connection = try Connection(path: path)
        let count = { try connection.query("SELECT count(*) FROM request") { $0.integer(0) } }
        for round in 1...1_000 {
            clock.advance(by: .seconds(1))
            let edit = ObjectEdit(
                key: StoreFixture.key("job"),
                expecting: .any,
                uid: UID("uid"),
                change: .put(body: [], policy: StoreFixture.policy())
            )
            _ = try await store.commit([edit], id: RequestID("\(round)"), author: "ann")
            let kept = try count()[0]
            // One request a second is kept for 160 s, both ends included. Old ones are removed only
            // once the oldest is another sixteenth of that (10 s) overdue.
            #expect(min(round, 161) <= kept && kept <= 172, "\(kept) after \(round)")
        }
    }

    @Test func `is created by one of several concurrent processes, and opened by the rest`()
        async throws
    {
        for round in 0..<100 {
            let path = "\(folder.path)/\(round).db"
            try await withThrowingTaskGroup(of: String.self) { group in
                for _ in 0..<4 {
                    group.addTask { try await SQLiteLeaseStore(path: path).identify().id }
                }
                let ids = try await group.reduce(into: Set<String>()) { $0.insert($1) }
                #expect(ids.count == 1)
            }
        }
    }

    @Test func `is not created by a process that only inspects it`() async throws {
        #expect(throws: StoreError.self) { try openStore("sqlite://\(path)", mustExist: true) }
        #expect(!FileManager.default.fileExists(atPath: path))
        // An empty file is not a store either.
        #expect(FileManager.default.createFile(atPath: path, contents: nil))
        #expect(throws: StoreError.self) { try openStore("sqlite://\(path)", mustExist: true) }
        let made = try await openStore("sqlite://\(path)").identify().id
        let found = try await openStore("sqlite://\(path)", mustExist: true).identify().id
        #expect(found == made)
    }

    @Test func `is refused and left alone if it is no database`() throws {
        let text = Data(String(repeating: "not a database at all\n", count: 100).utf8)
        try text.write(to: URL(filePath: path))
        #expect(
            throws: StoreError.incompatible(
                "\(path) is not a Rota store. Use another file"
            )
        ) { try SQLiteLeaseStore(path: path) }
        #expect(try Data(contentsOf: URL(filePath: path)) == text)
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["store.db"])
    }

    @Test func `is refused and left alone if it is somebody else's database`() throws {
        do {
            let theirs = try Connection(path: path)
            try theirs.execute("CREATE TABLE customers(name TEXT)")
        }
        let before = try Data(contentsOf: URL(filePath: path))
        #expect(
            throws: StoreError.incompatible(
                "\(path) is a database, but not a Rota store. Use another file"
            )
        ) { try SQLiteLeaseStore(path: path) }
        #expect(try Data(contentsOf: URL(filePath: path)) == before)
    }

    @Test func `is refused if a newer release wrote it`() async throws {
        let store = try SQLiteLeaseStore(path: path)
        await store.shutDown()
        do {
            try Connection(path: path).execute("PRAGMA user_version=7")
        }
        #expect(
            throws: StoreError.incompatible(
                "the store \(path) has schema 7; this release supports 3. Run the newer release"
            )
        ) { try SQLiteLeaseStore(path: path) }
    }

    @Test func `of an older release is migrated`() async throws {
        let store = try SQLiteLeaseStore(path: path)
        try await fill(store, objects: 3)
        let before = try await store.identify()
        await store.shutDown()
        do {
            // Make the file look like schema 1, which lacks this index.
            try Connection(path: path).execute("DROP INDEX run_kill; PRAGMA user_version=1")
        }
        let again = try SQLiteLeaseStore(path: path)
        #expect(try await again.identify().head == before.head)
        let sql = "SELECT user_version, (SELECT count(*) FROM sqlite_schema WHERE name='run_kill')"
        let found = try Connection(path: path).query("\(sql) FROM pragma_user_version") {
            [$0.integer(0), $0.integer(1)]
        }
        // The schema has version 3, and the index is there again.
        #expect(found == [[3, 1]])
    }

    @Test func `without space for the migration gives a one-line error, and opens later`()
        async throws
    {
        let store = try SQLiteLeaseStore(path: path)
        try await fill(store, objects: 1)
        await store.shutDown()
        // Opening has to recreate these, but VACUUM leaves no free page and the file may not grow.
        try Connection(path: path).execute("DROP INDEX run_closed; DROP TABLE event; VACUUM")
        var settings = SQLiteStoreSettings()
        settings.pageLimit = 1
        let error = #expect(throws: StoreError.self) {
            try SQLiteLeaseStore(path: path, settings: settings)
        }
        guard case .full(let words) = error else { throw Missing(what: "full in \(error as Any)") }
        #expect(words.count < 160 && !words.contains("\n"), "\(words)")
        let again = try SQLiteLeaseStore(path: path)
        #expect(try await again.snapshot(after: nil, limit: 9).records.count == 1)
    }

    @Test func `is refused if it is corrupt, or detected later if it is large`() async throws {
        let store = try SQLiteLeaseStore(path: path)
        try await fill(store, objects: 300)
        await store.shutDown()
        // Checkpoint first, or the write-ahead log would hide the damaged pages.
        do {
            try Connection(path: path).execute("PRAGMA wal_checkpoint(TRUNCATE)")
        }
        let file = try FileHandle(forUpdating: URL(filePath: path))
        // The last pages hold objects, which opening does not read.
        let pages = try file.seekToEnd() / 4_096
        for page in pages - 10..<pages {
            try file.seek(toOffset: page * 4_096)
            try file.write(contentsOf: Data(repeating: 0xA5, count: 4_096))
        }
        try file.close()
        let error = #expect(throws: StoreError.self) { try SQLiteLeaseStore(path: path) }
        guard case .corrupt = error else { throw Missing(what: "corrupt in \(error as Any)") }
        var settings = SQLiteStoreSettings()
        // A file above this size is not checked while opening, so only `examine` finds the damage.
        settings.checkedBytes = 4_096
        let large = try SQLiteLeaseStore(path: path, settings: settings)
        let later = await #expect(throws: StoreError.self) { try await large.examine() }
        guard case .corrupt = later else { throw Missing(what: "corrupt in \(later as Any)") }
    }

    @Test func `that is full loses nothing and writes nothing partially`() async throws {
        var settings = SQLiteStoreSettings()
        settings.pageLimit = 80
        let store = try SQLiteLeaseStore(path: path, settings: settings)
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let error = await #expect(throws: StoreError.self) {
            try await fill(store, objects: 1_000)
        }
        guard case .full = error else { throw Missing(what: "full in \(error as Any)") }
        let (records, position) = try await store.snapshot(after: nil, limit: 1_000)
        let batches = try await store.changes(after: .zero, limit: 1_000)
        #expect(batches.last?.position == position)
        #expect(batches.flatMap(\.records).count == records.count)
        // What needs no room still goes.
        #expect(try await store.renew(session).beat == Beat(1))
        await store.shutDown()
        let again = try SQLiteLeaseStore(path: path)
        try await fill(again, objects: 1, prefix: "after")
    }

    @Test
    func `that is locked is temporarily unavailable, and names the lock holder`() async throws {
        var settings = SQLiteStoreSettings()
        settings.lockTimeout = .milliseconds(30)
        let store = try SQLiteLeaseStore(path: path, settings: settings)
        let session = try await store.openSession(StoreFixture.node("a"), term: .seconds(10))
        let holder = try FileLock(path: path + ".wlock")
        #expect(try holder.tryLock())
        let why = "store locked by pid \(ProcessInfo.processInfo.processIdentifier)"
        for _ in 0..<3 {
            let error = await #expect(throws: StoreError.self) { try await store.renew(session) }
            guard case .unavailable(let words) = error, words.hasPrefix(why) else {
                throw Missing(what: "\(why) in \(error as Any)")
            }
            await #expect(throws: StoreError.self) { try await fill(store, objects: 1) }
        }
        // Readers go on.
        #expect(try await store.sessions().map(\.beat) == [Beat(0)])
        holder.unlock()
        // An attempt that timed out may still hold the lock briefly, so allow a longer wait.
        settings.lockTimeout = .seconds(30)
        let patient = try SQLiteLeaseStore(path: path, settings: settings)
        #expect(try await patient.renew(session).beat == Beat(1))
        try await fill(patient, objects: 1)
    }

    @Test func `keeps its write-ahead log short`() async throws {
        var settings = SQLiteStoreSettings()
        settings.checkpointBytes = 100_000
        let store = try SQLiteLeaseStore(path: path, settings: settings)
        try await fill(store, objects: 200)
        let log = try #require(FileSystemKind.size(of: path + "-wal"))
        #expect(log < 400_000)
    }

    @Test func `reports a session from another boot as gone`() async throws {
        var settings = SQLiteStoreSettings()
        settings.bootID = "boot-1"
        let before = try SQLiteLeaseStore(path: path, settings: settings)
        _ = try await before.openSession(StoreFixture.node("a"), term: .seconds(10))
        settings.bootID = "boot-2"
        let after = try SQLiteLeaseStore(path: path, settings: settings)
        #expect(try await after.sessions().map(\.isGone) == [true])
        // Without a boot id, a store cannot tell that the machine has restarted.
        settings.bootID = ""
        let unknowing = try SQLiteLeaseStore(path: path, settings: settings)
        #expect(try await unknowing.sessions().map(\.isGone) == [false])
    }

    @Test func `a session is not gone while workers may still have leases of it`() async throws {
        var settings = SQLiteStoreSettings()
        settings.bootID = "boot-1"
        let dying = try SQLiteLeaseStore(path: path, settings: settings)
        let session = try await dying.openSession(StoreFixture.node("a"), term: .seconds(10))
        // The hold file has the time until which workers may have leases of the session.
        let term = HoldDeadline(
            ofHoldFile: try #require(await (dying as any LeaseStore).holdFile(of: session))
        )
        try term.set(to: SystemClock.monotonic.advanced(by: .seconds(3_600)))
        await dying.shutDown()
        let other = try SQLiteLeaseStore(path: path, settings: settings)
        #expect(try await other.sessions().map(\.isGone) == [false])
        try term.set(to: SystemClock.monotonic)
        #expect(try await other.sessions().map(\.isGone) == [true])
    }

    private func fill(
        _ store: SQLiteLeaseStore,
        objects: Int,
        prefix: String = "object"
    ) async throws(StoreError) {
        for index in 0..<objects {
            let edit = ObjectEdit(
                key: ObjectKey(tenant: "default", kind: .template, name: "\(prefix)-\(index)"),
                expecting: .absent,
                uid: UID("uid-\(prefix)-\(index)"),
                change: .put(body: [UInt8](repeating: 7, count: 1_000), policy: nil)
            )
            _ = try await store.commit([edit], id: RequestID("\(prefix)-\(index)"), author: "ann")
        }
    }
}

@Suite struct `A store setting` {
    @Test func `names a file`() throws {
        #expect(try StoreURL("sqlite:///var/lib/rota/s.db") == .sqlite(path: "/var/lib/rota/s.db"))
    }

    @Test func `opens the store it names`() async throws {
        let folder = try TemporaryFolder()
        let store = try openStore("sqlite://\(folder.path)/s.db")
        #expect(try await store.identify().schema == 3)
    }

    @Test(arguments: [
        ("", "has no scheme"),
        ("/var/lib/rota/store.db", "has no scheme"),
        ("sqlite://store.db", "not contain an absolute file path"),
        ("sqlite:///", "not contain an absolute file path"),
        ("u:secret@h/db", "has no scheme"),
        ("mysql://u:secret@h/db", "mysql:// is not a supported store type"),
    ])
    func `that is invalid says what to write instead`(text: String, reason: String) throws {
        let error = try #require(throws: StoreError.self) { try StoreURL(text) }
        #expect(error.description.contains(reason))
        let advice = text.hasPrefix("sqlite:") ? "Use a URL such as " : "Write ";
        #expect(error.description.contains(advice))
        #expect(!error.description.contains("secret"))
    }
}
