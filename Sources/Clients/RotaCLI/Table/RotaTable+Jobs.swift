// The commands about jobs and runs.

internal import CommandTable

extension RotaTable {
    static let jobs: [Verb] = [
        Command(
            "job history",
            "List a job's versions: who changed what, and when",
            arguments: [jobName],
            examples: ["rota job history etl/orders": "List up to the last 50 versions."]
        ).handled(by: JobVersions.history),
        Command(
            "job stats",
            "Show how long a job takes, how often it fails, and who is notified",
            details: "The charts have one column per day, in UTC.",
            arguments: [jobName],
            options: [JobStats.days],
            examples: [
                "rota job stats etl/orders --days 90": "See whether the job has become slower."
            ]
        ).handled(by: JobStats.show),
        Command(
            "job rename",
            "Rename a job",
            details: "The job keeps its runs, logs and timers. Jobs that depend on it are updated.",
            arguments: [jobName, JobEditing.newName],
            examples: [Example("rota job rename orders etl/orders")]
        ).handled(by: JobEditing.rename),
        Command(
            "job rollback",
            "Roll a job back to an earlier version",
            details:
                "The rollback creates a new version. A deleted job can be restored for seven days.",
            arguments: [
                jobName, Argument("VERSION", "The version number, as shown by job history"),
            ],
            examples: [Example("rota job rollback etl/orders 3")]
        ).handled(by: JobVersions.rollBack),
        Command(
            "job run",
            "Run jobs now",
            details: "With several jobs, starts them all before waiting for any.",
            arguments: [someJobs],
            options: jobSelectors + waitOptions + [StartCommands.parameter, StartCommands.graph],
            examples: [
                "rota job run hello --follow": "Run a job and watch its output.",
                "rota job run backup --wait --timeout 1h":
                    "Wait up to an hour for the result, as in a script.",
            ]
        ).handled(by: StartCommands.run),
        Command(
            "job backfill",
            "Run a job for scheduled times in the past",
            details:
                "Starts one run for each scheduled time between --from and --to, oldest first. The "
                + "job's overlap policy applies. Times that already ran, are running or may "
                + "have run are skipped. A chain backfills one scheduled time after another.",
            arguments: [jobName],
            options: [
                BackfillCommand.start.option,
                BackfillCommand.end.option,
                .number(
                    "limit",
                    short: "n",
                    "N",
                    "Backfill only the oldest N scheduled times",
                    in: 1...10_000
                ),
                .flag("again", "Include scheduled times that already ran, or may have"),
                BackfillCommand.parallel, .flag("plan", "Only show what would be run"),
                Backfills.wait,
                StartCommands.timeout, confirmed,
            ],
            examples: [
                "rota job backfill etl/orders --from 2026-11-20 --plan": "Preview the backfill.",
                "rota job backfill etl/orders --from 2026-11-01 --to 2026-11-20 --yes":
                    "Run everything that was missed, up to 00:00 on the 20th.",
            ]
        ).handled(by: BackfillCommand.run),
        Command(
            "job next",
            "Show when a job or an expression is next due",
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
                "rota job next --expr '30 2 * * *' --tz Europe/Berlin -n 3":
                    "Show three scheduled times, without a cluster.",
                "rota job next etl/orders": "Use the schedule of an existing job.",
                "rota job next --batch questions.jsonl": "Evaluate many expressions at once.",
            ]
        ).handled(by: JobNextCommand.next),
        Command(
            "job explain",
            "Explain a schedule in plain words",
            details: "Describes the schedule in a sentence and shows its next five starts. Points "
                + "out days that do not exist, and the clock changes of the coming year. For "
                + "an expression the command needs no cluster.",
            arguments: [
                Argument("EXPR|JOB", "An expression, or a job's name", from: Noun.job.source)
            ],
            options: [JobNextCommand.zoneOption] + JobNextCommand.ruleOptions,
            examples: [
                "rota job explain '30 2 * * *' --tz Europe/Berlin":
                    "Explain an expression, without a cluster.",
                "rota job explain etl/orders": "Use the schedule of an existing job.",
            ]
        ).handled(by: JobExplainCommand.run),
        Command(
            "job pause",
            "Pause jobs, so that no new runs start",
            details:
                "A job that is paused twice, for two reasons, runs when both pauses have ended.",
            arguments: [someJobs],
            options: jobSelectors + [PauseCommands.reason] + PauseCommands.term.options,
            examples: [
                "rota job pause etl/orders --reason 'schema change'": "",
                "rota job pause '*' --reason maintenance": "Pause all jobs.",
                "rota job pause --filter state:failed --until 06:00":
                    "Pause failed jobs overnight.",
                "rota job pause 'db/*' --from 22:00 --for 2h":
                    "Plan a two-hour pause that starts at 22:00.",
            ]
        ).handled(by: PauseCommands.pause),
        Command(
            "job resume",
            "Resume paused jobs",
            details: "Also lists the scheduled times whose chain stopped at the paused job.",
            arguments: [someJobs],
            options: jobSelectors + [
                PauseCommands.onlyReason, PauseCommands.continuing, PauseCommands.planned,
            ],
            examples: [
                "rota job resume etl/orders": "",
                "rota job resume '*' --reason maintenance":
                    "Jobs paused for another reason stay paused.",
            ]
        ).handled(by: PauseCommands.resume),
        Command(
            "job reopen",
            "Let jobs run again after a clock was ahead",
            details: "Reopens the future times that were skipped while a clock was ahead. A time "
                + "that has run is not repeated. Check first that the clock is right now.",
            arguments: [someJobs],
            options: jobSelectors,
            examples: ["rota job reopen '*'": "Jobs that are not affected stay as they are."]
        ).handled(by: PauseCommands.reopen),
        Command(
            "job cancel",
            "Cancel pending starts",
            details:
                "Cancels the starts that no node has begun: starts queued behind a run, retries, "
                + "and manual starts. rota run kill cancels a single start.",
            arguments: [someJobs],
            options: jobSelectors,
            examples: [Example("rota job cancel etl/orders")]
        ).handled(by: KillCommands.cancel),
        importCrontab,
    ]

    private static let importCrontab = Command(
        "job import crontab",
        "Import a crontab",
        details: "Imports each line as a job. If it cannot import a line, the command says why "
            + "and exits with 1 at the end. The jobs run as under cron: as the user, in the "
            + "home folder. Importing again keeps the fields that a crontab cannot express. All "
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
            .flag("plan", "Only show what would be imported; needs no cluster"),
            .text(
                "user",
                "NAME",
                "The user to run the jobs as; by default you, or the node's task-user if "
                    + "you are root"
            ),
            .flag("user-field", "Each line has a user before the command, as in /etc/crontab"),
            .text(
                "tz",
                "ZONE",
                "The original machine's time zone, used unless the crontab sets one"
            ),
            .text("prefix", "TEXT", "A prefix for all job names, such as web1/"), onNode, onTag,
            overlapOption, misfireOption,
            .flag(
                "keep-output",
                "Remove a final > /dev/null or >> FILE.log, so that Rota logs the output"
            ),
            .flag("prune", "Delete previously imported jobs that are no longer in the crontab"),
            confirmed,
        ],
        examples: [
            "crontab -l | rota job import crontab --plan": "Preview the import.",
            "crontab -l | rota job import crontab --prefix web1/ --on-node web1":
                "Run the jobs on the machine that has their scripts.",
            "rota job import crontab --user-field /etc/crontab --prefix web1/": "",
        ]
    ).handled(by: CrontabImport.run)

    static let runs: [Verb] = [
        Command.list(
            "run",
            "List runs, the newest first",
            options: [
                RunReading.jobs, RunReading.states, RunReading.failed, RunReading.nodes,
                RunReading.since.option, RunReading.start.option, RunReading.end.option,
                RunReading.eachShard, ScheduledTimes.option,
            ],
            examples: [
                Example("rota run list --failed --since 1d", "List the failures of the last day."),
                Example("rota run list --state failed,lost --job etl", "Combine several filters."),
                Example("rota run list --job etl --times", "Include the times that were skipped."),
                Example(
                    "rota run list --state waiting",
                    "List starts that no node has claimed yet."
                ),
            ]
        ).handled(by: RunReading.list),
        Command(
            "run show",
            "Show one run",
            arguments: [runID],
            examples: [Example("rota run show 01JD8ZQ4V0000000000000000A")]
        ).handled(by: RunReading.show),
        Command(
            "run logs",
            "Show what a run printed",
            details:
                "If the connection breaks, the command reconnects and resumes where it stopped.",
            arguments: [runID],
            options: [
                .flag("follow", short: "f", "Keep printing output until the run ends"),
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
                "rota run logs etl/orders -f": "Follow the newest run of a job.",
                "rota run logs 01JD8ZQ4V0000000000000000A -n 20":
                    "Show the last 20 lines of a log.",
                "rota run logs etl/orders --grep ERROR": "Show only the lines that contain ERROR.",
            ]
        ).handled(by: LogReading.logs),
        Command(
            "run search",
            "Search the logs of many runs",
            details:
                "Searches the newest runs first, and shows up to three lines of each. Stops after "
                + "20 matching runs, and reports how far back it searched.",
            arguments: [RunSearchCommand.text],
            options: [
                RunSearchCommand.job, RunSearchCommand.terms, RunSearchCommand.states,
                RunReading.failed,
                RunSearchCommand.node, RunReading.since.option, RunReading.start.option,
                RunReading.end.option, RunSearchCommand.ignoreCase, limit,
            ],
            examples: [
                Example("rota run search 'disk full' --since 7d"),
                Example("rota run search timeout -i --filter label:etl --failed"),
            ]
        ).handled(by: RunSearchCommand.search),
        Command(
            "run diff",
            "Compare a run with the last successful one",
            details: "Compares version, node, parameters and results, and shows the lines that the "
                + "other log lacks. Lines that differ only in numbers or times count as equal.",
            arguments: [runID, RunDiffCommand.other],
            examples: ["rota run diff etl/orders": "See what changed since the job last succeeded."]
        ).handled(by: RunDiffCommand.diff),
        killCommand("run kill"),
        Command(
            "run retry",
            "Retry a run, as a new attempt for the same scheduled time",
            details:
                "The attempt has the same scheduled time and parameters, and downstream jobs wait "
                + "for it. For a sharded job, only the shards that did not succeed run again.",
            arguments: [
                Noun.runOrJob(.retried).argument(
                    "The runs' ids, or jobs' names for their newest runs",
                    count: .several
                )
            ],
            options: waitOptions + [
                .flag(
                    "graph",
                    "Retry every failed job in the run's chain, and their downstream jobs"
                ),
                Repairs.again, Repairs.plan, confirmed,
            ],
            examples: [
                "rota run retry 01JD8ZQ4V0000000000000000A": "",
                "rota run retry etl/load --again --plan":
                    "Preview a rerun, for example after bad input data.",
            ]
        ).handled(by: StartCommands.retry),
        killCommand("kill"),
    ]

    private static let waitOptions: [Option] = [
        StartCommands.follow, StartCommands.wait, StartCommands.timeout,
    ]

    private static func killCommand(_ path: String) -> Verb {
        Command(
            path,
            "Kill a run: send TERM, then KILL after a grace period",
            details:
                "If the node is unreachable, the cluster stores the request and applies it later. "
                + "If you name a waiting start, the command cancels it. With a pattern such as "
                + "'*-backup', label:LABEL, owner:OWNER or '!TERM', it kills all active runs of "
                + "the selected jobs.",
            arguments: [
                Noun.runOrJob(.running).argument(
                    "The ids of runs or pending starts, or jobs for their newest active runs",
                    count: .any
                )
            ],
            options: [
                KillCommands.grace, KillCommands.all,
                .flag(
                    "graph",
                    "Kill the whole chain for the run's scheduled time, including all shards"
                ),
                .flag("wait", "Wait until the run ends; exit 10 if that cannot be confirmed"),
                StartCommands.timeout, confirmed,
            ] + jobSelectors,
            examples: [Example("rota \(path) 01JD8ZQ4V0000000000000000A --wait --yes")]
        ).handled(by: KillCommands.kill)
    }
}
