// Tasks that stay on a loop's thread.

internal import Synchronization
internal import Vocabulary

extension EventLoop {
    /// Does `work` on this loop's thread, so that it reaches the loop's actors without a wake-up.
    ///
    /// Its child tasks run on the cooperative pool.
    package func run(_ work: @Sendable () async -> Void) async {
        await LoopActor(loop: self).run(work)
    }

    /// Waits for `duration`, or until the task is cancelled.
    ///
    /// For a task on this loop it wakes no other thread; `Task.sleep` wakes three or more.
    package func sleep(for duration: Duration) async {
        let alarm = Mailbox<Never>()
        call(at: SystemClock.monotonic + duration) { alarm.close() }
        _ = await alarm.makeAsyncIterator().next(isolation: #isolation)
    }
}

/// The executor for tasks that prefer a loop; they stop running once the loop is stopped.
package final class LoopTasks: TaskExecutor {
    private struct Owner {
        weak var loop: EventLoop?
    }

    private let owner = Mutex(Owner())

    func attach(to loop: EventLoop) { owner.withLock { $0.loop = loop } }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        owner.withLock { $0.loop }?.call {
            unsafe job.runSynchronously(on: self.asUnownedTaskExecutor())
        }
    }
}

/// An actor that exists only to move a task onto the loop's thread.
private actor LoopActor {
    private let loop: EventLoop

    init(loop: EventLoop) {
        self.loop = loop
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    func run(_ work: @Sendable () async -> Void) async {
        // Without this check, Swift 6.3 optimizes away the switch to this actor, and `work` would
        // begin on the caller's thread.
        loop.preconditionIsolated()
        await work()
    }
}
