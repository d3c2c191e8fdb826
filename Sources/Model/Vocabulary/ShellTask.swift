// What a shell task runs, as whom, and within which limits.

/// A command, run in a session of its own.
package struct ShellTask: Hashable, ProcessTask {
    /// What is started.
    package enum Form: Hashable, Sendable {
        /// A line for the shell.
        case line(String)
        /// A program's path and its arguments, which no shell takes apart; never empty.
        case program([String])
        /// A text for the program that its `#!` line names.
        case script(TaskFile)
    }

    /// What becomes of processes that are still there when the command has ended.
    package enum Leftovers: String, CaseIterable, Hashable, Sendable {
        /// They are ended.
        case end
        /// The run goes on until they have ended by themselves.
        case wait
        /// They go on, and the run is over without them, as under cron.
        case leave
    }

    /// Stands for the home folder of the user as whom the task runs, which only its node knows.
    package static let home = "~"

    package var form: Form
    /// What lies in the run's folder besides the script, in the order of the names.
    package var files: [TaskFile] = []
    /// Runs the line; of no use to a program or script.
    package var shell = "/bin/sh"
    /// A path, or ``home``; `nil`: the run's folder if it has one, else the node's own.
    package var directory: String?
    package var environment: [String: String] = [:]
    /// Text for standard input; `nil`: `/dev/null`.
    package var input: String?
    /// As whom it runs; `nil`: as the node's own user.
    package var user: String?
    /// Bits that are taken from the modes of new files; `nil`: the node's own.
    package var umask: Int?
    /// From -20, the greediest, to 19; `nil`: the node's own.
    package var niceness: Int?
    package var limits = TaskLimits()
    /// Exit codes that count as success; empty: 0.
    package var successCodes: [Int] = []
    /// Exit codes by which the task says that it had nothing to do.
    package var skipCodes: [Int] = []
    package var leftovers = Leftovers.end

    package init(command: String) {
        form = .line(command)
    }

    /// - Parameter program: A path and its arguments; not empty.
    package init(program: [String]) {
        precondition(!program.isEmpty, "a task that starts nothing")
        form = .program(program)
    }

    package init(script: String) {
        form = .script(TaskFile(script: script))
    }

    /// Its script, if that is what is started.
    package var script: TaskFile? {
        get { if case .script(let file) = form { file } else { nil } }
        set { form = newValue.map(Form.script) ?? form }
    }

    /// Its command as a script, if somebody has pasted one with its `#!` line.
    package var pastedScript: TaskFile? {
        guard case .line(let line) = form else { return nil }
        let text = line.drop { $0.isWhitespace || $0 == "\u{FEFF}" }
        return text.hasPrefix("#!") ? TaskFile(script: String(text)) : nil
    }

    /// The task as it is started: a `#!` line is obeyed, unless the task names a `shell` itself.
    package var asStarted: Self {
        guard let pasted = pastedScript, shell == Self(command: "").shell,
            pasted.interpreter != [shell],
            pasted.interpreter.first?.hasPrefix("/") == true,
            !pasted.interpreter.joined().contains("\r")
        else { return self }
        var task = self
        task.form = .script(pasted)
        return task
    }

    /// Its script and its files; a run has a folder of its own if there are any.
    package var attached: [TaskFile] { script.map { [$0] + files } ?? files }

    /// The path of what is started: the shell, the program itself, or a script's interpreter.
    package var executable: String {
        switch form {
        case .line: shell
        case .program(let words): words.first ?? ""
        case .script(let file): file.interpreter.first ?? ""
        }
    }

    /// Its arguments, the program's own name left out, and so the path of a script.
    package var arguments: [String] {
        switch form {
        case .line(let line): ["-c", line]
        case .program(let words): Array(words.dropFirst())
        case .script(let file): Array(file.interpreter.dropFirst())
        }
    }
}

extension JobSpec {
    /// The script and the files of its task.
    package var attached: [TaskFile] {
        if case .shell(let task) = task { task.attached } else { [] }
    }
}
