internal import HTTPClient
internal import LogSink
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A run in an XXL-JOB executor: started once, with its log copied until a callback or silence.
final class ExecutorRun: ProcesslessTask {
    private struct State {
        var outcome: CallbackOutcome?
        var isCancelled = false
        var isGraceOver = false
        var isReleased = false
        /// The current polling delay, which is cancelled to poll at once.
        var pause: Task<Void, Never>?
    }

    /// How far the executor's log has been copied.
    private struct Copy {
        var line = 1
        /// Why copying stopped before the end of the log.
        var failure: String?
        /// Set if a response was too large; executors return the whole rest, so retries would fail.
        var isGivenUp = false
    }

    private let call: ExecutorCall
    private let emit: TaskReceiver
    private let state = Mutex(State())

    init(_ call: ExecutorCall, emit: @escaping TaskReceiver) {
        self.call = call
        self.emit = emit
        Task { emit(.ended(await run())) }
    }

    var hasExited: Bool { state.withLock { $0.outcome != nil } }

    /// Records the outcome from a callback; only the first one counts.
    func settle(_ outcome: CallbackOutcome) { change { $0.outcome = $0.outcome ?? outcome } }
    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        change {
            $0.isCancelled = true
            if signal == .kill { $0.isGraceOver = true }
        }
    }
    func release() { change { $0.isReleased = true } }

    /// Updates the state and wakes the polling loop.
    private func change(_ body: (inout State) -> Void) {
        state.withLock {
            body(&$0)
            $0.pause?.cancel()
        }
    }

    private func run() async -> RunMachine.Ending {
        guard let executor = await call.choose(), !state.withLock(\.isCancelled) else {
            let lack = call.task.pick == .idle ? "is idle" : "answers"
            return .failed("no executor of \(call.task.app) \(lack)")
        }
        emit(.note("runs at \(executor.address)"))
        // The run may have begun even without a response, so the request is never resent.
        if let refusal = await call.run(at: executor).failure { return refusal }
        return await follow(at: executor)
    }

    /// Polls the executor until the run ends, copying its log and passing on a kill request.
    private func follow(at executor: ExecutorCall.Executor) async -> RunMachine.Ending {
        var copy = Copy()
        defer {
            if let why = copy.failure {
                emit(.note("from line \(copy.line) on, its log is only at the executor: \(why)"))
            }
        }
        var watch = ExecutorWatch(startedAt: SystemClock.monotonic)
        // An outcome that has arrived is still handled after the watch has given up.
        while !watch.givesUp(at: SystemClock.monotonic) || state.withLock(\.outcome) != nil {
            let pause = Task<Void, Never> { await Task.pause(for: .seconds(1)) }
            let known = state.withLock {
                $0.pause = pause
                return $0
            }
            if known.isCancelled, known.outcome == nil, !watch.isKillAccepted {
                let isAccepted = await call.send("kill", to: executor).isSuccess
                watch.recordKill(isAccepted: isAccepted, at: SystemClock.monotonic)
            }
            if known.isGraceOver { watch.endGrace(at: SystemClock.monotonic) }
            if known.isReleased { break }
            let line = copy.line
            await copyLog(&copy, pages: known.outcome == nil ? 5 : 200, from: executor)
            if copy.line > line { watch.recordOutput(at: SystemClock.monotonic) }
            if let outcome = known.outcome {
                if !outcome.message.isEmpty { emit(.note(outcome.message)) }
                if outcome.succeeded { return .judged(nil, failure: nil) }
                // After a kill, the failure may be its effect, so it is not passed as `reported`.
                return watch.mayBeKilled
                    ? .judged(nil, failure: outcome.message)
                    : .reported(.failed, .relaying(outcome.message))
            }
            if let beat = await call.send("idleBeat", to: executor).beat {
                watch.record(beat, at: SystemClock.monotonic)
            }
            await pause.value
        }
        let why = "\(executor.address) is unreachable or idle, and has not reported a result"
        return .reported(.lost, .relaying(why))
    }

    private func copyLog(_ copy: inout Copy, pages: Int, from executor: ExecutorCall.Executor) async
    {
        guard !copy.isGivenUp else { return }
        for _ in 0..<pages {
            let reply = await call.read(from: copy.line, at: executor)
            switch reply.result {
            case .success(let response):
                copy.failure = reply.body == .null ? "HTTP \(response.status), without JSON" : nil
            case .failure(let error):
                copy.failure = "\(error)"
                if case .tooLarge = error.kind { copy.isGivenUp = true }
            }
            guard let page = reply.page(from: copy.line) else { return }
            emit(.output(.out, Array(page.text.utf8)))
            copy.line = page.next
        }
        copy.failure = "it has more pages than Rota copies at a time"
    }
}
