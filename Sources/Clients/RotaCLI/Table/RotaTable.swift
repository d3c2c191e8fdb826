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
            CommandGroup("job import", "Import jobs from other schedulers"),
            CommandGroup("run", "Past and current runs, and their output"),
            CommandGroup("timer", "One-off runs that applications schedule and cancel"),
            CommandGroup("outbox", "The table through which a transaction sets and cancels timers"),
            CommandGroup("hook", "The requests that other services send to webhooks"),
            CommandGroup("backfill", "Runs for scheduled times in the past"),
            CommandGroup("window", "Maintenance windows, during which jobs do not start"),
            CommandGroup("node", "The machines that run jobs"),
            CommandGroup("cluster", "The cluster's members, keys and backups"),
            CommandGroup("cluster join-token", "Lasting credentials with which hosts join"),
            CommandGroup("cluster key", "The keys that encrypt traffic between members"),
            CommandGroup("worker", "Applications that run jobs"),
            CommandGroup("message", "Messages sent through channels"),
            CommandGroup("incident", "Open problems that need attention"),
            CommandGroup("silence", "Periods in which alerts are muted"),
            CommandGroup("tenant", "The teams that share the cluster"),
            CommandGroup("user", "The people who sign in"),
            CommandGroup("token", "API tokens for programs"),
            CommandGroup("audit", "The audit log"),
            CommandGroup("context", "Saved cluster connections"),
        ],
        commands: verbs.map(\.command) + localCommands,
        globalOptions: GlobalOption.all,
        synonyms: synonyms,
        suggestedLines: suggestedLines,
        commonCommands: [
            "dev", "status", "job add", "job list", "job set", "job run", "job pause", "run list",
            "run logs", "why", "channel add", "apply", "console",
        ],
        sections: [
            .init("Jobs and runs", "next why job run kill backfill window calendar pool secret"),
            .init("Alerts", "channel template policy message incident silence watchdog"),
            .init("Manifests and applications", "apply diff export schema timer hook worker"),
            .init("The cluster", "dev status doctor node cluster context"),
            .init("People", "tenant user token login logout console whoami audit"),
        ]
    )

    /// Maps the name of a command or option to the words that users may type for it by mistake.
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

    /// The commands that need a session, with their implementations, in help order.
    static var verbs: [Verb] {
        let objects = ObjectNoun.all.map(\.verbs)  // The first entry is for jobs.
        let parts =
            [overview] + objects.prefix(1) + [
                jobs, imports, runs, nodes, clusters, backups, flows, timers, Windows.commands,
            ]
            + objects.dropFirst() + [workers, messages, manifests, people, contexts]
        return parts.flatMap(\.self)
    }

    static let jobName = Noun.job.argument("The job's name")
    /// The argument of commands that take several job names or patterns.
    static let someJobs = ObjectNoun(.job).names
    static let jobSelectors = ObjectNoun(.job).selectors
    static let runID = Noun.run.argument("The run's id, or a job's name for its newest run")
    static let confirmed = Option.flag("yes", short: "y", "Do not ask for confirmation")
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
        "The maximum number of results",
        in: 1...1_000_000
    )
    /// How many items a list that grows with time shows without `--limit`.
    static let defaultLimit = 50

    private static let overview: [Verb] = [
        Dev.command.handled(by: Dev.run),
        Command(
            "status",
            "Show an overview of the cluster",
            details: """
                Shows how many nodes are alive, what needs attention, what is running and what \
                starts next.
                """,
            examples: ["rota status": "Is everything all right?"]
        ).handled(by: Status.show),
        Command(
            "doctor",
            "Check clocks, store, certificates, ports and disks",
            details: """
                Each check reports OK, WARN or FAIL, with the command that fixes any problem. Each \
                member checks its own host. Exits with 1 if a check fails.
                """,
            options: [
                .flag("local", "Check the members of this host, without a master or a token"),
                .text(
                    "config-folder",
                    "FOLDER",
                    "Like --local, but read the settings from this folder",
                    from: .files
                ),
            ],
            examples: [
                "rota doctor": "Is anything wrong in the fleet?",
                "rota doctor --local": "As root: why does this host's node not start?",
            ]
        ).handled(by: Doctor.run),
        Command(
            "next",
            "Show what starts next, and on which node",
            arguments: [Noun.job.argument("Show only this job's next starts", count: .optional)],
            options: [
                limit, Upcoming.matching, JobReading.labelled, Upcoming.onNode, Upcoming.end.option,
                Upcoming.isEach,
            ],
            examples: [
                "rota next -n 5": "The five jobs that start soonest, and where.",
                "rota next --node n2 --each": "Every start expected on one node.",
                "rota next etl/orders": "The next starts of one job.",
            ]
        ).handled(by: Upcoming.next),
        Command(
            "why",
            "Explain why a job did, did not or will not start",
            arguments: [jobName],
            options: [Upcoming.dueTime.option, Timers.whyOption],
            examples: [
                "rota why etl/orders": "Explain what happened at its latest scheduled time.",
                "rota why etl/orders --at 2026-11-21T03:00:00Z":
                    "Explain one specific scheduled time.",
            ]
        ).handled(by: Upcoming.why),
    ]

    private static let nodes: [Verb] = [
        Command.list(
            "node",
            "List nodes",
            examples: [Example("rota node list -o wide", "With addresses, tags and versions.")]
        ).handled(by: Nodes.list),
        Command(
            "node show",
            "Show one node",
            arguments: [Nodes.node],
            examples: [Example("rota node show n2")]
        ).handled(by: Nodes.show),
        Command(
            "node drain",
            "Start no new runs on a node, and let its current runs finish",
            arguments: [Nodes.node],
            options: [Nodes.deadline.option, confirmed],
            examples: ["rota node drain n2 --yes": "For example, before a kernel update."]
        ).handled(by: Nodes.drain),
        Command(
            "node undrain",
            "Let a drained node run jobs again",
            arguments: [Nodes.node],
            examples: ["rota node undrain n2": "Return the node to service after maintenance."]
        ).handled(by: Nodes.undrain),
        Command(
            "cluster hold",
            "Start no runs and send no messages, for all tenants",
            details: """
                Runs in progress continue, and jobs can still be edited. Timers, manual starts and \
                messages wait for the release.
                """,
            options: [HoldCommands.reason, confirmed],
            examples: [
                "rota cluster hold --reason 'database maintenance' --yes": "Hold the cluster."
            ]
        ).handled(by: HoldCommands.hold),
        Command(
            "cluster release",
            "End the cluster's hold",
            details: "Each job's misfire policy decides about the times that it has missed.",
            examples: ["rota cluster release": "Let jobs start again."]
        ).handled(by: HoldCommands.release),
        Command(
            "node forget",
            "Remove a retired node or master, and keep the cluster's keys",
            details: """
                Closes the member's open runs as lost, and removes it from all lists. Stop it \
                first. If it is started again, it rejoins by itself.
                """,
            arguments: [Noun.node.argument("The member's name")],
            options: [confirmed],
            examples: ["rota node forget n2 --yes": "Remove a decommissioned machine."]
        ).handled(by: Nodes.forget),
        Command(
            "node rm",
            "Remove a node or master that may be compromised, and rotate the keys",
            details: """
                Closes the member's open runs as lost, rotates the keys that it held, and removes \
                it from all lists. Stop it first. Its host needs a new invitation to rejoin.
                """,
            arguments: [Noun.node.argument("The member's name")],
            options: [confirmed],
            examples: ["rota node rm n2 --yes": "Lock out a stolen machine."]
        ).handled(by: Nodes.remove),
    ]

    private static let prunedKinds = Option.repeated(
        "prune-kind",
        "KIND",
        "Delete objects of this kind that have no manifest",
        from: .choices(ManifestKind.allCases.map(\.rawValue))
    )

    private static let applySetOptions: [Option] = [
        .text(
            "set",
            "NAME",
            "Record the objects as members of this named set; --prune then deletes only "
                + "within the set"
        ),
        .flag("take-over", "Move objects that belong to another --set into this one"),
    ]

    private static let manifests: [Verb] = [
        Command(
            "apply",
            "Create or update jobs and other objects from manifests",
            details:
                "Shows what would change, asks for confirmation, and applies it. Objects without a "
                + "manifest are left alone unless pruned. A manifest is YAML or JSON: kind, "
                + "name, spec. Give each repository that shares a tenant its own --set.",
            options: [
                manifest,
                .flag("plan", "Only show the changes; exit 1 if there are any"),
                .flag("check", "Only check the files, without a cluster; exit 1 on errors"),
                .flag(
                    "prune",
                    "Delete jobs that have no manifest; with --set, objects of all kinds"
                ),
                prunedKinds, ManifestCommands.deleteTimers,
            ] + applySetOptions + [confirmed],
            examples: [
                "rota apply -f jobs/": "Apply all manifests in a folder.",
                "rota apply --set shop --prune -f .": "Sync a set with a repository.",
                "rota apply --check -f jobs/": "Find errors before a commit.",
                "rota export | rota apply -f - --plan":
                    "Confirm that an export matches the cluster.",
            ]
        ).handled(by: ManifestCommands.apply),
        Command(
            "diff",
            "Show what apply would change",
            details: """
                Exits with 0 if nothing would change, 1 if something would, and 2 or more on errors.
                """,
            options: [
                manifest, .flag("prune", "Show what --prune would delete, too"), prunedKinds,
            ] + applySetOptions,
            examples: ["rota diff -f jobs/": "Compare a folder with the cluster."]
        ).handled(by: ManifestCommands.diff),
        Command(
            "export",
            "Export a tenant's objects as manifests",
            details:
                "Prints YAML, or JSON with -o json, sorted by kind and name so that it can be kept "
                + "in git. Quotas, users and the values of encrypted secrets are left out.",
            arguments: [
                Argument(
                    "KIND",
                    "The kinds to export; all by default",
                    count: .any,
                    from: .choices(Manifest.Subject.allCases.map(\.kindName))
                )
            ],
            options: [
                .text(
                    "split",
                    "FOLDER",
                    "Write YAML files to this folder, each small enough for one apply",
                    from: .files
                ),
                .text("set", "NAME", "Export only the objects that were applied with this --set"),
            ],
            examples: ["rota export > jobs.yaml": "Keep everything in one file."]
        ).handled(by: ManifestExport.run),
    ]

    private static let contexts: [Verb] = [
        Command.list(
            "context",
            "List saved cluster connections",
            examples: [Example("rota context list", "A star marks the current context.")]
        ).handled(by: Contexts.list),
        Command(
            "context use",
            "Switch to another context",
            arguments: [Argument("NAME", "The context's name", from: Noun.context.source)],
            examples: ["rota context use acme": "Send all later commands to acme."]
        ).handled(by: Contexts.use),
        Command(
            "context add",
            "Save a cluster connection as a context",
            details: "The masters are given by --url and the token by --token-file, which is read "
                + "once and kept in a file that only you can read.",
            arguments: [Argument("NAME", "A name for the new context")],
            options: [Contexts.invitation],
            examples: [
                "rota context add acme --url https://m1:8470,https://m2:8470 --token-file -":
                    "Two masters; the token comes from standard input."
            ]
        ).handled(by: Contexts.add),
        Command(
            "context rm",
            "Remove a saved context",
            arguments: [Argument("NAME", "The context's name", from: Noun.context.source)],
            examples: ["rota context rm acme": "Also removes the saved token."]
        ).handled(by: Contexts.remove),
        Command(
            "context show",
            "Show which cluster and tenant commands use",
            arguments: [
                Argument(
                    "NAME",
                    "A saved context to show instead of the current one",
                    count: .optional,
                    from: Noun.context.source
                )
            ],
            examples: ["rota context show": "Show the current masters, tenant and context file."]
        ).handled(by: Contexts.show),
    ]

    /// The commands that ``RotaProgram`` answers itself, without reading any settings.
    private static let localCommands = [
        Command(
            "completion",
            "Print the completion script of a shell",
            arguments: [
                Argument("SHELL", "Your shell", from: .choices(Shell.allCases.map(\.rawValue)))
            ],
            examples: [
                Example("rota completion bash > ~/.local/share/bash-completion/completions/rota")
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
                "rota schema > jobs/.rota-schema.json":
                    "Save it next to the manifests; apply skips names that begin with a dot."
            ]
        ),
        Command("version", "Print the version", examples: [Example("rota version")]),
        Command(
            "help",
            "Explain a command or a topic",
            details: "Topics: \(HelpTopic.allCases.map(\.rawValue).joined(separator: ", ")).",
            arguments: [Argument("WORD", "A command or a topic", count: .any)],
            examples: [
                "rota help job add": "The same as rota job add --help.",
                "rota help exit-codes": "What each exit code means.",
            ]
        ),
        Command(
            "__complete",
            "Print completions for a shell",
            arguments: [Argument("WORD", "The arguments typed so far", count: .any)],
            visibility: .hidden
        ),
    ]
}
