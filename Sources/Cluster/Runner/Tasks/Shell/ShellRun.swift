// Shell tasks: a command with everything it starts.

internal import LockLease
internal import LogSink
internal import Manifests
internal import Platform
internal import Synchronization
package import Vocabulary

/// A running command in its own session, and in its own cgroup if cgroups are available.
final class ShellRun: RunningTask {
    private let child: ChildProcess
    private let cgroup: CgroupFolder?
    private let cgroups: CgroupRoot?
    private let folders: RunFolders
    /// The folder with the task's files; `nil` if it has none.
    private let folder: RunFolders.Folder?

    /// Starts the task; its events arrive after this returns.
    ///
    /// - Throws: ``SpawnError`` if nothing was started, including when the host forbids it.
    init(_ spec: ShellTask, in context: TaskContext, folders: RunFolders) throws(SpawnError) {
        let (order, host, secrets) = (context.order, context.host, context.secrets)
        func canStart(_ task: ShellTask) -> Bool {
            FileStore.exists(task.executable)
                && ifValid { try host.command(for: task, of: order, secrets: secrets) } != nil
        }
        let written = try TaskVariables.applying(context.values, to: spec, of: order.spec)
        var task = written.effective
        // Earlier releases ran shell scripts under the task's shell, which must keep working. Any
        // other script fails below, with the reason why its interpreter cannot start.
        if task != written, !canStart(task),
            let other = Self.alternativesOnPath(to: task).first(where: canStart)
                ?? (task.isRunByShell ? written : nil)
        {
            let message = "\(other.executable), since this host lacks or forbids \(task.executable)"
            context.emit(.result(Completion.interpreterResult, message))
            task = other
        }
        var command = try host.command(for: task, of: order, secrets: secrets)
        var folder: RunFolders.Folder?
        if !task.attached.isEmpty {
            let made = try folders.make(with: task.attached, for: command.identity ?? .own)
            folder = made
            command.environment[TaskVariables.folder] = made.path
            if task.directory == nil, !written.attached.isEmpty { command.directory = made.path }
            if written.script == nil, task.script != nil, task.isRunByShell {
                // A pasted `#!/bin/bash -eu -o pipefail` worked when it was ignored, and still
                // must.
                command.arguments = command.arguments.flatMap {
                    $0.split(separator: " ").map(String.init)
                }
            }
            if let script = task.script { command.arguments.append("\(made.path)/\(script.name)") }
        }
        do throws(SpawnError) {
            (child, cgroup) = try Self.spawn(command, in: context)
        } catch {
            if let folder { folders.remove(folder) }
            throw error
        }
        cgroups = host.cgroups
        self.folders = folders
        self.folder = folder
    }

    /// Variants of `task`, one for each program on its `PATH` named like its script's interpreter.
    private static func alternativesOnPath(to task: ShellTask) -> [ShellTask] {
        guard let text = task.script?.text, let name = task.executable.split(separator: "/").last
        else { return [] }
        let folders = (task.environment["PATH"] ?? TaskVariables.searchPath).split(separator: ":")
        return folders.filter { $0.hasPrefix("/") }.compactMap { folder in
            let path = "\(folder)/\(name)"
            guard let mode = FileStore.mode(of: path), mode & 0o111 != 0 else { return nil }
            var other = task
            other.script = TaskFile(
                script: text.replacing(task.executable, with: path, maxReplacements: 1)
            )
            // A `#!` line cannot name a path with blanks.
            return other.executable == path ? other : nil
        }
    }

    private static func spawn(
        _ command: ChildCommand,
        in context: TaskContext
    ) throws(SpawnError) -> (child: ChildProcess, cgroup: CgroupFolder?) {
        let open = Atomic(ChildStream.allCases.count)
        let (name, receive) = (context.order.grant.run.text, context.receive)
        return try context.host.spawn(command, named: name, on: context.loop) { event, cgroup in
            switch event {
            case .output(.out, let bytes): receive(.output(.out, bytes))
            case .output(.err, let bytes): receive(.output(.err, bytes))
            case .closed:
                if open.subtract(1, ordering: .relaxed).newValue == 0 { receive(.outputClosed) }
            case .exited(let exit):
                let limit = command.limits.memory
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
        if let cgroup { cgroups?.release(cgroup) }
    }

    func pauseOutput() { child.pauseOutput() }
    func resumeOutput() { child.resumeOutput() }
    func closeOutput() { child.closeOutput() }

    func release() {
        child.release()
        cgroup?.remove()
        if let folder { folders.remove(folder) }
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
