// Detects problems with a job's timers.

package import Gossip
package import LockLease
internal import JobList
internal import Manifests
internal import Messages
internal import Verdicts
internal import Operations
package import Vocabulary

/// One problem covering all of a job's timers; performs no I/O.
///
/// It lasts until no timer is failed, expired or late, and the quota has room. A successful run
/// does not end it, or it would flap with every timer.
package struct TimerIncident: Equatable, Sendable {
    /// What has become of a job's timers since they last had a problem.
    enum Outcome {
        case succeeded
        /// None has succeeded, but some are running or due.
        case pending
        /// None has succeeded, so somebody has cancelled those that had the problem.
        case dismissed
    }

    package let reason: Reason
    package let since: Instant
    /// The last run of the failed timer that `reason` describes.
    package let failedRun: RunID?
    /// The codes of the individual reasons combined in `reason`.
    let causes: [String]

    /// Returns `nil` if the `timers` of `job` are healthy; `now` is by the store's clock.
    ///
    /// `full` is the tenant's limit on timers, if that is used up. It is passed only for the job
    /// with the most timers, so that the problem is reported once.
    ///
    /// `retried` is the oldest timer being retried, and `failure` the last attempt of a failed one.
    /// `refusal` takes the place of `failure` if that timer is a refused webhook request.
    /// `wait` says why due timers have not started. They count as late once `lateness` has passed
    /// since both their due time and `rateLimitedUntil`, up to which their pool's rate limit
    /// explains the delay.
    package init?(
        _ timers: TimerSummary.Job,
        of job: Job,
        full: Int? = nil,
        retried: TimerRecord? = nil,
        failure: TimerAttempt? = nil,
        refusal: Reason? = nil,
        wait: Reason? = nil,
        rateLimitedUntil: Instant = .epoch,
        lateness: Duration = Timings().overdueWork,
        at now: Instant
    ) {
        // If the job accepts no timers, expired ones could not be retried or cancelled.
        let expired = job.spec.timers == nil ? nil : timers.counts[.expired]
        // Timers that were due during a pause count as late only from its end.
        let lastPause = job.eras.last(where: \.isPaused)?.until
        func lateSince(_ due: Instant) -> Instant? {
            let since = max(due, job.pauseEnd(by: now) ?? .epoch, lastPause ?? .epoch)
            return !job.isPaused(at: now) && since.duration(to: now) >= lateness ? since : nil
        }
        let oldestDue = timers.oldest[.waiting]
        let hasLongBeenUnblocked = lateSince(rateLimitedUntil) != nil
        let overdueSince = hasLongBeenUnblocked ? oldestDue.flatMap(lateSince) : nil
        let failingSince = retried?.firstDueTime.flatMap(lateSince)  // Retried for too long.
        let jobName = timers.name?.name ?? "JOB"
        let retrying = failingSince == nil ? nil : retried?.retryReason(in: jobName)
        // The job was paused automatically, because its app no longer declares it.
        let isDropped = job.pause?.parts.allSatisfy { $0.owner.kind == .code } == true
        var strandedSince: Instant?
        if isDropped, let due = oldestDue, due.duration(to: now) >= lateness { strandedSince = due }
        let texts = Reasons.incidents
        let why = (refusal ?? failure?.ending.reason)?.truncated(to: 300)
        let failed = timers.counts[.failed].map { Reasons.overdue.timersFailed($0, why) }
        let found: [(reason: Reason?, since: Instant?)] = [
            (failed, timers.oldest[.failed]),
            (expired.map { texts.timersExpired($0) }, timers.oldest[.expired]),
            (retrying, failingSince),
            (strandedSince.map { Reasons.overdue.timersStranded($0) }, strandedSince),
            (overdueSince.map { Reasons.overdue.timersLate($0, wait) }, overdueSince),
            (full.map { texts.timersFull($0, timers.total) }, nil),
        ]
        let reasons = found.compactMap(\.reason)
        guard let first = reasons.first else { return nil }
        reason = reasons.dropFirst().reduce(first) { Reasons.general.withNote($0, $1) }
        let ending = failure.map {
            $0.exit?.description ?? $0.ending.reason?.code ?? $0.state.rawValue
        }
        causes = reasons.map(\.code) + [refusal?.code, ending].compactMap(\.self)
        failedRun = refusal == nil ? failure?.run : nil
        since = found.first { $0.reason != nil }?.since ?? now
    }
}

extension TimerIncident {
    private static let explainedJobsPerTenant = 20

