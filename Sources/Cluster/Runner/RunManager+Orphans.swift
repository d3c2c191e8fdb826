// Ends orphans: tasks left running when the previous runner died.

internal import Platform
internal import Vocabulary
internal import Workers

extension RunManager {
    /// The delay between TERM and KILL, and the timeout for KILL to take effect.
    private static let orphanGrace = Duration.seconds(2)
    private static let orphanKillTimeout = Duration.seconds(10)

    static let survivorNote = "the runner restarted during this run; some output may be missing"

    /// The last log line of a run that a previous runner process started.
    static func orphanNote(for ending: RunEnding) -> String {
        "the runner restarted; "
            + (ending.unconfirmedEnd?.note?.text
                ?? "any remaining processes of this run were stopped")
    }

    /// Recovers the runs of a previous runner process.
    ///
    /// It repeats their reports, ends their processes, removes their cgroups and folders, and
    /// reports the remaining runs as `lost`. Open logs are closed with a note, possibly after it
    /// returns. A run in a worker is reported only once its handler has been cancelled.
    ///
    /// Call it once, before the first ``start(_:)``. It returns at once if no process is left, and
    /// within 12 s otherwise.
    ///
    /// - Returns: How many runs, and cgroups without a journal entry, had processes left.
    @discardableResult
    package func adoptOrphans() async -> Int {
        defer {
            folders.removeLeftovers()
            containers.removeLeftovers()
        }
        let entries = journal.entries.filter {
            runs[$0.run] == nil && logWriter.logs[$0.run] == nil
        }
        let groups = host.cgroups?.folders ?? []
        guard !entries.isEmpty || !groups.isEmpty else { return 0 }
        for entry in entries {
            guard let order = entry.order, let report = entry.report else { continue }
            reporter.keep(report, of: order)
            let note = report.ending.unconfirmedEnd?.note.map { "; \($0)" } ?? ""
            let text = "the runner stopped before it had written all of this log\(note)"
            logWriter.endLog(leftOpenBy: order, as: report.state, closingWith: text)
        }
        let open = entries.filter { $0.report == nil }
        let orphans = Orphans(
            // Include reported runs, whose processes may have survived KILL. Exclude Pods: one on
            // this machine also carries its run's `ProcessMarker`, and must keep running.
            runs: entries.filter { $0.order?.spec.pod == nil },
            groups: groups.map(\.folder),
            journal: journal
        )
        let snapshot = processes.takeOrphanSnapshot()
        let living = orphans.liveCount(in: snapshot)
        var survivors: Set<RunID> = []
        if !orphans.areGone(in: snapshot) {
            await end(orphans)
            let last = processes.takeOrphanSnapshot()
            survivors = Set(open.filter { !orphans.only($0).areGone(in: last) }.map(\.run))
        }
        for group in groups { group.folder.remove() }
        for entry in open { conclude(entry, hasSurvivors: survivors.contains(entry.run)) }
        log.info("runs.adopted", ["journal": "\(entries.count)", "living": "\(living)"])
        return living
    }

    /// Reports an unfinished run as lost, unless it continues in a Pod or a worker.
    private func conclude(_ entry: RunJournal.Entry, hasSurvivors: Bool) {
        // An entry without an order was truncated, so nothing was started for it.
        guard let order = entry.order else { return dropFromJournal(of: entry.run) }
        guard order.spec.pod == nil else {
            let reason = Reasons.endings.runnerEnded().adding(note: Reasons.endings.podUnwatched())
            reporter.conclude(RunReport(order.grant, .returned, nil, RunEnding(reason)), of: order)
            return logWriter.endLog(leftOpenBy: order, as: .returned, closingWith: reason.text)
        }
        let isOfThisBoot = journal.isOfThisBoot(entry)
        if case .worker(let task) = order.spec.task {
            // The latest time at which the runner can have died; the run's lease may outlast it.
            let death = isOfThisBoot ? SystemClock.monotonic : MonotonicInstant(sinceBoot: .zero)
            if SystemClock.monotonic < death + WorkerLease.maxLength {
                let isSuccessBarred = entry.isSuccessBarred || !isOfThisBoot
                return inherit(order, task, diedBy: death, isSuccessBarred: isSuccessBarred)
            }
        }
        let reason =
            isOfThisBoot ? Reasons.endings.runnerEnded() : Reasons.endings.machineRestarted()
        let unconfirmedEnd =
            hasSurvivors ? .survivedKill : Self.unconfirmedEnd(ofOrphan: order.spec.task)
        let ending = RunEnding(reason, unconfirmedEnd: unconfirmedEnd)
            .adding(note: unconfirmedEnd?.note)
        reporter.conclude(RunReport(order.grant, .lost, nil, ending), of: order)
        logWriter.endLog(leftOpenBy: order, as: .lost, closingWith: Self.orphanNote(for: ending))
    }

    /// Why `task` may still be running elsewhere after its runner and local processes are gone.
    private static func unconfirmedEnd(ofOrphan task: TaskSpec) -> UnconfirmedEnd? {
        switch task {
        case .worker, .executor: .handlerSilent
        case .sql: .serverSilent
        case .http(let request): request.isAsynchronous ? .serverSilent : nil
        case .shell, .container, .pod, .approval, .message, .ping: nil
        }
    }

    private func end(_ orphans: Orphans) async {
        orphans.end(.terminate, in: processes.takeOrphanSnapshot())
        if await areGone(orphans, within: Self.orphanGrace) { return }
        let deadline = SystemClock.monotonic + Self.orphanKillTimeout
        repeat {
            orphans.end(.kill, in: processes.takeOrphanSnapshot())
        } while await !areGone(orphans, within: .milliseconds(200))
            && SystemClock.monotonic < deadline
    }

    private func areGone(_ orphans: Orphans, within limit: Duration) async -> Bool {
        await poll(until: SystemClock.monotonic + limit) {
            orphans.areGone(in: processes.takeOrphanSnapshot())
        }
    }
}
