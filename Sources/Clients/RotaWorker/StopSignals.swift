// The signals that stop a worker, heard without changing what its child processes inherit.

internal import Foundation
internal import Synchronization

/// Listens for some signals until ``end()``.
///
/// A signal source of Dispatch wants its signal ignored, and programs that a handler starts would
/// inherit that. A function that catches the signal is not inherited.
final class StopSignals: Sendable {
    /// One signal, for all workers of the process.
    private final class Slot: Sendable {
        let arrivals = Atomic(0)
        /// How many workers listen, and what the signal did before the first of them.
        let use = Mutex((listeners: 0, former: sigaction()))
    }

    private static let slots = (0...64).map { _ in Slot() }

    private let numbers: [Int32]
    private let ended = DispatchSemaphore(value: 0)

    /// Calls `onSignal` from a thread of its own within 50 ms after any of `numbers` has come.
    init(_ numbers: [Int32], onSignal: @escaping @Sendable () -> Void) {
        let numbers = numbers.filter { Self.slots.indices.contains(Int($0)) }
        self.numbers = numbers
        guard !numbers.isEmpty else { return }
        let before = Self.arrivals(of: numbers)
        for number in numbers { Self.catchSignal(number) }
        Thread.detachNewThread { [ended] in
            // Every other thread may block them, as those of Swift's tasks do.
            Self.unblocking(numbers) {
                var known = before
                while ended.wait(timeout: .now() + .milliseconds(50)) == .timedOut {
                    let count = Self.arrivals(of: numbers)
                    if exchange(&known, with: count) != count { onSignal() }
                }
            }
        }
    }

    /// Stops listening; the last listener of a signal puts back what it did before.
    func end() {
        ended.signal()
        for number in numbers {
            Self.slots[Int(number)].use.withLock { use in
                use.listeners -= 1
                if use.listeners == 0 { unsafe sigaction(number, &use.former, nil) }
            }
        }
    }

    /// Does `work` while this thread does not block `numbers`.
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
            // Only counting is safe in here; signal-safety(7).
            unsafe action.__sigaction_handler.sa_handler = { number in
                StopSignals.slots[Int(number)].arrivals.wrappingAdd(1, ordering: .relaxed)
            }
            unsafe sigaction(number, &action, &use.former)
        }
    }
}
