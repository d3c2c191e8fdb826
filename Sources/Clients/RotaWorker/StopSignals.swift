internal import Foundation
internal import Synchronization

/// Listens for the signals that stop a worker until ``end()``, without affecting child processes.
///
/// A Dispatch signal source requires its signal to be ignored, and programs that a handler starts
/// would inherit that disposition. A signal handler is not inherited.
final class StopSignals: Sendable {
    /// The state of one signal, shared by all workers in the process.
    private final class Slot: Sendable {
        let arrivals = Atomic(0)
        /// The number of listening workers, and the signal's action before the first of them.
        let use = Mutex((listeners: 0, former: sigaction()))
    }

    private static let slots = (0...64).map { _ in Slot() }  // Linux has signal numbers up to 64.

    private let numbers: [Int32]
    private let ended = DispatchSemaphore(value: 0)

    /// Calls `onSignal` on a dedicated thread within 50 ms of receiving any signal in `numbers`.
    init(_ numbers: [Int32], onSignal: @escaping @Sendable () -> Void) {
        let numbers = numbers.filter { Self.slots.indices.contains(Int($0)) }
        self.numbers = numbers
        guard !numbers.isEmpty else { return }
        let before = Self.arrivals(of: numbers)
        for number in numbers { Self.catchSignal(number) }
        Thread.detachNewThread { [ended] in
            // All other threads may block these signals, as Swift's task threads do.
            Self.unblocking(numbers) {
                var known = before
                while ended.wait(timeout: .now() + .milliseconds(50)) == .timedOut {
                    let count = Self.arrivals(of: numbers)
                    if count != known { onSignal() }
                    known = count
                }
            }
        }
    }

    /// Stops listening; the last listener for a signal restores its previous action.
    func end() {
        ended.signal()
        for number in numbers {
            Self.slots[Int(number)].use.withLock { use in
                use.listeners -= 1
                if use.listeners == 0 { unsafe sigaction(number, &use.former, nil) }
            }
        }
    }

    /// Runs `work` with the signals `numbers` unblocked on this thread.
    static func unblocking(_ numbers: [Int32], _ work: () -> Void) {
        var wanted = sigset_t()
        var former = sigset_t()
        unsafe sigemptyset(&wanted)
        for number in numbers { unsafe sigaddset(&wanted, number) }
        unsafe pthread_sigmask(SIG_UNBLOCK, &wanted, &former)
        defer { unsafe pthread_sigmask(SIG_SETMASK, &former, nil) }
        work()
    }

    private static func arrivals(of numbers: [Int32]) -> Int {
        numbers.reduce(0) { $0 &+ slots[Int($1)].arrivals.load(ordering: .relaxed) }
    }

    private static func catchSignal(_ number: Int32) {
        slots[Int(number)].use.withLock { use in
            use.listeners += 1
            guard use.listeners == 1 else { return }
            var action = sigaction()
            action.sa_flags = SA_RESTART
            // A signal handler can safely do no more than count; see signal-safety(7).
            unsafe action.__sigaction_handler.sa_handler = { number in
                StopSignals.slots[Int(number)].arrivals.wrappingAdd(1, ordering: .relaxed)
            }
            unsafe sigaction(number, &action, &use.former)
        }
    }
}
