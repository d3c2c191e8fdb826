internal import Vocabulary

/// Parses crontab lines one by one, remembering the variables set so far.
///
/// It refuses lines that seem to have another layout, such as an unexpected user or seconds field.
struct CrontabReader {
    /// Common user names, recognized even in another machine's crontab, and not taken for programs.
    private static let systemUsers: Set = [
        "root", "www-data", "nobody", "postgres", "apache", "nginx", "daemon",
    ]
    private static let programFolders = [
        "/usr/local/bin", "/usr/local/sbin", "/usr/bin", "/usr/sbin", "/bin", "/sbin",
    ]

    private let layout: CrontabFile.Layout
    private let host: CrontabHost
    private var settings = CrontabSettings()
    /// A cache of user lookups, because name services can be slow and crontabs long.
    private var knownUsers: [String: Bool] = [:]
    /// Variables that have become settings, such as `MAILTO`; cron hands them to commands as well.
    private var settingVariables: [String: String] = [:]
    /// The variables whose last assignment was refused.
    private var refusedVariables: Set<String> = []

    init(layout: CrontabFile.Layout, host: CrontabHost) {
        self.layout = layout
        self.host = host
    }

    /// Parses a line and applies it if it is an assignment; `description` is the comment above it.
    mutating func content(of line: Substring, under description: String) -> CrontabFile.Content {
        do throws(CrontabError) {
            if let (name, value) = CrontabSettings.assignment(line) {
                let note = try settings.set(name, to: value)
                refusedVariables.remove(name)
                // A variable missing from the environment became a setting; LOGNAME is ignored.
                if settings.environment[name] == nil, name != "LOGNAME" {
                    settingVariables[name] = value
                }
                return .variable(name: name, value: value, note: note)
            }
            return .entry(try entry(line, description))
        } catch {
            return refuse(line, because: error.reason)
        }
    }

    /// Refuses `line`; if it sets a variable, the commands that name it are refused as well.
    mutating func refuse(_ line: Substring, because reason: String) -> CrontabFile.Content {
        if let (name, _) = CrontabSettings.assignment(line) { refusedVariables.insert(name) }
        return .refused(reason)
    }

    /// The settings for a command, including the variables that its `texts` reference.
    private func settings(for texts: [String]) throws(CrontabError) -> CrontabSettings {
        var own = settings
        for name in VariableUses(in: texts.joined(separator: "\n")).all {
            guard !refusedVariables.contains(name) else {
                throw CrontabError(
                    "it uses \(name), whose assignment above was refused; fix that line"
                )
            }
            // Past the variable limit the job is refused anyway, so no more are added.
            if let value = settingVariables[name],
                own.variableCount <= CrontabSettings.maxVariables
            {
                try own.setVariable(name, to: value)
            }
        }
        return own.forOneLine
    }

    private mutating func entry(
        _ line: Substring,
        _ description: String
    ) throws(CrontabError) -> CrontabEntry {
        let schedule = try CrontabSchedule(line)
        var notes = schedule.notes
        var rest = schedule.rest
        var user: String?
        if layout == .system { user = try takeUser(&rest, schedule) }
        // Skip OpenBSD's flags before the command; no program name begins with a dash.
        while rest.first == "-" { notes.append(try Self.note(onFlags: rest.takeWord())) }
        try checkCommandStart(rest, schedule)
        if let (code, column) = CrontabTokens.lookalikeSpace(in: rest) {
            notes.append("column \(column) has \(code), which a shell does not treat as a space")
        }
        let (command, input) = Self.resolvePercent(rest)
        guard !command.isEmpty else { throw CrontabError("there is no command") }
        if input != nil {
            notes.append(
                "cron cuts the command at %: \(command). The rest is its standard input; write "
                    + "\\% for a percent sign"
            )
        }
        if command.contains("$(crontab") {
            notes.append("the command reads the crontab, which will not list Rota's jobs")
        }
        return CrontabEntry(
            schedule: schedule.text,
            command: command,
            input: input,
            user: user,
            settings: try settings(for: [command, input ?? ""]),
            description: description,
            notes: notes
        )
    }

