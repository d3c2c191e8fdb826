internal import Platform
internal import Vocabulary

/// Decides which podman call comes next, from the image lookup to removal; one runs at a time.
///
/// Each step is a separate call, so that podman's failures are never mistaken for the task's exit
/// code. The end is reported once, and anything that may have been created is then removed.
struct ContainerMachine: Equatable, Sendable {
    enum Step: Equatable, Sendable {
        /// Returns the image's id and digest, as the two `fields` of the response.
        case findImage
        case pull
        case create(imageID: String)
        /// Makes the container's first process, which waits before it runs anything.
        case prepare
        /// Returns the id of the container's first process, and the image's stop signal.
        case findProcess
        /// Starts the task, and lasts until it exits.
        case attach
        /// Returns the container's state and exit code.
        case readExit
    }

    enum Event: Equatable, Sendable {
        case begun
        case responded(Podman.Response)
        /// The response to ``Action/confine(_:)``, with the error if it failed.
        case confined(failure: String?)
        /// A stop request; `hasProgram` is whether the task's program exists to receive a signal.
        case stop(EndSignal, hasProgram: Bool)
    }

    enum Action: Equatable, Sendable {
        case call(Step)
        /// Kills the call in progress, which still delivers its result.
        case cancelCall
        /// Repairs podman's state, and then starts over.
        case repair
        /// Remembers the first process, and gives it the run's limits.
        case confine(Int32)
        /// Sends a signal to the container's first process.
        case signal(EndSignal)
        /// Has podman send the image's own stop signal, given by its name or number.
        case sendStopSignal(String)
        case note(String)
        case recordImage(String)
        case end(RunMachine.Ending)
        /// Removes whatever was created; always the last action, and emitted once.
        case cleanUp(isCreated: Bool)
    }

    private let image: ImageName
    /// Whether the job replaces the program that the image's stop signal is meant for.
    private let hasOwnEntrypoint: Bool
    private let pull: ContainerTask.Pull
    /// The current step; `nil` before the start and after the end.
    private(set) var step: Step?
    private var isRepaired = false
    private var isPulled = false
    private var wasCreationAttempted = false
    private var isStopped = false
    /// The image's `STOPSIGNAL`; `nil` if that is SIGTERM.
    private var stopSignal: String?

    init(_ task: ContainerTask) {
        image = task.image
        pull = task.pull
        hasOwnEntrypoint = !task.entrypoint.isEmpty
    }

    mutating func handle(_ event: Event) -> [Action] {
        switch event {
        case .begun: call(.findImage)
        case .responded(let response): step.map { handleResponse(response, of: $0) } ?? []
        case .confined(nil): call(.attach)
        case .confined(let why?): fail(Reasons.endings.containerNotStarted(why))
        case .stop(let signal, let hasProgram): stop(signal, hasProgram: hasProgram)
        }
    }

    private mutating func handleResponse(_ response: Podman.Response, of step: Step) -> [Action] {
        switch (step, response) {
        case (.attach, _): return call(.readExit)
        case (.readExit, _): return handleExit(response)
        case (_, _) where isStopped: return fail(Reasons.endings.neverStarted())
        case (.findImage, .done(let fields)):
            return pull == .always && !isPulled ? beginPull() : create(from: fields)
        case (.findImage, .failed(let why)) where Podman.meansNoImage(why) && !isPulled:
            return pull == .never
                ? fail(Reasons.endings.imageMissing(image.reference)) : beginPull()
        case (.findImage, .failed(let why)) where Podman.needsRepair(why) && !isRepaired:
            isRepaired = true
            return [.repair]
        case (.pull, .done): return call(.findImage)
        case (.pull, .failed(let why)):
            return fail(Reasons.endings.pullFailed(image.reference, why))
        case (.create, .done): return call(.prepare)
        case (.prepare, .done): return call(.findProcess)
        case (.findProcess, .done(let fields)):
            guard let process = fields.first.flatMap({ Int32($0) }), process > 1 else {
                return fail(Reasons.endings.containerNotStarted("podman returned no process ID"))
            }
            // Podman 4 prints the number, and podman 5 the name.
            stopSignal = fields.dropFirst().first { !["15", "SIGTERM"].contains($0) }
            return [.confine(process)]
        case (.findImage, .failed(let why)), (.create, .failed(let why)),
            (.prepare, .failed(let why)), (.findProcess, .failed(let why)):
            return fail(Reasons.endings.containerNotStarted(why))
        }
    }

    private mutating func beginPull() -> [Action] {
        isPulled = true
        return [.note("pulling \(image.reference)")] + call(.pull)
    }

    /// Creates the container by image id, so that the recorded image runs even if its tag moves.
    private mutating func create(from fields: [String]) -> [Action] {
        guard fields.count == 2,
            let pinned = ImageName("\(image.repository)@\(image.digest ?? fields[1])")
        else { return fail(Reasons.endings.containerNotStarted("podman returned no image digest")) }
        wasCreationAttempted = true
        return [.recordImage(pinned.reference)] + call(.create(imageID: fields[0]))
    }

    private mutating func handleExit(_ response: Podman.Response) -> [Action] {
        switch response {
        case .failed(let why): return fail(Reasons.endings.containerLost(why))
        case .done(let fields):
            guard fields.count == 2, ["exited", "stopped"].contains(fields[0]),
                let code = UInt8(fields[1])
            else { return fail(Reasons.endings.containerLost(fields.joined(separator: " "))) }
            return end(.exit(.code(Int32(code))))
        }
    }

    private mutating func stop(_ signal: EndSignal, hasProgram: Bool) -> [Action] {
        let isFirst = !isStopped
        isStopped = true
        return switch step {
        case .findImage, .pull: [.cancelCall]
        // Interrupting these would leave state that podman cannot remove; the task has not begun.
        case .create, .prepare, .findProcess: []
        // Podman would reinitialize a container that was killed before it started.
        case .attach where isFirst && !hasProgram: [.cancelCall, .signal(.kill)]
        case .attach where signal == .terminate && !hasOwnEntrypoint:
            [stopSignal.map(Action.sendStopSignal) ?? .signal(signal)]
        case .attach, .readExit, nil: [.signal(signal)]
        }
    }

    private mutating func call(_ next: Step) -> [Action] {
        step = next
        return [.call(next)]
    }

    private mutating func fail(_ reason: Reason) -> [Action] {
        (isStopped ? [] : [.note(reason.text)]) + end(.failed(reason))
    }

    private mutating func end(_ ending: RunMachine.Ending) -> [Action] {
        step = nil
        return [.signal(.kill), .end(ending), .cleanUp(isCreated: wasCreationAttempted)]
    }
}
