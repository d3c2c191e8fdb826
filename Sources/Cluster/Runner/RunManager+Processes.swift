// Finds out whether the processes of ended runs are gone, and reaps those that tasks left behind.

internal import Platform
internal import Vocabulary

/// How a runner lists the processes of its host, and when it may do so next.
struct ProcessChecks {
    /// Whether the runner may reap every child of its process.
    let reapsStrays: Bool
    let takeSnapshot: @Sendable () -> ProcessSnapshot
    /// Lists the processes that a previous runner may have left.
    let takeOrphanSnapshot: @Sendable () -> ProcessSnapshot
    /// The ids of sendmail processes whose exit is being awaited.
    var mailers: Set<Int32> = []
    /// The snapshot shared by all runs that are ended in this turn of the loop.
    var turnSnapshot: ProcessSnapshot?
    /// The runs that await a check of whether their processes are gone.
    var unchecked: Set<RunID> = []
    var nextCheck: MonotonicInstant?
    var nextReaping: MonotonicInstant?
}

extension RunManager {
    /// The shortest pause between process checks while orders wait, and the longest at any time.
    private static let busyCheckPause = Duration.milliseconds(20)
    private static let longestCheckPause = Duration.milliseconds(100)

    /// Queues a process check, with one snapshot for all runs that ask in this turn of the loop.
    ///
    /// Snapshots get slower with more processes, and a burst of runs ends one by one. Checks are
    /// therefore limited to a tenth of the loop's time, which slightly delays reports in a burst.
    func check(_ run: RunID) {
        processes.unchecked.insert(run)
        guard processes.unchecked.count == 1 else { return }
        if let nextCheck = processes.nextCheck, nextCheck > SystemClock.monotonic {
            schedule(at: nextCheck) { $0.checkTrees() }
        } else {
            schedule { $0.checkTrees() }
        }
    }

    /// The process snapshot that was taken when the first run of this turn was ended.
    ///
    /// A process started since is either in its leader's group, which is signalled without a
    /// snapshot, or is found by the next snapshot.
    func snapshotOfThisTurn() -> ProcessSnapshot {
        if let snapshot = processes.turnSnapshot { return snapshot }
        let snapshot = processes.takeSnapshot()
        processes.turnSnapshot = snapshot
        schedule { $0.processes.turnSnapshot = nil }
        return snapshot
    }

    private func checkTrees() {
        let pending = exchange(&processes.unchecked, with: [])
        let begin = SystemClock.monotonic
        // Take a fresh snapshot: this turn's may predate the exits being checked.
        let snapshot = processes.takeSnapshot()
        var results: [(RunID, Bool)] = []
        for run in pending { results.append((run, runs[run]?.task?.isGone(in: snapshot) ?? true)) }
        let end = SystemClock.monotonic
        if processes.nextReaping.isNil(orAtMost: begin), ChildReaper.hasEndedChild {
            // Reap rarely: a zombie costs only a pid, while a full snapshot is expensive.
            processes.nextReaping = begin + .seconds(1)
            reapStrays(in: snapshot)
        }
        // While orders wait no freed slot is needed, and ends cost the store less in batches.
        let pause = max(begin.duration(to: end) * 9, waiting.isEmpty ? .zero : Self.busyCheckPause)
        processes.nextCheck = end + min(pause, Self.longestCheckPause)
        reporter.batchingJournalWrites {
            for (run, isGone) in results { handle(isGone ? .treeGone : .treeAlive, for: run) }
        }
    }

    /// Reaps exited children that nothing else waits for, such as processes that tasks left behind.
    func reapStrays(in snapshot: ProcessSnapshot) {
        guard processes.reapsStrays else { return }
        var leaders = processes.mailers.union(spareIDs).union(containers.processIDs)
        leaders.formUnion(PluginCredentials.processIDs)
        leaders.formUnion(runs.values.compactMap { $0.task?.processID })
        // `isComplete` reads the lazy snapshot, which must precede the look at starting children.
        guard snapshot.isComplete else { return }
        leaders.formUnion(starts.tasks.values.compactMap(\.processID))
        ChildReaper.reapStrays(in: snapshot, sparing: leaders)
    }
}
