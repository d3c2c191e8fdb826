internal import Imports
internal import Vocabulary

/// A report of how each field is imported, with the most serious cases first and the totals last.
struct ImportReport {
    /// Longer paths of fields are not aligned with the others.
    private static let pathWidthLimit = 40

    let plan: ImportKind.Plan
    /// Whether this is a dry run.
    let isPlan: Bool
    let styler: Styler

    /// Returns a sentence that lists the skipped `items`, or `nil` if there are none.
    static func sentence(skipping items: [String]) -> String? {
        items.isEmpty ? nil : "Skipped: \(items.map(\.sanitized).listed(atMost: 10))."
    }

    /// Returns the report; `showsAllFields` adds the fields that need no attention.
    func text(showsAllFields: Bool) -> String {
        // Jobs whose behaviour changes come first, then refused jobs, then the rest.
        func rank(_ job: ImportedJob) -> Int {
            job.refusal != nil ? 1 : job.differences.isEmpty ? 2 : 0
        }
        let jobs = plan.jobs.sorted { rank($0) < rank($1) }.flatMap {
            lines(of: $0, showsAllFields)
        }
        guard !jobs.isEmpty || usersHint != nil else { return "" }
        let hint = "To see the manifests, add -o yaml. To import them, run again without --plan."
        let end = [
            Self.sentence(skipping: plan.skipped), usersHint, pausesHint,
            isPlan && showsAllFields ? hint : nil, totals,
        ]
        return (jobs + end.compactMap(\.self)).map { $0 + "\n" }.joined()
    }

    private var importable: [ImportedJob] { plan.jobs.filter { $0.refusal == nil } }

    /// Advice to let the nodes run jobs as the Unix users that the jobs name; `nil` if none do.
    private var usersHint: String? {
        let names = Set(importable.compactMap { $0.spec.text(at: "shell.user") }).sorted()
        guard !names.isEmpty else { return nil }
        return "Add this line to the host rule of these jobs' nodes: user "
            + names.joined(separator: " ")
    }

    private var pausesHint: String? {
        let kinds = Difference.allCases.filter(Set(importable.flatMap(\.unaccepted)).contains)
        guard !kinds.isEmpty else { return nil }
        let flags = kinds.map { " --accept " + $0.rawValue }.joined()
        return
            "Jobs with changes are imported paused. Review the changes, then: rota job resume JOB"
            + (isPlan ? "; or add" + flags : "")
    }

    private var totals: String {
        let importable = importable
        let changed = importable.filter { !$0.differences.isEmpty }
        let refused = plan.jobs.count - importable.count
        let start = "\(importable.count.counted("job")) to import, \(refused) refused"
        guard !changed.isEmpty else { return start + "; no changes." }
        let changes = changed.flatMap(\.differences).count.counted("change")
        let paused = changed.count { !$0.unaccepted.isEmpty }
        return
            "\(start); \(changes) in \(changed.count.counted("job")), \(paused) paused for review."
    }

    private func lines(of job: ImportedJob, _ showsAllFields: Bool) -> [String] {
        let fields = job.fields.compactMap { path, outcome -> (rank: Int, path: String, String)? in
            let path = path.sanitized
            return switch outcome {
            case .refused(let why): (0, path, styler.apply(.bad, "refused: ") + why.sanitized)
            case .changed(let kind, let how):
                (1, path, styler.apply(.bad, "changes \(kind.rawValue): ") + how.sanitized)
            case .ignored(let why): (2, path, "no effect: " + why.sanitized)
            case .imported(let target): showsAllFields ? (3, path, "→ " + target.sanitized) : nil
            }
        }.sorted(by: <)
        guard let longest = fields.map(\.path.count).max() else { return [] }
        let width = min(Self.pathWidthLimit, longest)
        return [heading(of: job)]
            + fields.map { _, path, detail in
                let gap = String(repeating: " ", count: max(0, width - path.count))
                return "    \(path)\(gap)  \(detail)"
            }
    }

    private func heading(of job: ImportedJob) -> String {
        guard job.refusal == nil else { return styler.apply(.bad, "✕") + " \(job.title.sanitized)" }
        let sign = job.differences.isEmpty ? styler.apply(.good, "+") : styler.apply(.bad, "!")
        let schedule = job.spec.texts("schedule").joined(separator: " | ")
        let pause =
            // `isExistingPaused` is `nil` unless a paused or imported job has this name.
            switch (job.isExistingPaused, job.isPaused) {
            case (true?, _): "(stays paused)"
            case (nil, true): "(paused, like the original)"
            case _ where job.pauseReason != nil: "(paused)"
            case (_, true): "(stays active; the original is disabled)"
            case (_, false): ""
            }
        return ["\(sign) job/\(job.name)", schedule.sanitized, pause].filter { !$0.isEmpty }.joined(
            separator: "  "
        )
    }
}
