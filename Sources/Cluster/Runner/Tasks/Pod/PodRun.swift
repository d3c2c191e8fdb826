internal import HTTPClient
internal import LockLease
internal import LogSink
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Performs the actions of ``PodMachine`` and copies the log; releasing it leaves the Pod alone.
final class PodRun: ProcesslessTask {
    /// Returns the result of its argument, or `false` unless this node certainly owns the run.
    ///
    /// The run cannot be handed over between the check and the call.
    typealias OwnershipCheck = @Sendable (@Sendable () -> Bool) async -> Bool

    private struct State {
        var machine: PodMachine
        var work: Task<Void, Never>?
        var copying: Task<Void, Never>?
        var reading: Task<String?, Never>?  // The current request for the log.
        /// The current pause, which news cancels.
        var pause: Task<Void, Never>?
        var hasNews = false
        /// Whether the log has just ended or failed, so that the watch's copy may be outdated.
        var hasLogEnded = false
        var isLogComplete = false
        var isOutputPaused = false
        /// The bytes of the log that have been copied, now and at the last check.
        var copiedBytes = 0
        var checkedBytes = 0
        var logError = "Kubernetes has not responded"

        mutating func checkLog(isHeld: Bool) -> PodMachine.LogProgress {
            if isLogComplete { return .complete }
            let hasAdvanced = exchange(&checkedBytes, with: copiedBytes) != copiedBytes
            return hasAdvanced || isOutputPaused ? .advancing : .stalled(logError, isHeld: isHeld)
        }
    }

    private let plan: PodPlan
    private let watch: PodWatch
    private let ifOwned: OwnershipCheck
    private let emit: TaskReceiver
    private let state: Mutex<State>
    private let log = Mutex(PodLog())
    private let flowControl = TransferFlowControl()

    init(
        _ plan: PodPlan,
        watch: PodWatch,
        in context: TaskContext,
        ifOwned: @escaping OwnershipCheck
    ) {
        let machine = PodMachine(
            plan.task,
            timeout: plan.manifest.flatMap { PodState($0).deadline },
            isAdopted: plan.manifest == nil,
            seed: .random(in: 0 ... .max),
            at: SystemClock.monotonic
        )
        self.plan = plan
        self.watch = watch
        self.ifOwned = ifOwned
        emit = context.emit
        state = Mutex(State(machine: machine))
        let id = context.order.grant.run
        let work = Task { await run(id) }
        state.withLock { $0.work = work }
    }

    var mayHaveStarted: Bool { state.withLock(\.machine.mayHaveStarted) }
    var machineName: String? { state.withLock(\.machine.machineName) }
    var hasEnded: Bool { state.withLock(\.machine.awaitsLog) }
    var logError: String? { state.withLock(\.machine.logError) }

    /// See ``PodMachine/prepareToLeave(at:)``.
    func prepareToLeave() -> Bool {
        state.withLock { $0.machine.prepareToLeave(at: SystemClock.monotonic) }
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) { kill() }

    func kill() {
        // The signal is repeated every second, which must not cut the back-off short.
        if !state.withLock({ exchange(&$0.machine.isKilled, with: true) }) { wake() }
    }

    /// Makes a kill use `grace` instead of the Pod's own grace period.
    func set(grace: Duration) { state.withLock { $0.machine.grace = grace } }

    func pauseOutput() {
        state.withLock { $0.isOutputPaused = true }
        flowControl.close()
    }

    func resumeOutput() {
        state.withLock { $0.isOutputPaused = false }
        flowControl.open()
    }

    func release() { state.withLock { $0.work.take() }?.cancel() }

    private func run(_ id: RunID) async {
        let rest = ", taken over from an earlier run; its current log file is copied again"
        emit(.note("pod \(plan.name)" + (plan.manifest == nil ? rest : "")))
        watch.observe(plan.name, for: id) { [weak self] in self?.wake() }
        defer {
            watch.stopObserving(plan.name, for: id)
            state.withLock { $0.copying.take() }?.cancel()
        }
        while !Task.isCancelled {
            for action in await step() where !Task.isCancelled {
                switch action {
                case .wait(let words): emit(.result(PodTask.waitResult, words ?? ""))
                case .stuck(let machine): emit(.result(PodTask.stuckResult, machine ?? ""))
                case .blocked(let why): emit(.result(PodTask.blockedResult, why ?? ""))
                case .follow(let container, let image):
                    emit(.result(ContainerTask.imageResult, image))
                    let copying = Task { await copyLog(of: container) }
                    state.withLock { $0.copying = copying }
                case .rereadLog: state.withLock(\.reading)?.cancel()
                case .recordEvidence(let pod):
                    for line in await watch.api.evidence(of: pod) { emit(.note(line)) }
                case .release(let pod):
                    let command = "kubectl delete pod \(pod.name) -n \(pod.namespace)"
                    emit(.note("Rota cannot label the Pod, so remove it yourself: " + command))
                    do throws(PodAPI.Failure) {
                        // Keeping the Pod until now removes its finalizer without deleting it.
                        try await watch.api.keep(pod, until: SystemClock.wall)
                    } catch {
                        emit(.note("remove the Pod's finalizer too: \(error.message)"))
                    }
                case .note(let text): emit(.note(text))
                case .leave(let why): return emit(.ended(.unreachable(why)))
                case .pause(let length): await pause(length)
                case .end(let ending):
                    if case .failed(let why) = ending, !state.withLock(\.machine.isKilled) {
                        emit(.note(why.text))
                    }
                    return emit(.ended(ending))
                }
            }
        }
    }

