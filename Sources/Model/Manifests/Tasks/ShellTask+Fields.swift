// The fields of a shell task.

package import Fields
internal import Messages
package import Vocabulary

extension ShellTask: Document {
    package static let blank = Self(command: "")

    package static let table = FieldTable<Self>(commandFields, environmentFields, exitFields)
        .choosing(for: "task") {
            $0.report(\.command, Reasons.validation.fieldMissing("a command, argv or a script"))
        }

    /// The task's format: a mapping, or just the command if no other field is set.
    package static let format = table.format.or(.command) {
        $0.string != nil
    } expand: {
        Self(command: $0)
    } shorten: { task in
        task.command.flatMap { task == Self(command: $0) ? $0 : nil }
    }

    private static let commandFields: [Field<Self>] = [
        Field(
            "command",
            \.command,
            .command,
            help: "The shell command; it may have several lines.",
            example: "/opt/backup.sh --full"
        )
        .known(as: "cmd")
        .alternative(),
        Field(
            "argv",
            \.program,
            .program,
            help: "A program's path and arguments, run without a shell.",
            example: ["/opt/backup.sh", "--full"]
        )
        .known(as: "args")
        .alternative(),
        Field(
            "script",
            \.script,
            .script,
            help: "A script, beginning with a `#!` line that names its interpreter.",
            example: "#!/bin/sh\necho hello\n"
        )
        .alternative(),
        Field(
            "files",
            \.files,
            .files,
            help: """
                File contents by name, written to a new folder, `$ROTA_FILES`, for each run. The \
                task starts there unless `directory` is set.
                """,
            example: ["conf/app.ini": "level = 3\n"]
        )
        .checked { task, members in task.checkAttachedSize(at: members.location(of: \.files)) },
        Field("shell", \.shell, .path, help: "The shell that runs `command`.", example: "/bin/bash")
            // Skip `shell` if the task has `argv`, or a `command` that could not be decoded.
            .read { !$0.has(\.program) && ($0.isRead(\.command) || !$0.has(\.command)) }
            .encoded { $0.command != nil && $0.shell != blank.shell }
            .checked { _, members in
                guard members.has(\.shell), !members.has(\.command) else { return }
                if members.has(\.program) {
                    members.report(\.shell, Reasons.tasks.shellWithArgv())
                } else if members.has(\.script) {
                    members.report(\.shell, Reasons.tasks.shellWithScript())
                }
            },
    ]

    private static let environmentFields: [Field<Self>] = [
        Field(
            "directory",
            \.directory,
            .directory,
            help: """
                The working directory: a path, which may begin with `~` for the user's home \
                folder. If not given: `$ROTA_FILES` if the task has a script or a file, else `/`, \
                or the node's data folder if neither job nor node names a user.
                """,
            example: "/srv/backup"
        )
        .known(as: "cwd"),
        environmentField(\.environment),
        inputField(\.input),
        userField(\.user),
        Field(
            "umask",
            \.umask,
            .umask,
            help: "The file mode creation mask, as octal digits in quotes.",
            example: "027"
        ),
        Field(
            "nice",
            \.niceness,
            .integer(in: Manifests.Limits.niceness),
            help: "The nice value; higher means lower CPU priority.",
            example: 10
        )
        .known(as: "niceness"),
        limitsField(\.limits),
    ]

    private static let exitFields: [Field<Self>] = [
        successField(rule: \.success),
        Field(
            "leftovers",
            \.leftovers,
            .enumeration,
            help: """
                What happens to processes that outlive the command. They are killed (`end`), \
                waited for (`wait`), or left running (`leave`). Without this field, killing any \
                opens an incident.
                """
        )
        .encoded { $0.statesLeftovers }
        .then { task, members in
            // `end` is also the default, so record whether it was written out.
            task.endsLeftoversOnPurpose = task.leftovers == .end && members.has(\.leftovers)
        },
        skipField(\.skipCodes),
    ]

