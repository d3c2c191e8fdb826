// The extra data that the store needs for claims of sharded jobs and chains of dependent jobs.
//
// A grant is the right to start one run, and a follower is a job that runs after another.

internal import CronEval
package import LockLease
package import Vocabulary

extension SchedulerMachine {
    /// Builds the context to send to the store with the claim of `item`.
    ///
    /// `creationTimes` says when the first job of each chain in `links` was created.
    package mutating func claimContext(
        for item: ClaimItem,
        _ spec: JobSpec,
        _ links: JobLinks,
        creationTimes: [UID: Instant] = [:]
    ) -> ClaimContext {
        var context = ClaimContext()
        if case .approval = spec.task { context.isApproval = true }
        context.needsInputs =
            !spec.flow.parameters.isEmpty || !spec.inputNames.isEmpty || spec.task.hasOwnInputs
            || spec.isFollower || context.isApproval || spec.hook != nil
        if spec.flow.shards == .nodes, let plan = jobs.plan(of: item.job) {
            context.nodes = ranking.selected(for: plans.rankingGroup(of: plan))
        }
        let scheduledTimes =
            switch item.subject {
            case .scheduledTimes(_, _, let runs, _): runs.map(\.scheduledTime)
            case .pendingStart(let id, _):
                pendingStarts.entries[id].map { [$0.pendingStart.key.scheduledTime] } ?? []
            }
        let ownPeriods =
            spec.flow.parameters.isEmpty && links.chainRoots.isEmpty ? [] : periods(of: item.job)
        context.parameters = spec.flow.parameters
        for time in scheduledTimes where !ownPeriods.isEmpty {
            let delay = ownPeriods.first { time <= $0.through }?.schedule?.delay(at: time) ?? .zero
            // A job with several schedules can give each of them its own parameters.
            let scheduleIndex = ownPeriods.last?.schedule?.alternative(naming: time)
            context.scheduled[time] = scheduleIndex.flatMap {
                spec.flow.scheduleParameters.dropFirst($0).first
            }
            if delay > .zero { context.jitter[time] = delay }
        }
        // Record when the first job of each upstream chain was last due, ignoring jitter.
        for first in Set(links.chainRoots.values) {
            let timeline = Timeline(periods: periods(of: first), lastEraEnd: nil)
            for time in scheduledTimes {
                let due = time - (context.jitter[time] ?? .zero)
                context.lastDue[time, default: [:]][first] = timeline.newest(
                    dueBeforeJitterBy: due,
                    createdAt: creationTimes[first]
                )
            }
        }
        return context
    }

    /// The limit of `spec` for late starts, if `item` claims a repetition that is past it at `now`.
    package func exceededLimit(
        for item: ClaimItem,
        _ spec: JobSpec,
        at now: Instant
    ) -> LateStartLimit? {
        guard case .pendingStart(let id, _) = item.subject,
            let start = pendingStarts.entries[id]?.pendingStart,
            case .nodeLoss = start.cause
        else { return nil }
        let limit = LateStartLimit(spec)
        return start.key.scheduledTime.duration(to: now) >= limit.lateness ? limit : nil
    }

    /// The time that `grant` was scheduled for, without jitter; `nil` if the host lacks the zone.
    ///
    /// A downstream job inherits the time of its chain's first job, and by default its time zone.
    package func localTime(of grant: Grant, _ spec: JobSpec) -> LocalTime? {
        var time = grant.key.scheduledTime
        let first = spec.isFollower ? grant.firstJob : nil
        let schedule = periods(of: first ?? grant.key.job).first { time <= $0.through }?
            .schedule
        // Remove jitter only if `time` is on the schedule, unlike that of a timer or manual start.
        if grant.cause.timer == nil, let delay = schedule?.delay(at: time), delay > .zero,
            schedule?.next(after: time - .milliseconds(1)) == time
        {
            time = time - delay
        }
        let hasOwnZone = spec.isFollower && spec.timeZone != "UTC"  // UTC counts as not set.
        let firstPlan = first.flatMap { jobs.plan(of: $0) }
        let inherited = schedule?.zoneName ?? firstPlan.map { plans[$0].timeZone }
        let zone = hasOwnZone ? spec.timeZone : inherited ?? spec.timeZone
        return plans.schedules.zones.offset(at: time, in: zone).map {
            LocalTime(time, offsetSeconds: $0, zone: zone)
        }
    }

    private func periods(of job: UID) -> [Timeline.Period] {
        jobs.slot(of: job).flatMap(timeline)?.periods ?? []
    }

    /// Handles the due part (shard) of a run that is meant for the node `owner`.
    ///
    /// Other nodes claim it only after its start deadline, and only to abandon it.
    mutating func handleDue(
        _ entry: PendingStartTable.Entry,
        of owner: NodeName,
        _ plan: JobPlan.Index,
        at now: Moment
    ) {
        let end = entry.pendingStart.notBefore + plans[plan].misfires.startDeadline
        if owner == ranking.me, ranking.isOwnRunnerSilent {
            // If claimed here, the run would stay open and block the job's next runs on every node.
            pendingStarts.wait(entry.pendingStart.id, .waiting, until: now.wall + .seconds(1))
        } else if owner == ranking.me || end <= now.wall {
            makeReady(entry.pendingStart)
        } else {
            pendingStarts.wait(entry.pendingStart.id, .waiting, until: end)
        }
    }
}
