internal import Synchronization

/// Counts a request to a compatibility endpoint, which authenticates its caller itself.
///
/// The router releases the slot once the endpoint has responded.
package final class RequestSlot: Sendable {
    private let shares: ConnectionShares
    private let slot = Mutex<ConnectionShares.Slot?>(nil)

    init(among shares: ConnectionShares) { self.shares = shares }

    /// Releases any slot held, and counts the request against `party`'s connection limit (share).
    ///
    /// - Throws: ``Problem`` if that share is used up.
    package func acquire(for party: ShareParty) throws {
        release()
        let taken = try shares.acquire(.request, for: party)
        slot.withLock { $0 = taken }
    }

    func release() { slot.withLock { $0.take() }?.release() }
}
