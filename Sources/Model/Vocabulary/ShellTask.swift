// What a shell task runs, as whom, and within which limits.

/// A command line, program or script, run on the node in a POSIX session of its own.
package struct ShellTask: Hashable, ProcessTask {
    package enum Form: Hashable, Sendable {
        /// A line for the shell.
        case line(String)
        /// A program's path and its arguments, run without a shell; never empty.
        case program([String])
        /// A script for the interpreter that its `#!` line names.
        case script(TaskFile)
    }

    /// The handling of processes that remain after the command has exited.
    package enum Leftovers: String, CaseIterable, Hashable, Sendable {
        /// The remaining processes are terminated.
        case end
        /// The run continues until the remaining processes exit.
        case wait
        /// The run ends and leaves the processes running, as cron does.
        case leave
    }

    /// The placeholder for the home folder of the task's user, which only the node can resolve.
    package static let home = "~"
    package static let defaultShell = "/bin/sh"

    package var form: Form
    /// The files placed in the run's folder besides the script, sorted by name.
    package var files: [TaskFile] = []
    /// The shell that runs a command line; unused for a program or script.
    package var shell = defaultShell
    /// The working directory or ``home``; with `nil`, the run's folder if any, or else the node's.
    package var directory: String?
    package var environment: [String: String] = [:]
    /// Text for standard input; `nil`: `/dev/null`.
    package var input: String?
    /// The user to run as; `nil` for the node's own user.
    package var user: String?
    /// The mode bits that are cleared on new files; `nil` to inherit the node's umask.
    package var umask: Int?
    /// The nice value, from -20 (highest priority) to 19; `nil` to inherit the node's.
    package var niceness: Int?
    package var limits = TaskLimits()
    /// Exit codes that count as success; empty: 0.
    package var successCodes: [Int] = []
    /// Exit codes by which the task says that it had nothing to do.
    package var skipCodes: [Int] = []
    package var failurePattern: String?
    package var leftovers = Leftovers.end
    /// Whether the user wrote `leftovers: end`, which is also the default.
    package var endsLeftoversOnPurpose = false

    /// Whether the job says what it wants done with processes that outlive its command.
    package var statesLeftovers: Bool { leftovers != .end || endsLeftoversOnPurpose }

    package init(command: String) {
        form = .line(command)
    }

    /// - Parameter program: A path and its arguments; not empty.
    package init(program: [String]) {
        precondition(!program.isEmpty, "a task's program must not be empty")
        form = .program(program)
    }

    package init(script: String) {
        form = .script(TaskFile(script: script))
    }

    /// The script to run; `nil` if the task has another form.
    package var script: TaskFile? {
        get { if case .script(let file) = form { file } else { nil } }
        set { form = newValue.map(Form.script) ?? form }
    }

    /// The command as a script, if it begins with a `#!` line.
    package var inlineScript: TaskFile? {
        guard case .line(let line) = form else { return nil }
        let text = line.drop { $0.isWhitespace || $0 == "\u{FEFF}" }
        return text.hasPrefix("#!") ? TaskFile(script: String(text)) : nil
    }

    /// The task as it is run: a command's `#!` line is honored unless the task sets `shell`.
    package var effective: Self {
        // `shell` must be the default, and `#!` must name another absolute path, without a CR.
        guard let pasted = inlineScript, shell == Self.defaultShell, pasted.interpreter != [shell],
            pasted.interpreter.first?.hasPrefix("/") == true,
            !pasted.interpreter.joined().contains("\r")
        else { return self }
        return modified(self) { $0.form = .script(pasted) }
    }

    /// The task's script and files; if there are any, each run gets its own folder.
    package var attached: [TaskFile] { script.map { [$0] + files } ?? files }

    /// The path of what is started: the shell, the program itself, or a script's interpreter.
    package var executable: String {
        switch form {
        case .line: shell
        case .program(let argv): argv.first ?? ""
        case .script(let file): file.interpreter.first ?? ""
        }
    }

    /// The executable's arguments, excluding its own name and a script's path.
    package var arguments: [String] {
        switch form {
        case .line(let line): ["-c", line]
        case .program(let argv): Array(argv.dropFirst())
        case .script(let file): Array(file.interpreter.dropFirst())
        }
    }
}

extension JobSpec {
    package var attached: [TaskFile] {
        if case .shell(let task) = task { task.attached } else { [] }
    }
}

extension Unicode.Scalar {
    /// Whether the scalar looks blank or is invisible, but is not whitespace to cron and shells.
    package var isLookalikeSpace: Bool {
        switch properties.generalCategory {
        case .spaceSeparator: self != " "
        // These are the byte order mark, the zero-width space and the word joiner.
        case .format: [0xFEFF, 0x200B, 0x2060].contains(value)
        default: false
        }
    }
}
