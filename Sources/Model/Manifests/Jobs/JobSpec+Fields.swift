// The fields of a job; `honored` names the kinds of start and task for which a field has an effect.
//
// `adjusted` changes these kinds (`$1`) for a given job (`$0`). Setting a field where it has no
// effect causes a warning, or the error that `rejectedElsewhere` returns.

package import Fields
internal import Messages
package import Vocabulary

extension JobSpec: Document {
    /// The default spec, with a placeholder task until the real one is decoded.
    package static let blank = Self(task: .shell(ShellTask(command: "")))

    static let rows: [Row] = [
        metadataFields, timingFields.then(ScheduleCheck.complete), taskFields, runFields,
        misfireFields, placementFields, flowFields,
        timerFields,
    ].flatMap(\.self)

    package static let table = FieldTable<Self>(rows.map(\.field))
        .choosing(for: "job") { members in
            let others = TaskKind.allCases.filter { $0 != .shell }.map(\.rawValue)
            members.location.report(Problems.manifests.jobWithoutTask(others))
        }
        .redirecting("skip", "except", "holidays") { Reasons.jobs.daysNeedCalendar($0) }
        .redirecting("notify", "notifications", "alert", "channel", "policy", "slack") {
            Reasons.warnings.alertsByPolicy($0)
        }
        .grouping(
            common: [
                "schedule", "time_zone", "shell", "http", "timeout", "retries", "alerts", "overlap",
                "description", "labels",
            ],
            [
                "tasks": taskFields, "times": timingFields + misfireFields,
                "runs": runFields + placementFields + metadataFields,
                "chains and timers": flowFields + timerFields,
            ].mapValues { $0.map(\.field.name) }
        )
        .then(ScheduleList.readParameters)
        .then(completeTimers)
        .then(completeOutbox)
        .checked(checkOutbox)
        .checked(checkScopes)
        .checked(checkFlow)
        .checked(checkTimers)

    /// The traits of the timing and placement fields for which a tenant may set defaults.
    private static let schedulingTraits: Set<FieldTrait> = [
        .scheduling, .tenantDefault, .declarableByCode,
    ]

    private static let metadataFields: [Row] = [
        Field(
            "description",
            \.description,
            .text(bytes: Limits.descriptionBytes),
            [.declarableByCode],
            help: "What the job is for.",
            example: "Sends the day's bills."
        )
        .honored(by: .all, tasks: .all),
        Field(
            "owner",
            \.owner,
            .text(bytes: Limits.ownerBytes),
            [.tenantDefault, .declarableByCode],
            help: "Who is responsible for the job. Lists and policies can filter by it.",
            example: "ada@example.com"
        )
        .honored(by: .all, tasks: .all),
        Field(
            "labels",
            \.labels,
            .strings(count: Manifests.Limits.labels, bytes: Limits.labelBytes),
            [.declarableByCode],
            help: "Labels for selecting the job in lists and policies.",
            example: ["billing", "nightly"]
        )
        .honored(by: .all, tasks: .all),
    ]

    private static let timingFields: [Row] =
        [
            Field(
                "schedule",
                \.schedules,
                .schedules,
                [.scheduling, .declarableByCode],
                help: """
                    When the job is due: a cron expression, a sentence, `@every 5m`, `@at TIME`, \
                    or a list of these. If omitted, it starts manually or `after` other jobs.
                    """,
                example: "30 6 * * 1-5"
            )
            .known(as: "cron")
            .honored(by: .all, tasks: .allBut(.ping))
            .rejectedElsewhere { _ in Reasons.tasks.scheduleOfPing() },
            Field(
                "time_zone",
                \.timeZone,
                .text(bytes: Manifests.Limits.tagBytes),
                schedulingTraits,
                help: "The schedule's time zone, as named in the tz database.",
                example: "Europe/Berlin"
            )
            .known(as: "tz")
            .honored(by: .all, tasks: .all),
        ] + ScheduleRules.rows.map { $0.within(\.rules, .scheduling, .declarableByCode) }

    private static let taskFields = TaskKind.allCases.map(\.row).then(readQuery)

