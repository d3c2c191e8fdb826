// Maintenance transactions, which yield to all others.

internal import LockLease
internal import Postgres

extension ThreadClient {
    /// Runs `steps` in one transaction, or returns `nil` if several attempts all hit a lock.
    ///
    /// It does not queue for a lock, since claims would queue behind it.
    func sweepUnlessLocked(_ steps: [Step]) throws(StoreError) -> [Rows]? {
        let noWait = [Step.setLocal("lock_timeout", to: "1ms")]
        for attempt in 0..<5 {
            do throws(QueryFailure) {
                return Array(try write(noWait + steps, within: settings.sweepTimeout).dropFirst())
            } catch {
                guard case .blocked = error else { throw storeError(error) }
                pause(2 << attempt)  // From 2 to 32 ms.
            }
        }
        return nil
    }

    /// Like ``sweepUnlessLocked(_:)`` but throws if blocked; for row locks, which should be brief.
    @discardableResult
    func sweep(_ steps: [Step]) throws(StoreError) -> [Rows] {
        guard let results = try sweepUnlessLocked(steps) else {
            throw .unavailable(
                "\(url.address): a database lock blocked the store's cleanup; it will resume later"
            )
        }
        return results
    }
}
