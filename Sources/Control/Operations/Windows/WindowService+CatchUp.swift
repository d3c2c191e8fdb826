// Runs afterwards what a maintenance window has skipped.

internal import API
internal import Fields
internal import LockLease
internal import Manifests
internal import Platform
package import Vocabulary

extension WindowService {
    /// Advances the catch-up of each ended window by one step, and deletes completed windows.
    ///
    /// Any number of members may call this concurrently and crash at any point: a backfill starts
    /// only what has never run, and always uses the same request id.
    ///
    /// - Complexity: One read of the store while no window has ended.
    package func catchUpWindows() async throws {
        let stored = try await ledger.values(under: LedgerKind.window.prefix)
        try await stored.attemptEach { entry in
            let window = MaintenanceWindow(lenient: entry.value)
            guard window.plan.until <= clock.now else { return }
            // A restore writes windows before their jobs.
            guard try await editor.unfinishedRestore() == nil else { return }
            let rest = window.plan.catchesUp ? try await catchUp(window) : nil
            guard rest != window else { return }
            do {
                let key = LedgerKind.window.key(entry.name)
                try await ledger.replace(key, entry.value, by: rest?.encoded)
            } catch  where error.problem == .concurrentChange {}  // The next pass rereads it.
        }
    }

    /// The windows whose catch-up is stuck for a reason other than a pause or a busy chain, each
    /// with one job that is not caught up yet.
    package func stuckCatchUps() async throws -> [(
        window: String, job: ObjectKey, obstacle: Reason?
    )] {
        try await ledger.values(under: LedgerKind.window.prefix).compactMap { _, stored in
            let window = MaintenanceWindow(lenient: stored)
            let failure = window.catchUpFailure
            if let failure, Self.isTransient(failure) { return nil }
            let pending = window.pendingJobs ?? []
            let failedJob = pending.first { $0 == failure?.values["job"]?.string }
            guard let name = failedJob ?? pending.first else { return nil }
            return (window.id, ObjectKey(tenant: window.tenant, kind: .job, name: name), failure)
        }
    }

    private static func isTransient(_ failure: Reason) -> Bool {
        isBusy(failure) || failure.code == Problems.windows.awaitsPause.code
    }

    private static func isBusy(_ failure: Reason) -> Bool {
        [Problems.starts.chainBusy.code, Problems.starts.stepInProgress.code].contains(failure.code)
    }

    /// The `failure` to record for `job`; a busy chain does not replace a known loss of its data.
    private static func obstacle(
        _ failure: Reason,
        of job: String,
        in window: MaintenanceWindow
    ) -> Reason {
        guard isBusy(failure), let known = window.catchUpFailure,
            known.code == Problems.windows.overtaken.code, known.values["job"]?.string == job
        else { return failure }
        return known
    }

    /// The id of the window that will catch up the paused run of `job` at `scheduledTime`.
    package func window(
        catchingUp scheduledTime: Instant,
        of job: ObjectRecord
    ) async throws -> String? {
        // `pendingJobs` is `nil` until the catch-up begins, and any job may then be pending.
        for window in try await list(in: job.key.tenant)
        where window.plan.catchesUp && window.span.contains(scheduledTime)
            && window.pendingJobs?.contains(job.key.name) != false
        {
            let spans = try await history(of: job, in: window).spans(owedBy: window)
            if spans.contains(where: { $0.contains(scheduledTime) }) { return window.id }
        }
        return nil
    }

    fileprivate func history(
        of job: ObjectRecord,
        in window: MaintenanceWindow
    ) async throws -> PauseHistory {
        var history = PauseHistory()
        if job.updatedAt > window.span.lowerBound {
            try await editor.formerVersions(of: job.uid).forEach { history.add($0) }
        }
        history.add(EditTrail.version(of: job))
        return history
    }

    /// Runs one catch-up pass and returns the window with its remaining jobs, or `nil` if done.
    private func catchUp(_ window: MaintenanceWindow) async throws -> MaintenanceWindow? {
        let names =
            if let behind = window.pendingJobs { behind } else { try await jobNames(of: window) }
        let behindAtStart = Set(names)
        var behind = behindAtStart
        var rest = window
        rest.catchUpFailure = nil
        // Resume stopped chains first: in a serial chain, a backfill would overwrite their data.
        for isFollowerPass in [true, false] {
            for name in names where behind.contains(name) {
                do {
                    if let record = try await editor.current(window.caller.job(name)) {
                        let job = try Editor.decode(record)
                        guard job.spec.isFollower == isFollowerPass else { continue }
                        let work = JobCatchUp(windows: self, window: window, stored: (record, job))
                        if isFollowerPass {
                            try await work.resumeInterruptedChains()
                        } else {
                            let isDone = try await work.backfill(behind: behindAtStart)
                            guard isDone else { continue }
                        }
                    }
                    behind.remove(name)
                } catch {
                    // Replace only a transient obstacle; one that needs manual action stays.
                    if let earlier = rest.catchUpFailure, !Self.isTransient(earlier) { continue }
                    rest.catchUpFailure = Self.obstacle(error.problem.reason, of: name, in: window)
                }
            }
        }
        rest.pendingJobs = behind.sorted()
        return behind.isEmpty ? nil : rest
    }
}

/// Catches up one job after a window, on behalf of the window's author.
private struct JobCatchUp: OperationService {
    let windows: WindowService
    let window: MaintenanceWindow
    let stored: StoredJob