    private func takeUser(
        _ rest: inout Substring,
        _ schedule: CrontabSchedule
    ) throws(CrontabError) -> String {
        let word = rest.takeWord()
        guard !word.isEmpty else { throw CrontabError("there is no command") }
        try checkFields(word, schedule, rest)
        guard ShellTask.isUser(String(word)) else {
            throw CrontabError(
                """
                \(word.quoted) is not a user name: omit --user-field if the lines have no user field
                """
            )
        }
        return String(word)
    }

    private static func note(onFlags flags: Substring) throws(CrontabError) -> String {
        guard flags.count > 1, flags.dropFirst().allSatisfy({ "nqs".contains($0) }) else {
            throw CrontabError(
                "\(flags.quoted) is not a command: commands do not begin with a dash"
            )
        }
        return "\(flags), a flag of OpenBSD's cron, is ignored"
    }

    /// Rejects a first word that cannot be, or is unlikely to be, the start of a command.
    private mutating func checkCommandStart(
        _ rest: Substring,
        _ schedule: CrontabSchedule
    ) throws(CrontabError) {
        var remainder = rest
        let word = remainder.takeWord()
        guard !word.isEmpty else { return }
        try checkFields(word, schedule, remainder)
        guard layout == .user, isUser(String(word)) else { return }
        let isProgram = Self.programFolders.contains { host.isFile("\($0)/\(word)") }
        // A user's name is accepted if a program has the same name and no absolute path follows.
        guard !isProgram || remainder.first == "/" else { return }
        throw CrontabError(
            "\(word.quoted) looks like a user: pass --user-field if the lines have a user field"
                + (Self.systemUsers.contains(String(word)) ? "" : ", or write the program's path")
        )
    }

    private mutating func isUser(_ word: String) -> Bool {
        if Self.systemUsers.contains(word) { return true }
        if let known = knownUsers[word] { return known }
        let isUser = ShellTask.isUser(word) && host.isUser(word)
        knownUsers[word] = isUser
        return isUser
    }

    /// Rejects extra schedule fields, just as cron rejects a command that begins with a star.
    private func checkFields(
        _ word: Substring,
        _ schedule: CrontabSchedule,
        _ rest: Substring
    ) throws(CrontabError) {
        guard CrontabTokens.isField(word) else { return }
        guard schedule.fields.count == 5 else {
            throw CrontabError("expected a command, but found \(word.quoted)")
        }
        var (remainder, more) = (rest, [word])
        while CrontabTokens.isField(remainder.prefix { !$0.isSpaceOrTab }) {
            more.append(remainder.takeWord())
        }
        let fields = schedule.fields + more
        let count = fields.count == 6 ? "six" : fields.count == 7 ? "seven" : "\(fields.count)"
        let meant = fields.dropFirst().prefix(5).joined(separator: " ")
        throw CrontabError(
            "found \(count) schedule fields, but a crontab has five. If seconds come first, write: "
                + "\(meant) \(remainder)"
        )
    }

    /// The command and its standard input.
    ///
    /// The first bare `%` ends the command, further ones are newlines, `\%` is a percent sign;
    /// input gets a newline at its end, as cron does it.
    private static func resolvePercent(_ text: Substring) -> (String, String?) {
        var parts = [""]
        var isEscaped = false
        // Iterate by scalar, because cron does not combine an accent with the preceding character.
        for character in text.unicodeScalars {
            if character == "%", !isEscaped {
                parts.append("")
            } else {
                if character == "%" { parts[parts.count - 1].unicodeScalars.removeLast() }
                parts[parts.count - 1].unicodeScalars.append(character)
            }
            isEscaped = character == "\\" && !isEscaped
        }
        var command = parts[0]
        while command.last?.isSpaceOrTab == true { command.removeLast() }
        guard parts.count > 1 else { return (command, nil) }
        var input = parts[1...].joined(separator: "\n")
        if !input.isEmpty, !input.hasSuffix("\n") { input += "\n" }
        return (command, input.isEmpty ? nil : input)
    }
}
