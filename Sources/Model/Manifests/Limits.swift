internal import Vocabulary

/// Limits on user input; a document that exceeds one is rejected with an explanation.
package enum Limits {
    package static let documentDescriptionBytes = JobSpec.Limits.descriptionBytes
    package static let ownerBytes = JobSpec.Limits.ownerBytes
    package static let labels = 64
    package static let labelBytes = JobSpec.Limits.labelBytes
    package static let scheduleBytes = 1_024
    package static let commandBytes = ShellTask.Limits.commandBytes
    package static let pathBytes = ShellTask.Limits.pathBytes
    package static let environmentEntries = ShellTask.Limits.variables
    package static let environmentBytes = ShellTask.Limits.variableBytes
    package static let inputBytes = ShellTask.Limits.inputBytes
    package static let arguments = 1_024
    package static let userBytes = ShellTask.Limits.userBytes
    package static let urlBytes = 8_192
    package static let headers = 64
    package static let headerBytes = 8_192
    package static let bodyBytes = 1 << 20
    package static let expectedStatuses = 32
    package static let patternBytes = 1_024
    package static let redirects = 0...20
    package static let connectionBytes = 4_096
    package static let statementBytes = 1 << 20
    /// The maximum number of values bound to one SQL statement.
    package static let parameters = 256
    package static let parameterBytes = 65_536
    /// The allowed limits on the rows that an SQL task writes to its log.
    package static let printedRows = 0...1_000_000
    package static let secrets = 64
    /// The maximum number of parameters that one job declares.
    package static let jobParameters = 32
    package static let reasonBytes = 1_024
    package static let tags = 64
    /// The size limit of a node's tag, and of other short names such as a time zone or a pool.
    package static let tagBytes = 256
    package static let nodes = 1_000
    package static let manifestEntries = 10_000
    /// The number of days of run totals that can be queried, which is as many as stores keep.
    package static let daysOfTotals = Retention.daysOfTotals
    /// The size limit of a stored body, with room for command, input, request body and escapes.
    package static let storedBodyBytes = 16 << 20
    /// The limit on the total size of the bodies that one commit writes and replaces.
    package static let commitBytes = 16 << 20
    /// The limit on the total size of all jobs that `after` connects to the edited ones.
    package static let graphBytes = 16 << 20
    /// The limit on the total size of the jobs read at once for protocols without pagination.
    package static let unpagedJobsBytes = 32 << 20
    /// The limits on an imported crontab: its number of lines, and the total size of its jobs.
    ///
    /// The size is half a commit, since a second import replaces as much as it writes.
    package static let crontabLines = 50_000
    package static let crontabBytes = commitBytes / 2
    /// The limits on the parameters and text of a message that a caller sends.
    package static let messageParameters = 50
    package static let messageParameterBytes = 4_096
    package static let messageTextBytes = 65_536
    /// The limits on the jobs that an application's code declares in one request.
    package static let declaredJobs = 500
    package static let declaredBytes = 256 << 10

    /// The maximum total number of days and periods in one calendar.
    package static let calendarEntries = 5_000
    package static let calendarEntryBytes = 128

    package static let retries = 0...100
    package static let overlappingRuns = 1...1_000
    package static let catchUpRuns = 1...10_000
    package static let nodeLossRetries = 1...100
    package static let keptRuns = 1...100_000
    package static let logBytes = 1_024...1 << 30
    package static let expectedStatus = 100...599

    package static let umask = 0...0o777
    package static let niceness = -20...19
    package static let exitCode = 0...255
    package static let exitCodes = 32
    /// The allowed time to wait for a Pod to start.
    static let podWait = Duration.seconds(1)...Duration.seconds(7 * 86_400)
    static let mounts = 32
    static let pullTimeout = Duration.seconds(1)...Duration.seconds(86_400)
    package static let taskMemory = 1 << 20...1 << 44
    package static let taskProcesses = 1...1 << 22
    package static let taskFiles = 16...1 << 20
    package static let taskFileSize = 0...1 << 44
    package static let taskCPUTime = Duration.seconds(1)...Duration.seconds(366 * 86_400)

    package static let jitter = Duration.zero...ScheduleRules.jitterLimit
    package static let timeout = Duration.milliseconds(1)...Duration.seconds(366 * 86_400)
    package static let connectTimeout = Duration.milliseconds(1)...Duration.seconds(600)
    package static let killGrace = Duration.zero...Duration.seconds(3_600)
    package static let backoff = Duration.milliseconds(1)...Duration.seconds(7 * 86_400)
    package static let startDeadline = Duration.seconds(1)...Duration.seconds(366 * 86_400)
    package static let catchUpWindow = Duration.zero...Duration.seconds(366 * 86_400)
    /// The allowed time to wait for upstream jobs, or for an approval.
    package static let flowWait = Duration.seconds(1)...Duration.seconds(30 * 86_400)
    package static let cooldown = Duration.seconds(1)...Duration.seconds(366 * 86_400)
    package static let keptAge = Duration.seconds(60)...Duration.seconds(10 * 366 * 86_400)
}
