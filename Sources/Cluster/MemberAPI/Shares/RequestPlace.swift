// The place of a request that no route answers.

internal import Synchronization
package import Vocabulary

/// Counts a request to a compatible endpoint, which finds out by itself who is asking.
///
/// The router gives the place back when the endpoint has answered.
package final class RequestPlace: Sendable {
    private let shares: ConnectionShares
    private let place = Mutex<ConnectionShares.Place?>(nil)

    init(among shares: ConnectionShares) { self.shares = shares }

    /// Counts the request in the share of `party` from now on, and in no other.
    ///
    /// - Throws: That this share is used up.
    package func take(for party: ShareParty) throws(Problem) {
        release()
        let taken = try shares.take(.request, for: party)
        place.withLock { $0 = taken }
    }

    func release() { place.withLock { $0.take() }?.release() }
}
