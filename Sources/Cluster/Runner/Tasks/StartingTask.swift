internal import LockLease
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Stands for a task while another thread starts it, and can be ended like any other.
///
/// The start may be waiting for a mount or for the name service.
final class StartingTask: RunningTask {
    private enum Awaited {
        case paths([String])
        case user
    }

    /// How long a start may take before the run says what it is waiting for.
    static let patience = Duration.seconds(1)

    let child = PendingChild()
    /// The job's definition, which decides what the start waits for.
    let definition: Digest
    let beganAt = SystemClock.monotonic
    private let awaited = Mutex<Awaited?>(nil)
    private let missed = Mutex<EndSignal?>(nil)
    private let onCancel: @Sendable () -> Void

    /// `onCancel` is called if the task is ended so early that it will certainly never begin.
    init(of order: RunOrder, onCancel: @escaping @Sendable () -> Void) {
        definition = order.grant.digest
        self.onCancel = onCancel
    }

    /// What the start is waiting for, once that has lasted unusually long.
    var obstacle: Reason? {
        guard beganAt.duration(to: SystemClock.monotonic) >= Self.patience else { return nil }
        return switch awaited.withLock(\.self) {
        // Without a path to blame, the machine is only slow.
        case .paths(let paths): paths.isEmpty ? nil : Reasons.endings.startAwaits(paths)
        case .user: Reasons.endings.startAwaitsUser()
        case nil: nil
        }
    }

    /// The signal that came just before the child existed, and that the started task must get.
    var missedSignal: EndSignal? { missed.withLock(\.self) }

    func wait(for paths: [String]) { awaited.withLock { $0 = .paths(paths) } }
    func waitForUser() { awaited.withLock { $0 = .user } }

    var processID: Int32? { child.processID }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        guard !child.cancel() else { return onCancel() }  // No child will ever start.
        if !child.end(signal) { missed.withLock { $0 = signal } }
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool { false }
    func pauseOutput() {}
    func resumeOutput() {}
    func closeOutput() {}
    func release() {}
}
