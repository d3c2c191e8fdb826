// The fields of a job.

package import Fields
internal import Messages
package import Vocabulary

extension JobSpec: Document {
    /// Its task stands in until one is read.
    package static let blank = Self(task: .shell(ShellTask(command: "")))

    package static let table = FieldTable<Self>(
        notes,
        timing.then(ScheduleCheck.complete),
        tasks,
        attempts,
        lateness,
        placing,
        flows,
        timerFields
    )
    .choosing(for: "job") { members in
        let others = TaskKind.allCases.filter { $0 != .shell }.map(\.rawValue)
        members.place.fault(Refusals.manifests.jobWithoutTask(others))
    }
    .then(ScheduleList.readParameters)
    .then(completeTimers)
    .checked(checkFlow)
    .checked(checkTimers)

    /// The traits of what decides when and where a job runs, and a tenant may say for all its jobs.
    private static let planning: Set<Trait> = [.scheduling, .tenantDefault, .declarableByCode]

    private static let notes: [Field<Self>] = [
        Field(
            "description",
            \.description,
            .text(bytes: Limits.descriptionBytes),
            [.declarableByCode],
            help: "What the job is for.",
            example: "Sends the day's bills."
        ),
        Field(
            "owner",
            \.owner,
            .text(bytes: Limits.ownerBytes),
            [.tenantDefault, .declarableByCode],
            help: "Who looks after it. Lists and policies can go by this.",
            example: "ada@example.com"
        ),
        Field(
            "labels",
            \.labels,
            .texts(count: Manifests.Limits.labels, bytes: Limits.labelBytes),
            [.declarableByCode],
            help: "Words to find it by, in lists and policies.",
            example: ["billing", "nightly"]
        ),
    ]

    private static let timing: [Field<Self>] =
        [
            Field(
                "schedule",
                \.schedules,
                .schedules,
                [.scheduling, .declarableByCode],
                help: """
                    When it is due: cron text, `@every 5m` or `@at TIME`, or a list of such. \
                    Without it the job starts by hand, or `after` others.
                    """,
                example: "30 6 * * 1-5"
            )
            .known(as: "cron"),
            Field(
                "time_zone",
                \.timeZone,
                .text(bytes: Manifests.Limits.tagBytes),
                planning,
                help: "The zone in which the schedule is read, by its name in the tz database.",
                example: "Europe/Berlin"
            )
            .known(as: "tz"),
        ] + ScheduleRules.table.fields.map { $0.within(\.rules) }

    private static let tasks = TaskKind.allCases.map(\.field).then { spec, members in
        readQuery(&spec, members)
        checkTask(spec, members)
    }

    private static let attempts: [Field<Self>] = [
        Field(
            "secrets",
            \.secrets,
            .secrets(besides: [:]),
            [.writableInApp],
            help: """
                Its secrets, each one of the tenant's or a file on every node. Shell tasks get \
                them as variables, HTTP and SQL tasks as `{{secret.NAME}}`.
                """,
            example: ["TOKEN": "file:/etc/rota/secrets/token"],
            narrowed: { .secrets(besides: $0.task.process?.environment ?? [:]) }
        )
        .checked(checkSecrets),
        Field(
            "timeout",
            \.timeout,
            .duration(in: Manifests.Limits.timeout),
            [.tenantDefault, .declarableByCode],
            help: "How long a run may take before it is ended. Without it, as long as it likes.",
            example: "1h"
        ),
        Field(
            "kill_grace",
            \.killGrace,
            .duration(in: Manifests.Limits.killGrace),
            [.tenantDefault, .declarableByCode],
            help: "The time between TERM and KILL when a run is ended."
        ),
        Field(
            "retries",
            \.retries,
            .document,
            [.tenantDefault, .declarableByCode],
            help: "How often a failed run is tried again, and after which delays.",
            example: 3
        )
        .known(as: "retry")
        .shortened(to: .field(RetryPolicy.name(of: \.limit))),
        Field(
            "overlap",
            \.overlap,
            .overlap,
            [.tenantDefault, .declarableByCode],
            help: """
                What happens to a run that is due while another is under way. It is skipped \
                (`forbid`), waits (`queue`), runs too (`allow`), or has the other killed \
                (`replace`). `allow(N)` lets up to N run at once, \
                \(Manifests.Limits.overlappingRuns.upperBound) at most.
                """,
            example: "allow(3)"
        )
        .known(as: "concurrency"),
    ]

