// Transactions that give way to all others.

internal import LockLease
internal import Postgres

extension ServerLink {
    /// Does `steps` in one transaction; `nil`: they met a lock at each of several attempts.
    ///
    /// It does not queue for a lock, since claims would queue behind it.
    func sweepUnlessLocked(_ steps: [Step]) throws(StoreError) -> [Rows]? {
        let impatience = [Step.setLocal("lock_timeout", to: "1ms")]
        for attempt in 0..<5 {
            do throws(LinkFailure) {
                return Array(try write(impatience + steps, within: settings.sweepLimit).dropFirst())
            } catch {
                guard case .blocked = error else { throw inStoreWords(error) }
                pause(2 << attempt)
            }
        }
        return nil
    }

    /// The same for rows, which nobody should hold for long.
    @discardableResult
    func sweep(_ steps: [Step]) throws(StoreError) -> [Rows] {
        guard let answers = try sweepUnlessLocked(steps) else {
            throw .unavailable("\(url.address): upkeep has met a lock, and goes on later")
        }
        return answers
    }
}