    /// Gives the machine the log's progress, the watch's copy, or else the response to its call.
    private func step() async -> [PodMachine.Action] {
        state.withLock { $0.hasNews = false }
        let copy = watch.pod(named: plan.name).map { PodState(watch.addingWarning(to: $0)) }
        recordContact()
        let actions = state.withLock { state -> [PodMachine.Action]? in
            if state.machine.awaitsLog {
                let progress = state.checkLog(isHeld: watch.api.areLogsHeld)
                return state.machine.handle(log: progress, at: SystemClock.monotonic)
            }
            // If the log has ended but the copy shows no end, return `nil` to ask Kubernetes.
            let mayBeOutdated = state.hasLogEnded && copy?.ending == nil
            state.hasLogEnded = false
            guard !mayBeOutdated, let copy else { return nil }
            return state.machine.handle(copy: copy, at: SystemClock.monotonic)
        }
        if let actions { return actions }
        let call = state.withLock(\.machine.call)
        let begin: @Sendable () -> Bool = { [self] in
            state.withLock { $0.machine.begin(call, at: SystemClock.monotonic) }
        }
        let maySend = call.canStartWork ? await ifOwned(begin) : begin()
        guard maySend else { return [.pause(.milliseconds(100))] }
        var response = await watch.api.send(call, about: plan)
        recordContact()
        if case .done(let pod) = response { response = .done(watch.addingWarning(to: pod)) }
        return state.withLock { $0.machine.handle(response, to: call, at: SystemClock.monotonic) }
    }

    private func recordContact() {
        guard let time = watch.lastContact(about: plan.name) else { return }
        state.withLock { $0.machine.recordContact(at: time) }
    }

    private func wake() {
        let pause = state.withLock { state in
            state.hasNews = true
            return state.pause
        }
        pause?.cancel()
    }

    private func pause(_ length: Duration) async {
        let pause = Task<Void, Never> { await Task.pause(for: length) }
        state.withLock { $0.pause = pause }
        if state.withLock(\.hasNews) { pause.cancel() }
        await wait(for: pause)
    }

    private func wait<Outcome>(for task: Task<Outcome, Never>) async -> Outcome {
        await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
    }

    /// Copies the log until a read that began after the container ended has completed.
    private func copyLog(of container: String) async {
        var backoff = PodBackoff(upTo: .seconds(8), seed: .random(in: 0 ... .max))
        while !Task.isCancelled {
            let (isLast, before) = state.withLock { ($0.machine.awaitsLog, $0.copiedBytes) }
            let start = SystemClock.monotonic
            let reading = Task { await read(container, isLast: isLast) }
            state.withLock { $0.reading = reading }
            let failure = await wait(for: reading)
            if reading.isCancelled { continue }
            // A read that copied bytes or lasted 300 s has worked, although a rotation or the
            // request's time limit may have broken it.
            let hasWorked =
                state.withLock(\.copiedBytes) > before
                || start + .seconds(300) < SystemClock.monotonic
            if hasWorked || failure == nil { backoff.reset() }
            if let failure {
                if !watch.api.areLogsHeld { state.withLock { $0.hasLogEnded = true } }
                let former = state.withLock { exchange(&$0.logError, with: failure) }
                if former != failure, !hasWorked, !isLast {
                    emit(.note("the Pod's log cannot be read now: \(failure)"))
                }
            } else {
                state.withLock { state in
                    state.isLogComplete = isLast
                    state.hasLogEnded = true
                }
                wake()
                if isLast { return }
            }
            await Task.pause(for: hasWorked ? .milliseconds(250) : backoff.next())
        }
    }

    /// Reads the log once, and returns the error if the read was incomplete.
    private func read(_ container: String, isLast: Bool) async -> String? {
        let since = log.withLock { $0.begin() }
        do {
            try await watch.api.readLog(
                of: plan.name,
                container,
                since: since,
                isFollowed: !isLast,
                through: flowControl
            ) { [self] bytes in forward(log.withLock { $0.append(bytes) }) }
        } catch { return error.message }
        if isLast { forward(log.withLock { $0.end() }) }
        return log.withLock(\.kubeletError)
    }

    private func forward(_ pieces: [PodLog.Piece]) {
        for piece in pieces {
            switch piece {
            case .text(let bytes):
                state.withLock { $0.copiedBytes += bytes.count }
                emit(.output(.out, bytes))
            case .gap: emit(.note("the log was rotated or cut off here; output may be missing"))
            }
        }
    }
}
