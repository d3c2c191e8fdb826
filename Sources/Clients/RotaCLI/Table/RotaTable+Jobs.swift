// The commands about jobs and runs.

internal import CommandTable
internal import Vocabulary

extension RotaTable {
    static let jobs = [
        Command(
            "job history",
            "List a job's versions: who changed what, and when",
            arguments: [jobName],
            examples: [Example("rota job history etl/orders", "The last 50 are kept.")]
        ),
        Command(
            "job stats",
            "Show how long a job takes, how often it fails, and who is told",
            details: "The picture has one column for each day in UTC.",
            arguments: [jobName],
            options: [JobStats.days],
            examples: [Example("rota job stats etl/orders --days 90", "Has it become slower?")]
        ),
        Command(
            "job rename",
            "Give a job another name",
            details: "It keeps its runs, logs and timers. Its followers are changed with it.",
            arguments: [jobName, JobRenaming.newName],
            examples: [Example("rota job rename orders etl/orders", "")]
        ),
        Command(
            "job rollback",
            "Make a job what it was in a former version",
            details: "That is a new version. A deleted job can be brought back for seven days.",
            arguments: [jobName, Argument("VERSION", "Its number in job history")],
            examples: [Example("rota job rollback etl/orders 3", "")]
        ),
        Command(
            "job run",
            "Run jobs now",
            details: "All of them are started before any is waited for.",
            arguments: [someJobs],
            options: jobSelectors + waitOptions + [StartCommands.parameter, StartCommands.graph],
            examples: [
                Example("rota job run hello --follow", "And watch it."),
                Example("rota job run backup --wait --timeout 1h", "For scripts."),
            ]
        ),
        Command(
            "job backfill",
            "Run a job for instants of the past",
            details: "Starts one run for each instant between --from and --to, the oldest first. "
                + "The job's overlap policy applies. An instant that has run, is under way or "
                + "may have run is left out. A chain takes one backfilled instant at a time.",
            arguments: [jobName],
            options: [
                BackfillCommand.start.option,
                BackfillCommand.end.option,
                .number("limit", short: "n", "N", "The oldest N only", in: 1...10_000),
                .flag("again", "Include instants that have run, or may have run"),
                BackfillCommand.parallel, .flag("plan", "Only show what would be run"),
                Backfills.wait,
                StartCommands.timeout, confirmed,
            ],
            examples: [
                Example("rota job backfill etl/orders --from 2026-11-20 --plan", "Look first."),
                Example(
                    "rota job backfill etl/orders --from 2026-11-01 --to 2026-11-20 --yes",
                    "All that were missed until 00:00 on the 20th."
                ),
            ]
        ),
        Command(
            "job next",
            "When a job or an expression is due",
            details: "With --expr the command needs no cluster. With --batch, each input line is "
                + "a JSON object with the field expr. Optional fields are tz, jitter, dst, "
                + "after or before, n, seed and anchor. The command answers each line with one "
                + "line that has next, previous or error.",
            arguments: [JobNextCommand.jobName],
            options: [JobNextCommand.expressionOption, JobNextCommand.zoneOption]
                + JobNextCommand.ruleOptions + [
                    JobNextCommand.count, JobNextCommand.start.option,
                    JobNextCommand.end.option, JobNextCommand.batchFile,
                ],
            examples: [
                Example("rota job next --expr '30 2 * * *' --tz Europe/Berlin -n 3", "Offline."),
                Example("rota job next etl/orders", "As the cluster has it."),
                Example("rota job next --batch questions.jsonl", "Many at once."),
            ]
        ),
        Command(
            "job explain",
            "Say in words what a schedule does",
            details: "Describes the schedule in a sentence and shows its next five starts. Points "
                + "out days that do not exist, and the clock changes of the coming year. For "
                + "an expression the command needs no cluster.",
            arguments: [
                Argument("EXPR|JOB", "An expression, or a job's name", from: Noun.job.source)
            ],
            options: [.text("tz", "ZONE", "The zone an expression is in")]
                + JobNextCommand.ruleOptions,
            examples: [
                Example("rota job explain '30 2 * * *' --tz Europe/Berlin", "Offline."),
                Example("rota job explain etl/orders", "As the cluster has it."),
            ]
        ),
        Command(
            "job pause",
            "Start no more runs of jobs",
            details:
                "A job that is paused twice, for two reasons, runs when both pauses have ended.",
            arguments: [someJobs],
            options: jobSelectors + [PauseCommands.reason] + PauseCommands.term.options,
            examples: [
                Example("rota job pause etl/orders --reason 'schema change'", ""),
                Example("rota job pause '*' --reason maintenance", "All jobs."),
                Example("rota job pause --filter state:failed --until 06:00", "For the night."),
                Example("rota job pause 'db/*' --from 22:00 --for 2h", "Planned."),
            ]
        ),
        Command(
            "job resume",
            "End pauses",
            details: "Names the instants of a chain that have stopped at the paused job.",
            arguments: [someJobs],
            options: jobSelectors + [
                PauseCommands.onlyReason, PauseCommands.continuing, PauseCommands.planned,
            ],
            examples: [
                Example("rota job resume etl/orders", ""),
                Example(
                    "rota job resume '*' --reason maintenance",
                    "Jobs that were paused before stay paused."
                ),
            ]
        ),
        Command(
            "job cancel",
            "Take back starts that wait",
            details: "Cancels the starts that no node has begun: starts queued behind a run, "
                + "retries, and starts by hand. rota run kill cancels a single start.",
            arguments: [someJobs],
            options: jobSelectors,
            examples: [Example("rota job cancel etl/orders", "")]
        ),
        importCrontab,
    ]

