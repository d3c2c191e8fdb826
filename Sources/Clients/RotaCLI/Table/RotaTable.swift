// The command table of `rota`.

package import CommandTable
internal import Manifests
internal import Vocabulary

/// The commands of `rota`.
package enum RotaTable {
    /// The extra `--output` formats for commands that draw a graph.
    package static let graphFormats = ["text", "dot", "svg"]

    package static let table = CommandTable(
        program: "rota",
        version: rotaVersion,
        summary: "cron for a fleet",
        groups: ObjectNoun.all.map(\.group) + [
            CommandGroup("job import", "Take jobs over from elsewhere"),
            CommandGroup("run", "What ran or is running, and its output"),
            CommandGroup("timer", "Single starts that applications set and cancel"),
            CommandGroup("backfill", "Runs for instants of the past"),
            CommandGroup("window", "Maintenance: times in which jobs do not start"),
            CommandGroup("node", "The machines that run jobs"),
            CommandGroup("cluster", "The members, and what they trust one another by"),
            CommandGroup("cluster key", "The keys that gossip is sealed with"),
            CommandGroup("worker", "Applications that run jobs"),
            CommandGroup("message", "Who was written to"),
            CommandGroup("incident", "What is wrong now"),
            CommandGroup("silence", "Times without alerts"),
            CommandGroup("tenant", "The teams that share the cluster"),
            CommandGroup("user", "The people who sign in"),
            CommandGroup("token", "What programs sign in with"),
            CommandGroup("audit", "Who did what"),
            CommandGroup("context", "The clusters you talk to"),
        ],
        commands: commands,
        globalOptions: GlobalOption.all,
        synonyms: synonyms,
        suggestedLines: suggestedLines
    )

    private static let synonyms: [String: [String]] = [
        "add": ["create", "new"], "rm": ["delete", "del", "remove"], "list": ["ls", "ps"],
        "show": ["get", "describe", "inspect", "info", "status"], "set": ["update", "change"],
        "pause": ["disable", "suspend", "stop"], "resume": ["enable", "unpause"],
        "run": ["start", "trigger", "exec"], "kill": ["stop", "cancel", "abort"],
        "cancel": ["delete", "rm"],
        "logs": ["log", "output", "tail"], "retry": ["rerun"], "rename": ["mv", "move"],
        "rollback": ["undo", "revert"],
        "policy": ["alert", "alerts", "notify"], "silence": ["mute"],
        "console": ["ui", "web", "dashboard"],
        "schedule": ["cron", "when"], "expr": ["cron", "schedule"],
        "tz": ["timezone", "time-zone"],
        "zone": ["timezone", "tz"], "shell": ["command", "cmd"], "every": ["interval"],
        "dir": ["cwd", "workdir"], "retries": ["retry"], "plan": ["dry-run"],
        "on-node": ["node", "host"],
    ]

    /// All commands, in help order.
    private static var commands: [Command] {
        let objects = ObjectNoun.all.map { $0.verbs.map(\.command) }
        let parts =
            [overview] + objects.prefix(1) + [
                jobs, imports, runs, nodes, clusters, backups, flows, timers, Windows.commands,
            ]
            + objects.dropFirst() + [workers, messages, manifests, people, localCommands]
        return parts.flatMap(\.self)
    }

    static let jobName = Argument("JOB", "The job's name", from: Noun.job.source)
    static let someJobs = ObjectNoun(.job).names
    static let jobSelectors = ObjectNoun(.job).selectors.map(\.option)
    static let runID = Argument(
        "RUN",
        "The run's id, or a job's name for its newest run",
        from: Noun.run.source
    )
    static let confirmed = Option.flag("yes", short: "y", "Do not ask")
    static let manifest = Option.repeated(
        "file",
        short: "f",
        "FILE",
        "A manifest, a folder of them, or - for standard input",
        from: .files
    )
    static let limit = Option.number(
        "limit",
        short: "n",
        "N",
        "At most this many",
        in: 1...1_000_000
    )

    private static let overview = [
        Dev.command,
        Command(
            "status",
            "The cluster on one screen",
            details: "How many nodes are alive, what needs you, what runs and what starts next.",
            examples: [Example("rota status", "Is everything all right?")]
        ),
        Command(
            "doctor",
            "Check clocks, store, certificates, ports and disks",
            details: """
                Every check ends in OK, WARN or FAIL, and names the command that mends it. Each \
                member checks its own host. Exits with 1 if a check fails.
                """,
            options: [
                .flag("local", "Check the members of this host, without a master or a token"),
                .text(
                    "config-folder",
                    "FOLDER",
                    "The same, with settings in this folder",
                    from: .files
                ),
            ],
            examples: [
                Example("rota doctor", "Is anything wrong in the fleet?"),
                Example("rota doctor --local", "As root: why does this host's node not start?"),
            ]
        ),
        Command(
            "next",
            "What starts next, and on which node",
            arguments: [
                Argument("JOB", "Only this job", count: .optional, from: Noun.job.source)
            ],
            options: [
                limit, Upcoming.matching, Upcoming.labelled, Upcoming.onNode, Upcoming.end.option,
                Upcoming.isEach,
            ],
            examples: [
                Example("rota next -n 5", "The five jobs that start soonest, and where."),
                Example("rota next --node n2 --each", "All that is expected on one node."),
                Example("rota next etl/orders", "The next starts of one job."),
            ]
        ),
        Command(
            "why",
            "Why a job did, did not or will not start",
            arguments: [jobName],
            options: [Upcoming.dueTime.option, Timers.whyOption],
            examples: [
                Example("rota why etl/orders", "What about its next start?"),
                Example("rota why etl/orders --at 2026-11-21T03:00:00Z", "What about that one?"),
            ]
        ),
    ]

    private static let nodes = [
        .list(
            "node",
            "List nodes",
            examples: [Example("rota node list -o wide", "With addresses, tags and versions.")]
        ),
        Command(
            "node show",
            "Show one node",
            arguments: [Nodes.node],
            examples: [Example("rota node show n2", "")]
        ),
        Command(
            "node drain",
            "Let a node's runs end and start no more on it",
            arguments: [Nodes.node],
            options: [Nodes.deadline.option, confirmed],
            examples: [Example("rota node drain n2 --yes", "Before its kernel is updated.")]
        ),
        Command(
            "node undrain",
            "Let a drained node run jobs again",
            arguments: [Nodes.node],
            examples: [Example("rota node undrain n2", "After it.")]
        ),
        Command(
            "node rm",
            "Remove a node or master that has gone for good",
            details: """
                Closes its open runs as lost, changes the keys that it knew, and takes it off \
                every list. Stop it first. Its host can come back only by a new invitation.
                """,
            arguments: [Argument("NODE", "The member's name", from: Noun.node.source)],
            options: [confirmed],
            examples: [Example("rota node rm n2 --yes", "Its machine was given back.")]
        ),
    ]

    private static let prunedKinds = Option.repeated(
        "prune-kind",
        "KIND",
        "Prune objects of this kind",
        from: .choices(ManifestKind.allCases.map(\.rawValue))
    )

    private static let applySetOptions: [Option] = [
        .text("set", "NAME", "Put the objects into this set, and prune only within it"),
        .flag("take-over", "Take the objects out of the sets that they are in"),
    ]

    private static let manifests = [
        Command(
            "apply",
            "Make jobs and all they use what manifests say",
            details: "Shows what would change, asks, and changes it. What no manifest names "
                + "stays as it is, unless it is pruned. A manifest is YAML or JSON: kind, name, "
                + "spec. Give each repository that shares a tenant its own --set.",
            options: [
                manifest,
                .flag("plan", "Only show it; exit 1 if something would change"),
                .flag("check", "Only check the files, without a cluster; exit 1 for a fault"),
                .flag("prune", "Delete jobs that no manifest names; with --set, all kinds"),
                prunedKinds,
            ] + applySetOptions + [confirmed],
            examples: [
                Example("rota apply -f jobs/", "Apply all manifests in a folder."),
                Example("rota apply --set shop --prune -f .", "Make a set what a repository has."),
                Example("rota apply --check -f jobs/", "Find faults before a commit."),
                Example("rota export | rota apply -f - --plan", "What differs? Nothing."),
            ]
        ),
        Command(
            "diff",
            "Show what apply would change",
            details: "Exits with 0 if nothing, 1 if something would change, and more for trouble.",
            options: [
                manifest, .flag("prune", "Show what --prune would delete, too"), prunedKinds,
            ] + applySetOptions,
            examples: [Example("rota diff -f jobs/", "Compare a folder with the cluster.")]
        ),
        Command(
            "export",
            "Print all that makes a tenant as manifests",
            details: "YAML unless -o json; kind by kind and in the order of names, so that it can "
                + "be kept in git. Quotas, people and the values of sealed secrets are left out.",
            arguments: [
                Argument(
                    "KIND",
                    "What to export; everything unless told",
                    count: .any,
                    from: .choices(Manifest.Subject.allCases.map(\.kindName))
                )
            ],
            options: [
                .text(
                    "split",
                    "FOLDER",
                    "Write YAML files there that are small enough to apply one by one",
                    from: .files
                ),
                .text("set", "NAME", "Only what is in this set"),
            ],
            examples: [Example("rota export > jobs.yaml", "Keep everything in one file.")]
        ),
    ]

    private static let localCommands = [
        .list(
            "context",
            "List the clusters you know",
            examples: [Example("rota context list", "The current one has a star.")]
        ),
        Command(
            "context use",
            "Talk to this cluster from now on",
            arguments: [Argument("NAME", "The context's name", from: Noun.context.source)],
            examples: [Example("rota context use acme", "For all later commands.")]
        ),
        Command(
            "context add",
            "Get to know a cluster",
            details: "The masters are given by --url and the token by --token-file, which is read "
                + "once and kept in a file that only you can read.",
            arguments: [Argument("NAME", "A name of your choice")],
            options: [Contexts.invitation],
            examples: [
                Example(
                    "rota context add acme --url https://m1:8470,https://m2:8470 --token-file -",
                    "Two masters; the token comes from standard input."
                )
            ]
        ),
        Command(
            "context rm",
            "Forget a cluster",
            arguments: [Argument("NAME", "The context's name", from: Noun.context.source)],
            examples: [Example("rota context rm acme", "Its token is forgotten, too.")]
        ),
        Command(
            "context show",
            "Show where commands go and why",
            arguments: [
                Argument(
                    "NAME",
                    "Another context, as it is kept",
                    count: .optional,
                    from: Noun.context.source
                )
            ],
            examples: [Example("rota context show", "Masters, tenant and file.")]
        ),
        Command(
            "completion",
            "Print the completion script of a shell",
            arguments: [
                Argument("SHELL", "Your shell", from: .choices(Shell.allCases.map(\.rawValue)))
            ],
            examples: [
                Example(
                    "rota completion bash > ~/.local/share/bash-completion/completions/rota",
                    ""
                )
            ]
        ),
        Command(
            "schema",
            "Print the JSON Schema of manifests",
            details: """
                It needs no cluster. An editor with yaml-language-server completes and checks a \
                manifest that begins with this line:

                # yaml-language-server: $schema=.rota-schema.json
                """,
            examples: [
                Example(
                    "rota schema > jobs/.rota-schema.json",
                    "Beside the manifests; apply passes over a name that begins with a dot."
                )
            ]
        ),
        Command("version", "Print the version", examples: [Example("rota version", "")]),
        Command(
            "help",
            "Explain a command or a topic",
            details: "Topics: \(HelpTopic.allCases.map(\.rawValue).joined(separator: ", ")).",
            arguments: [Argument("WORD", "A command's words, or a topic", count: .any)],
            examples: [
                Example("rota help job add", "The same as rota job add --help."),
                Example("rota help exit-codes", "What each exit code means."),
            ]
        ),
        Command(
            "__complete",
            "Answer a shell's completion",
            arguments: [Argument("WORD", "The words so far", count: .any)],
            visibility: .hidden
        ),
    ]
}
