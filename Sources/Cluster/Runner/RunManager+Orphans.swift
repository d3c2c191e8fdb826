// Ends what a previous life of this node left running.

internal import Platform
internal import Vocabulary
internal import Workers

extension RunManager {
    /// Between TERM and KILL, and again until the kernel is given up on.
    private static let orphanGrace = Duration.seconds(2)
    private static let orphanPatience = Duration.seconds(10)

    static let survivorNote = "the runner was started again meanwhile; some output may be missing"

    /// The last line of the log of a run that a previous life began.
    static func orphanNote(for ending: RunEnding) -> String {
        "the runner was started again; "
            + (ending.doubt?.note?.text ?? "what was left of this run has been ended")
    }

    /// Takes over what a previous life left: makes its reports again, ends every process of its
    /// runs, removes their cgroups and folders, reports runs without a report as `lost`, and has
    /// the open logs closed with a note, which may take until after the return.
    ///
    /// A run in a worker is reported only once its handler has been cancelled.
    ///
    /// Call it once, before the first ``start(_:)``. Takes no time if no process is left, 12 s at
    /// most.
    ///
    /// - Returns: How many runs, and cgroups of runs that are not noted, had processes left.
    @discardableResult
    package func adoptOrphans() async -> Int {
        defer {
            folders.removeLeftovers()
            containers.removeLeftovers()
        }
        let entries = journal.entries.filter { runs[$0.run] == nil && logs[$0.run] == nil }
        let groups = host.cgroups?.folders ?? []
        guard !entries.isEmpty || !groups.isEmpty else { return 0 }
        for entry in entries {
            guard let order = entry.order, let report = entry.report else { continue }
            keep(report, of: order)
            let doubt = report.ending.doubt?.note.map { "; \($0)" } ?? ""
            endLog(
                leftOpenBy: order,
                saying: "the runner was ended before it had written all of this log" + doubt
            )
        }
        let open = entries.filter { $0.report == nil }
        let orphans = Orphans(
            // A run that was reported as ended may have left what no KILL had ended by then.
            // A Pod on this very machine has the mark of its run too, and goes on.
            runs: entries.filter { $0.order?.spec.pod == nil },
            groups: groups.map(\.folder),
            journal: journal
        )
        let snapshot = takeOrphanSnapshot()
        let living = orphans.living(in: snapshot)
        var survivors: Set<RunID> = []
        if !orphans.areGone(in: snapshot) {
            await end(orphans)
            let last = takeOrphanSnapshot()
            survivors = Set(open.filter { !orphans.only($0).areGone(in: last) }.map(\.run))
        }
        for group in groups { group.folder.remove() }
        for entry in open { conclude(entry, hasSurvivors: survivors.contains(entry.run)) }
        log.info("runs.adopted", ["journal": "\(entries.count)", "living": "\(living)"])
        return living
    }

    private func conclude(_ entry: RunJournal.Entry, hasSurvivors: Bool) {
        // A note without an order was cut short: nothing was started by it.
        guard let order = entry.order else { return journal.forget(entry.run) }
        guard order.spec.pod == nil else {
            let reason = Reasons.endings.runnerEnded().adding(note: Reasons.endings.podUnwatched())
            conclude(RunReport(order.grant, .returned, nil, RunEnding(reason)), of: order)
            return endLog(leftOpenBy: order, saying: reason.text)
        }
        let isOfThisBoot = journal.isOfThisBoot(entry)
        if case .worker(let task) = order.spec.task {
            let death = isOfThisBoot ? SystemClock.monotonic : MonotonicInstant(sinceBoot: .zero)
            if SystemClock.monotonic < death.advanced(by: WorkerLease.longest) {
                let isSuccessBarred = entry.isSuccessBarred || !isOfThisBoot
                return inherit(order, task, diedBy: death, isSuccessBarred: isSuccessBarred)
            }
        }
        let reason =
            isOfThisBoot ? Reasons.endings.runnerEnded() : Reasons.endings.machineRestarted()
        let doubt = hasSurvivors ? .survivedKill : Self.doubt(ofOrphan: order.spec.task)
        let ending = RunEnding(reason, doubt: doubt).adding(note: doubt?.note)
        conclude(RunReport(order.grant, .lost, nil, ending), of: order)
        endLog(leftOpenBy: order, saying: Self.orphanNote(for: ending))
    }

    /// Who may go on with `task` when its runner and all its processes are gone.
    private static func doubt(ofOrphan task: TaskSpec) -> UnconfirmedEnd? {
        switch task {
        case .worker, .executor: .handlerSilent
        case .sql: .serverSilent
        case .http(let request): request.isAsynchronous ? .serverSilent : nil
        case .shell, .container, .pod, .approval, .message, .ping: nil
        }
    }

    private func end(_ orphans: Orphans) async {
        orphans.end(.terminate, in: takeOrphanSnapshot())
        if await areGone(orphans, within: Self.orphanGrace) { return }
        let deadline = SystemClock.monotonic.advanced(by: Self.orphanPatience)
        repeat {
            orphans.end(.kill, in: takeOrphanSnapshot())
        } while await !areGone(orphans, within: .milliseconds(200))
            && SystemClock.monotonic < deadline
    }

    private func areGone(_ orphans: Orphans, within limit: Duration) async -> Bool {
        let deadline = SystemClock.monotonic.advanced(by: limit)
        while !orphans.areGone(in: takeOrphanSnapshot()) {
            guard SystemClock.monotonic < deadline else { return false }
            await pause()
        }
        return true
    }
}
