internal import Dispatch

/// Runs an actor outside Swift's shared thread pool, so that busy handlers cannot stall it.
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
