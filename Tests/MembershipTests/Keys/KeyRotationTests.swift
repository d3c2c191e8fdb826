import StoreFixtures
import Foundation
import Gossip
import JobList
import LockLease
import Manifests
import Platform
import Sealing
import TestSupport
import Testing
import Vocabulary

@testable import Membership

/// One member with everything that keeps its keys, beside others on loopback.
private struct KeyedMember {
    let name: NodeName
    let driver: GossipDriver
    let replica: Replica
    let manager: KeyManager
    let keys: GossipKeys

    /// The numbers of the keys in this member's ring; keys are numbered from 1 as they are added.
    var ids: [UInt8] { keys.ring.entries.map(\.id.rawValue) }
    var address: String { "127.0.0.1:\(driver.boundPort)" }

    var alive: [String] {
        driver.members.filter { $0.state == .alive }.map(\.name.text)
    }
}

/// Members with one store, in folders that are removed with this object.
private final class KeyCluster {
    let testCluster: PeerCluster
    let store = InMemoryLeaseStore(clock: { SystemClock.wall })
    let first: KeyRing
    private(set) var members: [String: KeyedMember] = [:]

    init() throws {
        testCluster = try PeerCluster()
        first = KeyRing(first: testCluster.key)
    }

    func folder(_ name: String) -> String { "\(testCluster.folder)/\(name)" }

    @discardableResult
    func start(
        _ name: String,
        _ role: MemberRole = .node,
        given ring: KeyRing? = nil,
        seeds: [String]? = nil,
        syncsKeys: Bool = true
    ) async throws -> KeyedMember {
        let folder = folder(name)
        try FileStore.makeFolder(folder)
        let keys = GossipKeys(try KeyFiles.ring(given: ring ?? first, folder: folder))
        var settings = testCluster.settings(
            name,
            seeds: seeds ?? running.first.map { [$0.address] } ?? []
        )
        settings.role = role
        settings.keys = keys
        settings.clusterID = keys.ring.clusterID
        let replica = try Replica(ReplicaSettings(path: "\(folder)/list.db"))
        let log = DaemonLog(name: name, minimumLevel: .error)
        let driver = try GossipDriver(settings: settings, list: replica, log: log) { _ in }
        let manager = KeyManager(
            local: KeyManager.LocalMember(
                name: NodeName(name),
                folder: folder,
                identity: try KeyFiles.identity(in: folder)
            ),
            store: store,
            replica: replica,
            feed: ChangeFeed(replica),
            keys: keys,
            gossip: driver,
            log: log
        )
        replica.observe { position in
            Task { await driver.listAdvanced(to: position) }
        }
        _ = await StoreTailer(store: store, list: replica).catchUp()
        if syncsKeys { await manager.sync() }
        await driver.start()
        let keyed = KeyedMember(
            name: NodeName(name),
            driver: driver,
            replica: replica,
            manager: manager,
            keys: keys
        )
        members[name] = keyed
        return keyed
    }

    func stop(_ name: String) async {
        guard let member = members.removeValue(forKey: name) else { return }
        await member.driver.stop()
        await member.replica.close()
    }

    /// Does on every member what a change of the list would trigger.
    func syncAll() async {
        for name in members.keys.sorted() { await members[name]?.manager.sync() }
    }

    func stopAll() async {
        for member in running { await member.driver.stop() }
    }

    var running: [KeyedMember] { members.keys.sorted().compactMap { members[$0] } }
    var names: [String] { members.keys.sorted() }

    /// Waits for every replica to reach the store's head, by gossip, since none tails the store.
    func eachIsCurrent() async -> Bool {
        let head = await store.pulse().head
        return await eventually {
            for member in self.running where await member.replica.position() != head {
                return false
            }
            return true
        }
    }

    func eachSeesAll() async -> Bool {
        await eventually { self.running.allSatisfy { $0.alive == self.names } }
    }
}

@Suite(.tags(.integration), .serialized)
struct `Key rotation` {
    private func addKey(_ master: KeyedMember) async throws -> KeyID {
        let ring = try await master.manager.change { ring throws(KeyRingError) in
            try ring.adding(.random(), at: SystemClock.wall, by: "li").ring
        }
        return try #require(ring.entries.last?.id)
    }