    private static let importCrontab = Command(
        "job import crontab",
        "Take over a crontab",
        details: "Imports each line as a job. If it cannot import a line, the command says why "
            + "and exits with 1 at the end. The jobs run as under cron: as the user, in the "
            + "home folder. Importing again applies only the changes in the crontab. All "
            + "imported jobs get a label, so that you can delete them together.",
        arguments: [
            Argument(
                "FILE",
                "The crontab; standard input if not given",
                count: .optional,
                from: .files
            )
        ],
        options: [
            .flag("plan", "Only show what would be imported; asks no cluster"),
            .text("user", "NAME", "Whose crontab it is; yours if not given, unless you are root"),
            .flag("user-field", "The lines have a user before the command: /etc/crontab"),
            .text("tz", "ZONE", "The zone of the old machine, unless the crontab says"),
            .text("prefix", "TEXT", "Begin all names with this, as in web1/"), onNode, onTag,
            overlapOption, misfireOption,
            .flag("prune", "Delete jobs of an earlier import whose lines are gone"), confirmed,
        ],
        examples: [
            Example("crontab -l | rota job import crontab --plan", "Look first."),
            Example(
                "crontab -l | rota job import crontab --prefix web1/ --on-node web1",
                "Its scripts are on one machine."
            ),
            Example("rota job import crontab --user-field /etc/crontab --prefix web1/", ""),
        ]
    )

    static let runs = [
        .list(
            "run",
            "List runs, the newest first",
            options: [
                RunReading.jobs, RunReading.states, RunReading.failed, RunReading.nodes,
                RunReading.since.option, RunReading.start.option, RunReading.end.option,
                RunReading.eachShard,
            ],
            examples: [
                Example(
                    "rota run list --failed --since 1d",
                    "What has gone wrong since yesterday."
                ),
                Example("rota run list --state failed,lost --job etl", "Filters add up."),
                Example("rota run list --state waiting", "Starts that nobody has begun yet."),
            ]
        ),
        Command(
            "run show",
            "Show one run",
            arguments: [runID],
            examples: [Example("rota run show 01JD8ZQ4V0000000000000000A", "")]
        ),
        Command(
            "run logs",
            "Show what a run printed",
            details:
                "If the connection breaks, the command reconnects and resumes where it stopped.",
            arguments: [runID],
            options: [
                .flag("follow", short: "f", "Go on until the run ends"),
                .number("lines", short: "n", "N", "Only the last N lines", in: 0...10_000_000),
                .flag("stdout", "Only standard output"),
                .flag("stderr", "Only standard error"),
                .flag("timestamps", short: "t", "Begin each line with its time"),
                .text("grep", "TEXT", "Only lines with this text in them").excluding(
                    "follow",
                    "lines"
                ),
            ],
            examples: [
                Example("rota run logs etl/orders -f", "Follow the newest run of a job."),
                Example("rota run logs 01JD8ZQ4V0000000000000000A -n 20", "The end of a log."),
                Example("rota run logs etl/orders --grep ERROR", "What went wrong."),
            ]
        ),
        Command(
            "run search",
            "Find a text in the logs of many runs",
            details:
                "Searches the newest runs first, and shows up to three lines of each. It stops "
                + "after 20 runs with the text, and says how far it got.",
            arguments: [RunSearchCommand.text],
            options: [
                RunSearchCommand.job, RunSearchCommand.terms, RunSearchCommand.states,
                RunReading.failed,
                RunSearchCommand.node, RunReading.since.option, RunReading.start.option,
                RunReading.end.option, RunSearchCommand.ignoreCase, limit,
            ],
            examples: [
                Example("rota run search 'disk full' --since 7d", ""),
                Example("rota run search timeout -i --filter label:etl --failed", ""),
            ]
        ),
        Command(
            "run diff",
            "Show what differs from the last good run",
            details: "Compares version, node, parameters and results, and shows the lines that the "
                + "other log lacks. Lines that differ only in numbers or times count as equal.",
            arguments: [runID, RunDiffCommand.other],
            examples: [Example("rota run diff etl/orders", "Why has it failed this time?")]
        ),
        killCommand("run kill"),
        Command(
            "run retry",
            "Give a run's instant its next attempt",
            details: "The attempt has the same due time and parameters, and the jobs after it "
                + "wait for it. Of parts, only those run that have not gone well.",
            arguments: [
                Argument(
                    runID.name,
                    "The runs' ids, or jobs' names for their newest runs",
                    count: .several,
                    from: Noun.runOrJob(.retried).source
                )
            ],
            options: waitOptions + [
                .flag("graph", "All that has failed in its chain, and what follows"),
                Repairs.again, Repairs.plan,
            ],
            examples: [
                Example("rota run retry 01JD8ZQ4V0000000000000000A", ""),
                Example("rota run retry etl/load --again --plan", "After wrong data: look first."),
            ]
        ),
        killCommand("kill"),
    ]

    private static let waitOptions: [Option] = [
        StartCommands.follow, StartCommands.wait, StartCommands.timeout,
    ]

    private static func killCommand(_ path: String) -> Command {
        Command(
            path,
            "End a run: TERM, and KILL after a grace",
            details: "The cluster keeps the order and carries it out even if the node cannot be "
                + "reached now. If you name a waiting start, the command cancels it.",
            arguments: [
                Argument(
                    runID.name,
                    "The id of a run or of a start, or a job's name for its newest run under way",
                    from: Noun.runOrJob(.underWay).source
                )
            ],
            options: [
                KillCommands.grace,
                .flag("graph", "Its instant in the whole chain, with all parts"),
                .flag("wait", "Wait until it is over; exit 10 if nobody can confirm that"),
                StartCommands.timeout, confirmed,
            ],
            examples: [Example("rota \(path) 01JD8ZQ4V0000000000000000A --wait --yes", "")]
        )
    }
}
