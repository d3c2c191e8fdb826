// How long each task may keep running if this node loses its connection to the store.

internal import JobList
internal import LockLease
internal import Runner
internal import Scheduler
internal import Vocabulary

/// Predicts for each of this node's open runs when its successor could start on another node.
///
/// A successor is a run that must not overlap with the task. The forecast covers everything that
/// the cluster would start automatically after declaring this node dead. It cannot cover runs that
/// users request after this node has been cut off. A survey is a lookup of the running jobs and
/// their chains. A forecast of `.epoch` means at once, and `.endOfTime` never.
struct SuccessorForecast: Sendable {
    typealias Action = DispatchMachine.Action

    /// The upstream jobs of a job without a schedule; any start of them leads to a run of that job.
    private struct Chain {
        let upstream: Set<UID>
        let first: UID
        let isSerial: Bool
        /// The time at which all upstream jobs were seen idle; `nil` if one has been active since.
        var idleAt: Instant?
        /// Whether the previous survey found an active job, so the chain may be between two jobs.
        var wasBusy = false

        /// Fails unless the chain has exactly one first job, which is known and has no webhook.
        init?(before job: UID, in survey: JobSurvey) {
            let jobs = survey.upstream(of: [job])
            let firsts = jobs.filter { survey.definitions[$0]?.spec.isFollower != true }
            guard firsts.count == 1, let first = firsts.first,
                let known = survey.definitions[first],
                known.spec.hook == nil
            else { return nil }
            upstream = jobs
            self.first = first
            isSerial = known.spec.flow.isSerial
            idleAt = jobs.isDisjoint(with: survey.running) ? survey.requestedAt : nil
        }
    }

    /// Which runs a task must not overlap with.
    private enum Exclusion: Equatable {
        case nothing
        /// The task only waits for approval, so it does not even conflict with downstream jobs.
        case idle
        /// Runs that could start as soon as this node is declared dead: a retry after node loss,
        /// the next run in a pool or a group, or a run that takes over the Pod.
        case takeoverRuns
        /// The job's other runs.
        ///
        /// With `queues`, a scheduled time that overlaps the run waits for it.
        case ownJob(queues: Bool)
        /// The job's runs that its upstream jobs start.
        case chain

        init(of cause: Cause, _ spec: JobSpec, in chain: Chain?, hasFollowers: Bool) {
            // A follower whose chain is unknown is assumed to be serial.
            let isSerial = spec.isFollower ? (chain?.isSerial ?? true) : spec.flow.isSerial
            let mayOverlap = spec.overlap == .allow(limit: nil) && !isSerial
            if case .approval = spec.task {
                self = .idle
            } else if spec.nodeLoss.limit > 0 || spec.flow.pool != nil || spec.pod != nil {
                self = .takeoverRuns
            } else if cause.timer != nil, spec.timers?.groupLimit != nil {
                self = .takeoverRuns
            } else if cause.timer != nil || mayOverlap {
                self = .nothing
            } else if spec.hook != nil, hasFollowers {
                // A delivery may start the job at any time.
                self = .takeoverRuns
            } else if spec.isFollower {
                self = .chain
            } else {
                self = .ownJob(queues: spec.overlap == .queue || spec.overlap == .replace)
            }
        }
    }

    private struct Entry {
        let grant: Grant
        /// The time up to which the job's scheduled times were run or skipped when this run began.
        let cursorAtStart: Instant
        var successorAt: Instant
        /// The runs to exclude; `nil` for an adopted run until its possibly edited job is read.
        var exclusion: Exclusion?
        /// The job's revision at the last survey.
        var revision: Revision?
        var chain: Chain?
        var hasFollowers = false
        /// Whether losing the run would start a later job of its chain, or its timer's replacement.
        var isFollowedAfterLoss = false

        mutating func updateExclusion(for spec: JobSpec) {
            exclusion = Exclusion(of: grant.cause, spec, in: chain, hasFollowers: hasFollowers)
        }
    }

