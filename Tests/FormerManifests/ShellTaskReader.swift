// A shell task, read from a document.

internal import Vocabulary

/// Reads the field `shell` of a spec: a command line, or a mapping.
enum ShellTaskReader {
    private static let fieldNames = [
        "command", "argv", "shell", "directory", "environment", "input", "user", "umask", "nice",
        "limits", "success", "leftovers", "skip",
    ]

    static func read(_ value: Value, in fields: MappingReader) -> ShellTask? {
        if case .string = value {
            guard let command = fields.text("shell", limit: Limits.commandBytes) else {
                return nil
            }
            return checked(command, "shell", fields).map { ShellTask(command: $0) }
        }
        guard
            let inner = MappingReader(
                value,
                at: fields.place("shell"),
                known: fieldNames,
                faults: fields.faults
            )
        else { return nil }
        let form = readForm(inner)
        // Read on without one: the other faults are wanted too.
        var task = form ?? ShellTask(command: "")
        task.directory = readDirectory(inner)
        task.environment =
            inner.textMap(
                "environment",
                count: Limits.environmentEntries,
                limit: Limits.environmentBytes
            ) { name, _ in ShellTask.flaw(ofVariable: name) } ?? [:]
        task.input = inner.text("input", limit: Limits.inputBytes)
        task.user = readUser(inner)
        task.umask = readUmask(inner)
        task.niceness = inner.integer("nice", in: Limits.niceness)
        readLimits(inner, into: &task.limits)
        readSuccess(inner, into: &task)
        task.leftovers = inner.word("leftovers") ?? .end
        return form == nil ? nil : task
    }

    /// A line and its shell, or a program; `nil` after a fault.
    private static func readForm(_ fields: MappingReader) -> ShellTask? {
        switch (fields["command"], fields["argv"]) {
        case (nil, nil):
            fields.fault("command", "this is missing; write a command, or argv")
            _ = path("shell", fields)
            return nil
        case (_?, _?):
            fields.fault("argv", "the task has command as well; write one of the two")
            return nil
        case (_?, nil):
            let command = fields.text("command", limit: Limits.commandBytes)
            guard let command = command.flatMap({ checked($0, "command", fields) }) else {
                return nil
            }
            var task = ShellTask(command: command)
            task.shell = path("shell", fields) ?? task.shell
            return task
        case (nil, let words?):
            if fields["shell"] != nil {
                fields.fault("shell", "no shell runs argv; remove it, or write command")
            }
            return readProgram(words, fields).map { ShellTask(program: $0) }
        }
    }

    private static func readProgram(_ value: Value, _ fields: MappingReader) -> [String]? {
        let form = #"a list of texts such as ["/usr/bin/rsync", "-a", "/srv", "backup:"]"#
        guard let items = value.array, !items.isEmpty else {
            fields.wrong("argv", value, write: form)
            return nil
        }
        guard items.count <= Limits.arguments else {
            let most = Limits.arguments
            fields.fault("argv", "this has \(items.count) entries; at most \(most) are allowed")
            return nil
        }
        let words = items.enumerated().compactMap { index, item in
            fields.text(item, at: "\(fields.place("argv"))/\(index)", limit: Limits.commandBytes)
        }
        guard words.count == items.count, let program = words.first else { return nil }
        guard words.reduce(0, { $0 + $1.utf8.count + 1 }) <= Limits.commandBytes else {
            let most = Limits.commandBytes
            fields.fault("argv", "this has more than \(most) bytes; put long text into input")
            return nil
        }
        guard program.hasPrefix("/") else {
            fields.faults.add(
                "\(fields.place("argv"))/0",
                "this is \(Value.string(program).inMessage); write a path that starts with /"
            )
            return nil
        }
        return words
    }

    private static func checked(
        _ command: String,
        _ name: String,
        _ fields: MappingReader
    ) -> String? {
        guard command.contains(where: { !$0.isWhitespace }) else {
            fields.fault(name, "the command is empty; write what to run")
            return nil
        }
        return command
    }

    static func path(
        _ name: String,
        _ fields: MappingReader,
        orElse other: String = ""
    ) -> String? {
        guard let path = fields.text(name, limit: Limits.pathBytes) else { return nil }
        guard path.hasPrefix("/") else {
            fields.wrong(name, .string(path), write: "a path that starts with /\(other)")
            return nil
        }
        return path
    }

    private static func readDirectory(_ fields: MappingReader) -> String? {
        if fields["directory"]?.string == ShellTask.home { return ShellTask.home }
        return path("directory", fields, orElse: ", or ~ for the home folder of its user")
    }

    private static func readUser(_ fields: MappingReader) -> String? {
        guard let user = fields.text("user", limit: Limits.userBytes) else { return nil }
        guard ShellTask.isUser(user) else {
            fields.wrong("user", .string(user), write: "the name of a user, such as backup")
            return nil
        }
        return user
    }

    /// Text, lest YAML and JSON read the digits to different bases.
    private static func readUmask(_ fields: MappingReader) -> Int? {
        guard let value = fields["umask"] else { return nil }
        guard let mask = value.string.flatMap(UmaskText.parse) else {
            fields.wrong("umask", value, write: #"octal digits in quotes, such as "027""#)
            return nil
        }
        return mask
    }

    private static func readLimits(_ fields: MappingReader, into limits: inout TaskLimits) {
        guard let value = fields["limits"],
            let inner = MappingReader(
                value,
                at: fields.place("limits"),
                known: ["memory", "cpu", "processes", "files", "file_size"],
                faults: fields.faults
            )
        else { return }
        limits.memory = inner.size("memory", in: Limits.taskMemory)
        limits.processes = inner.integer("processes", in: Limits.taskProcesses)
        limits.files = inner.integer("files", in: Limits.taskFiles)
        limits.fileSize = inner.size("file_size", in: Limits.taskFileSize)
        guard let time = inner.duration("cpu", in: Limits.taskCPUTime) else { return }
        guard time.components.attoseconds == 0 else {
            let text = DurationText.format(time)
            return inner.wrong("cpu", .string(text), write: "whole seconds, such as 30s")
        }
        limits.cpuTime = time
    }

    private static func readSuccess(_ fields: MappingReader, into task: inout ShellTask) {
        task.skipCodes = fields.integers("skip", count: Limits.exitCodes, in: Limits.exitCode) ?? []
        let codes = fields.integers("success", count: Limits.exitCodes, in: Limits.exitCode)
        guard let codes else { return }
        guard !codes.isEmpty else {
            guard fields["success"]?.array?.isEmpty == true else { return }
            return fields.fault("success", "no exit would be a success; write [0], or remove it")
        }
        // The same as saying nothing.
        task.successCodes = codes == [0] ? [] : codes
    }
}

/// File mode masks as people write them: `022`.
enum UmaskText {
    static func parse(_ text: String) -> Int? {
        guard (3...4).contains(text.utf8.count), text.utf8.allSatisfy({ (0x30...0x37) ~= $0 }),
            let mask = Int(text, radix: 8), Limits.umask.contains(mask)
        else { return nil }
        return mask
    }

    static func format(_ mask: Int) -> String {
        let digits = String(mask, radix: 8)
        return String(repeating: "0", count: max(0, 3 - digits.count)) + digits
    }
}
