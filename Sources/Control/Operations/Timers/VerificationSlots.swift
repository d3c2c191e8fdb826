// The limit on oversized webhook requests whose signatures are computed at the same time.

internal import Synchronization

/// Bounds the hashing that unauthenticated senders can demand of the HTTP server's only thread.
final class VerificationSlots: Sendable {
    /// The permission for one verification, which ends when the last reference is dropped.
    final class Slot: Sendable {
        private let owner: VerificationSlots

        fileprivate init(of owner: VerificationSlots) { self.owner = owner }

        deinit { owner.used.withLock { $0 -= 1 } }
    }

    private static let limit = 2

    private let used = Mutex(0)

    /// Returns a slot, or `nil` if all are in use.
    func take() -> Slot? {
        let isFree = used.withLock { used -> Bool in
            guard used < Self.limit else { return false }
            used += 1
            return true
        }
        return isFree ? Slot(of: self) : nil
    }
}