    private var entries: [RunID: Entry] = [:]
    /// The number of waiting starts for each job; `nil` until the store has reported it.
    private var waiting: [UID: Int]?
    /// The keys of due starts that are their job's only waiting start.
    ///
    /// Just after such a run has begun here, `waiting` may still count it. This set keeps the run
    /// from being mistaken for its own successor.
    private var soleWaitingStarts: Set<RunKey> = []
    /// The first jobs of chains that have just started here, to survey after the claim's response.
    ///
    /// They have no upstream runs to look up, so their survey does not query the store.
    private var unsurveyed: Set<UID> = []

    /// Tracks a run that is about to start, and returns when its successor could begin.
    mutating func add(
        _ order: RunOrder,
        links: JobLinks,
        by scheduler: inout SchedulerMachine,
        at now: Instant
    ) -> Instant {
        var entry = entry(of: order, cursor: scheduler.cursor(of: order.grant.key.job))
        entry.hasFollowers = !links.followers.isEmpty
        entry.updateExclusion(for: order.spec)
        entry.isFollowedAfterLoss = entry.hasFollowers  // Assumed until it is looked up.
        if entry.hasFollowers, !order.spec.isFollower { unsurveyed.insert(order.grant.key.job) }
        entry.successorAt = forecast(for: entry, &scheduler, now) ?? .epoch
        entries[order.grant.run] = entry
        return entry.successorAt
    }

    /// Tracks a run that this node's previous process started.
    mutating func adopt(_ order: RunOrder) {
        entries[order.grant.run] = entry(of: order, cursor: nil)
    }

    mutating func remove(_ run: RunID) { entries[run] = nil }

    /// Handles `event` after the scheduler has, and returns the runner updates and surveys.
    mutating func handle(
        _ event: DispatchMachine.Event,
        by scheduler: inout SchedulerMachine,
        at now: Instant
    ) -> [Action] {
        switch event {
        case .pendingStarts(let pendingStarts, let counts):
            waiting = counts
            soleWaitingStarts = Set(
                pendingStarts.filter { !$0.cause.isShard && counts[$0.key.job] == 1 }.map(\.key)
            )
            return updateForecasts(&scheduler, now)
        case .surveyed(let survey):
            apply(from: survey)
            return updateForecasts(&scheduler, now)
        case .scheduler(.put(let jobs)):
            // Update the exclusions now rather than in the survey, which may need the store.
            let running = Dictionary(grouping: entries.values, by: \.grant.key.job)
            for edited in jobs {
                for entry in running[edited.uid] ?? [] {
                    entries[entry.grant.run]?.updateExclusion(for: edited.job.spec)
                }
            }
            return updateForecasts(&scheduler, now) + survey(scheduler, now)
        case .trusted, .scheduler(.calendars):
            return updateForecasts(&scheduler, now) + survey(scheduler, now)
        case .timers(.audited(_, let running)):
            var hasChanged = false
            for (_, attempt) in running.runs {
                let isReplaced = running.replaced.contains(attempt.run)
                guard let entry = entries[attempt.run], entry.isFollowedAfterLoss != isReplaced
                else { continue }
                entries[attempt.run]?.isFollowedAfterLoss = isReplaced
                hasChanged = true
            }
            return hasChanged ? updateForecasts(&scheduler, now) : []
        case .claimed: return survey(of: exchange(&unsurveyed, with: []), scheduler, now)
        default: return []
        }
    }

    /// Requests a survey of jobs that may have been edited, or whose forecast depends on a chain.
    private func survey(_ scheduler: SchedulerMachine, _ now: Instant) -> [Action] {
        let open = entries.values.filter { entry in
            scheduler.knownRevision(of: entry.grant.key.job) != entry.revision
                || entry.exclusion == .chain || entry.chain != nil || entry.hasFollowers
        }
        return survey(of: Set(open.map(\.grant.key.job)), scheduler, now)
    }