    /// The jobs for which the reason of a failure is looked up.
    private static func explainedJobs(among jobs: [UID: TimerSummary.Job]) -> Set<UID> {
        let tenants = jobs.filter { $1.counts[.failed] != nil }.compactMapValues(\.name?.tenant)
        var share = RoundShare(limit: explainedJobsPerTenant)
        let ordered = tenants.sorted { $0.key < $1.key }
        return Set(ordered.filter { share.take(for: $0.value) }.map(\.key))
    }

    package static func all(
        in summary: TimerSummary,
        of tenant: String? = nil,
        on host: some SendingHost,
        among members: [Member],
        lateness: Duration
    ) async throws -> [ObjectKey: Self] {
        let jobs = summary.jobs.filter { tenant == nil || $1.name?.tenant == tenant }
        guard !jobs.isEmpty else { return [:] }
        let full = try await host.store.fullTimerQuotas(in: summary, of: tenant)
        let retried = try await host.store.oldestRetriedTimers(of: Array(jobs.keys))
        let cutoff = summary.clock - lateness
        let explained = explainedJobs(among: jobs)
        let behind = jobs.filter { ($1.oldest[.waiting] ?? .endOfTime) <= cutoff }.keys
        let waits = try await WaitReader(store: host.store, replica: host.replica, members: members)
            .waits(of: behind)
        var incidents: [ObjectKey: Self] = [:]
        for (uid, timers) in jobs {
            let wait = waits[uid]?.diagnosis(of: timers)
            let hasFailedOrExpired = timers.counts[.failed] != nil || timers.counts[.expired] != nil
            let mayHaveProblem =
                hasFailedOrExpired || wait != nil || retried[uid] != nil || full[uid] != nil
            guard let key = timers.name, mayHaveProblem,
                let record = try await host.replica.record(key),
                let job = JobDocument.salvage(record.body)?.job
            else { continue }
            var rateLimitedUntil = Instant.epoch
            // The rate limit does not justify the wait if no node may run the job.
            if wait?.lacksNode == false, case .poolRate(_, _, let end)? = waits[uid]?.store.pacing {
                rateLimitedUntil = end
            }
            let failed =
                explained.contains(uid)
                ? try await host.store.failedTimer(of: uid, at: summary.clock) : nil
            incidents[key] = Self(
                timers,
                of: job,
                full: full[uid],
                retried: retried[uid],
                failure: failed?.attempts.last,
                refusal: failed?.refusal?.reason,
                wait: wait?.reason,
                rateLimitedUntil: rateLimitedUntil,
                lateness: lateness,
                at: summary.clock
            )
        }
        return incidents
    }
}

extension LeaseStore {
    /// What has become of the timers of `job` since `time`, when they still had a problem.
    func timerOutcome(
        of job: UID,
        since time: Instant,
        in summary: TimerSummary
    ) async throws(StoreError) -> TimerIncident.Outcome {
        // A scan notes the time some moments after it has read the timers.
        let start = TimerPosition(at: time - .seconds(10), keyHash: TimerHash(0))
        if try await !timers(.page(job, .done, after: start, limit: 1)).isEmpty {
            return .succeeded
        }
        let oldest = summary.jobs[job]?.oldest ?? [:]
        let isBusy = oldest[.running] != nil || (oldest[.waiting] ?? .endOfTime) <= summary.clock
        return isBusy ? .pending : .dismissed
    }

    /// A failed timer of `job`: one from the last minute, or else the oldest.
    fileprivate func failedTimer(
        of job: UID,
        at now: Instant
    ) async throws(StoreError) -> TimerRecord? {
        guard let oldest = try await timers(.page(job, .failed, after: nil, limit: 1)).first else {
            return nil
        }
        let position = TimerPosition(at: now - .seconds(60), keyHash: oldest.id.keyHash)
        let recent = try await timers(.page(job, .failed, after: position, limit: 20))
        return recent.last ?? oldest
    }
}

extension TimerRecord {
    /// Describes since when this timer of `job` has been due, and why it has not yet succeeded.
    package func retryReason(in job: String) -> Reason {
        let since = firstDueTime ?? plan.due
        guard !waitsForOwnBuild else {
            let wait = Reasons.overdue.timersNeedBuild(id.key.text, plan.build, since, job)
            return run?.ending.reason?.adding(note: wait) ?? wait
        }
        let last = attempts.last { !$0.state.isOpen }
        return Reasons.overdue.timerRetried(id.key.text, since, last?.ending.reason)
    }
}
