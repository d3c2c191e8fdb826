// The final checks, over the history of edits, the records of tasks, and the last store dump.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Checks one scenario without using the product's schedules or rules.
///
/// ``SlowCron`` computes the due times from the edits in commit order. Close to an edit's commit
/// the expected result is ambiguous, so such times may or may not have a verdict.
struct Checker {
    /// One scheduled time of a job.
    struct Target {
        let instant: Instant
        /// It had to get a verdict.
        let isOwed: Bool
        let isPaused: Bool
        let spec: JobSpec
    }

    /// The period in which one edit of a job is in force.
    private struct EditPeriod {
        let spec: JobSpec
        let pause: Pause?
        let from: Instant
        let to: Instant
    }

    let world: World
    let inspector: Inspector
    let evidence: Evidence
    let model: ModelStore
    var end: Instant

    init(_ world: World) {
        self.world = world
        inspector = world.inspector
        evidence = world.evidence
        model = world.store.model
        end = world.instant(world.now)
    }

    func report(_ invariant: String, _ subject: String, _ at: Instant, _ text: String) {
        evidence.report(invariant, at: world.time(of: at), subject, text)
    }

    func run() {
        let records = (evidence.archived + model.runs).sorted { $0.id < $1.id }
        var rows: [UID: [RunRecord]] = [:]
        for record in records { rows[record.key.job, default: []].append(record) }
        let waiting = model.waiting
        for uid in inspector.edits.keys.sorted() {
            let history = JobEvidence(
                uid: uid,
                edits: inspector.edits[uid] ?? [],
                runs: rows[uid] ?? [],
                skips: model.skips(of: uid),
                waiting: waiting.filter { $0.key.job == uid },
                cursor: model.cursor(of: uid)
            )
            guard let last = history.edits.last, let first = history.edits.first else { continue }
            // The checks below do not apply to jobs with flows, or to the chain of `Repairing`.
            let isRepaired = world.repairing?.graph?.members[last.key.name] != nil
            if last.job?.spec.needsFlows == true || isRepaired { continue }
            let targets = targets(of: history, from: first.createdAt)
            checkVerdicts(history, targets)
            checkOrigins(history, targets)
            // These checks apply only to jobs that have not been deleted.
            if last.job != nil {
                checkSkips(history, targets)
                checkPunctuality(history, targets)
                checkCursor(history, targets)
            }
            checkEdits(history)
            checkLaw(history)
        }
        checkOverlaps()
        checkFlows(rows)
        checkRest()
    }

    /// All that is known of one job.
    struct JobEvidence {
        let uid: UID
        let edits: [Inspector.Edit]
        let runs: [RunRecord]
        let skips: [SkipRange]
        let waiting: [PendingStart]
        let cursor: Instant?

        var name: String { edits.last?.key.name ?? uid.text }
    }

    // MARK: What was due

    func targets(of history: JobEvidence, from created: Instant) -> [Target] {
        var found: [Instant: Target] = [:]
        for (index, editPeriod) in editPeriods(of: history.edits, from: created).enumerated() {
            // The edit may still have been applied during the ambiguous span around the next one.
            let through = min(end, ambiguousSpan(history.edits, index + 1)?.to ?? editPeriod.to)
            let due = due(
                editPeriod.spec,
                of: history,
                after: editPeriod.from.unixMilliseconds,
                through: max(through, editPeriod.to).unixMilliseconds
            )
            for milliseconds in due {
                let instant = Instant(unixMilliseconds: milliseconds)
                guard instant <= end else { break }
                let isOwed = instant <= editPeriod.to && !isAmbiguous(instant, history.edits)
                // If two edits yield the same time, the one that owes it takes precedence.
                if let other = found[instant], other.isOwed, !isOwed { continue }
                let isPaused =
                    editPeriod.pause.map {
                        $0.since < instant && instant <= ($0.until ?? .endOfTime)
                    } ?? false
                found[instant] = Target(
                    instant: instant,
                    isOwed: isOwed,
                    isPaused: isPaused,
                    spec: editPeriod.spec
                )
            }
        }
        return found.values.sorted { $0.instant < $1.instant }
    }

    private func editPeriods(of edits: [Inspector.Edit], from created: Instant) -> [EditPeriod] {
        var editPeriods: [EditPeriod] = []
        for (index, edit) in edits.enumerated() {
            guard let job = edit.job else { continue }
            let from = index == 0 ? created : edit.declaredAt
            let to = index + 1 < edits.count ? edits[index + 1].declaredAt : .endOfTime
            editPeriods.append(
                EditPeriod(
                    spec: job.spec,
                    pause: job.pause,
                    from: max(from, created),
                    to: min(to, end)
                )
            )
        }
        return editPeriods
    }