    /// The shell command line; `nil` if the task has another form.
    package var command: String? {
        get { if case .line(let line) = form { line } else { nil } }
        set { form = newValue.map(Form.line) ?? form }
    }

    /// The program and its arguments; `nil` if the task has another form.
    package var program: [String]? {
        get { if case .program(let arguments) = form { arguments } else { nil } }
        set { form = newValue.map(Form.program) ?? form }
    }
}

extension TaskLimits: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "memory",
            \.memory,
            .size(in: Limits.taskMemory),
            help: "The memory limit for the whole run; without cgroups, for each process.",
            example: "512MB"
        )
        .known(as: "mem"),
        Field(
            "cpu",
            \.cpuTime,
            .duration(in: Limits.taskCPUTime).only("whole seconds, such as 30s") {
                $0.components.attoseconds == 0
            },
            help: "The CPU time limit for each process, in whole seconds.",
            example: "30s"
        )
        .known(as: "cpu_time"),
        Field(
            "processes",
            \.processes,
            .integer(in: Limits.taskProcesses),
            help: "The process limit for the run; without cgroups, for its user.",
            example: 64
        )
        .known(as: "nproc"),
        Field(
            "files",
            \.files,
            .integer(in: Limits.taskFiles),
            help: "How many files each process may have open.",
            example: 256
        )
        .known(as: "nofile"),
        Field(
            "file_size",
            \.fileSize,
            .size(in: Limits.taskFileSize),
            help: "The maximum size of a file that the task writes.",
            example: "1GB"
        )
        .known(as: "fsize"),
    ])
}

extension Format<String> {
    fileprivate static var command: Self {
        text(bytes: Limits.commandBytes).notBlank(Reasons.tasks.commandEmpty())
    }

    fileprivate static var directory: Self {
        text(bytes: Limits.pathBytes)
            .only("a path that starts with /, or ~ for the home folder of its user") {
                $0.hasPrefix("/") || ($0 + "/").hasPrefix(ShellTask.home + "/")
            }
    }
}

extension Format<[String]> {
    static var argumentList: Self {
        list(of: Format<String>.text(bytes: Limits.commandBytes), count: Limits.arguments)
    }

    /// Returns whether `arguments` are within the size limit, and reports an error if they are not.
    static func fitsCommandLine(_ arguments: [String], at location: DocumentLocation) -> Bool {
        let limit = Limits.commandBytes
        let bytes = arguments.reduce(0) { $0 + $1.utf8.count + 1 }
        return location.require(bytes <= limit, Reasons.tasks.commandTooLong(limit))
    }

    /// The format of a program's path and arguments; one invalid item rejects the whole list.
    fileprivate static var program: Self {
        let list = argumentList
        return list.reading { value, location in
            guard let items = value.array, !items.isEmpty else {
                let example = #"["/usr/bin/rsync", "-a", "/srv", "backup:"]"#
                location.reportInvalid(value, write: "a list of strings such as \(example)")
                return nil
            }
            guard let arguments = list.read(value, location), arguments.count == items.count,
                fitsCommandLine(arguments, at: location)
            else { return nil }
            let isPath = arguments[0].hasPrefix("/")
            return location[0].require(isPath, of: items[0], write: "a path that starts with /")
                ? arguments : nil
        }
    }
}

extension Format<Int> {
    /// A umask is a string such as `022`, since YAML and JSON would disagree on a number's base.
    fileprivate static var umask: Self {
        parsed(
            .phrase(forms: ["\"NNN\""], pattern: "^0?[0-7]{3}$"),
            advice: #"octal digits in quotes, such as "027""#
        ) { text in
            guard (3...4).contains(text.utf8.count), text.utf8.allSatisfy({ (0x30...0x37) ~= $0 }),
                let mask = Int(text, radix: 8), Limits.umask.contains(mask)
            else { return nil }
            return mask
        } text: { mask in
            mask.padded(to: 3, radix: 8)
        }
    }
}
