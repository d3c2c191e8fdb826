internal import CLinux

/// A number that identifies a task's processes and all their descendants, even those that detach.
///
/// Processes easily drop their environment, session and parent, but always inherit hard limits. So
/// the mark is stored in RLIMIT_RTTIME, which limits how long a real-time process may run without
/// blocking, and which almost no program changes. As a limit, every mark exceeds 146,000 years.
package struct ProcessMarker: Hashable, Sendable {
    /// The environment variable that identifies a process whose limits were reset.
    package static let variable = "ROTA_RUN_ID"
    private static let lowest: UInt64 = 1 << 62

    /// The mark's value, at least 2^62 and less than 2^63.
    let number: UInt64

    /// The mark of the run called `name`; the same at any time, on any machine.
    ///
    /// - SeeAlso: FNV-1a, <http://www.isthe.com/chongo/tech/comp/fnv/>.
    package init(_ name: String) {
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        number = Self.lowest | hash >> 2
    }

    /// The mark of a process, living or not reaped yet; `nil` if it has none that can be read.
    ///
    /// - Complexity: A system call; for one without a mark, the size of its environment as well.
    package init?(of processID: Int32) {
        var limit: UInt64 = 0
        if unsafe clinux_mark(processID, &limit) == 0, (Self.lowest..<2 * Self.lowest) ~= limit {
            number = limit
        } else if let name = ProcessTable.variable(Self.variable, of: processID) {
            number = Self(name).number
        } else {
            return nil
        }
    }
}
