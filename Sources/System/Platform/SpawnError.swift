internal import CLinux
internal import Glibc
internal import Vocabulary

/// Why a child could not be started, described with what to do; nothing has run then.
package enum SpawnError: Error, Equatable, Sendable {
    case noSuchProgram(String)
    case notExecutable(String)
    case noSuchDirectory(String)
    case directoryRefused(String)
    /// The arguments and environment exceed the kernel's limit, in total or for one string.
    case tooLarge(bytes: Int)
    /// A string contains a NUL byte, or an environment variable's name is invalid.
    case invalidString(String)
    case outOfProcesses
    /// The limit of processes that applies to the child's own user is reached.
    case userOutOfProcesses
    /// A limit of the host leaves no room for another child; the text says which.
    case hostLimit(String)
    case outOfDescriptors
    case userRefused(String, SystemError)
    case nicenessRefused(Int, SystemError)
    case limitRefused(SystemError)
    case cgroupRefused(String, SystemError)
    /// The caller's own policy forbids the command; the caller supplies the message.
    case forbidden(String)
    case system(SystemError)
}

extension SpawnError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noSuchProgram(let path):
            """
            there is no program `\(path)` on this node. Install it, or write the absolute path \
            of one that exists, such as /bin/sh
            """
        case .notExecutable(let path):
            """
            `\(path)` cannot be executed by the task's user. Check its mode and its owner, and \
            that a script starts with a #! line
            """
        case .noSuchDirectory(let path):
            "there is no folder `\(path)` on this node. Create it, or name an existing one"
        case .directoryRefused(let path):
            "the task's user may not enter the folder `\(path)`. Check its mode and its owner"
        case .tooLarge(let bytes):
            """
            the command and environment total \(bytes) bytes, more than the kernel allows. Put \
            long text into the task's standard input
            """
        case .invalidString(let what):
            "\(what). Correct it: the kernel cannot pass such a string to a process"
        case .outOfProcesses, .userOutOfProcesses:
            """
            the process limit was reached (EAGAIN). Raise the task's processes limit, or the \
            node's TasksMax (systemd) or `ulimit -u`
            """
        case .outOfDescriptors:
            "this node is out of file descriptors. Raise LimitNOFILE or `ulimit -n`"
        case .userRefused(let user, let error):
            "\(error). Run the node as root, or do not run the task as \(user)"
        case .nicenessRefused(let niceness, let error):
            """
            \(error). Only root may set a niceness below the node's own; use a value above \
            \(niceness)
            """
        case .limitRefused(let error):
            "\(error). Remove that limit from the job"
        case .cgroupRefused(let path, let error):
            "\(error). Check who may write to \(path)"
        case .forbidden(let sentence), .hostLimit(let sentence):
            sentence
        case .system(let error):
            "\(error)"
        }
    }
}

extension SpawnError {
    /// Whether the host has run out of something, so that any other child might have failed too.
    package var isShortageOfHost: Bool {
        switch self {
        case .outOfProcesses, .outOfDescriptors, .hostLimit: true
        case .system(let error), .cgroupRefused(_, let error):
            [EAGAIN, EMFILE, ENFILE, ENOMEM, ENOSPC].contains(error.code)
        case .noSuchProgram, .notExecutable, .noSuchDirectory, .directoryRefused, .tooLarge,
            .invalidString, .userOutOfProcesses, .userRefused, .nicenessRefused, .limitRefused,
            .forbidden:
            false
        }
    }

    /// Interprets the step and `errno` at which spawning `command` failed.
    init(_ result: clinux_spawn_result, command: ChildCommand) {
        let code = result.error
        func failure(_ work: String) -> SystemError { SystemError(code: code, while: work) }
        let (program, directory) = (command.program, command.directory ?? "")
        switch (clinux_spawn_step(rawValue: UInt32(result.step)), code) {
        case (CLINUX_STEP_PROCESS, EAGAIN): self = .outOfProcesses
        case (CLINUX_STEP_PROGRAM, EAGAIN): self = .userOutOfProcesses
        case (CLINUX_STEP_PROGRAM, ENOMEM) where command.limits.memory != nil:
            self = .limitRefused(failure("load \(program) within its memory limit"))
        case (CLINUX_STEP_PROCESS, EMFILE), (CLINUX_STEP_PROCESS, ENFILE),
            (CLINUX_STEP_DESCRIPTORS, EMFILE):
            self = .outOfDescriptors
        case (CLINUX_STEP_CGROUP, _):
            let path = command.cgroup?.path ?? ""
            self = .cgroupRefused(path, failure("join the cgroup \(path)"))
        case (CLINUX_STEP_NICENESS, _):
            let niceness = command.niceness ?? 0
            self = .nicenessRefused(niceness, failure("set the niceness to \(niceness)"))
        case (CLINUX_STEP_LIMIT, _):
            let limits = command.limits.kernelLimits
            let name = limits.indices.contains(result.limit) ? limits[result.limit].name : ""
            self = .limitRefused(failure("set the \(name) limit"))
        case (CLINUX_STEP_IDENTITY, _):
            let user = command.identity?.name ?? ""
            self = .userRefused(user, failure("become user \(user)"))
        case (CLINUX_STEP_DIRECTORY, ENOENT), (CLINUX_STEP_DIRECTORY, ENOTDIR):
            self = .noSuchDirectory(directory)
        case (CLINUX_STEP_DIRECTORY, EACCES), (CLINUX_STEP_DIRECTORY, EPERM):
            self = .directoryRefused(directory)
        case (CLINUX_STEP_DIRECTORY, _): self = .system(failure("enter the folder \(directory)"))
        case (CLINUX_STEP_PROGRAM, ENOENT), (CLINUX_STEP_PROGRAM, ENOTDIR):
            self = .noSuchProgram(program)
        case (CLINUX_STEP_PROGRAM, _) where [EACCES, EPERM, ENOEXEC].contains(code):
            self = .notExecutable(program)
        case (CLINUX_STEP_PROGRAM, E2BIG): self = .tooLarge(bytes: command.sizeInBytes)
        case (CLINUX_STEP_PROCESS, _), (CLINUX_STEP_PROGRAM, _):
            self = .system(failure("start \(program)"))
        default: self = .system(failure("start \(program) (process setup step \(result.step))"))
        }
    }
}
