// Prints a preview of each saved job's schedule.

internal import Manifests
internal import CronEval
internal import API
internal import Vocabulary

extension Session {
    /// The maximum number of jobs whose next starts are shown.
    private static let previewLimit = 10

    /// Shows the next starts of one saved job, and the notes on its schedule.
    func printPreview(_ preview: ScheduleView) {
        if settings.format.isForPeople { printNote("  " + nextStarts(in: preview)) }
        for text in preview.notes { printNote("  note: \(text.sanitized)") }
    }

    /// Shows the next starts and schedule notes of applied jobs, printing shared notes once.
    func printPreviews(in applied: AppliedView) {
        printPreviews(of: applied.results.compactMap { job in job.preview.map { (job.title, $0) } })
    }

    /// Shows the next starts and schedule notes for an import plan, without contacting a cluster.
    func printPreviews(ofPlanned manifests: [Value]) {
        guard settings.format.isForPeople else { return }
        let jobs = manifests.compactMap { job in
            preview(ofPlanned: job["spec"] ?? [:]).map { ("job/" + job.text("name"), $0) }
        }
        printPreviews(of: jobs)
    }

    private func preview(ofPlanned written: Value) -> ScheduleView? {
        guard var spec = ifValid({ try JobDocument.decodeSpec(written, zones: zones) }),
            let text = spec.schedule
        else { return nil }
        spec.chooseAnchor(replacing: nil)
        let now = system.clock.now
        // `H` and jitter depend on the job's uid, which is not assigned yet.
        let views = ["example", "second", "third"].compactMap { seed in
            ifValid {
                let schedule = try Schedule(
                    parsing: text,
                    zone: spec.timeZone,
                    in: zones,
                    seed: seed,
                    rules: spec.rules,
                    calendar: nil
                )
                var view = ScheduleView(schedule, at: now)
                view.items = Array(schedule.fires(after: now).prefix(3))
                return view
            }
        }
        guard var view = views.first else { return nil }
        if views.contains(where: { $0.items != view.items }) {
            view.notes.append("These times are examples: each job gets its own when it is saved")
        }
        return view
    }

    private func printPreviews(of jobs: [(title: String, preview: ScheduleView)]) {
        if settings.format.isForPeople {
            for (title, preview) in jobs.prefix(Self.previewLimit) {
                let line = "  \(title): \(preview.scheduleDescription); \(nextStarts(in: preview))"
                printWrappedNote(line.sanitized, indent: 4)
            }
            if jobs.count > Self.previewLimit {
                printNote("  To see when the other jobs start, once they are saved: rota job list")
            }
        }
        let notes = jobs.flatMap { job in job.preview.notes.map { (text: $0, title: job.title) } }
        for (text, group) in Dictionary(grouping: notes, by: \.text).sorted(by: { $0.key < $1.key })
        {
            let line = "  note: \(group.map(\.title).listed(atMost: 3)): \(text)"
            printWrappedNote(line.sanitized, indent: 4)
        }
    }

    private func nextStarts(in preview: ScheduleView) -> String {
        guard !preview.items.isEmpty else { return "no upcoming runs" }
        let starts = preview.items.map(times(in: preview.timeZone).withWeekday)
        return "next: \(starts.joined(separator: ", ")) (\(preview.timeZone.sanitized))"
    }
}
