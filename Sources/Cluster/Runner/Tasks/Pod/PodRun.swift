// Pod tasks: performs the actions of `PodMachine`, and copies the log.

internal import HTTPClient
internal import LogSink
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A Pod that this runner watches; releasing it does nothing to the Pod.
final class PodRun: ProcesslessTask {
    private struct State {
        var machine: PodMachine
        var work: Task<Void, Never>?
        /// The current polling delay, which is cancelled to poll at once.
        var pause: Task<Void, Never>?
        var hasEnded = false
    }

    /// The number of attempts to read the rest of a finished container's log.
    private static let lastTries = 5

    private let plan: PodPlan
    private let api: PodAPI
    /// Returns whether this node certainly still owns the run, and so may let the Pod start.
    private let mayStart: @Sendable () async -> Bool
    private let emit: TaskReceiver
    private let state: Mutex<State>
    private let log = Mutex(PodLog())
    /// The HTTP status of the current log request; 0 until its response arrives.
    private let logStatus = Atomic(0)
    private let flowControl = TransferFlowControl()

    init(
        _ plan: PodPlan,
        at api: PodAPI,
        in context: TaskContext,
        mayStart: @escaping @Sendable () async -> Bool
    ) {
        let machine = PodMachine(
            startWithin: plan.startWithin,
            isAdopted: plan.manifest == nil,
            at: SystemClock.monotonic
        )
        self.plan = plan
        self.api = api
        self.mayStart = mayStart
        emit = context.emit
        state = Mutex(State(machine: machine))
        let work = Task { await watch() }
        state.withLock { $0.work = work }
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        state.withLock {
            $0.machine.isKilled = true
            $0.pause?.cancel()
        }
    }

    /// Makes a kill use `grace` instead of the Pod's own grace period.
    func set(grace: Duration) { state.withLock { $0.machine.grace = grace } }

    func pauseOutput() { flowControl.close() }
    func resumeOutput() { flowControl.open() }
    func release() { state.withLock { $0.work.take() }?.cancel() }

    private func watch() async {
        let rest = ", taken over from an earlier run; its current log file is copied again"
        emit(.note("pod \(plan.name)" + (plan.manifest == nil ? rest : "")))
        var copying: Task<Void, Never>?
        defer { copying?.cancel() }
        while !Task.isCancelled {
            let call = state.withLock(\.machine.call)
            if case .openGate = call, await !mayStart() {
                await pause(.milliseconds(100))
                continue
            }
            let response = await api.send(call, about: plan)
            guard !Task.isCancelled else { return }
            let actions = state.withLock {
                $0.machine.handle(response, to: call, at: SystemClock.monotonic)
            }
            for action in actions {
                switch action {
                case .wait(let words): emit(.result(PodTask.waitResult, words))
                case .stuck(let machine): emit(.result(PodTask.stuckResult, machine))
                case .follow(let container, let image):
                    emit(.result(ContainerTask.imageResult, image))
                    copying = Task { await copyLog(of: container) }
                case .note(let text): emit(.note(text))
                case .leave(let why): return emit(.ended(.unreachable(why)))
                case .pause(let length): await pause(length)
                case .end(let ending):
                    state.withLock { $0.hasEnded = true }
                    if let copying, ending != .vanished { await wait(for: copying) }
                    if case .failed(let why) = ending { emit(.note(why.text)) }
                    return emit(.ended(ending))
                }
            }
        }
    }

    private func pause(_ length: Duration) async {
        let pause = Task<Void, Never> { await Task.pause(for: length) }
        state.withLock { $0.pause = pause }
        await wait(for: pause)
    }

    private func wait(for task: Task<Void, Never>) async {
        await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
    }

    /// Copies the log until a read that began after the container ended has completed.
    private func copyLog(of container: String) async {
        var tries = Self.lastTries
        var reported: String?
        while !Task.isCancelled {
            let isLast = state.withLock(\.hasEnded)
            let failure = await read(container, isLast: isLast)
            guard !Task.isCancelled else { return }
            if isLast {
                guard let failure else { return }
                tries -= 1
                if tries == 0 {
                    return emit(.note("the end of the Pod's log may be missing: \(failure)"))
                }
            } else if let failure, logStatus.load(ordering: .relaxed) != 200,
                exchange(&reported, with: failure) != failure
            {
                emit(.note("the Pod's log cannot be read now, and lines may be lost: \(failure)"))
            }
            state.withLock { $0.pause?.cancel() }
            await Task.pause(for: .milliseconds(failure == nil ? 250 : 500))
        }
    }

    /// Reads the log once, and returns the error if the read was incomplete.
    private func read(_ container: String, isLast: Bool) async -> String? {
        let since = log.withLock { $0.begin() }
        logStatus.store(0, ordering: .relaxed)
        do {
            try await api.readLog(
                of: plan.name,
                container,
                since: since,
                isFollowed: !isLast,
                through: flowControl
            ) { [self] event in
                switch event {
                case .head(let status, _): logStatus.store(status, ordering: .relaxed)
                case .chunk(let bytes): forward(log.withLock { $0.append(bytes) })
                }
            }
        } catch { return error.message }
        let status = logStatus.load(ordering: .relaxed)
        if isLast, status == 200 { forward(log.withLock { $0.end() }) }
        return log.withLock(\.kubeletError) ?? (status == 200 ? nil : "HTTP \(status)")
    }

    private func forward(_ pieces: [PodLog.Piece]) {
        for piece in pieces {
            switch piece {
            case .text(let bytes): emit(.output(.out, bytes))
            case .gap: emit(.note("the log was rotated or cut off here; output may be missing"))
            }
        }
    }
}
