internal import CLinux
internal import Glibc
internal import Synchronization

/// Lets any thread cancel a child that another is starting, or end one that hangs while loading.
// Guarded by `phase`, and by the atomic accesses of `clinux_spawn` and `clinux_announced`.
@safe package final class PendingChild: @unchecked Sendable {
    private enum Phase { case expected, begun, cancelled }

    /// The child writes its process id here; it is 0 before that.
    let announcement = UnsafeMutablePointer<pid_t>.allocate(capacity: 1)
    private let phase = Mutex(Phase.expected)

    package init() { unsafe announcement.initialize(to: 0) }

    deinit { unsafe announcement.deallocate() }

    /// The child's id, from its first instruction on.
    package var processID: Int32? {
        let id = unsafe clinux_announced(announcement)
        return id > 0 ? id : nil
    }

    package var isCancelled: Bool { phase.withLock { $0 == .cancelled } }

    /// Returns whether it is certain that no child has been started, or ever will be.
    package func cancel() -> Bool { move(to: .cancelled) }

    /// Signals the child, and returns whether there is one yet.
    package func end(_ signal: EndSignal) -> Bool {
        guard let processID else { return false }
        for number in signal.numbers { kill(processID, number) }
        return true
    }

    /// Returns whether the start may go ahead.
    func begin() -> Bool { move(to: .begun) }

    private func move(to next: Phase) -> Bool {
        phase.withLock { phase in
            if phase == .expected { phase = next }
            return phase == next
        }
    }
}
