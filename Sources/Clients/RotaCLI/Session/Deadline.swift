// The deadline for commands that wait.

internal import Vocabulary

/// How long a command may wait.
package struct Deadline: Sendable {
    private let end: MonotonicInstant?
    private let clock: any CommandClock

    /// Creates a deadline `limit` from now, or no deadline if `limit` is `nil`.
    package init(_ limit: Duration?, _ clock: any CommandClock) {
        self.clock = clock
        end = limit.map { clock.monotonic + $0 }
    }

    /// The time left, at least one millisecond; `nil` if there is no deadline.
    package var remaining: Duration? {
        end.map { max(.milliseconds(1), clock.monotonic.duration(to: $0)) }
    }

    private var isOver: Bool { end.map { clock.monotonic >= $0 } ?? false }

    /// Sleeps for up to `duration`, or throws a timeout with `why` if the deadline has passed.
    package func pause(_ duration: Duration, while why: String) async throws(Failure) {
        if isOver { throw Failure(.timedOut, "Timed out while waiting", why: why) }
        await clock.wait(min(duration, remaining ?? duration))
    }
}

extension Session {
    /// Returns the deadline that `--timeout` sets, counted from now.
    func deadline(default limit: Duration? = nil) -> Deadline {
        Deadline(invocation.duration(StartCommands.timeout) ?? limit, system.clock)
    }
}
