// Delays declaring a node dead after the lock on its hold file (a liveness lock) is released.

package import Platform
package import Vocabulary

/// A time stored beside ``LeaseStore/holdFile(of:)``, until which the node's runs may be live.
///
/// Workers continue a dead node's runs until their leases end.
package struct HoldDeadline {
    package let path: String

    package init(ofHoldFile holdFile: String) { path = holdFile + ".until" }

    /// Stores the deadline `end`, which is relative to the machine's current boot.
    package func set(to end: MonotonicInstant) throws(SystemError) {
        let milliseconds = MonotonicInstant(sinceBoot: .zero).duration(to: end).milliseconds
        try FileStore.rewrite(path, with: Array("\(milliseconds)".utf8), mode: 0o600)
    }

    /// Whether the stored deadline has passed, or there is none.
    ///
    /// An unreadable deadline may still lie ahead, so the session is left to expire.
    package func hasPassed(at now: MonotonicInstant) -> Bool {
        let bytes: [UInt8]?
        do { bytes = try FileStore.readIfPresent(path) } catch { return false }
        guard let bytes, let milliseconds = Int64(String(decoding: bytes, as: UTF8.self))
        else { return true }
        return MonotonicInstant(sinceBoot: .milliseconds(milliseconds)) <= now
    }
}
