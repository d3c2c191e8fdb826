package import Platform
package import Vocabulary

/// An actor whose executor is `loop`; its scheduled calls do not keep it alive.
package protocol EventLoopActor: Actor {
    nonisolated var loop: EventLoop { get }
}

extension EventLoopActor {
    package typealias ScheduledCall = @Sendable (isolated Self) -> Void

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Calls `body` after what is already queued on the loop.
    package func schedule(_ body: @escaping ScheduledCall) {
        loop.call { [weak self] in self?.assumeIsolated(body) }
    }

    /// Runs `body` on the loop in a task of its own, which keeps the actor alive.
    package nonisolated func spawn(_ body: @escaping @Sendable (isolated Self) async -> Void) {
        Task { await body(self) }
    }

    package func schedule(at due: MonotonicInstant, _ body: @escaping ScheduledCall) {
        loop.call(at: due) { [weak self] in self?.assumeIsolated(body) }
    }

    package func schedule(after delay: Duration, _ body: @escaping ScheduledCall) {
        schedule(at: SystemClock.monotonic + delay, body)
    }
}
