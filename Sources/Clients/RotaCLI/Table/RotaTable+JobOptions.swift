// The options that describe a job.

internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

extension RotaTable {
    /// The options of `job add`.
    static let jobOptions: [Option] = sections.flatMap { heading, options -> [Option] in
        options.map { option in
            modified(option) { $0.heading = commonOptions.contains(option.name) ? nil : heading }
        }
    }

    private static let sections: [(heading: String, options: [Option])] = [
        ("Schedule", scheduleOptions + JobNextCommand.ruleOptions + [SpecDocument.cooldownOption]),
        ("Commands and containers", shellOptions + ContainerOptions.all),
        ("HTTP and SQL", httpOptions + sqlOptions),
        ("Failures, nodes and dependencies", policyOptions),
    ]

    private static let commonOptions: Set = [
        "schedule", "every", "tz", "shell", "http", "timeout", "retries", "alert-after", "label",
    ]

    private static let scheduleOptions: [Option] = [
        SpecDocument.scheduleOption.excluding("every", "at"), SpecDocument.interval.excluding("at"),
        SpecDocument.once.option,
        SpecDocument.zoneOption,
    ]

    private static let niceness = ShellTask.range(of: \.niceness)

    private static let shellOptions: [Option] = [
        .text("shell", "COMMAND", "The command line to run").excluding("argv"),
        .text(
            "shell-program",
            "PATH",
            "The shell that runs the command; \(ShellTask.ifNotGiven(\.shell))"
        )
        .only(with: "shell"),
        .repeated("argv", "WORD", "Run a program without a shell: its name, then each argument"),
        .file("script", "Store this script with the job and run it; needs a #! line")
            .excluding("shell", "argv", "image"),
        .text("dir", "PATH", "The working directory; a quoted '~/' means the job user's home")
            .requiringCommand,
        .repeated("env", "KEY=VALUE", "Set an environment variable").requiringCommand,
        .text("input", "TEXT", "The command's standard input").requiringCommand,
        .text("user", "NAME", "The user to run as; the node's task-user if not given")
            .requiringCommand,
        .text("umask", "MODE", "The umask for new files, in octal, such as 027")
            .requiringHostCommand,
        .number(
            "nice",
            "N",
            "The command's nice value, from \(niceness.lowerBound) to "
                + "\(niceness.upperBound); higher means lower priority",
            in: niceness
        ).requiringHostCommand,
        .repeated(
            "limit",
            "KEY=VALUE",
            "A resource limit: \(TaskLimits.table.names.joined(separator: ", "))"
        ).requiringCommand,
        .repeated("success", "CODE", "An exit code that counts as success; 0 if not given")
            .requiringCommand,
        ShellTask.option(
            \.leftovers,
            "POLICY",
            "What to do with processes that outlive the command"
        ).requiringHostCommand,
    ]

    private static let httpOptions: [Option] = [
        .text("http", "URL", "Send an HTTP request to this URL instead of running a command")
            .excludingCommand,
        .text("method", "METHOD", "The HTTP method; \(HTTPTask.ifNotGiven(\.method))")
            .requiringHTTP,
        .repeated("header", "KEY=VALUE", "A header of the request").requiringHTTP,
        .text("body", "TEXT", "The body of the request").requiringHTTP,
        .repeated(
            "expect",
            "STATUS",
            "An HTTP status that counts as success, as in 204; 200-299 if not given"
        )
        .requiringHTTP,
    ]

    private static let sqlOptions: [Option] = [
        .text("sql", "STATEMENT", "Run this SQL statement instead of a command")
            .excludingCommand.excluding("http"),
        .text("connection", "TEXT", "An ODBC connection string or data source name").requiringSQL,
        .text("password", "TEMPLATE", "The database password, as in {{secret.DB}}").requiringSQL,
        .repeated("parameter", "TEXT", "A value for the next ? placeholder in the SQL statement")
            .requiringSQL,
        .flag(
            "once",
            "Apply the statement exactly once, by recording each run in the same database"
        )
        .requiringSQL,
        .repeated("secret", "NAME=PLACE", "Give the job a secret: DB=secret:db, or DB=file:PATH"),
    ]

    /// Returns the option for a policy field of a job, whose help lists the field's values.
    private static func policy(_ path: PartialKeyPath<JobSpec>, _ summary: String) -> Option {
        let name = JobSpec.name(of: path).replacing("_", with: "-")
        return .text(name, "POLICY", "\(summary): \(JobSpec.listedValues(of: path))")
    }

    static let overlapOption = policy(\.overlap, "What to do if the previous run is still running")
    static let misfireOption = policy(\.misfire, "What to do with missed runs")
    static let onTag = Option.repeated("on-tag", "KEY=VALUE", "Run only on nodes with this tag")
    static let onNode = Option.repeated(
        "on-node",
        "NODE",
        "Run only on this node",
        from: Noun.node.source
    )

    private static let policyOptions: [Option] = [
        .duration("timeout", "Kill a run that takes longer than this"),
        .duration(
            "kill-grace",
            "The time between TERM and KILL; \(JobSpec.ifNotGiven(\.killGrace))"
        ),
        .number("retries", "N", "Retry a failed run up to N times", in: 0...1_000),
        .duration(
            "backoff",
            "The delay before the first retry; under 5m it doubles each time, and is "
                + "shortened at random"
        ),
        .number("alert-after", "N", "Alert only when N runs in a row have failed", in: 1...1_000),
        overlapOption, misfireOption,
        policy(\.nodeLoss, "What to do when a run's node dies"),
        .text(
            "store-loss",
            "POLICY",
            "What to do with runs that are due while the store is unavailable",
            from: .choices(JobSpec.allowedValues(of: \.storeLoss))
        ),
        .duration(
            "start-deadline",
            "Count a run as missed if it cannot start within this long of its scheduled time"
        ),
        .duration("catch-up", "Do not catch up missed runs older than this"),
        onTag, onNode,
        policy(\.route, "How to choose the node for a run"),
        .text("description", "TEXT", "What the job is for"),
        .repeated("after", "JOB", "Run the new job after JOB has succeeded", from: Noun.job.source),
        .text("shards", "N", "Split each run into N parallel runs, or 'nodes' for one per node"),
        Noun.object(.pool).nameOption("The pool whose limits the job shares with other jobs"),
        .text("owner", "TEXT", "Whom to ask about the job"),
        .repeated("label", "TEXT", "A label for finding and selecting the job"),
    ]
}

extension Option {
    fileprivate var requiringHTTP: Self { only(with: "http") }
    fileprivate var requiringSQL: Self { only(with: "sql") }
    fileprivate var excludingCommand: Self { excluding("shell", "argv", "script", "image") }
    fileprivate var requiringCommand: Self { only(with: "shell", "argv", "script", "image") }
    fileprivate var requiringHostCommand: Self {
        only(with: "shell", "argv", "script").excluding("image")
    }
}
