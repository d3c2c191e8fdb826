// The fields of a job as the job list stores it: spec, pauses, past schedules (eras) and links.

package import Fields
package import Vocabulary

extension Job: Document {
    package static let blank = Self(spec: .blank)

    package static let table = FieldTable<Self>([
        Field("spec", \.spec, .document, [.scheduling], help: "The user-defined spec.").required(),
        Field("pause", \.pause, .document, [.scheduling], help: "The job's current pause, if any."),
        Field(
            "planned_pauses",
            \.plannedPauses,
            .list(of: .document, count: Job.plannedPauseLimit),
            [.scheduling],
            help: "The future pauses, earliest first."
        ),
        Field(
            "eras",
            \.eras,
            .eras(count: JobSpec.eraLimit),
            [.scheduling],
            help: "The schedules and pauses that were in force before, oldest first."
        ),
        Field("links", \.links, JobLinks.lenient, help: "The job's upstream and downstream jobs.")
            .encoded { !$0.links.isEmpty },
        Field(
            "decided_ahead",
            \.decidedAhead,
            .list(of: .document, count: .max),
            help: "The future times that were run or skipped while a clock was ahead."
        ),
        .applySet(\.applySet),
    ])
}

extension TimeRange: Document {
    package static let blank = Self(after: .epoch, through: .epoch)

    package static let table = FieldTable<Self>([
        Field("after", \.after, .instant, help: "The range's start, exclusive.").required(),
        Field("through", \.through, .instant, help: "The range's end, inclusive.").required(),
    ])
}

extension Pause: Document {
    package static let blank = Self(reason: "", since: .epoch)

    package static let table = FieldTable<Self>([
        Field(
            "reason",
            \.reason,
            .text(bytes: Limits.reasonBytes),
            help: "Why the job is paused.",
            example: "The warehouse is being moved."
        ),
        Field("since", \.since, .instant, help: "When the pause began.").required(),
        Field(
            "until",
            \.until,
            .instant,
            help: "When the pause expires. If omitted, it lasts until the job is resumed.",
            example: "2036-01-01T00:00:00Z"
        ),
        Field(
            "parts",
            \.storedParts,
            .list(of: .document, count: 64),
            help:
                "The overlapping pauses in effect; omitted if there is only one and a user set it."
        ),
    ])

    /// The format of a pause in a manifest, which begins when the manifest is applied.
    package static let manifestFormat = table.without([\.since, \.storedParts]).format
}

extension Pause.Part: Document {
    package static let blank = Self(reason: "")

    package static let table = FieldTable<Self>([
        Field("owner", \.owner.kind, .enumeration, help: "Who paused the job."),
        Field(
            "name",
            \.owner.name,
            .text(bytes: Limits.reasonBytes),
            help: "The name of the app or maintenance window that paused the job.",
            example: "billing"
        ),
        Field(
            "reason",
            \.reason,
            .text(bytes: Limits.reasonBytes),
            help: "Why the job is paused.",
            example: "new disks"
        ),
        Field("until", \.until, .instant, help: "When the pause expires."),
        Field(
            "catches_up",
            \.catchesUp,
            .flag,
            help: "Whether the scheduled times skipped during the pause run after it ends."
        ),
    ])
}

extension Era: Document {
    package static let blank = Self(schedule: nil, timeZone: "UTC", isPaused: false, until: .epoch)

    package static let table = FieldTable<Self>(
        [
            Field(
                "schedule",
                \.schedule,
                .text(bytes: Limits.scheduleBytes),
                help: "The schedule."
            ),
            Field(
                "time_zone",
                \.timeZone,
                .text(bytes: Limits.tagBytes),
                help: "The schedule's time zone."
            ),
            Field("paused", \.isPaused, .flag, help: "Whether the job was paused."),
            Field("until", \.until, .instant, help: "The last time at which this schedule applied.")
                .required(),
            Field(
                "keeps_delay",
                \.keepsDelay,
                .flag,
                help: "Whether times scheduled in this period keep their old jitter delay "
                    + "after the job's `jitter` was changed."
            ),
        ],
        ScheduleRules.table.fields.map { $0.within(\.rules) }
    )
}

extension Format {
    static func eras<Era: Document>(count: Int) -> Self where Content == [Era] {
        list(of: .document, count: count, advice: "a list of at most \(count)")
    }
}

extension JobLinks: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("after", \.after, uids, help: "The upstream jobs."),
        Field("followers", \.followers, uids, help: "The downstream jobs."),
        Field("firsts", \.chainRoots, uids, help: "The first job in each upstream job's chain."),
    ])

    /// Decodes links leniently, since only masters write them and a later release may add fields.
    fileprivate static let lenient = format.reading { value, _ in Self(lenient: value) }

    private static let uids = Format<[String: UID]>.map(
        of: .parsed(.text(bytes: .max), advice: "a uid", parse: { UID($0) }, text: \.text),
        count: .max
    )
}
