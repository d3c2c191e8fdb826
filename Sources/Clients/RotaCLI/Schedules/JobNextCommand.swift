// Computes the scheduled times of a job, an expression, or a batch of expressions.

internal import API
internal import CommandTable
internal import CronEval
internal import Manifests
internal import Platform
internal import Vocabulary

/// The command `job next`.
struct JobNextCommand: CommandHandler {
    static let start = TimeOption.future(
        "from",
        "List scheduled times from this time on, instead of from now"
    )
    static let end = TimeOption.future("to", "List scheduled times only up to this time")
    static let expressionOption = Option.text(
        "expr",
        short: "e",
        "CRON",
        "Evaluate this expression instead of a job's schedule"
    )
    static let zoneOption = Option.text("tz", "ZONE", "The time zone of the expression")
    static let count = Option.number(
        "count",
        short: "n",
        "N",
        "The number of times to show; 10 if not given",
        in: 1...100_000
    )
    static let batchFile = Option.file(
        "batch",
        "Evaluate a file of JSON queries, one per line; - for standard input"
    )
    static let jobName = Noun.job.argument("The job's name", count: .optional)
    static let jitterOption = Option.duration(
        "jitter",
        "Delay every run by a fixed per-job offset, shorter than this duration"
    )
    static let firstDayOption = Option.text(
        "first-day",
        "DATE",
        "The first day on which the schedule applies"
    )
    static let lastDayOption = Option.text(
        "last-day",
        "DATE",
        "The last day on which the schedule applies"
    )
    static let gapOption = Option.text(
        "dst-gap",
        "POLICY",
        "When DST skips a scheduled time: run at the next minute, or skip it",
        from: .choices(ClockChangePolicy.allowedValues(of: \.gap))
    )
    static let overlapOption = Option.text(
        "dst-overlap",
        "POLICY",
        "When DST repeats a scheduled time: which occurrence runs",
        from: .choices(ClockChangePolicy.allowedValues(of: \.overlap))
    )

    private static let chunkBytes = 1 << 18

    let session: Session

    private var wantedCount: Int { given.number(Self.count) ?? 10 }

    func next() async throws(Failure) {
        let sources = [
            given.values(Self.jobName).first, given.text(Self.expressionOption),
            given.text(Self.batchFile),
        ]
        guard sources.compactMap({ $0 }).count == 1 else {
            throw .usage(
                "give a JOB, --expr or --batch, and only one of them",
                next: "rota job next --expr '30 2 * * *' --tz Europe/Berlin"
            )
        }
        if given.text(Self.expressionOption) == nil,
            let option = Self.ruleOptions.first(where: given.has)
        {
            throw .usage(
                "--\(option.name) requires --expr. For a job, set it in the spec",
                next: "rota job next --expr '30 2 * * *' --tz Europe/Berlin --dst-gap skip"
            )
        }
        if let path = given.text(Self.batchFile) {
            try printBatchResults(path)
        } else if let text = given.text(Self.expressionOption) {
            try printTimes(ofExpression: text)
        } else if let name = given.values(Self.jobName).first {
            try await printTimes(ofJob: name)
        }
    }

    /// Evaluates the JSON queries in the file at `path`, and prints one result per line.
    private func printBatchResults(_ path: String) throws(Failure) {
        var batch = ScheduleBatch(zones: session.zones, now: session.system.clock.now)
        if path == "-" {
            while true {
                let bytes = try Failure.wrapping {
                    try session.system.terminal.read(limit: Self.chunkBytes)
                }
                if bytes.isEmpty { break }
                session.system.terminal.write(batch.evaluate(bytes), to: .output)
            }
        } else {
            let bytes = try session.system.input(path)
            let utf8 = ifValid { try TextFileDecoder.utf8(bytes) } ?? bytes
            session.system.terminal.write(batch.evaluate(utf8), to: .output)
        }
        session.system.terminal.write(batch.finish(), to: .output)
        if !batch.ignoredFields.isEmpty {
            let names = batch.ignoredFields.sorted().map(\.quoted).listed(atMost: 10)
            session.printNote("note: unknown fields were ignored: \(names)")
        }
    }

    /// The options that modify an expression; a job takes these settings from its spec.
    static let ruleOptions = [
        firstDayOption, lastDayOption, jitterOption, gapOption, overlapOption,
    ]

    /// Converts natural-language schedules, which masters before 0.4.0 cannot parse, to cron.
    static func cron(of text: String, warn: (String) -> Void) throws(Failure) -> String {
        do { return try ScheduleSentence.cron(of: text) } catch {
            // Release 0.3.0 accepted some ambiguous sentences, so only warn about those.
            if let cron = ifValid({ try ScheduleSentence.cron(of: text, narrowsEveryDay: true) }) {
                warn(
                    """
                    \(text.quoted) is ambiguous. Its days are applied to all of its times: \
                    \(cron). To avoid this, name the days first, as in "mon-fri at 9 and 17".
                    """
                )
                return cron
            }
            // This error suggests the fields `time_zone` and `first_day`, which are options here.
            let namesFields = error.reason.code == Reasons.sentences.wordsNotUnderstood("").code
            let options =
                ". On the command line, use --\(zoneOption.name) and --\(firstDayOption.name)"
            throw Failure(
                "\(text.quoted) is not a valid schedule",
                why: error.reason.text.sanitized + (namesFields ? options : ""),
                next: "rota help schedules"
            )
        }
    }

