// Catching up on the runs that a maintenance window skipped.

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
    package func catchUpWindows() async throws(Problem) {
        try await ledger.values(under: LedgerKind.window.prefix).attemptEach {
            name,
            stored async throws(Problem) in
            let window = MaintenanceWindow(lenient: stored)
            guard window.plan.until <= clock.now else { return }
            // A restore writes windows before their jobs.
            guard try await editor.unfinishedRestore() == nil else { return }
            let rest = window.plan.catchesUp ? try await catchUp(window) : nil
            guard rest != window else { return }
            do throws(Problem) {
                let key = LedgerKind.window.key(name)
                try await ledger.post(LedgerWrite.replace(key, stored, by: rest?.encoded))
            } catch {
                guard error == .concurrentChange else { throw error }
            }
        }
    }

    /// The windows whose catch-up is stuck for a reason other than a pause or a busy chain, each
    /// with one job that is not caught up yet.
    package func stuckCatchUps() async throws(Problem) -> [(
        window: String, job: ObjectKey, obstacle: Reason?
    )] {
        try await ledger.values(under: LedgerKind.window.prefix).compactMap { _, stored in
            let window = MaintenanceWindow(lenient: stored)
            let failure = window.catchUpFailure
            guard failure.map(Self.isTransient) != true,
                let behind = window.pendingJobs,
                let name = behind.first(where: { $0 == failure?.values["job"]?.string })
                    ?? behind.first
            else { return nil }
            return (window.id, ObjectKey(tenant: window.tenant, kind: .job, name: name), failure)
        }
    }

    private static func isTransient(_ failure: Reason) -> Bool {
        [
            Problems.windows.awaitsPause.code, Problems.starts.chainBusy.code,
            Problems.starts.stepInProgress.code,
        ].contains(failure.code)
    }

    /// The id of the window that will catch up the paused run of `job` at `scheduledTime`.
    package func window(
        catchingUp scheduledTime: Instant,
        of job: ObjectRecord
    ) async throws(Problem) -> String? {
        for window in try await list(in: job.key.tenant)
        where window.plan.catchesUp && window.span.contains(scheduledTime)
            && window.pendingJobs?.contains(job.key.name) != false
        {
            let spans = try await history(of: job, in: window).spans(owedBy: window)
            if spans.contains(where: { $0.contains(scheduledTime) }) { return window.id }
        }
        return nil
    }

    private func history(
        of job: ObjectRecord,
        in window: MaintenanceWindow
    ) async throws(Problem) -> PauseHistory {
        var history = PauseHistory()
        if job.updatedAt > window.span.lowerBound {
            try await editor.formerVersions(of: job.uid).forEach { history.add($0) }
        }
        history.add(EditTrail.version(of: job))
        return history
    }

    /// Throws if the window has been abandoned, which can happen during a long pass over its jobs.
    private func requireExists(_ window: MaintenanceWindow) async throws(Problem) {
        let kept = try await convertingErrors { try await store.ledger(window.key) }
        if kept == nil { throw .concurrentChange }
    }

    /// Runs one catch-up pass and returns the window with its remaining jobs, or `nil` if done.
    private func catchUp(_ window: MaintenanceWindow) async throws(Problem) -> MaintenanceWindow? {
        let names =
            if let behind = window.pendingJobs { behind } else { try await jobNames(of: window) }
        var caller = Caller(name: window.author, tenant: window.tenant, role: .operator)
        caller.source = AuditSource(name: window.author, via: "window \(window.id)")
        let all = Set(names)
        var behind = all
        var rest = window
        rest.catchUpFailure = nil
        // Resume stopped chains first: in a serial chain, a backfill would overwrite their data.
        for wantsFollowers in [true, false] {
            for name in names where behind.contains(name) {
                do throws(Problem) {
                    if let record = try await editor.current(caller.job(name)) {
                        let job = try Editor.decode(record)
                        guard job.spec.isFollower == wantsFollowers else { continue }
                        if wantsFollowers {
                            try await resumeInterruptedChains(of: record, job, in: window, caller)
                        } else if try await !backfill(
                            record,
                            job,
                            after: window,
                            behind: all,
                            caller
                        ) {
                            continue
                        }
                    }
                    behind.remove(name)
                } catch {
                    // A transient obstacle must not hide one that needs manual action.
                    if rest.catchUpFailure.map(Self.isTransient) != false {
                        rest.catchUpFailure = error.reason
                    }
                }
            }
        }
        rest.pendingJobs = behind.sorted()
        return behind.isEmpty ? nil : rest
    }

    /// Continues the chains that stopped at this downstream job because `window` had paused it.
    private func resumeInterruptedChains(
        of record: ObjectRecord,
        _ job: Job,
        in window: MaintenanceWindow,
        _ caller: Caller
    ) async throws(Problem) {
        var overtaken: Instant?
        let history = try await history(of: record, in: window)
        for span in history.spans(owedBy: window) {
            let skipped = history.skippedSpans
            for scheduledTime in try await pauses.scheduledTimes(
                of: record.uid,
                interruptedIn: span,
                butNotIn: skipped
            ) {
                try await requireUnpaused(record, job)
                try await requireExists(window)
                do throws(Problem) {
                    _ = try await runs.retryChain(
                        from: record.key.name,
                        at: scheduledTime,
                        as: caller
                    )
                } catch {
                    // This needs manual action, but a later scheduled time may still have its data.
                    guard error.reason.code == SteeredView.overtakenCode else { throw error }
                    overtaken = overtaken ?? scheduledTime
                }
            }
        }
        if let overtaken { throw Problems.windows.overtaken(record.key.name, overtaken) }
        let gap = history.gap(in: window)
        if !gap.isEmpty,
            let first = try await pauses.scheduledTimes(of: record.uid, interruptedIn: gap)
                .first
        {
            throw Problems.windows.interruptionUnexplained(record.key.name, first)
        }
        let timeline = try await editor.timeline(of: record, job)
        if let own = history.spans(owedBy: window).compactMap(timeline.backfill).first {
            throw Problems.windows.unscheduled(record.key.name, own.from, own.to)
        }
    }

    /// Throws while the job is paused, or a temporary pause would stop its chain.
    private func requireUnpaused(_ record: ObjectRecord, _ job: Job) async throws(Problem) {
        if job.isPaused(at: clock.now) { throw Problems.windows.awaitsPause(record.key.name) }
        guard !job.links.followers.isEmpty else { return }
        for member in try await backfills.chain(of: record)
        where member.job?.pause(at: clock.now)?.until != nil {
            throw Problems.windows.awaitsPause(member.name)
        }
    }

    /// Whether all upstream jobs have finished the window's scheduled times, on which the job
    /// depends.
    private func isUpstreamDone(
        _ record: ObjectRecord,
        _ job: Job,
        pendingJobs behind: Set<String>,
        in window: MaintenanceWindow
    ) async throws(Problem) -> Bool {
        guard !job.spec.flow.after.isEmpty else { return true }
        let graph = try await editor.graph(around: record.key.name, tenant: window.tenant)
        for name in graph.order where graph.followers(of: name).contains(record.key.name) {
            guard !behind.contains(name), let uid = graph.members[name]?.uid,
                try await !hasWork(uid, dueBefore: window.plan.until)
            else { return false }
        }
        return true
    }

    private func hasWork(_ job: UID, dueBefore end: Instant) async throws(Problem) -> Bool {
        try await convertingErrors {
            let filter = RunFilter.matching(job: job, states: [.open], through: end)
            // Read triggers twice: between reads a trigger can become a run, and a run a retry
            // trigger.
            var keys = try await store.waitingTriggers(of: job).map(\.key)
            keys += try await store.runs(filter).map(\.key)
            keys += try await store.waitingTriggers(of: job).map(\.key)
            return keys.contains { $0.scheduledTime < end }
        }
    }

    /// Backfills the times that `window` skipped for a job.
    ///
    /// Returns `false` while upstream jobs are in `behind`, the jobs not yet caught up, or no node
    /// has recorded the skips yet.
    private func backfill(
        _ record: ObjectRecord,
        _ job: Job,
        after window: MaintenanceWindow,
        behind: Set<String>,
        _ caller: Caller
    ) async throws(Problem) -> Bool {
        let name = record.key.name
        let timeline = try await editor.timeline(of: record, job)
        let history = try await history(of: record, in: window)
        let owed = history.spans(owedBy: window).compactMap(timeline.backfill)
        let unexplained = timeline.backfill(ofPausedIn: history.gap(in: window))
        guard !job.isPing, !owed.isEmpty || unexplained != nil else { return true }
        try await requireUnpaused(record, job)
        guard try await isUpstreamDone(record, job, pendingJobs: behind, in: window) else {
            return false
        }
        var deferredProblem: Problem?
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
            try await requireExists(window)
            _ = try await backfills.backfill(name, options, as: caller, .change(id))
        }
        if let deferredProblem { throw deferredProblem }
        return true
    }
}

extension Job {
    /// Whether the job's schedule only says when pings are due, and starts nothing.
    var isPing: Bool { if case .ping = spec.task { true } else { false } }
}
