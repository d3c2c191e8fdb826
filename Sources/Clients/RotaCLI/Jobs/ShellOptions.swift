internal import CommandTable
internal import Manifests
internal import Vocabulary

/// Builds the `shell` field of a job's spec from `job add`'s options.
enum ShellOptions {
    /// A shell command line, a program with its arguments, or the text of a script.
    enum Command {
        case line(String)
        case program([String])
        case script(String)
    }

    /// Returns the command given by `--script`, `--shell` or `--argv`, if any.
    static func command(
        _ given: Invocation,
        in system: CommandEnvironment
    ) throws(Failure) -> Command? {
        let arguments = given.texts("argv")
        if let path = given.text("script") {
            return .script(try AttachedFiles.text(system.input(path), of: path))
        }
        return given.text("shell").map(Command.line)
            ?? (arguments.isEmpty ? nil : .program(arguments))
    }

    static func task(_ command: Command, _ given: Invocation) throws(Failure) -> Value {
        var task = WrittenFields<ShellTask>()
        switch command {
        case .script(let text): task[\.script] = .string(text)
        case .line(let line):
            task[\.command] = .string(line)
            task[\.shell] = given.textValue("shell-program")
        case .program(let arguments):
            task[\.program] = .of(arguments)
        }
        task[\.umask] = given.textValue("umask")
        task[\.leftovers] = given.textValue("leftovers")
        task[\.niceness] = given.numberValue("nice")
        return .object(task.members.merging(try sharedFields(given)) { $1 })
    }

    /// Returns the fields that shell and container tasks have in common.
    static func sharedFields(_ given: Invocation) throws(Failure) -> [String: Value] {
        var task = WrittenFields<ShellTask>()
        task[\.directory] = given.textValue("dir")
        task[\.input] = given.textValue("input")
        task[\.user] = given.textValue("user")
        task[\.environment] = try given.mappingValue("env")
        task[\.limits] = try given.mappingValue("limit")?.object.map { limits in
            // Limits that are counts must be sent as integers.
            .object(limits.mapValues { Int64($0.string ?? "").map(Value.integer) ?? $0 })
        }
        var codes: [Value] = []
        for text in given.texts("success") {
            guard let code = Int64(text) else {
                throw .usage(
                    "--success expects an exit code such as 2; repeat the option for several"
                )
            }
            codes.append(.integer(code))
        }
        if !codes.isEmpty { task[\.success] = .array(codes) }
        return task.members
    }
}
