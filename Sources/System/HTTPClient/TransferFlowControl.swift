internal import Synchronization

/// Pauses a transfer's body while closed, so that the connection fills up and the server waits.
///
/// A chunk already in flight may still arrive. An instance serves one transfer at a time.
package final class TransferFlowControl: Sendable {
    private struct State {
        var isClosed = false
        var reopen: (@Sendable () -> Void)?
    }

    private let state = Mutex(State())

    package init() {}

    package var isClosed: Bool { state.withLock { $0.isClosed } }

    package func close() {
        state.withLock { $0.isClosed = true }
    }

    package func open() {
        let reopen = state.withLock { state in
            let wasClosed = exchange(&state.isClosed, with: false)
            return wasClosed ? state.reopen : nil
        }
        reopen?()
    }

    /// Sets the callback that resumes the transfer.
    func attach(_ reopen: @escaping @Sendable () -> Void) {
        state.withLock { $0.reopen = reopen }
    }
}
