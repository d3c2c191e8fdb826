internal import Vocabulary

/// Translates a systemd service's commands into one shell script.
///
/// Each program gets exactly the arguments that systemd would pass.
///
/// - SeeAlso: systemd.service(5), "Command lines".
struct ServiceCommands {
    /// The command settings, in execution order.
    static let steps = ["ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost", "ExecStop"]

    private static let section = SystemdService.section
    /// The exit code for an unmet condition, chosen because no convention uses it.
    private static let skipCode = 199
    /// The names of the exit codes from 64 on, as in sysexits.h.
    private static let codeNames = """
        USAGE DATAERR NOINPUT NOUSER NOHOST UNAVAILABLE SOFTWARE OSERR OSFILE CANTCREAT IOERR \
        TEMPFAIL PROTOCOL NOPERM CONFIG
        """.split(separator: " ")

    private struct Command {
        let step: String
        /// The prefixes: `-` ignores failure, `@` sets argv[0], `:` keeps `$`, `+`/`!` run as root.
        let flags: Substring
        let argv: [String]
    }

    private var commands: [Command] = []
    /// The environment files, as arguments for ``VariableScript``.
    private var files: [String] = []
    private var successCodes: [Int] = []

    /// Sets the imported job's shell command to a script that runs all commands of `unit` in order.
    static func read(_ draft: inout Translation, of unit: UnitName) {
        guard draft[section + "ExecStart"] != nil else {
            return draft.refuse(section + "ExecStart", "this is missing")
        }
        var service = Self()
        service.readFiles(&draft, of: unit)
        service.readSuccessCodes(&draft)
        for step in steps { service.read(step, &draft, of: unit) }
        guard service.commands.count * service.files.joined().utf8.count < 1 << 20 else {
            let why = "the list of files, repeated for each command, is longer than 1 MiB"
            return draft.refuse(section + "EnvironmentFile", why)
        }
        var lines = service.commands.map(service.line)
        // A leading `-` means that the directory may be missing, so the script tries to enter it.
        if let written = draft[section + "WorkingDirectory"]?.string, written.hasPrefix("-"),
            let folder = ifValid({ try unit.expanding(String(written.dropFirst())) })
        {
            let target = folder == "~" ? folder : folder.shellQuoted
            lines.insert("{ cd \(target) 2>/dev/null || true; }", at: 0)
        }
        draft.set("shell.command", .string(lines.joined(separator: " &&\n")))
        if service.commands.contains(where: { service.plainWords(of: $0) == nil }) {
            draft.set("shell.files", .object([VariableScript.name: .string(VariableScript.text)]))
        }
        if service.commands.count == 1, !service.successCodes.isEmpty {
            draft.set("shell.success", .array(([0] + service.successCodes).map { .of($0) }))
        }
        if draft[section + "ExecCondition"] != nil { draft.set("shell.skip", [.of(skipCode)]) }
        if draft[section + "Type"] != "oneshot" {
            draft.markLost(
                [section + "ExecStartPost"],
                .timing,
                "this command runs after ExecStart ends, not alongside it"
            )
            draft.markLost(
                [section + "ExecStop"],
                .outcome,
                "this command runs only if ExecStart succeeds, right after it"
            )
        }
    }

    private mutating func readFiles(_ draft: inout Translation, of unit: UnitName) {
        let user = draft.job.spec.text(at: "shell.user") ?? "the task user"
        let target = "shell.command, which reads it on the node as \(user)"
        draft.map(Self.section + "EnvironmentFile", as: target) { lines in
            for line in lines.allStrings {
                let path = try unit.expanding(String(line.trimmingPrefix("-")))
                guard path.hasPrefix("/") else {
                    throw Untranslatable(.string(path), write: "an absolute path")
                }
                let pattern = path.unicodeScalars.map {
                    "*?[]!".unicodeScalars.contains($0) ? "\($0)" : "\($0)".shellQuoted
                }
                files += [line.hasPrefix("-") ? "--optional" : "--required", pattern.joined()]
            }
            return .null
        }
    }

    private mutating func readSuccessCodes(_ draft: inout Translation) {
        let path = Self.section + "SuccessExitStatus"
        let words: [Substring] = draft.texts(at: path).flatMap { $0.split(separator: " ") }
        let codes = words.map { word -> Int? in
            if let number = UInt8(word) { return Int(number) }
            if let index = Self.codeNames.firstIndex(of: word) { return index + 64 }
            return ["SUCCESS", "FAILURE"].firstIndex(of: word)  // Their codes are 0 and 1.
        }
        successCodes = Set(codes.compactMap(\.self)).subtracting([0]).sorted()
        draft.markMapped(path, to: "shell")
        if codes.contains(nil) {
            draft.markChanged(
                path,
                .outcome,
                "only the listed exit codes count as success; listed signals now count as failure"
            )
        }
    }

