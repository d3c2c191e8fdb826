// A run at an XXL-JOB executor, from its start to its callback.

internal import LogSink
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Starts the run once, copies its log, and ends with its callback or its executor's silence.
final class ExecutorRun: ProcesslessTask {
    private struct State {
        var outcome: CallbackOutcome?
        var isCancelled = false
        var isReleased = false
        /// Cancelled to look at once.
        var pause: Task<Void, Never>?
    }

    /// Executors repeat a callback every 30 s, and count as gone after 90.
    private static let patience = Duration.seconds(90)
    /// How long one that is idle after a kill has for its callback.
    private static let killPatience = Duration.seconds(3)

    private let call: ExecutorCall
    private let tell: TaskReceiver
    private let state = Mutex(State())

    init(_ call: ExecutorCall, on loop: EventLoop, receive: @escaping TaskReceiver) {
        self.call = call
        tell = { event in loop.call { receive(event) } }
        Task { tell(.ended(await run())) }
    }

    /// The first callback counts.
    func settle(_ outcome: CallbackOutcome) { change { $0.outcome = $0.outcome ?? outcome } }
    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) { change { $0.isCancelled = true } }
    func release() { change { $0.isReleased = true } }

    private func change(_ body: (inout State) -> Void) {
        state.withLock {
            body(&$0)
            $0.pause?.cancel()
        }
    }

    private func note(_ text: String) { tell(.output(.note, Array("\(text)\n".utf8))) }

    private func run() async -> RunMachine.Ending {
        guard let executor = await call.choose(), !state.withLock(\.isCancelled) else {
            return .failed(
                "no executor of \(call.task.app) \(call.task.pick == .idle ? "is idle" : "answers")"
            )
        }
        note("runs at \(executor.address)")
        // Without an answer it may have begun, so it is never sent again.
        if let answer = await call.run(at: executor), answer["code"] != 200 {
            return .failed(
                "the executor has refused it: "
                    + CallbackOutcome(succeeded: false, message: answer.text("msg")).message
            )
        }
        return await follow(at: executor)
    }

    private func follow(at executor: ExecutorCall.Executor) async -> RunMachine.Ending {
        var line = 1
        var isKilled = false
        var lastBusy = SystemClock.monotonic
        while lastBusy.duration(to: SystemClock.monotonic) < Self.patience {
            let pause = Task<Void, Never> { try? await Task.sleep(for: .seconds(1)) }
            let known = state.withLock {
                $0.pause = pause
                return $0
            }
            if known.isCancelled, known.outcome == nil, !isKilled {
                isKilled = await call.send("kill", to: executor) != nil
                if isKilled { lastBusy = SystemClock.monotonic }
            }
            if known.isReleased { break }
            for _ in 0..<(known.outcome == nil ? 5 : 200) {
                guard let page = await call.read(from: line, at: executor) else { break }
                tell(.output(.out, Array(page.text.utf8)))
                line = page.next
            }
            if let outcome = known.outcome {
                if !outcome.message.isEmpty { note(outcome.message) }
                return .judged(nil, failure: outcome.succeeded ? nil : outcome.message)
            }
            if let answer = await call.send("idleBeat", to: executor) {
                if answer["code"] != 200 {
                    lastBusy = SystemClock.monotonic
                } else if isKilled, state.withLock(\.outcome) == nil,
                    lastBusy.duration(to: SystemClock.monotonic) >= Self.killPatience
                {
                    // A kill only interrupts the thread, and takes it off the executor's table.
                    break
                }
            }
            await pause.value
        }
        return .told(.lost, "\(executor.address) is gone or idle, and has not told the end")
    }
}
