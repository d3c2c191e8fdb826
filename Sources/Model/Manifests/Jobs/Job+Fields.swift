// The fields of a job as the job list stores it: its spec, pauses, eras and links to other jobs.

package import Fields
package import Vocabulary

extension Job: Document {
    package static let blank = Self(spec: .blank)

    package static let table = FieldTable<Self>([
        Field("spec", \.spec, .document, [.scheduling], help: "What people wrote.").required(),
        Field("pause", \.pause, .document, [.scheduling], help: "Why it is paused, if it is."),
        Field(
            "planned_pauses",
            \.plannedPauses,
            .list(of: .document, count: Job.plannedPauseLimit),
            [.scheduling],
            help: "The pauses that are still to begin, the earliest first."
        ),
        Field(
            "eras",
            \.eras,
            .eras(count: JobSpec.eraLimit),
            [.scheduling],
            help: "The schedules and pauses that were in force before, oldest first."
        ),
        Field("links", \.links, .links, help: "Its neighbours in its graph.")
            .encoded { !$0.links.isEmpty },
        .applySet(\.applySet),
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
            help: "When it ends by itself. Without this, it lasts until somebody resumes the job.",
            example: "2036-01-01T00:00:00Z"
        ),
        Field(
            "parts",
            \.storedParts,
            .list(of: .document, count: 64),
            help: "The pauses that it is made of, unless it is a single pause by a user."
        ),
    ])

    /// The format of a pause in a manifest, which begins when the manifest is applied.
    package static let manifestFormat = table.without([\.since, \.storedParts]).format
}

extension Pause.Part: Document {
    package static let blank = Self(reason: "")

    package static let table = FieldTable<Self>([
        Field("owner", \.owner.kind, .enumeration, help: "Who has paused the job."),
        Field(
            "name",
            \.owner.name,
            .text(bytes: Limits.reasonBytes),
            help: "Which app or window.",
            example: "billing"
        ),
        Field(
            "reason",
            \.reason,
            .text(bytes: Limits.reasonBytes),
            help: "Why.",
            example: "new disks"
        ),
        Field("until", \.until, .instant, help: "When it ends by itself."),
        Field("catches_up", \.catchesUp, .flag, help: "Whether skipped times run afterwards."),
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
            Field("time_zone", \.timeZone, .text(bytes: Limits.tagBytes), help: "Its zone."),
            Field("paused", \.isPaused, .flag, help: "Whether the job was paused."),
            Field("until", \.until, .instant, help: "The era's last instant.").required(),
            Field("keeps_delay", \.keepsDelay, .flag, help: "Whether its times keep their jitter."),
        ],
        ScheduleRules.table.fields.map { $0.within(\.rules) }
    )
}

extension Format {
    /// The format of the list of eras of a job or a calendar.
    static func eras<Era: Document>(count: Int) -> Self where Content == [Era] {
        list(of: .document, count: count, advice: "a list of at most \(count)")
    }
}

extension JobLinks: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("after", \.after, uids, help: "The jobs that it comes after."),
        Field("followers", \.followers, uids, help: "The jobs that come after it."),
        Field(
            "firsts",
            \.chainRoots,
            uids,
            help: "For each job before it, the first of that chain."
        ),
    ])

    private static let uids = Format<[String: UID]>.map(
        of: .parsed(.text(bytes: .max), advice: "a uid", parse: { UID($0) }, text: \.text),
        count: .max
    )
}

extension Format<JobLinks> {
    /// Decodes links leniently, since only masters write them and a later release may add fields.
    fileprivate static var links: Self {
        Self(
            JobLinks.format.shape,
            read: { value, _ in JobLinks(lenient: value) },
            write: JobLinks.format.write
        )
    }
}
