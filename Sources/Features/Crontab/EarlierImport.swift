internal import Fields
internal import Manifests
package import Vocabulary

/// The jobs previously imported from the same crontab, identified by their commands.
///
/// Names are not enough: adding or deleting a line must not transfer a job's history and pauses to
/// different work.
package struct EarlierImport {
    package struct Job: Equatable, Sendable {
        package let name: String
        package let version: Int64?
        let line: CommandNaming.Line
        let spec: Value
        /// Whether the job has the import's label, which older releases did not set.
        package let isLabelled: Bool
    }

    /// The job name for each line, and the jobs whose line is gone.
    package struct Match: Equatable, Sendable {
        package var names: [String]
        package var gone: [Job]
    }

    // Read single fields instead of decoding specs, since a master scans every job of the tenant.
    private static let labelsField = JobSpec.name(of: \.labels)
    private static let commandField = ShellTask.name(of: \.command)
    private static let inputField = ShellTask.name(of: \.input)

    private let jobs: [Job]
    private let prefix: String

    /// Finds the jobs among `listings`, which are jobs as the API lists them, imported or not.
    package init(_ listings: [Value], _ options: CrontabOptions) {
        prefix = options.prefix
        jobs = listings.compactMap { listing in
            guard let command = Self.identity(of: listing) else { return nil }
            let labels = (listing[.spec]?[Self.labelsField]?.array ?? []).compactMap(\.string)
            let isLabelled = labels.contains(options.label)
            let isOfAnotherCrontab = !isLabelled && labels.contains { $0.hasPrefix("crontab") }
            guard !isOfAnotherCrontab else { return nil }
            let schedule = listing[.spec]?[JobSpec.scheduleField]?.string ?? ""
            return Job(
                name: listing[.name]?.string ?? "",
                version: listing[.version]?.integer,
                line: CommandNaming.Line(command: command, schedule: schedule),
                spec: listing[.spec] ?? [:],
                isLabelled: isLabelled
            )
        }.sorted { $0.name < $1.name }
    }

    /// The specs of the jobs that are known to come from this crontab, by name.
    var specs: [String: Value] {
        Dictionary(jobs.filter(\.isLabelled).map { ($0.name, $0.spec) }) { first, _ in first }
    }

    /// Returns a predicate for whether a job, as the API lists it, may belong to one of `lines`.
    ///
    /// Callers that do not need to know which jobs are gone can discard all other jobs.
    package static func matcher(for lines: [CrontabPlan.Job]) -> (Value) -> Bool {
        let commands = Set(lines.flatMap(identities).map(\.command))
        return { identity(of: $0).map(commands.contains) ?? false }
    }

    /// Finds the job of each line: by command and schedule, then by command alone.
    ///
    /// A line without one keeps the name that it was given, unless a job of another line has it.
    ///
    /// - Complexity: O(lines + jobs).
    package func match(_ lines: [CrontabPlan.Job]) -> Match {
        var jobIndexByLine: [Int: Int] = [:]
        var used: Set<Int> = []
        let keys: [(CommandNaming.Line) -> CommandNaming.Line] = [
            { $0 }, { CommandNaming.Line(command: $0.command, schedule: "") },
        ]
        for key in keys {
            // The indices are reversed, so that `popLast` takes equal jobs in name order.
            var candidates = Dictionary(grouping: jobs.indices.reversed()) { key(jobs[$0].line) }
            for (index, line) in lines.enumerated() where jobIndexByLine[index] == nil {
                for own in Self.identities(of: line) {
                    while jobIndexByLine[index] == nil, let job = candidates[key(own)]?.popLast() {
                        guard !used.contains(job), mayMatch(jobs[job], line) else { continue }
                        jobIndexByLine[index] = job
                        used.insert(job)
                    }
                }
            }
        }
        let taken = Set(jobIndexByLine.values.map { jobs[$0].name })
        let names = lines.enumerated().map { index, line in
            if let job = jobIndexByLine[index] { return jobs[job].name }
            return taken.contains(line.name)
                ? CommandNaming.name(line.name, distinguishedBy: line.naming) : line.name
        }
        let kept = Set(names)
        return Match(names: names, gone: jobs.filter { $0.isLabelled && !kept.contains($0.name) })
    }

    /// Whether `job` may be matched to `line`.
    ///
    /// An unlabelled job may have been created manually, so it also needs an import-style name.
    private func mayMatch(_ job: Job, _ line: CrontabPlan.Job) -> Bool {
        let program = ParsedCommand(of: line.entry.command).program
        return job.isLabelled || job.name.hasPrefix(CommandNaming.stem(of: program, prefix: prefix))
    }

    /// The line's command, with and without its redirection, and the `runuser` form that older
    /// releases generated for a line with a user.
    private static func identities(of line: CrontabPlan.Job) -> [CommandNaming.Line] {
        let entry = line.entry
        var commands = [entry.command]
        if let redirection = OutputRedirection(in: entry.command) {
            commands.append(redirection.command)
        }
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

    /// A listed job's command joined with its standard input, or `nil` if it has no shell command.
    private static func identity(of listing: Value) -> String? {
        guard let shell = listing[.spec]?[TaskKind.shell.rawValue],
            let command = shell.string ?? shell[commandField]?.string
        else { return nil }
        return identity(command, shell[inputField]?.string)
    }

    private static func identity(_ command: String, _ input: String?) -> String {
        input.map { "\(command)%\($0)" } ?? command  // A crontab puts `%` before the input.
    }
}