    var editor: Editor { windows.editor }
    private var record: ObjectRecord { stored.record }
    private var job: Job { stored.job }
    private var name: String { record.key.name }
    private var caller: Caller { window.caller }

    /// Throws if the window has been abandoned, which can happen during a long pass over its jobs.
    private func requireWindow() async throws {
        if try await ledger.bytes(window.key) == nil { throw Problem.concurrentChange }
    }

    /// Continues the chains that stopped at this downstream job because `window` had paused it.
    func resumeInterruptedChains() async throws {
        var overtaken: Instant?
        let history = try await windows.history(of: record, in: window)
        for span in history.spans(owedBy: window) {
            let others = history.skippedSpans
            for time in try await pauses.stoppedTimes(of: record, in: span, notIn: others) {
                try await requireUnpaused()
                try await requireWindow()
                do {
                    _ = try await runs.retryChain(from: name, at: time, as: caller)
                } catch  where error.problem.reason.code == ChainActionView.overtakenCode {
                    // This needs manual action, but a later scheduled time may still have its data.
                    overtaken = overtaken ?? time
                }
            }
        }
        if let overtaken { throw Problems.windows.overtaken(name, overtaken) }
        // Also report stops without a pause history, and times of a schedule that the job has lost.
        let gap = history.gap(in: window)
        if !gap.isEmpty, let first = try await pauses.stoppedTimes(of: record, in: gap).first {
            throw Problems.windows.interruptionUnexplained(name, first)
        }
        let timeline = try await editor.timeline(of: record, job)
        if let own = history.spans(owedBy: window).compactMap(timeline.backfill).first {
            throw Problems.windows.unscheduled(name, own.from, own.to)
        }
    }

    /// Throws while the job is paused, or a later job of its chain has a pause with an end time.
    private func requireUnpaused() async throws {
        if job.isPaused(at: clock.now) { throw Problems.windows.awaitsPause(name) }
        guard !job.links.followers.isEmpty else { return }
        for member in try await backfills.chain(of: record)
        where member.job?.pause(at: clock.now)?.until != nil {
            throw Problems.windows.awaitsPause(member.name)
        }
    }

    /// Whether all upstream jobs have finished the scheduled times that lie in the window.
    private func isUpstreamDone(behind: Set<String>) async throws -> Bool {
        guard !job.spec.flow.after.isEmpty else { return true }
        let graph = try await editor.graph(around: name, tenant: window.tenant)
        for upstream in graph.order where graph.followers(of: upstream).contains(name) {
            guard !behind.contains(upstream), let uid = graph.members[upstream]?.uid,
                try await !hasWork(uid, dueBefore: window.plan.until)
            else { return false }
        }
        return true
    }

    private func hasWork(_ job: UID, dueBefore end: Instant) async throws -> Bool {
        let filter = RunFilter.matching(job: job, states: [.open], through: end)
        // Read pending starts twice: meanwhile one can become a run, or a run queue a retry.
        var keys = try await store.pendingStarts(of: job).map(\.key)
        keys += try await store.runs(filter).map(\.key)
        keys += try await store.pendingStarts(of: job).map(\.key)
        return keys.contains { $0.scheduledTime < end }
    }

    /// Backfills the times that `window` skipped for the job, and returns whether that is done.
    ///
    /// It starts nothing and returns `false` while an upstream job is still working on the window's
    /// times or is in `behind` (the jobs not yet caught up), or no node has recorded the skips yet.
    func backfill(behind: Set<String>) async throws -> Bool {
        let timeline = try await editor.timeline(of: record, job)
        let history = try await windows.history(of: record, in: window)
        let owed = history.spans(owedBy: window).compactMap(timeline.backfill)
        // Paused times for which the history is missing are reported, but never backfilled.
        let unexplained = timeline.backfill(ofPausedIn: history.gap(in: window))
        guard !job.isPing, !owed.isEmpty || unexplained != nil else { return true }
        try await requireUnpaused()
        guard try await isUpstreamDone(behind: behind) else { return false }
        var deferredProblem: Problem?
        // Check every range with a dry run before starting any.
        for options in owed + [unexplained].compactMap(\.self) {
            let dryRun = try await backfills.backfill(name, options, as: caller, .dryRun)
            let verdicts = dryRun.items.map(\.verdict)
            guard !verdicts.contains(.isUpcoming) else { return false }
            guard dryRun.next == nil else {
                throw Problems.windows.tooManyStartsAfterEdit(name, options.from, options.to)
            }
            // After a restore, the original cluster may have caught up since the backup was taken.
            let mayBeDone =
                try await backfills.acceptedAt() >= window.plan.until
                && verdicts.contains(.starts)
            guard !mayBeDone, !verdicts.contains(.isUnknown) else {
                throw Problems.windows.historyUnknown(name, options.from, options.to)
            }
            if options == unexplained, verdicts.contains(.starts) {
                deferredProblem = Problems.windows.skipsUnexplained(name, options.from, options.to)
            }
        }
        for (number, options) in owed.enumerated() {
            let id = RequestID("window \(window.id) \(record.uid) \(number)")
            try await requireWindow()
            _ = try await backfills.backfill(name, options, as: caller, .change(id))
        }
        if let deferredProblem { throw deferredProblem }
        return true
    }
}

extension Job {
    /// Whether the job's schedule only says when pings are due, and starts nothing.
    var isPing: Bool { spec.task.kind == .ping }
}
