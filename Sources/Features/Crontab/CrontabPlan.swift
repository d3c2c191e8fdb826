// Plans a crontab import: each line becomes a job, a note, or a refusal.

package import CronEval
internal import Fields
internal import Manifests
package import Vocabulary

package struct CrontabOptions: Equatable, Sendable {
    /// The time zone for lines without a preceding `CRON_TZ`; `nil` means UTC.
    package var zone: String?
    /// The text that begins the name of every imported job.
    package var prefix = ""
    /// The user that a per-user crontab's lines run as; `nil` means the nodes' own user.
    package var user: String?
    /// Fields added to every job's spec, such as `where` and `overlap`.
    package var members: [String: Value] = [:]

    /// Whether a line's final redirection is removed, so that its output reaches the run's log.
    package var keepsOutput = false

    package init() {}

    /// The fields that a crontab and these options can express; `""` has the top-level ones.
    var ownedFields: OwnedFields {
        let fields = [
            "": "schedule time_zone description owner mailto jitter",
            "shell": "input shell user directory environment",
        ]
        return OwnedFields(fields, and: Array(members.keys))
    }

    /// The label of all jobs that come from crontabs with this prefix.
    package var label: String { prefix.isEmpty ? "crontab" : "crontab:\(prefix)" }
}

/// The jobs generated from a crontab, and the outcome of each line.
package struct CrontabPlan: Sendable {
    package struct Line: Sendable {
        package let number: Int
        package let text: String
        package fileprivate(set) var outcome: Outcome
    }

    package enum Outcome: Equatable, Sendable {
        /// A variable assignment, with a description of its effect.
        case noted(String)
        /// A job, with its name, a description of its schedule, and remarks for the user.
        case job(name: String, summary: String, notes: [String])
        case refused(String)
    }

    package struct Job: Sendable {
        package fileprivate(set) var name: String
        let entry: CrontabEntry
        package fileprivate(set) var spec: Value
        /// The line's index in ``CrontabPlan/lines``.
        fileprivate let lineIndex: Int

        var naming: CommandNaming.Line {
            CommandNaming.Line(command: entry.command, schedule: entry.schedule)
        }
    }

    package let options: CrontabOptions
    package private(set) var lines: [Line] = []
    package private(set) var jobs: [Job] = []

    /// The jobs as manifests for `apply`.
    package var manifests: [Value] {
        jobs.map { ["kind": "job", "name": .string($0.name), "spec": $0.spec] }
    }

    package var refusedCount: Int {
        lines.count { if case .refused = $0.outcome { true } else { false } }
    }

    /// Plans the import of `file`.
    ///
    /// - Complexity: O(bytes of the file and of the jobs).
    package init(_ file: CrontabFile, _ options: CrontabOptions, zones: ZoneCatalog) {
        self.options = options
        var writer = CrontabSpecWriter(options: options)
        /// The line number and value of the last `CRON_TZ` that named an unknown zone.
        var unknown: (number: Int, zone: String)?
        for line in file.lines {
            let outcome: Outcome
            switch line.content {
            case .variable("CRON_TZ", let zone, _)
            where !zone.isEmpty && zones.rules(named: zone) == nil:
                unknown = (line.number, zone)
                outcome = .refused(
                    "there is no time zone \(zone.quoted). Write one such as Europe/Berlin"
                )
            case .variable(_, _, let note): outcome = .noted(note)
            case .refused(let reason): outcome = .refused(reason)
            case .entry(let entry):
                if let unknown, entry.settings.zone == unknown.zone {
                    outcome = .refused(
                        "its time zone, set on line \(unknown.number), does not exist"
                    )
                } else {
                    outcome = plan(entry, &writer, zones)
                }
            }
            lines.append(Line(number: line.number, text: line.text, outcome: outcome))
        }
        rename(CommandNaming.names(for: jobs.map(\.naming), prefix: options.prefix))
    }

    /// Adds a job for `entry`, as yet without a name, unless the line must be refused.
    private mutating func plan(
        _ entry: CrontabEntry,
        _ writer: inout CrontabSpecWriter,
        _ zones: ZoneCatalog
    ) -> Outcome {
        let zone = entry.settings.zone ?? options.zone ?? "UTC"
        let schedule: Schedule
        let spec: Value
        do {
            schedule = try Schedule(
                parsing: entry.schedule,
                zone: zone,
                in: zones,
                seed: entry.command
            )
            if schedule.neverFires { return .refused("it is never due: no such date exists") }
            spec = try writer.spec(of: entry)
        } catch {
            return .refused((error as? CrontabError)?.reason ?? "\(error)")
        }
        jobs.append(Job(name: "", entry: entry, spec: spec, lineIndex: lines.count))
        let who = entry.user.map { ["runs as \($0)"] } ?? []
        let summary = Self.summary(of: entry.schedule) ?? schedule.summary
        let notes = who + entry.notes + writer.notes(onOutputOf: entry)
        return .job(name: "", summary: summary, notes: notes)
    }

    /// Describes a schedule with `H`, whose times are unknown until the job exists; else `nil`.
    private static func summary(of text: String) -> String? {
        let names = ["minute", "hour", "day of the month", "month", "day of the week"]
        let own = zip(names, text.split(separator: " ")).filter { $0.1.contains("H") }.map(\.0)
        guard !text.hasPrefix("@"), !own.isEmpty else { return nil }
        return "at a job-specific \(own.joined(separator: " and ")) (\(text))"
    }

    /// Continues an `earlier` import: its jobs keep their names, and the fields that a crontab
    /// cannot express.
    ///
    /// - Returns: The jobs whose line is gone.
    @discardableResult
    package mutating func resume(_ earlier: EarlierImport) -> [EarlierImport.Job] {
        let match = earlier.match(jobs)
        rename(match.names)
        let (specs, owned) = (earlier.specs, options.ownedFields)
        for index in jobs.indices {
            guard let present = specs[jobs[index].name] else { continue }
            // Omit `leftovers`, so that the job keeps its present setting.
            let imported = jobs[index].spec.patched(by: ["shell": ["leftovers": .null]])
            jobs[index].spec = owned.merge(imported, into: present)
        }
        return match.gone
    }

    /// Gives each job its name, in the order of ``jobs``.
    package mutating func rename(_ names: [String]) {
        for (index, name) in zip(jobs.indices, names) {
            jobs[index].name = name
            let lineIndex = jobs[index].lineIndex
            guard case .job(_, let summary, let notes) = lines[lineIndex].outcome else { continue }
            lines[lineIndex].outcome = .job(name: name, summary: summary, notes: notes)
        }
    }

    /// Removes the jobs at the given indexes of ``jobs``, and marks their lines as refused.
    package mutating func refuse(_ reasons: [Int: String]) {
        for (index, reason) in reasons where jobs.indices.contains(index) {
            lines[jobs[index].lineIndex].outcome = .refused(reason)
        }
        jobs = jobs.enumerated().filter { reasons[$0.offset] == nil }.map(\.element)
    }
}

