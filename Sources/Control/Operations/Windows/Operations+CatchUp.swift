// After a window, what it has taken out runs after all.

internal import API
internal import Fields
internal import LockLease
internal import Manifests
package import Vocabulary

extension Operations {
    /// Takes each window that has ended one step on, and forgets those that are done.
    ///
    /// Any number of members may call this at once, and die anywhere in it: a backfill starts only
    /// what has never run, and each has the same request id every time.
    ///
    /// - Complexity: One read of the store while no window has ended.
    package func catchUpWindows() async throws(Problem) {
        let ledger = Ledger(store)
        for (name, stored) in try await ledger.values(under: LedgerKind.window.prefix) {
            let window = MaintenanceWindow(lenient: stored)
            guard window.plan.until <= clock.now else { continue }
            let rest = window.plan.catchesUp ? try await catchUp(window) : nil
            guard rest != window else { continue }
            do throws(Problem) {
                let key = LedgerKind.window.key(name)
                try await ledger.post(LedgerWrite.replace(key, stored, by: rest?.written))
            } catch {
                guard error == .overtaken else { throw error }
            }
        }
    }

    /// Refuses, when a window is planned, what could not be caught up after it.
    func demandCatchUp(
        of starts: Int,
        _ record: ObjectRecord,
        _ job: Job,
        after window: MaintenanceWindow,
        _ caller: Caller
    ) async throws(Problem) {
        let name = record.key.name
        guard starts <= BackfillWish.unasked else {
            throw Refusals.windows.tooManyStarts(name, starts, BackfillWish.unasked)
        }
        if starts > 0 { try await demandApprover(before: [record], caller) }
        // Otherwise the chain stops earlier.
        guard job.spec.isFollower, !job.spec.flow.after.keys.allSatisfy(window.names),
            let first = try await editor.graph(around: name, tenant: window.tenant).firsts[name],
            !window.names(first)
        else { return }
        try await demandApprover(before: [record], caller)
        let head = try await editor.job(first, tenant: window.tenant)
        let cuts = window.countStarts(in: await timeline(of: head.record, head.job))
        guard cuts <= MaintenanceWindow.cutLimit else {
            throw Refusals.windows.tooManyCuts(name, cuts, MaintenanceWindow.cutLimit, first)
        }
    }

    /// Answers the window with the jobs that are still behind; `nil` if none is.
    private func catchUp(_ window: MaintenanceWindow) async throws(Problem) -> MaintenanceWindow? {
        let names = if let behind = window.behind { behind } else { try await jobNames(of: window) }
        let caller = Caller(name: window.author, tenant: window.tenant, role: .operator)
        let all = Set(names)
        var behind = all
        var rest = window
        rest.obstacle = nil
        // Cut instants go first: in a serial chain a backfill would overtake them.
        for wantsFollowers in [true, false] {
            for name in names where behind.contains(name) {
                do throws(Problem) {
                    guard let (record, job) = try await job(name, toCatchUpAfter: window, caller)
                    else {
                        behind.remove(name)
                        continue
                    }
                    guard job.spec.isFollower == wantsFollowers, try await !awaitsPause(record, job)
                    else {
                        continue
                    }
                    if wantsFollowers {
                        try await continueCutInstants(of: record, in: window, caller)
                    } else {
                        guard try await isFree(record, job, ofJobsBehind: all, in: window),
                            try await backfill(record, job, after: window, caller)
                        else { continue }
                    }
                    behind.remove(name)
                } catch {
                    rest.obstacle = error.reason
                }
            }
        }
        rest.behind = behind.sorted()
        return behind.isEmpty ? nil : rest
    }

    /// `nil` if it is gone, was made later, is only pinged, or is paused without an end.
    private func job(
        _ name: String,
        toCatchUpAfter window: MaintenanceWindow,
        _ caller: Caller
    ) async throws(Problem) -> (ObjectRecord, Job)? {
        guard let record = try await editor.current(caller.job(name)),
            record.createdAt <= window.youngest
        else { return nil }
        let job = try Editor.decode(record)
        return job.isPing || job.pause(at: clock.now)?.end == .endOfTime ? nil : (record, job)
    }

    private func continueCutInstants(
        of job: ObjectRecord,
        in window: MaintenanceWindow,
        _ caller: Caller
    ) async throws(Problem) {
        var overtaken: Problem?
        for span in window.spans(of: job.key.name) {
            for instant in try await instants(of: job.uid, cutIn: span) {
                do throws(Problem) {
                    _ = try await retryChain(from: job.key.name, at: instant, as: caller)
                } catch {
                    // That takes a person, but a later instant may still have its data.
                    guard error.reason.code == SteeredView.overtakenCode else { throw error }
                    overtaken = error
                }
            }
        }
        if let overtaken { throw overtaken }
    }

    /// Whether the job or one that follows it has a pause that will end, and would cut its chain.
    private func awaitsPause(_ record: ObjectRecord, _ job: Job) async throws(Problem) -> Bool {
        let jobs: [Job?] =
            job.links.followers.isEmpty ? [job] : try await chain(of: record).map(\.job)
        return jobs.contains { $0?.pause(at: clock.now)?.until != nil }
    }

    /// Whether all jobs before it have been through the window's instants, by which it is judged.
    private func isFree(
        _ record: ObjectRecord,
        _ job: Job,
        ofJobsBehind behind: Set<String>,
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
        try await ask { store async throws(StoreError) in
            var filter = RunFilter()
            filter.job = job
            filter.states = [.open]
            filter.through = end
            // Between two reads a start may become a run, and a run the start of its retry.
            var keys = try await store.waitingTriggers(of: job).map(\.key)
            keys += try await store.runs(filter).map(\.key)
            keys += try await store.waitingTriggers(of: job).map(\.key)
            return keys.contains { $0.instant < end }
        }
    }

    /// Answers false while no node has recorded the skips, without which nothing would start.
    private func backfill(
        _ record: ObjectRecord,
        _ job: Job,
        after window: MaintenanceWindow,
        _ caller: Caller
    ) async throws(Problem) -> Bool {
        let name = record.key.name
        let wishes = window.backfills(of: name, along: await timeline(of: record, job))
        for wish in wishes {
            let verdicts = try await backfill(name, wish, as: caller, .trial).items.map(\.verdict)
            guard !verdicts.contains(.isToCome) else { return false }
            // The cluster of a backup may have caught up after it was made.
            let mayBeDone =
                try await acceptedAt() >= window.plan.until && verdicts.contains(.starts)
            guard !mayBeDone, !verdicts.contains(.isUnknown) else {
                throw Refusals.windows.inDoubt(name, wish.from, wish.to)
            }
        }
        for (number, wish) in wishes.enumerated() {
            let id = RequestID("window \(window.id) \(record.uid) \(number)")
            _ = try await backfill(name, wish, as: caller, .change(id))
        }
        return true
    }
}

extension Job {
    /// Its schedule says when pings are due, and starts nothing.
    var isPing: Bool { if case .ping = spec.task { true } else { false } }
}
