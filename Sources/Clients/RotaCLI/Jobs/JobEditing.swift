internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// Commands that add, rename and delete jobs, which need more handling than other objects.
struct JobEditing: CommandHandler {
    static let newName = Argument("NEW", "The job's new name")
    private static let noun = ObjectNoun(.job)

    let session: Session

    func add() async throws(Failure) {
        let (name, spec) = try Self.noun.draft(session) { () throws(Failure) in
            try SpecDocument.make(session)
        }
        let body = ObjectRequest<JobSpec>(name: name, spec: SpecTree(spec))
        let request = Endpoints.addJob(body: body)
        let added = try await ignoring(.notAllowed) { try await api.change(request) }
        // A token scoped to one app can use only the endpoints that address a job by name.
        let byName = Endpoints.replaceJob(name, body: body)
        let change = if let added { added } else { try await api.create(byName) }
        let schedule = change.response.content.scheduleText(session)
        let done = schedule.isEmpty ? "added" : "added, \(schedule)"
        session.report(Self.noun.title(name), done, change)
        // With `-f`, the time options must stay unread, so that they are reported as unused.
        if !given.has(Self.noun.file) {
            warnAboutTimes(of: change.response.content, named: name)
            noteZoneOfSingleStart(of: change.response.content)
        }
        await NodeNotice.warnIfUnknown(spec[JobSpec.name(of: \.selector)], session)
    }

    /// Warns if the new job may not use the intended time zone, or `--at` is in the past.
    private func warnAboutTimes(of job: JobView, named name: String) {
        let jobZone = job.spec.read().timeZone
        if let zone = given.text(GlobalOption.zone), zone != jobZone,
            scheduleDependsOnZone(), !given.has(SpecDocument.zoneOption)
        {
            let edit = "\(JobSpec.name(of: \.timeZone))=\(zone.sanitized)"
            session.warn(
                "--zone only sets how times are shown; the job runs in \(jobZone). Use --tz next "
                    + "time. To fix this job: rota job set \(name) \(edit)"
            )
        } else if jobZone == "UTC", let zone = unusedLocalZone() {
            session.printNote(
                """
                The job's schedule uses UTC, but this machine uses \(zone); set the job's zone \
                with --tz.
                """
            )
        }
        if given.has(SpecDocument.once.option), job.status.next == nil {
            session.warn(
                """
                The time in --at is in the past, so the job will not start. To run it now: rota \
                job run \(name)
                """
            )
        }
    }

    /// Names the zone in which `--at` was read, if the job's own zone would give another time.
    private func noteZoneOfSingleStart(of job: JobView) {
        let zone = job.spec.read().timeZone
        guard let text = given.text(SpecDocument.once.option), !given.has(SpecDocument.zoneOption),
            !SpecDocument.isSchedule("@at \(text)", session),
            let other = session.timeReader(in: zone).parse(text, looking: .forward),
            TimeReader.dependsOnZone(text),
            other != session.timeReader().parse(text, looking: .forward)
        else { return }
        let note =
            "The time in --at was read in \(times.zone), but the job's zone is \(zone). "
            + "If you meant that zone: rota job set \(job.head.name) "
            + "'\(JobSpec.scheduleField)=@at \(other)'"
        session.printNote(note.sanitized)
    }

    /// Returns this machine's non-UTC zone if a zone-dependent schedule was given without a zone.
    private func unusedLocalZone() -> String? {
        guard !given.has(SpecDocument.zoneOption), scheduleDependsOnZone(),
            let zone = MachineZone(of: session.system, session.zones).name
        else { return nil }
        return ["UTC", "Etc/UTC"].contains(zone) ? nil : zone
    }

    /// Whether the schedule uses the job's zone; `--at` can only if it is stored as it was typed.
    private func scheduleDependsOnZone() -> Bool {
        if let text = given.text(SpecDocument.once.option) {
            return text.contains("-") && TimeReader.dependsOnZone(text)
                && SpecDocument.isSchedule("@at \(text)", session)
        }
        guard let text = given.text(SpecDocument.scheduleOption) else { return false }
        return Self.dependsOnZone(schedule: text)
    }

    /// Whether the scheduled times of `text` depend on the job's time zone.
    static func dependsOnZone(schedule text: String) -> Bool {
        let cron = ifValid { try ScheduleSentence.cron(of: text) } ?? text
        return !text.contains("TZ=") && !cron.trimmed.hasPrefix("@every")
    }

    func rename() async throws(Failure) {
        let old = given.job
        let request = RenameRequest { $0.name = given.value(Self.newName) }
        let change = try await api.change(Endpoints.renameJob(old, body: request))
        session.report("job/\(request.name)", "renamed from \(old)", change)
    }

    /// Deletes the selected jobs after confirmation, each before the jobs that it depends on.
    func remove() async throws(Failure) {
        let jobs = try await Self.noun.objects(calledBy: given.values(Self.noun.names), session)
        let names = jobs.map(\.name)
        let byName = Dictionary(uniqueKeysWithValues: jobs)
        let after = byName.mapValues { DeletionOrder.dependencies(by: SpecTree($0.spec)) }
        let dependencies = Set(after.values.joined())
        for (name, job) in jobs {
            let spec = JobSpec(lenient: job.content.spec)
            if spec.timers != nil { try await Timers(session: session).warnOfDeleting(name) }
            guard spec.isOutbox else { continue }
            let warning = Reasons.warnings.outboxLeftUndrained()
            session.printWarnings([warning.text], about: "job/\(name)")
        }
        try session.confirm("Delete \(Self.noun.titles(names))")
        let ordered = DeletionOrder.of(names, after: after).compactMap { name in
            byName[name].map { (name, $0) }
        }
        try await Self.noun.delete(ordered, used: dependencies, session)
        guard jobs.count == 1, let (name, job) = jobs.first, format.isForPeople else { return }
        session.printNote(
            "  To restore it within 7 days: rota job rollback \(name) \(job.head.version)"
        )
    }
}