    private func survey(
        of jobs: Set<UID>,
        _ scheduler: SchedulerMachine,
        _ now: Instant
    ) -> [Action] {
        var revisions: [UID: Revision] = [:]
        for job in jobs { revisions[job] = scheduler.knownRevision(of: job) }
        return revisions.isEmpty ? [] : [.survey(JobSurvey(revisions: revisions, requestedAt: now))]
    }

    private mutating func apply(from survey: JobSurvey) {
        for (run, var entry) in entries {
            let job = entry.grant.key.job
            guard let revision = survey.revisions[job], let spec = survey.definitions[job]?.spec
            else { continue }
            entry.revision = revision
            if entry.grant.cause.timer == nil {
                entry.hasFollowers = survey.definitions[job]?.links.followers.isEmpty == false
                entry.isFollowedAfterLoss = survey.isFollowedAfterLoss(job)
            }
            let wasBusy = entry.chain.map { $0.idleAt == nil } ?? false
            entry.chain = Chain(before: job, in: survey)
            entry.chain?.wasBusy = wasBusy
            entry.updateExclusion(for: spec)
            entries[run] = entry
        }
    }

    private mutating func updateForecasts(
        _ scheduler: inout SchedulerMachine,
        _ now: Instant
    ) -> [Action] {
        var changes: [(RunID, Instant)] = []
        for (run, var entry) in entries {
            // A start that waits now may be running before the next survey.
            if entry.chain?.upstream.contains(where: { waiting?[$0] != nil }) == true {
                entry.chain?.idleAt = nil
            }
            if let time = forecast(for: entry, &scheduler, now), time != entry.successorAt {
                entry.successorAt = time
                changes.append((run, time))
            }
            entries[run] = entry
        }
        return changes.sorted { $0.0 < $1.0 }.map { .successor(of: $0, at: $1) }
    }

    private func entry(of order: RunOrder, cursor: Instant?) -> Entry {
        let cursor = cursor ?? order.grant.key.scheduledTime
        return Entry(grant: order.grant, cursorAtStart: cursor, successorAt: order.successorAt)
    }

    /// Returns when a successor could begin; `nil` if data is missing, as just after startup.
    private func forecast(
        for entry: Entry,
        _ scheduler: inout SchedulerMachine,
        _ now: Instant
    ) -> Instant? {
        let key = entry.grant.key
        let next: Instant?
        switch entry.exclusion {
        case nil: return nil
        case .idle: return .endOfTime
        case _ where entry.isFollowedAfterLoss: return .epoch
        case .nothing: return .endOfTime
        case .takeoverRuns: return .epoch
        case .chain:
            // A chain that is unknown, busy or was just busy may reach this job at any time.
            guard let chain = entry.chain, let idleAt = chain.idleAt, !chain.wasBusy else {
                return .epoch
            }
            // The first job may have claimed times since the chain was seen idle, so those count.
            let decided = min(scheduler.cursor(of: chain.first) ?? .epoch, idleAt)
            let latest = max(key.scheduledTime, decided)
            next = scheduler.nextStart(of: chain.first, after: latest, at: now)
        case .ownJob(let queues):
            // The successor is the first start after `decided`. The cursor (the last scheduled time
            // handled) may have passed starts that wait but are not yet seen here, so a catch-up
            // run counts from its own time, and a job that queues ignores the cursor's advance.
            var decided = entry.grant.cause == .catchUp ? key.scheduledTime : entry.cursorAtStart
            if !queues, let cursor = scheduler.cursor(of: key.job), cursor > entry.cursorAtStart {
                decided = cursor
            }
            next = scheduler.nextStart(of: key.job, after: decided, at: now)
        }
        guard let waiting else { return nil }
        let hasOtherWaitingStart = waiting[key.job] != nil && !soleWaitingStarts.contains(key)
        return hasOtherWaitingStart ? .epoch : next  // Such a start could begin at once.
    }
}