    private static let runFields: [Row] = [
        Field(
            "secrets",
            \.secrets,
            .secrets(besides: [:]),
            [.writableInApp],
            help: """
                The job's secrets, each a tenant secret or a file on every node. Shell tasks get \
                them as variables, HTTP and SQL tasks as `{{secret.NAME}}`.
                """,
            example: ["TOKEN": "file:/etc/rota/secrets/token"],
            narrowed: { .secrets(besides: $0.task.process?.environment ?? [:]) }
        )
        .checked(checkSecrets)
        .honored(by: .all, tasks: [.shell, .container, .http, .sql])
        .adjusted("Also applies to `message` with `sql`.") {
            if $0.task.sqlTask != nil { $1.tasks.insert(.message) }
        }
        .rejectedElsewhere { spec in
            if spec.task.app != nil { return Reasons.jobs.secretsOfApp() }
            return spec.pod == nil ? nil : Reasons.tasks.secretsOfPod()
        },
        Field(
            "fill_names",
            \.fillsNames,
            .flag,
            [.declarableByCode],
            help: """
                Expands every string in `environment`, `payload` or `param` as a template. By \
                default, only strings that refer to a parameter, result or timer are expanded.
                """,
            example: true
        )
        .honored(by: .all, tasks: [.shell, .container, .pod, .worker, .executor]),
        Field(
            "timeout",
            \.timeout,
            .duration(in: Manifests.Limits.timeout),
            [.tenantDefault, .declarableByCode],
            help: "How long a run may take before it is killed. No limit by default.",
            example: "1h"
        )
        .honored(by: .all, tasks: .allBut(.approval, .ping)),
        Field(
            "kill_grace",
            \.killGrace,
            .duration(in: Manifests.Limits.killGrace),
            [.tenantDefault, .declarableByCode],
            help: "The time between TERM and KILL when a run is ended."
        )
        .honored(by: .all, tasks: .allBut(.http, .message, .approval, .ping))
        .adjusted("Also applies to `http` with `async`, and to `message` with `sql`.") {
            if $0.task.httpTask?.isAsynchronous == true { $1.tasks.insert(.http) }
            if $0.task.sqlTask != nil { $1.tasks.insert($0.task.kind) }
        },
        Field(
            "retries",
            \.retries,
            .document,
            [.tenantDefault, .declarableByCode],
            help: "How many times a failed run is retried, and with what delays.",
            example: 3
        )
        .known(as: "retry")
        .shortened(to: .field(RetryPolicy.name(of: \.limit)))
        .honored(by: .all, tasks: .allBut(.approval, .ping)),
        Field(
            "alerts",
            \.alerts,
            .document,
            [.writableInApp],
            help: "Makes the job's alerts calmer, whichever policies select it.",
            example: ["after": 3]
        )
        .honored(by: .all, tasks: .all)
        .adjusted("The failures of timers and webhooks are not counted for `after`.") {
            if $0.alerts.failuresInARow > 1 { $1.starts = .allBut(.timer, .webhook) }
        },
        Field(
            "overlap",
            \.overlap,
            .overlap,
            [.tenantDefault, .declarableByCode],
            help: """
                What happens to a run that is due while another is running. It is skipped \
                (`forbid`), waits (`queue`), runs too (`allow`), or kills the other (`replace`). \
                `allow(N)` lets up to N run at once, \
                \(Manifests.Limits.overlappingRuns.upperBound) at most.
                """,
            example: "allow(3)"
        )
        .known(as: "concurrency")
        // The default, `forbid`, is written only if the user chose it for a job with timers.
        .encoded { $0.overlap != .forbid || $0.forbidsOverlapOfTimers }
        .honored(by: .allBut(.timer, .webhook), tasks: .allBut(.ping))
        .adjusted(
            "A downstream job ignores `replace`. Outside a chain, timers behave as with `allow`."
        ) {
            if case .allow(nil) = $0.overlap { $1.starts = .all }
            if $0.overlap == .replace { $1.starts.remove(.follower) }
        }
        .rejectedElsewhere { spec in
            let isAccepted = spec.timers == nil || spec.schedule != nil || spec.overlap == .forbid
            return isAccepted ? nil : Reasons.jobs.overlapOfTimers()
        }
        .advisingTimers(Reasons.warnings.limitTimersByPool()),
    ]

