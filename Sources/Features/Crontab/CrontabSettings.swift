internal import Manifests
internal import Vocabulary

/// The effect of the variables that a crontab has set so far on the lines below them.
package struct CrontabSettings: Equatable, Sendable {
    package private(set) var shell: String?
    package private(set) var zone: String?
    package private(set) var directory: String?
    /// The value of `MAILTO`, shortened if necessary, which becomes the job's owner.
    package private(set) var mailTo: String?
    /// The valid mail addresses in `MAILTO`.
    package private(set) var mailboxes: [String] = []
    /// The maximum start delay, from `RANDOM_DELAY`.
    package private(set) var jitter: Duration?
    package private(set) var environment: [String: String] = [:]
    /// The number of variables, which is kept even when ``environment`` has been cleared.
    package private(set) var variableCount = 0

    /// The maximum number of variables per job, leaving room for the three that cron sets itself.
    static let maxVariables = ShellTask.Limits.variables - 3

    /// The settings for one line, with no variables if there are more than a job can have.
    ///
    /// Copying all preceding variables to every line would cost lines times variables.
    var forOneLine: Self {
        variableCount > Self.maxVariables ? modified(self) { $0.environment = [:] } : self
    }

    /// Parses `name = value`, allowing blanks around `=` and quotes around either side.
    ///
    /// Values are literal, because cron does not expand `$NAME` in them.
    static func assignment(_ line: Substring) -> (name: String, value: String)? {
        var rest = line
        let name: Substring
        if let quote = rest.first, quote == "\"" || quote == "'" {
            rest = rest.dropFirst()
            guard let end = rest.firstIndex(of: quote) else { return nil }
            name = rest[..<end]
            rest = rest[end...].dropFirst()
        } else {
            name = rest.prefix { $0 != "=" && !$0.isSpaceOrTab }
            rest = rest[name.endIndex...]
        }
        guard let first = name.first, first.isLetter || first == "_",
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") })
        else { return nil }
        rest = rest.drop(while: \.isSpaceOrTab)
        guard rest.first == "=" else { return nil }
        var value = rest.dropFirst().drop(while: \.isSpaceOrTab)
        while value.last?.isSpaceOrTab == true { value.removeLast() }
        if let quote = value.first, quote == "\"" || quote == "'", value.count >= 2,
            value.last == quote
        {
            value = value.dropFirst().dropLast()
        }
        return (String(name), String(value))
    }

    /// Applies an assignment and returns a description of its effect.
    mutating func set(_ name: String, to value: String) throws(CrontabError) -> String {
        switch name {
        case "SHELL":
            guard value.isEmpty || value.hasPrefix("/") else {
                throw CrontabError(
                    "the shell is \(value.quoted); it must be a path that starts with /"
                )
            }
            shell = value.nonEmpty
            return "shell of the jobs below"
        case "MAILTO": return setOwner(value) + setMailboxes(value)
        case "MAILFROM", "CONTENT_TYPE", "CONTENT_TRANSFER_ENCODING":
            return "ignored: it only affects cron's own mail"
        case "CRON_TZ":
            zone = value.nonEmpty
            return "time zone of the schedules below"
        case "LOGNAME": return "ignored: cron does not allow setting it"
        case "RANDOM_DELAY": return try setJitter(value)
        case "START_HOURS_RANGE": return "ignored: it only affects anacron"
        default: return try setVariable(name, to: value)
        }
    }

    /// Adds a variable to the environment, and returns a description of its effect.
    @discardableResult
    mutating func setVariable(_ name: String, to value: String) throws(CrontabError) -> String {
        if let validationError = ShellTask.validationError(ofVariable: name) {
            throw CrontabError(validationError)
        }
        guard value.utf8.count <= ShellTask.Limits.variableBytes else {
            throw CrontabError(
                "the value exceeds \(ShellTask.Limits.variableBytes) bytes; put it into a file"
            )
        }
        environment[name] = value
        variableCount = environment.count
        var note = "environment of the jobs below"
        if name == "HOME" {
            directory = value.hasPrefix("/") ? value : nil
            note = "working folder and environment of the jobs below"
        } else if name == "TZ" {
            note += "; it does not affect schedules (use --tz or CRON_TZ)"
        }
        guard let variable = ShellTask.unexpandedText(in: value) else { return note }
        return "\(note); \(variable) is not expanded, by cron or by Rota"
    }

    private mutating func setJitter(_ value: String) throws(CrontabError) -> String {
        guard let minutes = Int(value), (0...1_440).contains(minutes) else {
            throw CrontabError("\(value.quoted) is not a number of minutes from 0 to 1440")
        }
        jitter = minutes == 0 ? nil : .seconds(60 * minutes)
        guard let jitter else { return "the jobs below start on time" }
        return "the jobs below start up to \(DurationText.format(jitter)) later, each with its own "
            + "fixed delay"
    }

    /// Keeps up to 50 valid addresses of `MAILTO`, and returns text to append to the line's note.
    private mutating func setMailboxes(_ value: String) -> String {
        let named = Set(value.split { $0 == "," || $0 == " " }.map(String.init))
        mailboxes = Array(named.filter(\.isMailbox).sorted().prefix(50))
        if named.isEmpty { return "" }
        guard mailboxes.count < named.count else { return "; their output is mailed" }
        return "; their output is mailed to \(mailboxes.count) of \(named.count) addresses"
    }

    /// Sets the owner from `MAILTO`, keeping only as many addresses as fit in that field.
    private mutating func setOwner(_ value: String) -> String {
        guard !value.isEmpty else {
            mailTo = nil
            return "the jobs below send no mail, as under cron"
        }
        guard value.utf8.count > JobSpec.Limits.ownerBytes else {
            mailTo = value
            return "owner of the jobs below"
        }
        let addresses = value.split(separator: ",")
        var kept = ""
        var count = 0
        for address in addresses {
            let longer = kept.isEmpty ? String(address) : "\(kept),\(address)"
            guard longer.utf8.count <= JobSpec.Limits.ownerBytes else { break }
            (kept, count) = (longer, count + 1)
        }
        mailTo = kept.nonEmpty
        return "owner of the jobs below: the first \(count) of \(addresses.count) addresses, since "
            + "owner is limited to \(JobSpec.Limits.ownerBytes) bytes"
    }
}
