// A thread that handlers cannot hold up.

internal import Dispatch

/// Runs an actor beside the shared threads of Swift's tasks, which busy handlers may all occupy.
final class OwnQueue: SerialExecutor, TaskExecutor {
    private let queue = DispatchQueue(label: "rota.worker")

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async {
            unsafe job.runSynchronously(
                isolatedTo: self.asUnownedSerialExecutor(),
                taskExecutor: self.asUnownedTaskExecutor()
            )
        }
    }

    func checkIsolated() { dispatchPrecondition(condition: .onQueue(queue)) }

    func call(after delay: Duration = .zero, _ work: @escaping @Sendable () -> Void) {
        queue.asyncAfter(deadline: .now() + .milliseconds(delay.milliseconds), execute: work)
    }
}
