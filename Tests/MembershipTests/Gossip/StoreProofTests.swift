import JobList
import ListFixtures
import LockLease
import Synchronization
import Testing
import Vocabulary

@testable import Gossip
@testable import Membership
@testable import Sealing

@Suite struct StoreProofTests {
    private let folder: ListFolder
    private let replica: Replica
    private let store = FakeStore()
    private let proof: StoreProof
    /// The history when all members had registered once, as a copy of the store has it.
    private var copied = History()

    init() async throws {
        folder = try ListFolder()
        replica = try Replica(ReplicaSettings(path: folder.database))
        proof = StoreProof(store: store, replica: replica)
        for name in ["me", "peer", "old"] { Self.register(name, in: &copied) }
        store.edit { [copied] in $0.history = copied }
        _ = try await replica.apply(copied.batches)
    }

    private static func register(_ name: String, in history: inout History) {
        var document = MemberDocument(
            role: .node,
            gossip: "\(name):1",
            identity: Identity.random().publicKey,
            cluster: "c"
        )
        // The member `old` stands for a release before 0.5.0, which does not check its peers.
        document.checksStores = name != "old"
        history.commit(bodies: [(MemberDocument.key(of: NodeName(name)), document.body)])
    }

    /// Registers `name` in the store, as a starting process does, and returns the new head.
    ///
    /// The member under test is `me`.
    private func register(_ name: String) -> Position {
        store.edit { Self.register(name, in: &$0.history) }
        if name == "me" { proof.registeredAt = store.head.revision }
        return store.head
    }

    /// How the member at `own` judges a peer at `address` that has read up to `position`.
    private func finding(
        _ position: Position,
        of name: String = "peer",
        from address: String = "peer:1",
        at own: String = "me:1"
    ) async throws -> StoreProof.Finding {
        let peer = PeerEvidence(address: address, name: NodeName(name), position: position)
        return try await proof.finding(on: peer, at: own)
    }

    @Test func `a peer is trusted once it has read this process's registration`() async throws {
        let registered = register("me")
        #expect(try await finding(copied.head) == .unproven)
        #expect(try await finding(registered) == .sameStore)
        store.edit { $0.history.commitJobs(3) }
        #expect(try await finding(registered) == .sameStore)
        #expect(try await finding(store.head) == .sameStore)
    }

    @Test func `a new member without a list is trusted at its registered address`()
        async throws
    {
        _ = (register("me"), register("new"))
        #expect(try await finding(.start, of: "new", from: "new:1") == .sameStore)
        #expect(try await finding(.start, of: "new", from: "clone:1") == .unproven)
        // `peer` registered before this process did, so its registration proves nothing.
        #expect(try await finding(.start) == .unproven)
    }

    @Test(arguments: [0, 1, 5])
    func `a member of a copied store is refused, however far this store has advanced`(
        commits: Int
    ) async throws {
        _ = register("me")
        // The peer registers only in the copy, so its position is not in this store's history.
        var copy = store.state.withLock { $0.history }
        Self.register("peer", in: &copy)
        store.edit { $0.history.commitJobs(commits) }
        #expect(try await finding(copy.head) == .otherStore)
    }

    @Test func `in an outage, the replica still proves a peer that has restarted`() async throws {
        let registered = register("me")
        store.edit { $0.history.commitJobs(2) }
        _ = try await replica.apply(store.state.withLock { $0.history.batches })
        store.edit { $0.failure = .unavailable("down") }
        #expect(try await finding(registered) == .sameStore)
    }

    @Test func `a process that cannot register trusts known addresses, unless its own is new`()
        async throws
    {
        store.edit { $0.failure = .unavailable("down") }
        #expect(try await finding(copied.head) == .sameStore)
        #expect(try await finding(copied.head, from: "clone:1") == .unproven)
        #expect(try await finding(copied.head, at: "clone:1") == .unproven)
        // An earlier release would trust this process even if it were a copy.
        #expect(try await finding(copied.head, of: "old", from: "old:1") == .unproven)
    }
}