    private static let lateness: [Field<Self>] = [
        Field(
            "misfire",
            \.misfire,
            .misfire,
            planning,
            help: """
                What becomes of instants that nobody started in time. The newest runs (`latest`), \
                none (`skip`), or up to N, the oldest first (`all(N)`). N is at most \
                \(Manifests.Limits.catchUpRuns.upperBound).
                """,
            example: "all(100)"
        )
        .known(as: "on_missed"),
        Field(
            "start_deadline",
            \.startDeadline,
            .duration(in: Manifests.Limits.startDeadline),
            planning,
            help: """
                An instant that has not started after this long counts as missed. So does one that \
                is 5s late when a newer one is due.
                """
        ),
        Field(
            "catch_up_window",
            \.catchUpWindow,
            .duration(in: Manifests.Limits.catchUpWindow),
            planning,
            help: "Missed instants that are older than this never run."
        ),
        Field(
            "node_loss",
            \.nodeLoss,
            .nodeLoss,
            [.tenantDefault, .declarableByCode],
            help: """
                What becomes of a run whose node died. It stays `lost`, or starts again elsewhere \
                up to N times (`retry(N)`), and may then do its work twice. N is at most \
                \(Manifests.Limits.nodeLossRetries.upperBound).
                """,
            example: "retry(1)"
        ),
        Field(
            "store_loss",
            \.storeLoss,
            .word(advice: { _ in #""hold" or "skip""# }),
            planning,
            help:
                "Whether instants that are due while the store is away wait for it, or are skipped."
        ),
    ]

    private static let placing: [Field<Self>] = [
        Field("where", \.selector, .document, planning, help: "Which nodes may run it.").known(
            as: "selector"
        ),
        Field(
            "route",
            \.route,
            .route,
            planning,
            help: """
                Which of those nodes goes first. Others cover for it, except with `node=NAME`.
                """,
            example: "sticky"
        )
        .checked(checkRoute),
        Field(
            "keep",
            \.keep,
            .document,
            [.tenantDefault, .declarableByCode],
            help: "How much of its history is kept."
        ),
        Field(
            "mailto",
            \.mailTo,
            .names().checked(checkMailboxes),
            [.writableInApp],
            help: "Who is mailed what a run has printed, if anything, as under cron.",
            example: "ops@example.com"
        ),
    ]

    private static let flows: [Field<Self>] = FlowSpec.table.fields.map { $0.within(\.flow) }

    private static let timerFields: [Field<Self>] = [
        Field(
            "timers",
            \.timers,
            .document,
            [.scheduling, .declarableByCode],
            help: "Lets callers set timers, each of which starts the task once at its own time.",
            example: ["keep": "1d"]
        ),
        Field(
            "hook",
            \.hook,
            .document,
            help:
                "Lets signed requests to `/hooks/TENANT/JOB` start the task, as timers "
                + "that are due at once.",
            example: ["verify": "github", "secret": "github-hook"]
        ),
    ]

    /// A route to a node that the selector leaves out would never run.
    private static func checkRoute(_ spec: Self, _ members: Members<Self>) {
        guard case .node(let name) = spec.route, !spec.selector.nodes.isEmpty,
            !spec.selector.nodes.contains(name)
        else { return }
        members.fault(
            \.route,
            Reasons.jobs.routeNotSelected(name.text)
        )
    }

    private static func checkMailboxes(_ addresses: [String], at place: Place) {
        for flaw in addresses.compactMap(Channel.sendmail.flaw) { place.fault(.relaying(flaw)) }
    }
}
