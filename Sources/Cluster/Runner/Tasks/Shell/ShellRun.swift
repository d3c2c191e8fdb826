// Shell tasks: a command with everything it starts.

internal import LockLease
internal import LogSink
internal import Platform
internal import Synchronization
package import Vocabulary

/// A running command in its own session, and in its own cgroup if cgroups are available.
final class ShellRun: RunningTask {
    private let child: ChildProcess
    private let start: ShellStart

    /// Watches a command that has been started; its events arrive after this returns.
    init(_ start: ShellStart, on loop: EventLoop, receive: @escaping TaskReceiver) {
        self.start = start
        let open = Atomic(ChildStream.allCases.count)
        child = ChildProcess(start.child, on: loop) { event in
            switch event {
            case .output(.out, let bytes): receive(.output(.out, bytes))
            case .output(.err, let bytes): receive(.output(.err, bytes))
            case .closed:
                if open.subtract(1, ordering: .relaxed).newValue == 0 { receive(.outputClosed) }
            case .exited(let exit):
                let (cgroup, limit) = (start.child.cgroup, start.memoryLimit)
                receive(.ended(Self.ending(exit).explained(by: cgroup, memoryLimit: limit)))
            }
        }
    }

    private static func ending(_ exit: ChildExit) -> RunMachine.Ending {
        switch exit {
        case .code(let code): .exit(.code(code))
        case .signal(let number): .exit(.signal(number))
        case .unknown(let error): .failed("it exited with an unknown status: \(error)")
        }
    }

    var processID: Int32? { child.processID }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        child.endTree(signal, in: snapshot)
    }
    func isGone(in snapshot: ProcessSnapshot) -> Bool { child.isTreeGone(in: snapshot) }
    func leftovers(in snapshot: ProcessSnapshot) -> [String] { child.members(in: snapshot) }

    func leave() {
        child.detach()
        if let cgroup = start.child.cgroup { start.cgroups?.release(cgroup) }
    }

    func pauseOutput() { child.pauseOutput() }
    func resumeOutput() { child.resumeOutput() }
    func closeOutput() { child.closeOutput() }

    func release() {
        child.release()
        start.child.cgroup?.remove()
        if let folder = start.folder { start.folders.remove(folder) }
    }
}

extension RunReport {
    /// Records which shell ran `task` when a runner before 0.4.0 ignored its `#!` line.
    package mutating func recordIgnoredInterpreter(of task: TaskSpec?) {
        guard exit != nil, case .shell(let task)? = task, task.effective != task else { return }
        results[Completion.interpreterResult] =
            "\(task.executable), since this host's runner is of an older release"
    }
}