    /// The times around the edit at `index` that may have been claimed under the edit before it.
    private func ambiguousSpan(
        _ edits: [Inspector.Edit],
        _ index: Int
    ) -> (from: Instant, to: Instant)? {
        guard index < edits.count, index > 0 else { return nil }
        let edit = edits[index]
        // The store accepts claims up to 500 ms ahead of its clock. Each end gets 1 ms more.
        let latest = edit.storeClock.advanced(by: .milliseconds(501))
        return (
            min(edit.declaredAt, edit.storeClock).advanced(by: .milliseconds(-1)),
            max(edit.declaredAt, latest)
        )
    }

    private func isAmbiguous(_ instant: Instant, _ edits: [Inspector.Edit]) -> Bool {
        edits.indices.contains { index in
            // The job may have dropped a schedule that it still needed for earlier times.
            if edits[index].hasForgottenEra, instant <= edits[index].storeClock { return true }
            guard let span = ambiguousSpan(edits, index) else { return false }
            return span.from < instant && instant <= span.to
        }
    }

    // MARK: Verdicts (I10, I11)

    /// Checks that each owed time up to the cursor has one verdict: a run, a start or a skip.
    private func checkVerdicts(_ history: JobEvidence, _ targets: [Target]) {
        guard let cursor = history.cursor, let created = history.edits.first?.createdAt else {
            return
        }
        var verdicts: [Instant: Int] = [:]
        for run in history.runs where run.key.attempt == 1 && !run.cause.isByHand {
            // A run that was given back too late is a skip.
            let time = run.key.scheduledTime
            if run.state == .returned,
                history.skips.contains(where: { $0.through == time && $0.count == 1 })
            {
                continue
            }
            verdicts[run.key.scheduledTime, default: 0] += 1
        }
        for start in history.waiting where start.key.attempt == 1 && !start.cause.isByHand {
            verdicts[start.key.scheduledTime, default: 0] += 1
        }
        for target in targets where target.instant > created {
            let instant = target.instant
            let skips = history.skips.count { $0.from < instant && instant <= $0.through }
            let count = verdicts[instant, default: 0] + skips
            if instant > cursor {
                if count > 0 {
                    report("I10", history.name, instant, "a verdict beyond the cursor \(cursor)")
                }
            } else if count == 0, target.isOwed {
                report("I10", history.name, instant, "\(instant) has no verdict: a silent miss")
            } else if count > 1 {
                report("I10", history.name, instant, "\(instant) has \(count) verdicts")
            }
        }
    }

    /// Nothing runs that no edit, person or earlier attempt has asked for.
    private func checkOrigins(_ history: JobEvidence, _ targets: [Target]) {
        let due = Set(targets.map(\.instant))
        let attempts = Dictionary(
            history.runs.map { ($0.key, $0) },
            uniquingKeysWith: { first, _ in first }
        )
        for run in history.runs {
            if run.key.attempt > 1 {
                // A retry must follow a closed, unsuccessful attempt, which a rollback may lose.
                guard evidence.rollbacks == 0 else { continue }
                let before = RunKey(
                    job: run.key.job,
                    scheduledTime: run.key.scheduledTime,
                    attempt: run.key.attempt - 1
                )
                let state = attempts[before]?.state
                if state == nil || state?.isOpen == true || state == .succeeded {
                    report(
                        "I11",
                        history.name,
                        run.key.scheduledTime,
                        "\(run.key) follows \(state as Any)"
                    )
                }
            } else if run.cause.isByHand {
                guard !inspector.manual.contains(run.key) else { continue }
                report("I11", history.name, run.key.scheduledTime, "nobody asked for \(run.key)")
            } else if !due.contains(run.key.scheduledTime), evidence.rollbacks == 0 {
                report(
                    "I11",
                    history.name,
                    run.key.scheduledTime,
                    "\(run.key.scheduledTime) was never due"
                )
            }
        }
    }

    /// Checks that the store still has the last acknowledged edit, or a later one.
    private func checkEdits(_ history: JobEvidence) {
        guard let last = history.edits.last(where: \.isAcknowledged) else { return }
        let record = model.object(last.key)
        let isKept = record.map { $0.revision >= last.revision } ?? false
        if !isKept {
            report("I8", history.name, end, "the acknowledged \(last.revision) is gone")
        }
    }
}

extension Cause {
    var isByHand: Bool {
        if case .manual = self { true } else { false }
    }
}
