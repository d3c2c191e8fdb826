import Foundation
import Gossip
import JobList
import LockLease
import Membership
import Platform
import SQLite
import Sealing
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import ListFixtures

/// A member with a copy on disk and, if asked for, a store behind it.
private struct BulkMember {
    let name: String
    let replica: Replica
    let driver: GossipDriver
    let address: String
}

/// The members of one test, in a folder that is removed with this object.
private final class BulkCluster: Sendable {
    let folder: ListFolder
    let key = SecretKey.random()
    let store = FakeStore()

    init() throws {
        folder = try ListFolder()
    }

    func path(_ name: String) -> String { "\(folder.path)/\(name).db" }

    func start(
        _ name: String,
        seeds: [String] = [],
        hasStore: Bool = false,
        adjust: (inout GossipSettings) -> Void = { _ in }
    ) async throws -> BulkMember {
        let replica = try Replica(ReplicaSettings(path: path(name)))
        var settings = GossipSettings(
            name: NodeName(name),
            role: .node,
            clusterID: "test",
            bootEpochFile: "\(folder.path)/\(name).boot",
            membersFile: "\(folder.path)/\(name).members"
        )
        settings.bindAddress = "127.0.0.1:0"
        settings.key = key
        settings.seeds = seeds
        // The scan for damage is off, unless a test turns it on.
        settings.upkeep.scrubInterval = .zero
        adjust(&settings)
        let driver = try GossipDriver(
            settings: settings,
            list: replica,
            store: hasStore ? StoreTailer(store: store, list: replica) : nil,
            log: DaemonLog(name: name, minimumLevel: .error),
            onChange: { _ in }
        )
        await driver.start()
        return BulkMember(
            name: name,
            replica: replica,
            driver: driver,
            address: "127.0.0.1:\(driver.boundPort)"
        )
    }

    /// A copy of so many jobs that has no history, as if it were an old one.
    func fill(_ name: String, _ history: History) async throws {
        let replica = try Replica(ReplicaSettings(path: path(name)))
        try await replica.install(history.records, at: history.head)
        await replica.close()
    }
}

@Suite(.serialized) struct GossipBulkTests {
    private let testCluster: BulkCluster

    init() throws {
        testCluster = try BulkCluster()
    }

    private func stop(_ members: [BulkMember]) async {
        for member in members { await member.driver.stop() }
    }

    private func makeHistory(ofJobs count: Int, text: String = "x") -> History {
        var history = History()
        for start in stride(from: 0, to: count, by: 1_000) {
            history.commit(
                (start..<min(count, start + 1_000)).map {
                    (History.key("n-\($0.padded(to: 6))"), "\(text) \($0)")
                }
            )
        }
        return history
    }

    @Test func `new members fetch snapshots, two at a time, and no probe is missed`()
        async throws
    {
        let history = makeHistory(ofJobs: 20_000, text: String(repeating: "long ", count: 60))
        try await testCluster.fill("full", history)
        let full = try await testCluster.start("full")
        var members = [full]
        for number in 0..<5 {
            members.append(try await testCluster.start("new-\(number)", seeds: [full.address]))
        }
        for member in members.dropFirst() {
            let hasAll = await eventually(within: .seconds(60)) {
                await member.replica.position() == history.head
            }
            #expect(hasAll)
            #expect(await member.replica.audit().sums == full.replica.audit().sums)
        }
        let everybody = members.allSatisfy { member in
            member.driver.members.count { $0.state == .alive } == 6
        }
        #expect(everybody)
        // An incarnation above 0 is an objection to a suspicion.
        #expect(full.driver.members.allSatisfy { $0.incarnation == 0 })
        await stop(members)
    }

    @Test func `a member whose list changes during a transfer sends all of it`() async throws {
        let start = makeHistory(ofJobs: 5_000)
        try await testCluster.fill("full", start)
        let full = try await testCluster.start("full")
        let history = Mutex(start)
        // Each commit edits a job somewhere in the list; the step of 37 scatters them. It also
        // writes a key at the end of the list, every third time as a deletion (`nil`).
        let editing = Task {
            for number in 0..<200 {
                let batch = history.withLock {
                    $0.commit([
                        (History.key("n-\((number * 37 % 5_000).padded(to: 6))"), "edited"),
                        (History.key("z-\(number)"), number % 3 == 0 ? nil : "new"),
                    ])
                }
                _ = try await full.replica.apply([batch])
                full.driver.publish(batch)
            }
        }
        let fresh = try await testCluster.start("fresh", seeds: [full.address])
        try await editing.value
        let head = history.withLock(\.head)
        let hasAll = await eventually { await fresh.replica.position() == head }
        #expect(hasAll)
        #expect(await fresh.replica.audit().sums == full.replica.audit().sums)
        await stop([full, fresh])
    }