    /// The schedule that an expression and its options describe.
    func schedule(_ text: String) throws(Failure) -> Schedule {
        let jitter = given.duration(Self.jitterOption) ?? .zero
        guard jitter <= ScheduleRules.jitterLimit else {
            throw .usage("--jitter cannot be \(DurationText.format(jitter)). The maximum is 1d")
        }
        try session.refuseCityAsZone()
        session.warnOfDisplayZone()
        var bounds = ScheduleBounds()
        bounds.first = try bound(Self.firstDayOption)
        bounds.last = try bound(Self.lastDayOption)
        bounds.anchor = bounds.first == nil ? nil : .firstDay  // Intervals count from the anchor.
        let cron = try Self.cron(of: text, warn: session.warn)
        let gap = given.text(Self.gapOption).flatMap(ClockChangePolicy.Gap.init(rawValue:))
        let overlap = given.text(Self.overlapOption).flatMap(
            ClockChangePolicy.Overlap.init(rawValue:)
        )
        let problem = "\(text.quoted) is not a valid schedule"
        return try Failure.wrapping(as: problem, next: "rota help schedules") {
            // `H` fields are hashed from a per-job seed, so use a fixed one here.
            try Schedule(
                parsing: cron,
                zone: given.text(Self.zoneOption) ?? "UTC",
                in: session.zones,
                seed: "example",
                clockChanges: ClockChangePolicy(gap: gap, overlap: overlap),
                jitter: jitter
            ).within(bounds)
        }
    }

    private func printTimes(ofExpression text: String) throws(Failure) {
        let zone = given.text(Self.zoneOption) ?? "UTC"
        let schedule = try schedule(text)
        let times = session.times(in: zone)
        let from = try session.time(Self.start, in: zone)
        let to = try session.time(Self.end, in: zone, from: from)
        var found: [Instant] = []
        // Start just before `--from`, so that a run due exactly then is included.
        var last = from.map { $0 - .milliseconds(1) } ?? session.system.clock.now
        while found.count < wantedCount, let next = schedule.next(after: last) {
            if let to, next > to { break }
            found.append(next)
            last = next
        }
        for note in schedule.notes { session.printNote("note: \(note.text)") }
        if found.isEmpty {
            session.printNote(
                schedule.neverFires
                    ? "\(text.quoted) is never due: no such date exists" : "Nothing is due."
            )
        } else if format.isForPeople, session.times.isRelative {
            session.printNote("\(schedule.summary), \(zone)")
        }
        print(found, times)
    }

    private func bound(_ option: Option) throws(Failure) -> ScheduleBounds.Bound? {
        guard let text = session.day(option) else { return nil }
        guard let bound = ScheduleBounds.Bound(text) else {
            throw .invalid("--\(option.name)", text, expected: ScheduleBounds.Bound.form)
        }
        return bound
    }

    private func printTimes(ofJob name: String) async throws(Failure) {
        var query = InstantsQuery()
        query.count = wantedCount
        query.from = try session.time(Self.start)
        query.to = try session.time(Self.end, from: query.from)
        let request = Endpoints.scheduledTimesOfJob(name, query: query)
        let found = try await api.get(request).items
        if found.isEmpty {
            session.printNote("Nothing is due.")
            let starts = Endpoints.pendingStarts(query: TriggersQuery { $0.job = name })
            if try await !api.get(starts).items.isEmpty {
                session.printNote(
                    "Earlier starts are still waiting: rota run list --state waiting --job \(name)"
                )
            }
        }
        let job = try await session.job(name)
        let spec = job.spec.read()
        if found.count < (query.count ?? 0), let last = spec.rules.bounds.last {
            session.printNote("The schedule's last day is \(last).")
        }
        if let pause = job.status.pause {
            let end = pause.until.map { "until \(times.absolute($0))" } ?? "until it is resumed"
            session.warn("The job is paused, and skips the listed times \(end).")
        }
        if let cooldown = spec.flow.cooldown.map(DurationText.format) {
            session.printNote("Each start waits until \(cooldown) after the last run's end.")
        }
        let zone = given.text(Self.zoneOption) ?? given.text(GlobalOption.zone) ?? spec.timeZone
        print(found, session.times(in: zone))
    }

    private func print(_ found: [Instant], _ times: TimeText) {
        switch format {
        case .json, .jsonl, .yaml:
            session.printDocument(["items": .of(found.map(\.description))], as: [])
        case .name:
            session.print(found.map { "\($0)\n" }.joined())
        case .table, .wide:
            session.print(found.map { times.absolute($0) + "\n" }.joined())
        }
    }
}

extension Session {
    func times(in zone: String) -> TimeText {
        TimeText(now: times.now, zone: zone, catalog: zones, form: times.form)
    }
}
