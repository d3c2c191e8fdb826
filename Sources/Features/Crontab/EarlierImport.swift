// Which jobs of an earlier import are which lines of the crontab now.

internal import Fields
internal import Manifests
package import Vocabulary

/// The jobs that came from the same crontab before, found again by what they do.
///
/// Names alone would not do: a line that was deleted or added must not hand a job's history and
/// pauses to other work.
package struct EarlierImport {
    package struct Job: Equatable, Sendable {
        package let name: String
        package let version: Int64?
        let line: CommandNaming.Line
        /// Whether its label says that it was imported; jobs of older releases have none.
        package let isLabelled: Bool
    }

    /// What the lines are called, and which jobs have no line any more.
    package struct Fit: Equatable, Sendable {
        package var names: [String]
        package var gone: [Job]
    }

    // Single fields are read, since a master looks at every job of the tenant.
    private static let labelsField = JobSpec.name(of: \.labels)
    private static let commandField = ShellTask.name(of: \.command)
    private static let inputField = ShellTask.name(of: \.input)

    private let jobs: [Job]
    private let prefix: String

    /// - Parameters:
    ///   - answers: Jobs as the API lists them, of the import or not.
    ///   - wishes: Those of the import now.
    package init(_ answers: [Value], _ options: CrontabOptions) {
        prefix = options.prefix
        jobs = answers.compactMap { answer in
            guard let command = Self.identity(of: answer) else { return nil }
            let labels = (answer[.spec]?[Self.labelsField]?.array ?? []).compactMap(\.string)
            let isLabelled = labels.contains(options.label)
            // What another crontab brought is that one's own.
            let isOther = labels.contains { $0.hasPrefix("crontab") }
            guard isLabelled || !isOther else { return nil }
            return Job(
                name: answer[.name]?.string ?? "",
                version: answer[.version]?.integer,
                line: CommandNaming.Line(
                    command: command,
                    schedule: answer[.spec]?[JobSpec.scheduleField]?.string ?? ""
                ),
                isLabelled: isLabelled
            )
        }.sorted { $0.name < $1.name }
    }

    /// Tells whether a job, as the API lists it, may be that of one of `lines`.
    ///
    /// Whoever does not ask which jobs are gone need keep no others.
    package static func matcher(for lines: [CrontabPlan.Job]) -> (Value) -> Bool {
        let commands = Set(lines.flatMap(identities).map(\.command))
        return { identity(of: $0).map(commands.contains) ?? false }
    }

    /// Finds the job of each line: by command and schedule, then by command alone.
    ///
    /// A line without one keeps the name that it was given, unless a job of another line has it.
    ///
    /// - Complexity: O(lines + jobs).
    package func fit(_ lines: [CrontabPlan.Job]) -> Fit {
        var found: [Int: Int] = [:]
        var used: Set<Int> = []
        let keys: [(CommandNaming.Line) -> CommandNaming.Line] = [
            { $0 }, { CommandNaming.Line(command: $0.command, schedule: "") },
        ]
        for key in keys {
            var candidates = Dictionary(grouping: jobs.indices.reversed()) { key(jobs[$0].line) }
            for (index, line) in lines.enumerated() where found[index] == nil {
                for own in Self.identities(of: line) {
                    while found[index] == nil, let job = candidates[key(own)]?.popLast() {
                        guard !used.contains(job), isSame(jobs[job], line) else { continue }
                        found[index] = job
                        used.insert(job)
                    }
                }
            }
        }
        let taken = Set(found.values.map { jobs[$0].name })
        let names = lines.enumerated().map { index, line in
            if let job = found[index] { return jobs[job].name }
            return taken.contains(line.name)
                ? CommandNaming.name(line.name, toldApartBy: line.naming) : line.name
        }
        let kept = Set(names)
        return Fit(names: names, gone: jobs.filter { $0.isLabelled && !kept.contains($0.name) })
    }

    /// A job without the label may be somebody's own, unless it is called as an import would.
    private func isSame(_ job: Job, _ line: CrontabPlan.Job) -> Bool {
        let program = CommandReading(of: line.entry.command).program
        return job.isLabelled
            || job.name.hasPrefix(CommandNaming.valid(prefix + CommandNaming.valid(program)))
    }

    /// What the line's job does, and what older releases made of a line with a user.
    private static func identities(of line: CrontabPlan.Job) -> [CommandNaming.Line] {
        let entry = line.entry
        var commands = [entry.command]
        if let user = entry.user {
            let shell = entry.settings.shell ?? "/bin/sh"
            commands.append(
                "runuser -u \(user.shellQuoted) -- \(shell.shellQuoted) -c "
                    + entry.command.shellQuoted
            )
        }
        return commands.map { command in
            CommandNaming.Line(command: identity(command, entry.input), schedule: entry.schedule)
        }
    }

    private static func identity(of answer: Value) -> String? {
        guard let shell = answer[.spec]?[TaskKind.shell.rawValue],
            let command = shell.string ?? shell[commandField]?.string
        else { return nil }
        return identity(command, shell[inputField]?.string)
    }

    private static func identity(_ command: String, _ input: String?) -> String {
        input.map { "\(command)%\($0)" } ?? command
    }
}
