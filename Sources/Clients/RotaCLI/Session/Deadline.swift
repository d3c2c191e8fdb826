// The end of a command's patience.

internal import Vocabulary

/// How long a command may wait.
package struct Deadline: Sendable {
    private let end: MonotonicInstant?
    private let clock: any CommandClock

    /// `nil` waits for ever.
    package init(_ limit: Duration?, _ clock: any CommandClock) {
        self.clock = clock
        end = limit.map { clock.monotonic.advanced(by: $0) }
    }

    /// What is left, never less than a moment; `nil` without an end.
    package var remaining: Duration? {
        end.map { max(.milliseconds(1), clock.monotonic.duration(to: $0)) }
    }

    private var isOver: Bool { end.map { clock.monotonic >= $0 } ?? false }

    /// Waits, or says that there is no more time: `why` is what was waited for.
    package func pause(_ duration: Duration, while why: String) async throws(Failure) {
        if isOver { throw Failure(.timedOut, "The time for waiting is over", why: why) }
        await clock.wait(min(duration, remaining ?? duration))
    }
}