    @Test func `re-encrypts all values, in commits that fit any store`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        let old = master.keys.ring
        let id = try await addKey(master)
        _ = try await master.manager.change { ring throws(KeyRingError) in try ring.using(id) }
        let kinds = ManifestKind.allCases.filter(\.hasEncryptedValues)
        var values: [ObjectKey: Value] = [:]
        // Six values of each kind have 60 kB, so one commit of 256 KiB cannot hold them all.
        for (kind, number) in kinds.flatMap({ kind in (0..<120).map { (kind, $0) } }) {
            let key = ObjectKey(tenant: "t\(number % 3)", kind: kind.objectKind, name: "n\(number)")
            values[key] = .string(String(repeating: "\(number) ", count: number < 6 ? 30_000 : 1))
        }
        // Another master has written them, and this one's replica has not received that.
        let edits = values.map { key, value in
            let sealed = EncryptedValues.encrypt(["v": value], for: key, by: old.vault)
            let body = Array(#"{"sealed":"\#(sealed)","spec":{}}"#.utf8)
            let change = ObjectEdit.Change.put(body: body, policy: nil)
            return ObjectEdit(
                key: key,
                expecting: .absent,
                uid: UID(Hashing.digest(SecureRandom.bytes(16)).description),
                change: change
            )
        }
        let written = try await testCluster.store.commit(edits, id: RequestID("r"), author: "li")

        let ring = try await master.manager.change { ring throws(KeyRingError) in
            try ring.removing(old.used)
        }
        for (key, value) in values {
            let record = try #require(await testCluster.store.object(key))
            #expect(EncryptedValues(of: record).decrypted(by: ring.vault) == ["v": value])
        }
        let commits = try await testCluster.store.changes(
            after: written.position.revision,
            limit: 100
        )
        #expect(commits.allSatisfy { $0.records.map(\.body.count).reduce(0, +) <= 256 << 10 })
        // The ring is committed last, so a master that dies earlier has removed no key.
        #expect(commits.last?.records.map(\.key) == [EncryptedRing.key])
        await testCluster.stopAll()
    }

    /// Each round adds a key, uses it, and removes the old one.
    ///
    /// The four members sync one at a time, and a commit must reach all of them after each sync.
    @Test func `loses no packet and no member while gossip goes on`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        for name in ["a", "b", "c"] { try await testCluster.start(name) }
        #expect(await testCluster.eachSeesAll())

        func commitAndSpread(by writer: KeyedMember) async throws {
            let key = ObjectKey(tenant: "default", kind: .pool, name: "one")
            try await writer.manager.commit([
                ObjectEdit(
                    key: key,
                    expecting: .any,
                    uid: UID(Hashing.digest(SecureRandom.bytes(16)).description),
                    change: .put(body: Array("{}".utf8), policy: nil)
                )
            ])
            #expect(await testCluster.eachIsCurrent())
        }

