internal import CODBC
internal import Synchronization

/// A thread-safe handle that can only cancel its statement.
package final class Canceller: Sendable {
    // Guarded by the canceller's lock, which outlasts every use of the handle by this class.
    @safe private struct Handle: @unchecked Sendable {
        let pointer: SQLHSTMT
    }

    private let handle: Mutex<Handle?>
    private let isCancelled = Atomic(false)

    init(_ statement: SQLHSTMT) {
        handle = unsafe Mutex(Handle(pointer: statement))
    }

    var wasCancelled: Bool { isCancelled.load(ordering: .acquiring) }

    /// Asks the driver to cancel the statement, which is harmless if it is idle.
    ///
    /// Blocks while the driver contacts the database, which may take as long as connecting.
    package func cancel() {
        handle.withLock { handle in
            guard let handle else { return }
            isCancelled.store(true, ordering: .releasing)
            unsafe SQLCancel(handle.pointer)
        }
    }

    /// Detaches from a statement that is about to be freed, waiting for any cancel in progress.
    func detach() {
        handle.withLock { $0 = nil }
    }
}
