// The options that describe a job.

internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

extension RotaTable {
    /// The options of `job add`.
    static let jobOptions =
        scheduleOptions + JobNextCommand.ruleOptions + [SpecDocument.cooldownOption]
        + shellOptions + ContainerOptions.all + httpOptions + sqlOptions
        + policyOptions

    private static let scheduleOptions: [Option] = [
        SpecDocument.scheduleOption.excluding("every", "at"), SpecDocument.interval.excluding("at"),
        SpecDocument.once.option,
        SpecDocument.zoneOption,
    ]

    private static let niceness = ShellTask.range(of: \.niceness)

    private static let shellOptions: [Option] = [
        .text("shell", "COMMAND", "The command line to run").excluding("argv"),
        .text("shell-program", "PATH", "The shell that runs it; \(ShellTask.ifNotGiven(\.shell))")
            .only(with: "shell"),
        .repeated("argv", "WORD", "A program and its arguments instead, without a shell"),
        .text("script", "FILE", "Or a script with its #! line, to bring along", from: .files)
            .excluding("shell", "argv", "image"),
        .text("dir", "PATH", "Its working folder; '~' in quotes: the home of its user").ofProcess,
        .repeated("env", "KEY=VALUE", "A variable of its environment").ofProcess,
        .text("input", "TEXT", "The command's standard input").ofProcess,
        .text("user", "NAME", "The user to run as; the node's task-user if not given").ofProcess,
        .text("umask", "MODE", "Octal bits that new files lack, such as 027").ofHostProcess,
        .number(
            "nice",
            "N",
            "From \(niceness.lowerBound) to \(niceness.upperBound); higher means lower priority",
            in: niceness
        ).ofHostProcess,
        .repeated(
            "limit",
            "KEY=VALUE",
            "At most: \(TaskLimits.table.names.joined(separator: ", "))"
        ).ofProcess,
        .repeated("success", "CODE", "An exit code that is a success; 0 if not given").ofProcess,
        .text(
            "leftovers",
            "POLICY",
            "What to do with processes that outlive the command; "
                + ShellTask.ifNotGiven(\.leftovers),
            from: .choices(ShellTask.allowedValues(of: \.leftovers))
        ).ofHostProcess,
    ]

    private static let httpOptions: [Option] = [
        .text("http", "URL", "The request to make instead").excluding(
            "shell",
            "argv",
            "script",
            "image"
        ),
        .text("method", "METHOD", HTTPTask.ifNotGiven(\.method)).only(with: "http"),
        .repeated("header", "KEY=VALUE", "A header of the request").only(with: "http"),
        .text("body", "TEXT", "Its body").only(with: "http"),
        .repeated("expect", "STATUS", "A successful status, as in 204; 200-299 if not given").only(
            with: "http"
        ),
    ]

    private static let sqlOptions: [Option] = [
        .text("sql", "STATEMENT", "The SQL statement to run instead").excluding(
            "shell",
            "argv",
            "script",
            "image",
            "http"
        ),
        .text("connection", "TEXT", "ODBC's connection string, or a data source's name").only(
            with: "sql"
        ),
        .text("password", "TEMPLATE", "The database password, as in {{secret.DB}}").only(
            with: "sql"
        ),
        .repeated("parameter", "TEXT", "A value for the next ? of the statement").only(with: "sql"),
        .flag("once", "A guard row makes the statement's effect happen exactly once").only(
            with: "sql"
        ),
        .repeated("secret", "NAME=PLACE", "A secret's place: DB=secret:db, or DB=file:PATH"),
    ]

    static let overlapOption = Option.text(
        "overlap",
        "POLICY",
        "If a run is still under way: \(JobSpec.listedValues(of: \.overlap))"
    )
    static let misfireOption = Option.text(
        "misfire",
        "POLICY",
        "Starts that were missed: \(JobSpec.listedValues(of: \.misfire))"
    )
    static let onTag = Option.repeated(
        "on-tag",
        "KEY=VALUE",
        "Only on nodes with this tag"
    )
    static let onNode = Option.repeated(
        "on-node",
        "NODE",
        "Only on this node",
        from: Noun.node.source
    )

    private static let policyOptions: [Option] = [
        .duration("timeout", "DURATION", "End a run that takes longer"),
        .duration(
            "kill-grace",
            "DURATION",
            "Between TERM and KILL; \(JobSpec.ifNotGiven(\.killGrace))"
        ),
        .number("retries", "N", "Retry a failed run up to N times", in: 0...1_000),
        .duration("backoff", "DURATION", "The wait before the first retry; doubles each time"),
        overlapOption, misfireOption,
        .text("node-loss", "POLICY", "When its node dies: \(JobSpec.listedValues(of: \.nodeLoss))"),
        .text(
            "store-loss",
            "POLICY",
            "What to do with starts that are due while the store is away",
            from: .choices(JobSpec.allowedValues(of: \.storeLoss))
        ),
        .duration("start-deadline", "DURATION", "A start later than this counts as missed"),
        .duration("catch-up", "DURATION", "Missed starts older than this are never made up"),
        onTag, onNode,
        .text(
            "route",
            "POLICY",
            "Which node goes first: \(JobSpec.listedValues(of: \.route))"
        ),
        .text("description", "TEXT", "What the job is for"),
        .repeated("after", "JOB", "Run when this job has succeeded", from: Noun.job.source),
        .text("shards", "N", "Divide each instant into N parts, or by nodes"),
        .text("pool", "NAME", "Count its runs against this pool", from: Noun.object(.pool).source),
        .text("owner", "TEXT", "Whom to ask about the job"),
        .repeated("label", "TEXT", "A word to find the job by"),
    ]
}

extension Option {
    fileprivate var ofProcess: Self { only(with: "shell", "argv", "script", "image") }
    fileprivate var ofHostProcess: Self { only(with: "shell", "argv", "script").excluding("image") }
}
