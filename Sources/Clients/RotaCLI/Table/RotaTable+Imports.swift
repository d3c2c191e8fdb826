// The commands that import jobs from other schedulers.

internal import CommandTable

extension RotaTable {
    static let imports: [Command] = [
        importCommand(
            "systemd",
            "systemd timers",
            "A .timer beside its .service, a folder of them, or what systemctl cat prints",
            "systemctl cat backup.timer backup.service",
            more: [withoutImage]
        ),
        importCommand(
            "kubernetes",
            "Kubernetes CronJobs",
            "Their YAML or JSON",
            "kubectl get cronjobs -A -o yaml",
            more: [
                .text("cluster", "NAME", "Make Pods in this cluster of the nodes' host rule"),
                .flag("container", "Make containers on the nodes"), withoutImage,
            ]
        ),
        importCommand(
            "dkron",
            "the jobs of Dkron",
            "What GET /v1/jobs answers",
            "curl -s dkron:8080/v1/jobs"
        ),
        importCommand(
            "cronicle",
            "the events of Cronicle",
            "Its export, or what get_schedule answers",
            "bin/control.sh export"
        ),
        importCommand(
            "xxl-job",
            "the jobs of XXL-JOB",
            "An SQL dump, or what the two pageList routes answer",
            "mysqldump xxl_job",
            more: [
                .repeated(
                    "app",
                    "[GROUP=]APP",
                    "The app of a group's executors, or of all",
                    from: Noun.app.source
                )
            ]
        ),
    ]

    private static let withoutImage = Option.flag(
        "without-image",
        "The same as --accept image"
    )

    private static func importCommand(
        _ kind: String,
        _ what: String,
        _ file: String,
        _ source: String,
        more: [Option] = []
    ) -> Command {
        Command(
            "job import \(kind)",
            "Take over \(what)",
            details: "Says of each field where it goes, that it has no effect, or how it changes "
                + "the job. A changed job arrives paused. If it cannot "
                + "import a job, it imports the others and exits with 1.",
            arguments: [Argument("FILE", file, count: .optional, from: .files)],
            options: [
                .flag("plan", "Only show what would be imported; asks no cluster"),
                .text("tz", "ZONE", "The zone of schedules that name none"),
                .text("prefix", "TEXT", "Begin all names with this, as in old/"), onNode, onTag,
                ForeignImport.acceptOption,
            ] + more + [confirmed],
            examples: [Example("\(source) | rota job import \(kind) --plan", "Look first.")]
        )
    }
}
