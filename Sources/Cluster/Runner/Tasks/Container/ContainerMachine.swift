// The life of one container, from the look for its image to its removal.

internal import Platform
internal import Vocabulary

/// Decides which call of podman comes next; there is one at a time.
///
/// Each step is a call of its own, so that podman's failures are never taken for the task's exit
/// code. The end is told once, and whatever may have been created is removed after it.
struct ContainerMachine: Equatable, Sendable {
    enum Step: Equatable, Sendable {
        /// Answers the image's id and digest.
        case findImage
        case pull
        case create(imageID: String)
        /// Makes the container's first process, which waits before it runs anything.
        case prepare
        /// Answers that process's id.
        case findProcess
        /// Lets the task begin, and lasts as long as it does.
        case attach
        /// Answers the container's state and exit code.
        case readExit
    }

    enum Event: Equatable, Sendable {
        case begun
        case answered(Podman.Answer)
        /// The answer to ``Action/confine(_:)``, with what has gone wrong.
        case confined(failure: String?)
        /// `hasProgram`: Whether the task's program is there to get a signal.
        case stop(EndSignal, hasProgram: Bool)
    }

    enum Action: Equatable, Sendable {
        case call(Step)
        /// Ends the call under way, which then answers.
        case cancelCall
        /// Has podman work again, and then begins anew.
        case repair
        /// Remembers the first process, and gives it the run's limits.
        case confine(Int32)
        /// To the first process.
        case signal(EndSignal)
        case note(String)
        case recordImage(String)
        case end(RunMachine.Ending)
        /// The last action, once.
        case cleanUp(isCreated: Bool)
    }

    private let image: ImageName
    private let pull: ContainerTask.Pull
    /// `nil` before the beginning and after the end.
    private var step: Step?
    private var isRepaired = false
    private var isPulled = false
    private var isCreated = false
    private var isStopped = false

    init(_ task: ContainerTask) {
        image = task.image
        pull = task.pull
    }

    mutating func handle(_ event: Event) -> [Action] {
        switch event {
        case .begun: call(.findImage)
        case .answered(let answer): step.map { take(answer, of: $0) } ?? []
        case .confined(nil): call(.attach)
        case .confined(let why?): fail(Reasons.endings.containerNotStarted(why))
        case .stop(let signal, let hasProgram): stop(signal, hasProgram: hasProgram)
        }
    }

    private mutating func take(_ answer: Podman.Answer, of step: Step) -> [Action] {
        switch (step, answer) {
        case (.attach, _): return call(.readExit)
        case (.readExit, _): return takeExit(answer)
        case (_, _) where isStopped: return fail(Reasons.endings.neverStarted())
        case (.findImage, .done(let words)):
            return pull == .always && !isPulled ? beginPull() : create(from: words)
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
        case (.findProcess, .done(let words)):
            guard let process = words.first.flatMap({ Int32($0) }), process > 1 else {
                return fail(Reasons.endings.containerNotStarted("podman names no process"))
            }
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

    /// By the image's id, so that what runs is what is recorded, whoever moves its tag meanwhile.
    private mutating func create(from words: [String]) -> [Action] {
        guard words.count == 2,
            let pinned = ImageName("\(image.repository)@\(image.digest ?? words[1])")
        else { return fail(Reasons.endings.containerNotStarted("podman names no digest")) }
        isCreated = true
        return [.recordImage(pinned.reference)] + call(.create(imageID: words[0]))
    }

    private mutating func takeExit(_ answer: Podman.Answer) -> [Action] {
        switch answer {
        case .failed(let why): return fail(Reasons.endings.containerLost(why))
        case .done(let words):
            guard words.count == 2, ["exited", "stopped"].contains(words[0]),
                let code = UInt8(words[1])
            else { return fail(Reasons.endings.containerLost(words.joined(separator: " "))) }
            return end(.exit(.code(Int32(code))))
        }
    }

    private mutating func stop(_ signal: EndSignal, hasProgram: Bool) -> [Action] {
        let isFirst = !exchange(&isStopped, with: true)
        return switch step {
        case .findImage, .pull: [.cancelCall]
        // Cut short, these would leave what podman cannot remove; nothing of the task runs yet.
        case .create, .prepare, .findProcess: []
        // Podman would prepare anew a container that has ended before it began.
        case .attach where isFirst && !hasProgram: [.cancelCall, .signal(.kill)]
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
        return [.signal(.kill), .end(ending), .cleanUp(isCreated: isCreated)]
    }
}