    private mutating func read(_ step: String, _ draft: inout Translation, of unit: UnitName) {
        let path = Self.section + step
        draft.map(path, as: "shell.command") { lines in
            for line in lines.allStrings {
                for part in try UnitTokenizer.split(line).split(whereSeparator: \.isSeparator) {
                    var argv = part.map(\.text)
                    let flags = argv[0].prefix { "-@+!:".contains($0) }
                    argv[0].removeFirst(flags.count)
                    argv = try argv.map(unit.expanding)
                    guard let first = argv[0].first,
                        first == "/" || first.isLetter || first.isNumber || first == "[",
                        argv.count > 1 || !flags.contains("@")
                    else { throw Untranslatable(.string(argv[0]), write: "a program") }
                    commands.append(Command(step: step, flags: flags, argv: argv))
                }
            }
            return .null
        }
        let own = commands.filter { $0.step == step }
        let isSearched = own.contains { $0.argv[0].first != "/" }
        if isSearched, draft.job.spec.text(at: "shell.environment.PATH") != nil {
            let how = "the program is now looked up in the job's PATH; write its absolute path"
            draft.markChanged(path, .variables, how)
        }
        // One `+` or `!` means root; `!!` does so only on kernels without ambient capabilities.
        let isPrivileged = own.contains { $0.flags.count { "+!".contains($0) } == 1 }
        if isPrivileged, draft.job.spec["shell"]?["user"] != "root" {
            let how = "a command with + or ! ran as root, and now runs as the job's user"
            draft.markChanged(path, .user, how)
        }
    }

    /// The shell text that runs `command` and treats its exit code as systemd would.
    private func line(for command: Command) -> String {
        let argv =
            plainWords(of: command) ?? [VariableScript.call] + files + ["--"]
            + Self.arguments(of: command).map(\.shellQuoted)
        let call = argv.joined(separator: " ")
        if command.flags.contains("-") { return "{ \(call) || true; }" }
        let codes = ([0] + successCodes).map(String.init).joined(separator: "|")
        // As in systemd, a condition that exits with 255 fails the run; other failures skip it.
        if command.step == "ExecCondition" {
            return "{ \(call); case $? in \(codes)) ;; 255) exit 255 ;; "
                + "*) exit \(Self.skipCode) ;; esac; }"
        }
        // For a single command, `shell.success` already lists the codes that count as success.
        guard command.step == "ExecStart", commands.count > 1, !successCodes.isEmpty else {
            return call
        }
        return "{ \(call); set -- $?; case $1 in \(codes)) ;; *) exit $1 ;; esac; }"
    }

    /// The command's arguments in systemd's notation, where `$$` is a literal dollar sign.
    private static func arguments(of command: Command) -> [String] {
        func literal(_ text: String) -> String {
            text.unicodeScalars.map { $0 == "$" ? "$$" : "\($0)" }.joined()
        }
        var start = [command.argv[0]]
        if command.flags.contains("@") {
            // `$0` is the program, `$1` its argv[0], and the remaining words are its arguments.
            start = ["/bin/bash", "-c", #"exec -a "$1" "$0" "${@:2}""#] + start
        } else if start[0].first != "/" {
            // Use `env` to bypass shell builtins such as `echo`, `test` and `kill`.
            start.insert("/usr/bin/env", at: 0)
        }
        return start.map(literal)
            + command.argv.dropFirst().map { command.flags.contains(":") ? literal($0) : $0 }
    }

    /// The command as shell words, or `nil` if a shell would not expand variables as systemd does.
    private func plainWords(of command: Command) -> [String]? {
        let argv = Self.arguments(of: command).map(Self.plainWord)
        return files.isEmpty && !argv.contains(nil) ? argv.compactMap(\.self) : nil
    }

    /// Quotes one argument for a shell, or returns `nil` if ``VariableScript`` must expand it.
    private static func plainWord(_ text: String) -> String? {
        // Work on scalars: to systemd, a combining accent does not change the preceding character.
        var rest = text.unicodeScalars.map(Character.init)[...]
        // A word of the form `$NAME` is split into arguments, by rules that a shell lacks.
        guard rest.first != "$" || rest.starts(with: "${") || rest.starts(with: "$$") else {
            return nil
        }
        var done = ""
        var literal = ""
        while let first = rest.first {
            guard rest.starts(with: "${") else {
                literal.append(first)
                rest = rest.dropFirst(rest.starts(with: "$$") ? 2 : 1)
                continue
            }
            let name = String(rest.dropFirst(2).prefix { $0 != "}" })
            guard ShellTask.validationError(ofVariable: name) == nil,
                rest.starts(with: "${\(name)}")
            else {
                return nil
            }
            done += (literal.isEmpty ? "" : literal.shellQuoted) + "\"${\(name)}\""
            literal = ""
            rest = rest.dropFirst(name.count + 3)  // This skips `${`, the name and `}`.
        }
        return done + (literal.isEmpty && !done.isEmpty ? "" : literal.shellQuoted)
    }
}
