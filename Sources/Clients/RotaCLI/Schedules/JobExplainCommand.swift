internal import API
internal import CommandTable
internal import CronEval
internal import Fields
internal import Manifests
internal import Vocabulary

/// The command `job explain`, which puts an expression or a job's schedule into words.
struct JobExplainCommand: CommandHandler {
    private struct Explanation {
        var schedule: ScheduleView
        var calendar: CalendarUse?
        /// The machine-readable form.
        var value: Value

        /// Creates an explanation without the warnings, which `job next` prints.
        init(_ schedule: Encoded<ScheduleView>, of spec: SpecTree<JobSpec>? = nil) {
            self.schedule = schedule.content
            calendar = spec?.read().rules.calendar
            var members = schedule.value.object ?? [:]
            members[ScheduleView.name(of: \.warnings)] = nil
            members[ScheduleView.name(of: \.codedWarnings)] = nil
            let field = ScheduleRules.name(of: \.calendar)
            members[field] = spec?.value[field]
            value = .object(members)
        }
    }

    private static let count = 5

    let session: Session

    func run() async throws(Failure) {
        let text = given.argument("EXPR|JOB") ?? ""
        // A job's name is ASCII, has no blanks and does not begin with @.
        let isExpression =
            text.contains { $0 == " " || $0 == "\t" } || text.hasPrefix("@")
            || !text.allSatisfy(\.isASCII)
        if !isExpression, await !isSentence(text) {
            print(try await job(text), of: "job/\(text)")
        } else {
            print(try local(text), of: "schedule/\(text)")
        }
    }

    /// Whether `word` is a schedule such as `weekly`, and no job of that name can be found.
    private func isSentence(_ word: String) async -> Bool {
        // Text that is not a sentence is returned unchanged.
        guard let cron = ifValid({ try ScheduleSentence.cron(of: word) }), cron != word else {
            return false
        }
        do throws(Failure) {
            return try await session.objectIfAny(.job, word) == nil
        } catch {
            session.printNote(
                "Jobs cannot be looked up now, so \(word.quoted) is read as a schedule."
            )
            return true
        }
    }

    /// Explains an expression without contacting a master.
    private func local(_ text: String) throws(Failure) -> Explanation {
        let schedule = try JobNextCommand(session: session).schedule(text)
        let now = session.system.clock.now
        var view = ScheduleView(schedule, at: now)
        view.items = Array(schedule.fires(after: now).prefix(Self.count))
        if schedule.delay != .zero {
            view.notes.append("The jitter delay shown is an example: each job gets its own")
        }
        return Explanation(Encoded(view))
    }

    private func job(_ name: String) async throws(Failure) -> Explanation {
        if let option = JobNextCommand.ruleOptions.first(where: given.has) {
            throw .usage(
                "--\(option.name) applies only to an expression. For a job, set it in the spec"
            )
        }
        let job = try await session.job(name)
        let spec = job.spec.read()
        guard spec.schedule != nil else {
            return Explanation(
                Encoded(reading: ["sentence": "manual only", "items": [], "notes": []])
            )
        }
        var body = ScheduleRequest()
        body.schedule = spec.schedule
        body.timeZone = spec.timeZone
        body.seed = job.head.uid.text
        body.count = Self.count
        // Send the rules as written, to preserve values that only a newer release supports.
        let rules = job.spec.value.object?.filter { ScheduleRules.table.known.contains($0.key) }
        let request = Encoded<ScheduleRequest>(reading: body.value.with(rules ?? [:]))
        let preview = Endpoints.previewSchedule(Nothing(), passingOn: request)
        return Explanation(try await api.change(preview).response, of: job.spec)
    }

    private func print(_ explanation: Explanation, of title: String) {
        if session.printDocument(explanation.value, as: [title]) { return }
        let schedule = explanation.schedule
        session.print(schedule.sentence.sanitized + "\n")
        if let use = explanation.calendar {
            let only = use.only.map { ["only on days of \($0)"] } ?? []
            let except = use.except.map { "not on \($0)" }
            session.print("  \((only + except).joined(separator: ", ").sanitized)\n")
        }
        let times = session.times(in: schedule.timeZone)
        for fire in schedule.items { session.print("  \(times.withWeekday(fire))\n") }
        for note in schedule.notes { session.print("note: \(note.sanitized)\n") }
    }
}
