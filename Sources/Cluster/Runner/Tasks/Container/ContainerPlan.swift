internal import Documents
internal import Platform
internal import Vocabulary

/// Builds the podman commands for a container that the host rule allows.
struct ContainerPlan: Sendable {
    /// The label that identifies Rota's containers; its value is the run's id.
    static let label = "rota.run"
    /// The longest line that podman reads from a file of variables.
    private static let lineBytes = 65_000

    let run: RunID
    /// The task with all its variables and its effective limits.
    let task: ContainerTask
    let user: HostUser
    /// The limits that are passed as `--ulimit` options, because no cgroup enforces them.
    var processLimits = TaskLimits()
    var allowsNewPrivileges = true

    /// - Throws: ``SpawnError/forbidden(_:)`` for root, or for a variable that cannot be passed.
    init(_ task: ContainerTask, of run: RunID, as user: HostUser) throws(SpawnError) {
        guard user.userID != 0 else {
            throw .forbidden(
                """
                containers cannot run as root. Set another user in the job, or set the node's \
                task-user
                """
            )
        }
        // A variable that does not fit in the env file is passed in podman's own environment.
        let unfit = task.environment.filter { Self.line($0, $1) == nil }.keys
        if let name = unfit.filter(Podman.isAffectedBy).min() {
            throw .forbidden(
                "the variable \(name) is multi-line or very long, so passing it would affect "
                    + "podman itself. Rename it"
            )
        }
        self.run = run
        self.task = task
        self.user = user
    }

    var name: String { "rota-\(run.text)" }

    func command(for step: ContainerMachine.Step) -> ChildCommand {
        switch step {
        case .findImage:
            return podman("image", "inspect", "--format={{.Id}} {{.Digest}}", task.image.reference)
        case .pull: return pull
        case .create(let image): return creation(from: image)
        case .prepare: return podman("init", name)
        case .findProcess:
            let format = "--format={{.State.Pid}} {{.Config.StopSignal}}"
            return podman("container", "inspect", format, name)
        case .attach:
            var command = podman("start", "--attach", "--sig-proxy=false", "--detach-keys=")
            command.arguments += [interactive, name]
            command.input = task.input.map { Array($0.utf8) }
            return command
        case .readExit:
            let format = "--format={{.State.Status}} {{.State.ExitCode}}"
            return podman("container", "inspect", format, name)
        }
    }

    /// The command that sends the container a signal, given by its name or number.
    func command(sending signal: String) -> ChildCommand {
        podman("kill", "--signal=\(signal)", name)
    }

    func timeout(for step: ContainerMachine.Step) -> Duration? {
        switch step {
        case .pull: task.pullTimeout
        case .attach: nil
        case .findImage, .create, .prepare, .findProcess, .readExit: Podman.timeout
        }
    }

    private var interactive: String { "--interactive=\(task.input != nil)" }

    private func podman(_ arguments: String...) -> ChildCommand {
        Podman.command(arguments, as: user)
    }

    /// The `pull` command; a registry's password reaches neither its arguments nor the disk.
    ///
    /// - SeeAlso: containers-auth.json(5).
    private var pull: ChildCommand {
        var command = podman("pull", "--quiet")
        if let user = task.registryUser, let password = task.registryPassword {
            let login: Value = [
                "auth": .string(Base64Codec.text(Array("\(user):\(password)".utf8)))
            ]
            command.input = JSON.bytes(["auths": .object([task.image.registry: login])])
            command.arguments.append("--authfile=/dev/stdin")
        }
        command.arguments.append("docker://" + task.image.reference)
        return command
    }

    /// The `create` command; variables' values stay out of its arguments, which any user can read.
    private func creation(from image: String) -> ChildCommand {
        var command = podman("create", "--name=\(name)", "--label=\(Self.label)=\(run.text)")
        var lines = ""
        for (name, value) in task.environment.sorted(by: { $0.key < $1.key }) {
            if let line = Self.line(name, value) {
                lines += line
            } else {
                command.environment[name] = value
                command.arguments.append("--env=\(name)")
            }
        }
        command.input = Array(lines.utf8)
        command.arguments += options + limitOptions + ["--", image] + task.arguments
        return command
    }

    private var options: [String] {
        var options = [
            "--env-file=/dev/stdin", "--http-proxy=false", "--pull=never", "--no-healthcheck",
            // Output with secrets in it must not reach a file or the journal.
            "--log-driver=none",
            // In a private pid namespace, the kernel ends all processes together with the first.
            "--init=\(task.hasInit)", "--pid=private", "--network=\(task.network.rawValue)",
            interactive,
        ]
        options += task.mounts.map { "--volume=\($0)" }
        if let id = task.mappedUser {
            options += ["--userns=keep-id:uid=\(id),gid=\(id)", "--user=\(id):\(id)"]
        }
        if let bytes = task.sharedMemory { options.append("--shm-size=\(bytes)") }
        if let directory = task.directory { options.append("--workdir=\(directory)") }
        if !allowsNewPrivileges { options.append("--security-opt=no-new-privileges") }
        if !task.entrypoint.isEmpty {
            let list = JSON.bytes(.array(task.entrypoint.map(Value.string)))
            options.append("--entrypoint=" + String(decoding: list, as: UTF8.self))
        }
        return options
    }

    private var limitOptions: [String] {
        let limits = processLimits
        let counts = [
            ("data", limits.memory), ("nproc", limits.processes), ("nofile", limits.files),
            ("fsize", limits.fileSize),
        ]
        var options = counts.compactMap { name, most in most.map { "--ulimit=\(name)=\($0)" } }
        if let seconds = limits.cpuTime?.components.seconds {
            // At the soft limit comes SIGXCPU, at the hard one KILL.
            options.append("--ulimit=cpu=\(seconds):\(seconds + 1)")
        }
        return options
    }

    /// Formats a variable as a line of an env file; `nil` if it is too long or has NUL, LF or CR.
    private static func line(_ name: String, _ value: String) -> String? {
        let line = "\(name)=\(value)"
        let fits = line.utf8.count <= lineBytes && !line.utf8.contains { [0, 10, 13].contains($0) }
        return fits ? line + "\n" : nil
    }
}