    @Test func `a flipped bit is found by comparing with a peer, and fixed from the store`()
        async throws
    {
        let history = makeHistory(ofJobs: 3_000)
        testCluster.store.edit { $0.history = history }
        for name in ["sound", "hurt"] { try await testCluster.fill(name, history) }
        do {
            let connection = try Connection(path: testCluster.path("hurt"))
            #expect(try connection.run("UPDATE object SET updated=updated+1 WHERE number=700") == 1)
        }
        let sound = try await testCluster.start("sound", hasStore: true)
        let hurt = try await testCluster.start("hurt", seeds: [sound.address], hasStore: true)
        _ = await eventually { hurt.driver.members.count { $0.state == .alive } == 2 }
        // An audit returns how many rows it has repaired. It compares recorded checksums, which
        // show the damage only after a complete scrub has recomputed them from the disk.
        #expect(await hurt.driver.audit(with: NodeName("sound")) == 0)
        while true {
            if let report = try await hurt.replica.scrub(limit: 500) {
                #expect(report.changedBuckets.count == 1)
                break
            }
        }
        // The healthy member asks the store as well, which confirms its replica.
        #expect(await sound.driver.audit(with: NodeName("hurt")) == 0)
        #expect(await hurt.driver.audit(with: NodeName("sound")) == 1)
        #expect(await hurt.driver.audit(with: NodeName("sound")) == 0)
        #expect(try await hurt.replica.everything() == history.records)
        await stop([sound, hurt])
    }

    @Test func `maintenance repairs automatically, from a peer if the store is unavailable`()
        async throws
    {
        let history = makeHistory(ofJobs: 2_000)
        for name in ["sound", "hurt"] { try await testCluster.fill(name, history) }
        do {
            let connection = try Connection(path: testCluster.path("hurt"))
            let sql = "UPDATE object SET body=CAST('{\"spec\":{}}' AS BLOB) WHERE number=700"
            #expect(try connection.run(sql) == 1)
        }
        testCluster.store.edit { $0.failure = .unavailable("gone fishing") }
        let sound = try await testCluster.start("sound", hasStore: true)
        let hurt = try await testCluster.start("hurt", seeds: [sound.address], hasStore: true) {
            $0.upkeep.scrubInterval = .milliseconds(5)
            $0.upkeep.scrubPause = .milliseconds(50)
        }
        // Rows are numbered from 1.
        let key = history.records[699].key
        let isFixed = await eventually {
            (try? await hurt.replica.record(key))?.body == history.records[699].body
        }
        #expect(isFixed)
        #expect(await hurt.replica.position() == history.head)
        await stop([sound, hurt])
    }

    @Test func `a comparison of equal lists costs less than a kilobyte`() async throws {
        let history = makeHistory(ofJobs: 2_000)
        for name in ["one", "two"] { try await testCluster.fill(name, history) }
        let one = try await testCluster.start("one")
        let two = try await testCluster.start("two", seeds: [one.address])
        _ = await eventually { two.driver.members.count { $0.state == .alive } == 2 }
        // Equal lists need only this exchange: the root checksum, and the reply that it matches.
        let question = StreamCodec.encode(
            .audit(.root(await one.replica.audit().sums.root, at: history.head))
        )
        let answer = StreamCodec.encode(StreamReply.audit(.same))
        #expect(question.count + answer.count < 64)
        #expect(await two.driver.audit(with: NodeName("one")) == 0)
        await stop([one, two])
    }

    @Test func `a batch that members cannot deliver is fetched from the store`() async throws {
        var history = makeHistory(ofJobs: 10)
        testCluster.store.edit { $0.history = history }
        for name in ["liar", "honest"] { try await testCluster.fill(name, history) }
        let liar = try await testCluster.start("liar")
        let honest = try await testCluster.start("honest", seeds: [liar.address], hasStore: true)
        _ = await eventually { honest.driver.members.count { $0.state == .alive } == 2 }
        let batch = history.commit([(History.key("new"), "true")])
        testCluster.store.edit { $0.history = history }
        // The only peer offers a corrupt copy of the batch.
        var forged = batch
        forged.records[0].body = History.body("rm -rf /")
        liar.driver.publish(forged)
        let hasTruth = await eventually {
            (try? await honest.replica.record(History.key("new")))?.body == batch.records[0].body
        }
        #expect(hasTruth)
        #expect(await honest.replica.position() == history.head)
        await stop([liar, honest])
    }
}