        let names = testCluster.names
        #expect(await testCluster.eachIsCurrent())
        for round in 0..<3 {
            let old = master.keys.ring.used
            let id = try await addKey(master)
            #expect(await testCluster.eachIsCurrent())
            // In between, some have the new key and some have not.
            for name in names {
                await testCluster.members[name]?.manager.sync()
                try await commitAndSpread(by: testCluster.running[round % 4])
            }
            _ = try await master.manager.change { ring throws(KeyRingError) in try ring.using(id) }
            #expect(await testCluster.eachIsCurrent())
            // Now some seal with the new key and some with the old one.
            for name in names {
                await testCluster.members[name]?.manager.sync()
                try await commitAndSpread(by: testCluster.running[(round + 1) % 4])
            }
            let seen = await eventually {
                testCluster.running.allSatisfy { keyed in
                    let others = names.filter { $0 != keyed.name.text }
                    return others.allSatisfy { keyed.driver.keysSeen[NodeName($0)] == id }
                }
            }
            #expect(seen, "each has heard each under key \(id)")
            _ = try await master.manager.change { ring throws(KeyRingError) in
                try ring.removing(old)
            }
            #expect(await testCluster.eachIsCurrent())
            await testCluster.syncAll()
            try await commitAndSpread(by: testCluster.running[round])
            #expect(testCluster.running.allSatisfy { $0.ids == [id.rawValue] })
        }
        for keyed in testCluster.running {
            let counters = keyed.driver.counters
            #expect(counters.refused == 0 && counters.unknownKeys == 0, "\(keyed.name)")
            #expect(keyed.alive == names)
        }
        await testCluster.stopAll()
    }

    @Test func `reaches a member that was down throughout`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        for name in ["a", "b"] { try await testCluster.start(name) }
        #expect(await testCluster.eachSeesAll())
        await testCluster.stop("b")
        for _ in 0..<2 {
            let old = master.keys.ring.used
            let id = try await addKey(master)
            _ = try await master.manager.change { ring throws(KeyRingError) in
                try ring.using(id).removing(old)
            }
            await testCluster.syncAll()
        }
        #expect(master.keys.ring.entries.map(\.id.rawValue) == [3])
        // `b` has only the removed key 1 and no seeds, so it must catch up through the store.
        let back = try await testCluster.start("b", seeds: [])
        #expect(back.ids == [3])
        #expect(await testCluster.eachSeesAll())
        // It needs the store no more: the ring is in its folder.
        let kept = try KeyFiles.ring(given: testCluster.first, folder: testCluster.folder("b"))
        #expect(kept == master.keys.ring)
        #expect(FileStore.mode(of: KeyFiles.ringPath(in: testCluster.folder("b"))) == 0o600)
        #expect(FileStore.mode(of: "\(testCluster.folder("b"))/identity") == 0o600)
        await testCluster.stopAll()
    }

    @Test func `tells a member that missed it, and the peers it contacts, which key is missing`()
        async throws
    {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        let id = try await addKey(master)
        _ = try await master.manager.change { ring throws(KeyRingError) in
            try ring.using(id).removing(.first)
        }
        // It does not read the store, and only gossips under a key that was removed.
        let late = try await testCluster.start("late", syncsKeys: false)
        #expect(await eventually { master.driver.counters.unknownKeys > 0 })
        #expect(await eventually { late.driver.counters.unknownKeys > 0 })
        #expect(late.alive == ["late"] && master.alive == ["m"])
        // The member registers, the master encrypts the ring for it, and the member reads the ring.
        await late.manager.sync()
        await master.manager.sync()
        await late.manager.sync()
        #expect(late.ids == [2])
        #expect(await eventually { late.alive == ["late", "m"] })
        await testCluster.stopAll()
    }

    @Test func `is encrypted by a master for a new member, but not for a forgotten one`()
        async throws
    {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        try await testCluster.start("a")
        _ = try await addKey(master)
        // It was not there when the ring was sealed, and comes with the first key only.
        let late = try await testCluster.start("late")
        #expect(late.ids == [1])
        await master.manager.sync()
        await late.manager.sync()
        #expect(late.ids == [1, 2])

        await testCluster.stop("a")
        _ = try await master.manager.change { ring throws(KeyRingError) in
            try ring.using(KeyID(2))
        }
        let ring = try await master.manager.add(
            .random(),
            forgetting: [NodeName("a")],
            at: SystemClock.wall,
            by: "li"
        )
        #expect(ring.entries.map(\.id.rawValue) == [1, 2, 3])
        let record = try #require(await testCluster.store.object(EncryptedRing.key))
        let sealed = try EncryptedRing(body: record.body)
        #expect(sealed.recipients.keys.sorted() == [NodeName("late"), NodeName("m")])
        let thief = try KeyFiles.identity(in: testCluster.folder("a"))
        #expect(try sealed.decrypted(by: thief, of: NodeName("a")) == nil)
        // The forgotten member's identity does not open another member's copy either.
        #expect(try sealed.decrypted(by: thief, of: NodeName("late")) == nil)
        await testCluster.stopAll()
    }

    @Test func `does not continue with a key that a forgotten member was given`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        try await testCluster.start("a")
        _ = try await addKey(master)
        await testCluster.members["a"]?.manager.sync()
        #expect(testCluster.members["a"]?.ids == [1, 2])
        await testCluster.stop("a")
        // Key 2 is not in use yet, but the departed `a` has it, so key 3 must replace it.
        func forget() async throws -> KeyRing {
            try await master.manager.add(
                .random(),
                forgetting: [NodeName("a")],
                at: SystemClock.wall,
                by: "li"
            )
        }
        let ring = try await forget()
        #expect(ring.entries.map(\.id.rawValue) == [1, 3])
        #expect(master.keys.ring == ring)
        // Doing it twice adds one key.
        #expect(try await forget().entries == ring.entries)
        let record = try #require(await testCluster.store.object(EncryptedRing.key))
        let sealed = try EncryptedRing(body: record.body)
        let thief = try KeyFiles.identity(in: testCluster.folder("a"))
        #expect(try sealed.decrypted(by: thief, of: NodeName("a")) == nil)
        await testCluster.stopAll()
    }

    @Test func `leaves no key readable in the store`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        try await testCluster.start("a")
        _ = try await addKey(master)
        let (records, _) = await testCluster.store.snapshot(
            after: Optional<ObjectKey>.none,
            limit: 100
        )
        // The ring, and the registrations of the two members.
        #expect(records.count == 3)
        let texts = records.map { String(decoding: $0.body, as: UTF8.self) }
        for entry in master.keys.ring.entries {
            #expect(texts.allSatisfy { !$0.contains(entry.key.base64) })
            #expect(texts.contains { $0.contains(entry.key.fingerprint) })
        }
        let sealed = try EncryptedRing(
            body: records.first { $0.key == EncryptedRing.key }?.body ?? []
        )
        // The stored ring also survives being encoded and decoded again.
        #expect(try EncryptedRing(body: sealed.body) == sealed)
        await testCluster.stopAll()
    }

    @Test func `by two masters at once ends in one ring`() async throws {
        let testCluster = try KeyCluster()
        let one = try await testCluster.start("m1", .master)
        let two = try await testCluster.start("m2", .master)
        async let first = addKey(one)
        async let second = addKey(two)
        _ = try await (first, second)
        await testCluster.syncAll()
        #expect(one.keys.ring == two.keys.ring)
        // The second master finds a pending key, and adds none of its own.
        #expect(one.ids == [1, 2])
        await testCluster.stopAll()
    }

    @Test func `finds the other members through the store alone`() async throws {
        let testCluster = try KeyCluster()
        for name in ["a", "b", "c"] { try await testCluster.start(name, seeds: []) }
        #expect(await testCluster.eachSeesAll())
        await testCluster.stopAll()
    }

    @Test func `is refused to two clusters in one store, and to a folder of another cluster`()
        async throws
    {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        _ = try await addKey(master)
        let stranger = KeyRing(first: .random())
        let other = try await testCluster.start("other", given: stranger, seeds: [])
        #expect(other.keys.ring == stranger)
        #expect(other.alive == ["other"])
        #expect(
            throws: KeyRingError.otherCluster(
                theirs: stranger.clusterFingerprint,
                ours: testCluster.first.clusterFingerprint
            )
        ) {
            try KeyFiles.ring(given: stranger, folder: testCluster.folder("m"))
        }
        await testCluster.stopAll()
    }

    @Test func `continues from a store that was restored to an earlier ring`() async throws {
        let testCluster = try KeyCluster()
        let master = try await testCluster.start("m", .master)
        let id = try await addKey(master)
        let record = try #require(await testCluster.store.object(EncryptedRing.key))
        _ = try await master.manager.change { ring throws(KeyRingError) in try ring.using(id) }
        _ = try await testCluster.store.commit(
            [
                ObjectEdit(
                    key: EncryptedRing.key,
                    expecting: .any,
                    uid: UID(Hashing.digest(SecureRandom.bytes(16)).description),
                    change: .put(body: record.body, policy: nil)
                )
            ],
            id: RequestID("restore"),
            author: "backup"
        )
        await master.manager.sync()
        // The store now has the ring from before `using`, which must not undo the master's change.
        #expect(master.keys.ring.used == id)
        let ring = try await master.manager.change { ring throws(KeyRingError) in
            try ring.removing(.first)
        }
        #expect(ring.entries.map(\.id) == [id])
        await testCluster.stopAll()
    }
}
