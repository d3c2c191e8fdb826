// Establishes whether another member uses the same store as this one, and not a copy of it.
//
// A copy has the same id, keys and registrations, so only what was written after the copy tells
// them apart. Each process therefore commits its registration when it starts. A position in the job
// list includes a digest of all commits up to it, and every release reports its position.

package import JobList
package import LockLease
internal import Synchronization
internal import Vocabulary

/// What another member has shown of itself.
struct PeerEvidence: Sendable {
    /// Its gossip address, as registrations write it.
    let address: String
    /// Its name, if it has sent one.
    let name: NodeName?
    let position: Position
}

/// Compares other members' positions with the history of this member's own store.
package final class StoreProof: Sendable {
    enum Finding: Equatable {
        case sameStore
        /// The peer has commits that this member's store does not have.
        case otherStore
        /// The peer has yet to show a recent commit, or this member cannot check it now.
        case unproven
    }

    private static let memberPage = 500

    private let store: any LeaseStore
    private let replica: Replica
    private let registration = Mutex<Revision?>(nil)

    package init(store: any LeaseStore, replica: Replica) {
        self.store = store
        self.replica = replica
    }

    /// The revision at which this process has registered; `nil` until the store has taken that.
    var registeredAt: Revision? {
        get { registration.withLock(\.self) }
        set { registration.withLock { $0 = newValue } }
    }

    /// Judges `peer` for the member at `ownAddress`.
    ///
    /// A peer is of the same store if all its commits are in this store, and it has either read
    /// this process's registration or registered after it. A process that could not register, as
    /// during an outage, has nothing recent to compare. It accepts only the registered addresses of
    /// members that will judge it in turn. It accepts none if its own address is new, since it may
    /// then be running on a cloned host.
    func finding(on peer: PeerEvidence, at ownAddress: String) async throws -> Finding {
        guard let registeredAt else {
            let known = try await registrations()
            let isKnown = known.contains { $0.gossip == ownAddress }
            let judgesToo = known.contains { $0.gossip == peer.address && $0.checksStores }
            return isKnown && judgesToo ? .sameStore : .unproven
        }
        guard let isInHistory = try await history(includes: peer.position) else { return .unproven }
        guard isInHistory else { return .otherStore }
        if peer.position.revision >= registeredAt { return .sameStore }
        return try await hasRegistered(peer, after: registeredAt) ? .sameStore : .unproven
    }

    /// Whether the store's history passes through `position`; `nil` if it is no longer kept.
    private func history(includes position: Position) async throws -> Bool? {
        // The replica usually knows, which spares the store and also works during an outage.
        if await [.start, replica.position()].contains(position) { return true }
        let next = await ifAvailable {
            try await replica.changes(after: position.revision, limit: 1)
        }
        if next?.first?.previous == position { return true }  // A commit continues from it.
        let head = try await store.identify().head
        guard position.revision < head.revision else { return position == head }
        do throws(StoreError) {
            return try await store.changes(after: position.revision, limit: 1).first?.previous
                == position
        } catch {
            guard case .compacted = error else { throw error }
            return nil
        }
    }

    private func hasRegistered(_ peer: PeerEvidence, after revision: Revision) async throws -> Bool
    {
        guard let name = peer.name,
            let record = try await store.object(MemberDocument.key(of: name))
        else { return false }
        return record.revision > revision && MemberDocument(record.body)?.gossip == peer.address
    }

    private func registrations() async throws -> [MemberDocument] {
        var found: [MemberDocument] = []
        var last: ObjectKey?
        repeat {
            let page = try await replica.records(
                kind: .member,
                tenant: "system",
                after: last,
                limit: Self.memberPage
            )
            found += page.compactMap { MemberDocument($0.body) }
            last = page.last?.key
        } while last != nil
        return found
    }
}
