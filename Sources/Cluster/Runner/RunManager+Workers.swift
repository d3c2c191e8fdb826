// Manages runs that execute in workers (application processes), each under a renewable lease.
//
// How long the node's own session is certain to last (`trust`) limits the leases of workers.

internal import LockLease
internal import LogSink
internal import Platform
internal import Vocabulary
internal import Workers

extension RunManager {
    /// Creates the lease under which a worker can take the run.
    func awaitWorker(for order: RunOrder, _ task: WorkerTask) throws(SpawnError) {
        _ = try order.filling(task.payload)  // Throws now if the payload cannot be filled in.
        let app = AppName(task.app, in: order.name.tenant)
        let lease = WorkerLease(app: app, fence: order.grant.fence, at: SystemClock.monotonic)
        runs[order.grant.run]?.lease = lease
        armLeaseCheck()
    }

    /// Keeps a previous runner's run open until its handler stops or its lease expires.
    ///
    /// Closing it at once would let the job's next run overlap with that handler. `death` is the
    /// latest time at which that runner can have died. If `isSuccessBarred`, a reported success is
    /// ignored.
    func inherit(
        _ order: RunOrder,
        _ task: WorkerTask,
        diedBy death: MonotonicInstant,
        isSuccessBarred: Bool
    ) {
        let run = order.grant.run
        let entry = Active(order: order, machine: RunMachine(RunMachine.Rules(order.spec)))
        let app = AppName(task.app, in: order.name.tenant)
        entry.lease = WorkerLease(app: app, fence: order.grant.fence, inheritedAt: death)
        entry.isSuccessBarred = isSuccessBarred
        runs[run] = entry
        logWriter.logs[run] = RunLog(continuing: order)
        handle(.inherited, for: run)
        armLeaseCheck()
    }

    /// Handles a worker's report and responds for each run; an end is journaled first.
    func handleReport(_ report: WorkReport) -> WorkResponse {
        let (worker, now) = (report.worker, SystemClock.monotonic)
        var response = WorkResponse()
        for item in report.items {
            let run = item.run
            let wasUnstarted = runs[run]?.lease?.isUnstarted == true
            let wasUnowned = runs[run]?.lease?.owner == nil
            guard let entry = runs[run],
                let (outcome, lease) = apply(item, from: worker, to: entry, at: now)
            else {
                response.runs[run.text] = WorkResponse.refusal
                continue
            }
            if wasUnowned, let owner = entry.lease?.owner {
                // The facts of an inherited run are already stored, and must not be replaced.
                if wasUnstarted { logWriter.logs[run]?.record(build: owner.build) }
                logWriter.addNote("runs in \(owner.name), build \(owner.build)", in: run)
            }
            if !outcome.output.isEmpty { logWriter.collect(outcome.output, from: .out, of: run) }
            let isIgnoredSuccess = outcome.end?.state.isSuccessful == true && entry.isSuccessBarred
            if let end = outcome.end, end.state == .lost || isIgnoredSuccess {
                handle(.ended(.cancelled(end.reason)), for: run)
            } else if let end = outcome.end {
                close(run, end)
            } else {
                barSuccessIfNeeded(of: entry, after: outcome.output)
            }
            response.runs[run.text] = isIgnoredSuccess ? WorkResponse.refusal : outcome.response
            if outcome.response["go"] == true { response.grant(lease, to: run.text) }
            // The worker keeps this run, so record when it would cancel the handler by itself.
            if outcome.response != WorkResponse.refusal, outcome.end == nil, let trust {
                cancelledBy = trust.until + WorkerLease.cancelMargin
            }
        }
        return response
    }

    /// Passes a reported run to its lease; returns `nil` if it has none or may not be taken.
    private func apply(
        _ item: WorkReport.Item,
        from worker: WorkerID,
        to entry: Active,
        at now: MonotonicInstant
    ) -> (outcome: WorkerLease.Outcome, lease: Duration)? {
        // A worker may take a run only while the node's session is known to be valid.
        if entry.lease?.owner == nil, !isTrusted(entry.order) { return nil }
        let length = leaseLength(for: entry.order)
        let outcome = entry.lease?.handle(item, from: worker, granting: length, at: now)
        return outcome.map { ($0, length) }
    }

    /// How long a lease to grant: it must expire before another node could take the run over.
    private func leaseLength(for order: RunOrder) -> Duration {
        guard let trust else { return .zero }
        let trusted = max(SystemClock.monotonic.duration(to: trust.until), trust.grace)
        let limit = min(WorkerLease.maxLength, trusted + order.spec.flow.outageGrace)
        return timeLeft(for: order, atMost: limit)
    }

    /// Notes in the journal that a restarted runner must not accept this run's success, once the
    /// run has set results, been killed or timed out.
    ///
    /// Those facts are only in memory, so a restart would lose them. Call this before responding:
    /// the worker then discards `output` and learns of any kill.
    private func barSuccessIfNeeded(of entry: Active, after output: [UInt8]) {
        // An unfinished line may turn out to be a result.
        if !entry.hasResults, let last = output.last {
            entry.hasResults =
                last != LogLine.newline || output.firstRange(of: Array("::set ".utf8)) != nil
        }
        guard !entry.isBarJournaled, entry.hasResults || entry.machine.isKilledOrTimedOut
        else { return }
        // On a full disk, the next report tries again.
        let run = entry.order.grant.run
        entry.isBarJournaled = ifSuccessful { try journal.barSuccess(of: run) } != nil
    }

    /// Ends a run that no worker has started; one that has started goes on.
    func giveBack(_ run: RunID) {
        if let lease = runs[run]?.lease, lease.isUnstarted { close(run, lease.expiry) }
    }

    /// Asks an application to end `run`, which stays open until it confirms or this node gives up.
    func cancel(_ run: RunID, _ signal: EndSignal) {
        guard let entry = runs[run], let (reason, grace) = entry.machine.cancellation else {
            return
        }
        entry.task?.end(signal, in: snapshotOfThisTurn())
        runs[run]?.lease?.cancel(because: reason, grace: grace)
        let order = entry.order
        let isGivenUp = signal == .kill && (isStopping || timeLeft(for: order) == .zero)
        // The worker may not have received the cancellation, so its run ends with its lease.
        if isGivenUp { runs[run]?.lease?.revoke() }
        let endsNow = isGivenUp && entry.lease == nil
        schedule {
            $0.giveBack(run)
            if endsNow { $0.handle(.ended(.reported(.lost, .relaying(reason))), for: run) }
        }
    }

    private func close(_ run: RunID, _ end: WorkerLease.End) {
        runs[run]?.retry = end.retry.map(RetryAdvice.init(delay:))
        handle(.ended(.reported(end.state, end.reason)), for: run)
    }

    private func armLeaseCheck() {
        guard !isLeaseCheckArmed else { return }
        isLeaseCheckArmed = true
        schedule(after: .milliseconds(500)) { $0.checkLeases() }
    }

    private func checkLeases() {
        isLeaseCheckArmed = false
        let now = loop.polledAt
        for (run, lease) in runs.compactMapValues(\.lease) {
            if lease.deadline <= now { close(run, lease.expiry) } else { armLeaseCheck() }
        }
    }
}
