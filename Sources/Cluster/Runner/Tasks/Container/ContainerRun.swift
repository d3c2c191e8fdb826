internal import LogSink
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A running container task, which makes the podman calls that ``ContainerMachine`` asks for.
///
/// The kernel proves its end, not podman: when the first process of a PID namespace has ended, all
/// others have too.
///
/// - SeeAlso: pid_namespaces(7).
final class ContainerRun: RunningTask {
    private struct State {
        var machine: ContainerMachine
        var call: ChildProcess?
        var firstProcess: ProcessEntry?
        /// The name of the first process while it still runs the container runtime's code.
        var runtimeName: String?
        var isCleanedUp = false
    }

    private let plan: ContainerPlan
    private let engine: ContainerEngine
    private let cgroup: CgroupFolder?
    private let receive: TaskReceiver
    private let begin = SystemClock.monotonic
    private let state: Mutex<State>

    /// Starts the container; its events arrive after this returns.
    ///
    /// - Throws: ``SpawnError`` if its marker file or its cgroup cannot be created.
    init(
        _ plan: ContainerPlan,
        by engine: ContainerEngine,
        in context: TaskContext
    ) throws(SpawnError) {
        do throws(SystemError) {
            try engine.writeMarker(plan)
            cgroup = try engine.cgroups?.makeFolder(named: plan.run.text)
        } catch {
            engine.forget(plan.name)
            throw .system(error)
        }
        self.plan = plan
        self.engine = engine
        receive = context.receive
        state = Mutex(State(machine: ContainerMachine(plan.task)))
        handle(.begun)
    }

    var processID: Int32? { nil }
    var hasExited: Bool { state.withLock { $0.machine.step == .readExit } }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        handle(.stop(signal, hasProgram: hasProgram(in: snapshot)))
    }

    /// Whether the program has begun: init has a child, or the runtime has been replaced by exec.
    private func hasProgram(in snapshot: ProcessSnapshot) -> Bool {
        guard let first = livingProcess else { return false }
        if plan.task.hasInit { return !snapshot.children(of: first.processID).isEmpty }
        return ProcessTable.name(of: first.processID) != state.withLock(\.runtimeName)
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool {
        guard state.withLock(\.isCleanedUp) else { return false }
        if let cgroup { return !cgroup.isPopulated }
        return snapshot.isComplete && livingProcess == nil
    }

    func pauseOutput() { state.withLock(\.call)?.pauseOutput() }
    func resumeOutput() { state.withLock(\.call)?.resumeOutput() }
    func closeOutput() { state.withLock(\.call)?.closeOutput() }

    func release() {
        // A call remains only if the run was abandoned; its result then triggers the removal.
        state.withLock(\.call)?.end(.kill)
        cgroup?.remove()
    }

    /// The container's first process, if it is still running.
    private var livingProcess: ProcessEntry? {
        guard let known = state.withLock(\.firstProcess),
            let now = ProcessTable.entry(of: known.processID)
        else { return nil }
        return now.startTime == known.startTime && !now.isZombie ? now : nil
    }

    private func handle(_ event: ContainerMachine.Event) {
        for action in state.withLock({ $0.machine.handle(event) }) {
            switch action {
            case .call(let step): call(step)
            case .cancelCall: state.withLock(\.call)?.end(.kill)
            case .repair:
                engine.repair(for: plan.user, brokenAt: begin) { [self] in handle(.begun) }
            case .confine(let process): handle(.confined(failure: failure(ofConfining: process)))
            case .signal(let signal): livingProcess.map { ProcessTree.signal(signal, [$0]) }
            case .sendStopSignal(let name): sendStopSignal(name)
            case .note(let text): receive(.note(text))
            case .recordImage(let image): receive(.result(ContainerTask.imageResult, image))
            case .end(let ending):
                receive(.outputClosed)
                receive(.ended(ending.explained(by: cgroup, memoryLimit: plan.task.limits.memory)))
            case .cleanUp(isCreated: true):
                engine.remove(plan.name, of: plan.user) { [self] in finish() }
            case .cleanUp(isCreated: false):
                engine.forget(plan.name)
                finish()
            }
        }
    }

    private func call(_ step: ContainerMachine.Step) {
        var command = plan.command(for: step)
        if step == .prepare {
            // The container sees the cgroup it is created in; runtimes size their heaps by it.
            command.cgroup = cgroup
            command.marker = ProcessMarker(plan.run.text)
        }
        let forward: @Sendable (ChildStream, [UInt8]) -> Void = { [receive] stream, bytes in
            receive(.output(stream == .out ? .out : .err, bytes))
        }
        let child = engine.call(
            command,
            within: plan.timeout(for: step),
            forward: step == .attach ? forward : nil,
            completion: { [self] in handle(.responded($0)) }
        )
        state.withLock { $0.call = child }
    }

    private func sendStopSignal(_ name: String) {
        engine.call(plan.command(sending: name), within: Podman.timeout) { [self] response in
            guard case .failed(let why) = response, let process = livingProcess else { return }
            receive(.note("sending SIGTERM, because podman cannot send the image's signal: \(why)"))
            ProcessTree.signal(.terminate, [process])
        }
    }

    /// Leaves only `process` in the run's cgroup, and moves the other members to podman's cgroup.
    ///
    /// `makeFolder` then sets the limits, which thus exclude podman. Returns why it failed, if so.
    private func failure(ofConfining process: Int32) -> String? {
        let members = cgroup?.processIDs ?? []
        // Verify the pid: the task's user can forge it, and the runner will send signals to it.
        guard let entry = ProcessTable.entry(of: process),
            members.contains(process) || ProcessMarker(of: process) == ProcessMarker(plan.run.text)
        else {
            return "podman named \(process) as the container's process, but it is not this run's"
        }
        state.withLock {
            $0.firstProcess = entry
            $0.runtimeName = ProcessTable.name(of: process)
        }
        do throws(SystemError) {
            for member in members where member != process { try engine.cgroup?.adopt(member) }
            try cgroup?.adopt(process)
            _ = try engine.cgroups?.makeFolder(named: plan.run.text, limits: plan.task.limits)
            return nil
        } catch {
            return "\(error)"
        }
    }

    private func finish() {
        // Kill any processes left by a failed preparation.
        cgroup?.kill()
        state.withLock { $0.isCleanedUp = true }
    }
}
