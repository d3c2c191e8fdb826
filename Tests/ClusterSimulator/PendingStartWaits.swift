// Checks that no pending start goes unnoticed (I21).

internal import StoreFixtures
internal import LockLease
internal import Vocabulary

/// Tracks each pending start until a node has learned that it may be claimed.
struct PendingStartWaits {
    fileprivate var followed: Set<PendingStartID> = []
    fileprivate var known: Set<PendingStartID> = []

    mutating func noteReceived(of pendingStarts: [PendingStart]) {
        known.formUnion(pendingStarts.map(\.id))
    }
}

extension World {
    /// A pending start that is claimable at this many checks in a row, a second apart, was
    /// overlooked.
    private static let checkLimit = 3

    /// Follows the pending starts that the last call to the store has made.
    func followNewStarts() {
        for start in store.model.waiting(where: { !startWaits.followed.contains($0.id) }) {
            startWaits.followed.insert(start.id)
            let wait = max(0, time(of: start.notBefore) - now)
            after(wait + 1_000, "unheard") { [unowned self] in checkIsKnown(start, number: 1) }
        }
    }

    private func checkIsKnown(_ start: PendingStart, number: Int) {
        guard !startWaits.known.contains(start.id),
            store.model.startOutlook(perJob: .max, at: storeClock).due.contains(start)
        else { return }
        guard number == Self.checkLimit else {
            return after(1_000, "unheard") { [unowned self] in
                checkIsKnown(start, number: number + 1)
            }
        }
        let from = now - Int64(Self.checkLimit + 1) * 1_000
        guard evidence.isCalmForAll(from, now),
            let healthyNode = nodes.first(where: {
                $0.isUp && !$0.isFrozen && evidence.isCalm($0.index, from, now)
            })
        else { return }
        let text = "no node has heard that \(start.key) is due, though \(healthyNode.name) was well"
        evidence.report("I21", at: now, start.name.name, text)
    }
}
