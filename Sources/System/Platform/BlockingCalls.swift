// Threads for calls that may never return, such as those to a mount whose server is gone.

internal import Dispatch
internal import Synchronization

/// Gives each call an idle thread or a new one, so that no call waits for another.
///
/// The threads never end, since a child process gets KILL when the thread that started it does.
package enum BlockingCalls {
    /// A call has not returned in time; it may still do so.
    package struct Timeout: Error, CustomStringConvertible {
        package let description: String
    }

    private typealias Work = @Sendable () -> Void

    private final class Worker: Sendable {
        let work = Mutex<Work?>(nil)
        let wakeUp = DispatchSemaphore(value: 0)
    }

    /// The most calls about one subject that may be under way, which bounds the threads that hang.
    private static let limitPerSubject = 16

    private static let idle = Mutex<[Worker]>([])
    private static let running = Mutex<[String: Int]>([:])

    /// Begins `work` on another thread; throws if that needs a new one and the system has none.
    package static func start(_ work: @escaping @Sendable () -> Void) throws(SystemError) {
        if let worker = idle.withLock({ $0.popLast() }) {
            worker.work.withLock { $0 = work }
            worker.wakeUp.signal()
            return
        }
        let worker = Worker()
        worker.work.withLock { $0 = work }
        try DetachedThread.start("rota-blocking") {
            while true {
                worker.work.withLock { $0.take() }?()
                idle.withLock { $0.append(worker) }
                worker.wakeUp.wait()
            }
        }
    }

    /// Returns the result of `work`, which reads `subject`, unless that takes longer than `limit`.
    ///
    /// - Throws: ``Timeout``, ``SystemError`` if there is no thread for it, or the error of `work`.
    package static func read<Value: Sendable>(
        _ subject: String,
        within limit: Duration,
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        let timeout = Timeout(description: "\(subject) could not be read in time")
        @Sendable func changeRunningCount(by more: Int) -> Int {
            running.withLock { running in
                let count = running[subject, default: 0] + more
                running[subject] = count > 0 ? count : nil
                return count
            }
        }
        let (results, result) = AsyncThrowingStream.makeStream(of: Value.self)
        do {
            guard changeRunningCount(by: 1) <= limitPerSubject else { throw timeout }
            try start {
                result.yield(with: Result(catching: work))
                _ = changeRunningCount(by: -1)
            }
        } catch {
            _ = changeRunningCount(by: -1)
            throw error
        }
        let timer = Task { if await Task.pause(for: limit) { result.finish() } }
        defer { timer.cancel() }
        // The stream either yields the one result, or is finished by the timer.
        for try await value in results { return value }
        throw timeout
    }
}
