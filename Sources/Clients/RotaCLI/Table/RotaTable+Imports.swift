// The commands that import jobs from other schedulers.

internal import CommandTable

extension RotaTable {
    static let imports: [Verb] = [
        importCommand(
            "systemd",
            "systemd timers",
            "A .timer file next to its .service, a folder of them, or systemctl cat output",
            "systemctl cat backup.timer backup.service",
            more: [withoutImage]
        ),
        importCommand(
            "kubernetes",
            "Kubernetes CronJobs",
            "The CronJobs as YAML or JSON",
            "kubectl get cronjobs -A -o yaml",
            more: [
                .text(
                    "cluster",
                    "NAME",
                    "Run as Pods in this Kubernetes cluster, as named in the nodes' host rule"
                ),
                .flag("container", "Run as containers on the nodes"), withoutImage,
            ]
        ),
        importCommand(
            "dkron",
            "Dkron jobs",
            "The response of Dkron's GET /v1/jobs",
            "curl -s dkron:8080/v1/jobs"
        ),
        importCommand(
            "cronicle",
            "Cronicle events",
            "A Cronicle export, or the response of get_schedule",
            "bin/control.sh export"
        ),
        importCommand(
            "xxl-job",
            "XXL-JOB jobs",
            "An SQL dump, or XXL-JOB's pageList responses for jobs and executor groups",
            "mysqldump xxl_job",
            more: [
                .repeated(
                    "app",
                    "[GROUP=]APP",
                    "The Rota app that runs the jobs of one XXL-JOB executor group, or of "
                        + "all groups",
                    from: Noun.app.source
                )
            ]
        ),
    ]

    private static let withoutImage = Option.flag(
        "without-image",
        "Accept that jobs run on the host without their image; the same as --accept image"
    )

    /// Returns the command `job import KIND` for one foreign scheduler.
    ///
    /// In its help, `what` names the things imported, `file` describes the input, and `source` is
    /// an example shell command that prints such input.
    private static func importCommand(
        _ kind: String,
        _ what: String,
        _ file: String,
        _ source: String,
        more: [Option] = []
    ) -> Verb {
        Command(
            "job import \(kind)",
            "Import \(what)",
            details:
                "Reports for each field what it maps to, that it has no effect, or how the job's "
                + "behaviour changes. Jobs that would behave differently are imported paused. If a "
                + "job cannot be imported, the command imports the others and exits with 1.",
            arguments: [Argument("FILE", file, count: .optional, from: .files)],
            options: [
                .flag("plan", "Only show what would be imported; needs no cluster"),
                .text("tz", "ZONE", "The time zone for schedules that do not specify one"),
                .text("prefix", "TEXT", "A prefix for all job names, such as old/"), onNode, onTag,
                ForeignImport.acceptOption,
            ] + more + [confirmed],
            examples: ["\(source) | rota job import \(kind) --plan": "Preview the import."]
        ).handled(by: ForeignImport.run)
    }
}
