// The start of a shell task, which touches paths and users that its job has chosen.

internal import LockLease
internal import Manifests
internal import Platform
internal import Vocabulary

/// A command that has been started off the loop, and that a ``ShellRun`` has to take over.
struct ShellStart: Sendable {
    let child: SpawnedChild
    let cgroups: CgroupRoot?
    let memoryLimit: Int?
    let folders: RunFolders
    /// The folder with the task's files; `nil` if it has none.
    let folder: RunFolders.Folder?
    /// Which interpreter has replaced the one in the script's `#!` line, and why.
    private(set) var substitution: String?

    /// Starts the task, however long that takes.
    ///
    /// - Throws: ``SpawnError`` if nothing was started, including when the host forbids it.
    init(
        _ spec: ShellTask,
        with inputs: TaskInputs,
        folders: RunFolders,
        as start: StartingTask
    ) throws(SpawnError) {
        let (order, host, secrets) = (inputs.order, inputs.host, inputs.secrets)
        func canStart(_ task: ShellTask) -> Bool {
            FileStore.exists(task.executable)
                && ifValid { try host.command(for: task, of: order, secrets: secrets) } != nil
        }
        let written = try TaskVariables.applying(inputs.values, to: spec, of: order.spec)
        var task = written.effective
        // This does not block; it records what to blame if the following calls hang.
        start.wait(for: [spec.effective.executable])
        // Earlier releases ran shell scripts under the task's shell, which must keep working. Any
        // other script fails below, with the reason why its interpreter cannot start.
        if task != written, !canStart(task),
            let other = Self.alternativesOnPath(to: task).first(where: canStart)
                ?? (task.isRunByShell ? written : nil)
        {
            substitution =
                "\(other.executable), since this host lacks or forbids \(task.executable)"
            task = other
        }
        start.waitForUser()
        var command = try host.command(for: task, of: order, secrets: secrets)
        var folder: RunFolders.Folder?
        if !task.attached.isEmpty {
            let owner = command.identity ?? .own
            start.wait(for: [folders.baseFolder])
            let made = try folders.make(with: task.attached, for: owner)
            folder = made
            command.environment[TaskVariables.folder] = made.path
            if task.directory == nil, !written.attached.isEmpty { command.directory = made.path }
            if written.script == nil, task.script != nil, task.isRunByShell {
                // Split a pasted `#!/bin/bash -eu -o pipefail`, which worked while it was ignored.
                command.arguments = command.arguments.flatMap {
                    $0.split(separator: " ").map(String.init)
                }
            }
            if let script = task.script { command.arguments.append("\(made.path)/\(script.name)") }
        }
        start.wait(for: [spec.directory, spec.effective.executable].compactMap(\.self))
        do throws(SpawnError) {
            let name = order.grant.run.text
            child = try command.start(named: name, under: host.cgroups, as: start.child)
        } catch {
            if let folder { folders.remove(folder) }
            throw error
        }
        (cgroups, memoryLimit) = (host.cgroups, command.limits.memory)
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
}
