// How long a session's hold outlasts the process that has locked it.

package import Platform
package import Vocabulary

/// A time beside a ``LeaseStore/holdFile(of:)``, until which the session does not pass for gone.
///
/// Handlers in workers go on when node and runner are both dead, until their leases end.
package struct HoldTerm {
    package let path: String

    package init(ofHoldFile holdFile: String) { path = holdFile + ".until" }

    /// Writes down `end`, a time of this boot of the machine.
    package func prolong(until end: MonotonicInstant) throws(SystemError) {
        let milliseconds = MonotonicInstant(sinceBoot: .zero).duration(to: end).milliseconds
        try FileStore.rewrite(path, with: Array("\(milliseconds)".utf8), mode: 0o600)
    }

    /// Whether the time that was written down has come; so it has if there is none.
    ///
    /// A time that cannot be read may still lie ahead, so the session is left to expire.
    package func isOver(at now: MonotonicInstant) -> Bool {
        let bytes: [UInt8]?
        do { bytes = try FileStore.readIfPresent(path) } catch { return false }
        guard let bytes, let milliseconds = Int64(String(decoding: bytes, as: UTF8.self))
        else { return true }
        return MonotonicInstant(sinceBoot: .milliseconds(milliseconds)) <= now
    }
}