    private static let misfireFields: [Row] = [
        Field(
            "misfire",
            \.misfire,
            .misfire,
            schedulingTraits,
            help: """
                Which missed scheduled times are run: the newest (`latest`), none (`skip`), or up \
                to N, oldest first (`all(N)`). N is at most \
                \(Manifests.Limits.catchUpRuns.upperBound). With `overlap: queue`, `all(N)` also \
                lets N times wait instead of one.
                """,
            example: "all(100)"
        )
        .known(as: "on_missed")
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .advisingTimers(Reasons.warnings.expireTimersByDeadline()),
        Field(
            "start_deadline",
            \.startDeadline,
            .duration(in: Manifests.Limits.startDeadline),
            schedulingTraits,
            help: """
                How late a run may start before its scheduled time counts as missed. It also \
                counts as missed if it is 5s late and a newer one is due.
                """
        )
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .adjusted("With `shards: nodes`, it also applies to runs that no schedule started.") {
            if $0.flow.shards == .nodes { $1.starts = .all }
        }
        .rejectedElsewhere {
            $0.timers != nil && $0.schedule == nil ? Reasons.jobs.deadlineOfTimers() : nil
        }
        .advisingTimers(Reasons.warnings.expireTimersByDeadline()),
        Field(
            "catch_up_window",
            \.catchUpWindow,
            .duration(in: Manifests.Limits.catchUpWindow),
            schedulingTraits,
            help: "Missed scheduled times older than this never run."
        )
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .advisingTimers(Reasons.warnings.expireTimersByDeadline()),
        Field(
            "node_loss",
            \.nodeLoss,
            .nodeLoss,
            [.tenantDefault, .declarableByCode],
            help: """
                What happens to a run whose node died. It stays `lost`, or starts again elsewhere \
                up to N times (`retry(N)`), and may then do its work twice. N is at most \
                \(Manifests.Limits.nodeLossRetries.upperBound). With `never`, work that may have \
                begun is not repeated for any reason, not even after a deploy of its worker.
                """,
            example: "retry(1)"
        )
        .checked { spec, members in
            guard spec.nodeLoss == .never, spec.retries.limit > 0 else { return }
            members.location["node_loss"].report(Reasons.jobs.retriesDespiteNever())
        }
        .honored(by: .all, tasks: .allBut(.approval, .ping)),
        Field(
            "store_loss",
            \.storeLoss,
            .enumeration(advice: { _ in #""hold" or "skip""# }),
            schedulingTraits,
            help:
                """
                Whether runs that are due while the store is unavailable wait for it or are skipped.
                """
        )
        .honored(by: [.schedule], tasks: .allBut(.ping))
        .advisingTimers(Reasons.warnings.expireTimersByDeadline()),
    ]

    private static let placementFields: [Row] = [
        Field(
            "where",
            \.selector,
            .document,
            schedulingTraits,
            help: "Which nodes may run the job."
        )
        .known(as: "selector")
        .honored(by: .all, tasks: .all),
        Field(
            "route",
            \.route,
            .route,
            schedulingTraits,
            help: """
                Which eligible node is preferred. Others take over if needed, except with \
                `node=NAME`.
                """,
            example: "sticky"
        )
        .checked { spec, members in
            // A route to a node that the selector excludes would never run the job.
            let nodes = spec.selector.nodes
            if case .node(let name) = spec.route, !nodes.isEmpty, !nodes.contains(name) {
                members.report(\.route, Reasons.jobs.routeNotSelected(name.text))
            }
        }
        .honored(by: .all, tasks: .all)
        .adjusted("Timers and webhooks do not support `sticky` or `round-robin`.") {
            if [.sticky, .roundRobin].contains($0.route) { $1.starts = .allBut(.timer, .webhook) }
        }
        .rejectedElsewhere { _ in Reasons.jobs.routeOfTimers() },
        Field(
            "keep",
            \.keep,
            .document,
            [.tenantDefault, .declarableByCode],
            help: "How much of the job's run history and logs is kept."
        )
        .honored(by: .all, tasks: .all)
        .adjusted("For timers and webhooks, it limits only the logs.") {
            if $0.keep.runs != blank.keep.runs || $0.keep.age != blank.keep.age {
                $1.starts = .allBut(.timer, .webhook)
            }
        }
        .advisingTimers(Reasons.warnings.useTimersKeep()),
        Field(
            "mailto",
            \.mailTo,
            .names().checked(checkMailboxes),
            [.writableInApp],
            help: "The addresses to which a run's output, if any, is mailed, as in cron.",
            example: "ops@example.com"
        )
        .honored(by: .all, tasks: .allBut(.message, .approval))
        .adjusted("Also applies to `message` with `sql`.") {
            if $0.task.sqlTask != nil { $1.tasks.insert(.message) }
        },
    ]

    private static let flowFields = FlowSpec.rows.map { $0.within(\.flow, .declarableByCode) }

    private static let timerFields: [Row] = [
        Field(
            "timers",
            \.timers,
            .document,
            [.scheduling, .declarableByCode],
            help: "Lets callers set timers, each of which starts the task once at its own time.",
            example: ["keep": "1d"]
        )
        .honored(by: .all, tasks: [.shell, .container, .http, .sql, .worker])
        .rejectedElsewhere { Reasons.jobs.timersOfOtherTask($0.task.kind.rawValue) },
        Field(
            "hook",
            \.hook,
            .document,
            help:
                """
                Lets signed requests to `/hooks/TENANT/JOB` start the task. Each request creates a \
                timer that is due immediately.
                """,
            example: ["verify": "github", "secret": "github-hook"]
        )
        .honored(by: .all, tasks: [.shell, .container, .http, .sql, .worker]),
    ]

    private static func checkMailboxes(_ addresses: [String], at location: DocumentLocation) {
        for validationError in addresses.compactMap(Channel.sendmail.validationError) {
            location.report(.relaying(validationError))
        }
    }
}