/// Builds the spec that makes a line behave as it does under cron.
private struct CrontabSpecWriter {
    private static let path = "/usr/bin:/bin"

    let options: CrontabOptions
    /// The previous job's environment, cached for reuse.
    ///
    /// Many lines share the same variables, and a copy for each would cost lines times variables.
    private(set) var last: (source: [String: String], user: String, value: Value)?

    mutating func spec(of entry: CrontabEntry) throws(CrontabError) -> Value {
        guard entry.command.utf8.count <= ShellTask.Limits.commandBytes else {
            let most = ShellTask.Limits.commandBytes
            throw CrontabError("the command has more than \(most) bytes; put it into a script")
        }
        guard (entry.input?.utf8.count ?? 0) <= ShellTask.Limits.inputBytes else {
            let most = ShellTask.Limits.inputBytes
            throw CrontabError("the input has more than \(most) bytes; put it into a file")
        }
        let settings = entry.settings
        let user = entry.user ?? options.user
        let removed = options.keepsOutput ? removableRedirection(of: entry) : nil
        var task: [String: Value] = [
            "command": .string(removed?.command ?? entry.command),
            "directory": .string(settings.directory ?? ShellTask.home),
            "environment": try environment(settings, of: user ?? "root"),
            "leftovers": .string(ShellTask.Leftovers.leave.rawValue),
        ]
        task["shell"] = settings.shell.map { .string($0) }
        task["input"] = entry.input.map { .string($0) }
        task["user"] = user.map { .string($0) }
        var spec = options.members
        spec["schedule"] = .string(entry.schedule)
        spec["shell"] = .object(task)
        spec["labels"] = [.string(options.label)]
        // Even UTC is written out, or the tenant's zone would take its place.
        spec[JobSpec.name(of: \.timeZone)] = .string(settings.zone ?? options.zone ?? "UTC")
        spec["owner"] = settings.mailTo.map { .string($0) }
        // A line whose redirection is removed mailed nothing before, so it gets no recipients.
        if !settings.mailboxes.isEmpty, removed == nil { spec["mailto"] = .of(settings.mailboxes) }
        spec["jitter"] = settings.jitter.map { .string(DurationText.format($0)) }
        if !entry.description.isEmpty { spec["description"] = .string(entry.description) }
        return .object(spec)
    }

    /// A note if the line sends its output elsewhere.
    func notes(onOutputOf entry: CrontabEntry) -> [String] {
        guard let target = OutputRedirection(in: entry.command)?.target else { return [] }
        let isRemovable = removableRedirection(of: entry) != nil
        if isRemovable, options.keepsOutput {
            return ["its output goes to the run's log, and no longer to \(target)"]
        }
        let offer = isRemovable ? "; --keep-output changes that" : ""
        return ["its output goes to \(target), and not to the run's log\(offer)"]
    }

    private func removableRedirection(of entry: CrontabEntry) -> OutputRedirection? {
        guard let found = OutputRedirection(in: entry.command) else { return nil }
        let mailsErrors = !found.includesErrors && !entry.settings.mailboxes.isEmpty
        return found.isRemovable && !mailsErrors ? found : nil
    }

    /// The crontab's variables, and what cron sets besides.
    ///
    /// - SeeAlso: crontab(5): LOGNAME cannot be changed, PATH can.
    private mutating func environment(
        _ settings: CrontabSettings,
        of user: String
    ) throws(CrontabError) -> Value {
        let (count, most) = (settings.variableCount, CrontabSettings.maxVariables)
        guard count <= most else {
            throw CrontabError(
                "there are \(count) variables above it, but a job can have at most \(most)"
            )
        }
        let variables = settings.environment
        if let last, last.user == user, last.source == variables { return last.value }
        var all = ["PATH": Self.path, "USER": user].merging(variables) { $1 }
        all["LOGNAME"] = user
        let value = Value.object(all.mapValues { .string($0) })
        last = (variables, user, value)
        return value
    }
}
