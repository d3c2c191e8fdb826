internal import Dispatch

/// Runs handlers on threads that do not block the worker's signals.
///
/// The threads of Swift's tasks block nearly every signal. A program that is started from one of
/// them inherits that, so that TERM would not end it.
final class HandlerThreads: TaskExecutor {
    private let signals: [Int32]

    /// Creates the executor; pass only `signals` that the worker catches, as others could kill it.
    init(unblocking signals: [Int32]) { self.signals = signals }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        DispatchQueue.global().async {
            StopSignals.unblocking(self.signals) {
                unsafe job.runSynchronously(on: self.asUnownedTaskExecutor())
            }
        }
    }
}
