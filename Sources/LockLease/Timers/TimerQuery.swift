// Reads, counts and prunes timers. A run whose session has ended is lost.

package import Vocabulary

/// Which timers to read.
package enum TimerQuery: Equatable, Sendable {
    /// The timers of any job whose key has this hash.
    case withHash(TimerHash)
    /// A page of a job's timers in one state, ordered by ``TimerPosition``.
    case page(UID, TimerState, after: TimerPosition?, limit: Int)
    /// The first timers of a group in its order, beginning with those that are running.
    case group(TimerID, limit: Int)
    /// A page of the timers of all jobs, in an order that is stable under changes.
    case all(after: TimerID?, limit: Int)
}

/// The number of timers of each job, read in one query.
package struct TimerSummary: Equatable, Sendable {
    package struct Job: Equatable, Sendable {
        /// The job's name, or `nil` if the job is deleted.
        package var name: ObjectKey?
        /// The number of timers in each state that has any.
        package var counts: [TimerState: Int] = [:]
        /// The earliest ``TimerRecord/at`` in each state.
        package var oldest: [TimerState: Instant] = [:]

        /// Whether some timers wait in groups.
        package fileprivate(set) var hasGroups = false
        fileprivate var firstTurn: Instant?  // When a group or an ungrouped timer is next due.

        package init() {}

        /// The time before which no claim can win a timer; `nil` if all wait behind others.
        package var nextClaimTime: Instant? { hasGroups ? firstTurn : oldest[.waiting] }

        package var total: Int { counts.values.reduce(0, +) }
        /// The number of waiting, running and failed timers.
        package var unsettled: Int { counts.filter { !$0.key.isSettled }.values.reduce(0, +) }
    }

    /// The jobs that have timers.
    package var jobs: [UID: Job] = [:]
    /// Whether any timer is stored in a way that releases before 0.4.0 cannot read.
    package var hasNewerLayout = false
    /// The store's clock.
    package var clock: Instant

    package init(at clock: Instant) { self.clock = clock }

    /// Records that `job` has `count` more timers in `state`.
    package mutating func add(
        _ count: Int,
        _ state: TimerState,
        since oldest: Instant?,
        of job: UID,
        named name: ObjectKey?
    ) {
        guard count > 0 else { return }
        jobs[job, default: Job()].name = name
        jobs[job]?.counts[state, default: 0] += count
        let known = jobs[job]?.oldest[state]
        jobs[job]?.oldest[state] = [known, oldest].compactMap(\.self).min()
    }

    /// Records when the first timer in a group of `job` is due, and when a group next has its turn.
    ///
    /// It follows the call of ``add(_:_:since:of:named:)`` for the job's waiting timers.
    package mutating func addGroups(since oldest: Instant?, turn: Instant?, of job: UID) {
        guard let oldest, var known = jobs[job] else { return }
        known.hasGroups = true
        known.firstTurn = [known.oldest[.waiting], turn].compactMap(\.self).min()
        known.oldest[.waiting] = min(oldest, known.oldest[.waiting] ?? oldest)
        jobs[job] = known
    }
}

/// Open runs of one job's timers, and which sessions were alive after those were read.
package struct RunningTimers: Sendable {
    package var runs: [(key: TimerKey, attempt: TimerAttempt)] = []
    package var liveSessions: Set<SessionID> = []
    /// The runs that must end before a pending replacement of their timer takes effect.
    package private(set) var replaced: Set<RunID> = []

    package init() {}

    /// Adds the runs of the running `timers` that started no later than `through`.
    package mutating func add(_ timers: [TimerRecord], through: Instant) {
        for timer in timers where timer.at <= through {
            guard let attempt = timer.run else { continue }
            runs.append((timer.id.key, attempt))
            if timer.next != nil { replaced.insert(attempt.run) }
        }
    }

    /// The sessions that have ended with runs still open.
    package var endedSessions: Set<SessionID> {
        Set(runs.map(\.attempt.session)).subtracting(liveSessions)
    }

    /// The completions that close as lost the runs whose node is gone.
    package var lost: [TimerEnd] {
        runs.filter { !liveSessions.contains($1.session) }.map { key, attempt in
            let reason = Reasons.endings.nodeLost(attempt.node)
            return TimerEnd(Completion(losing: attempt, because: reason), of: key)
        }
    }
}

extension LeaseStore {
    package var concurrentTimerChanges: Int { 1 }

    package func timer(_ id: TimerID) async throws(StoreError) -> TimerRecord? {
        try await timers(.withHash(id.keyHash)).first { $0.id == id }
    }

    /// The timer that keeps `run` among its attempts.
    package func timer(of run: RunID) async throws(StoreError) -> TimerRecord? {
        guard let hash = TimerHash(of: run) else { return nil }
        return try await timers(.withHash(hash)).first { $0.attempts.contains { $0.run == run } }
    }

    /// Returns a run of any kind; a timer's run is found only while the timer retains the attempt.
    package func anyRun(_ id: RunID) async throws(StoreError) -> RunRecord? {
        if let run = try await run(id) { return run }
        guard let timer = try await timer(of: id) else { return nil }
        return timer.attempts.last { $0.run == id }.map(timer.record)
    }

    /// Reads the timers of `job` running since `through` or earlier, and then the live sessions.
    ///
    /// This order ensures that a run whose session is not listed has lost it permanently.
    package func runningTimers(
        of job: UID,
        through: Instant
    ) async throws(StoreError) -> RunningTimers {
        var found = RunningTimers()
        try await scanTimers(of: job, .running) { timer in
            found.add([timer], through: through)
            return timer.at <= through
        }
        guard !found.runs.isEmpty else { return found }
        found.liveSessions = Set(try await sessions().filter(\.isLive).map(\.id))
        return found
    }

    /// Returns the open timer runs of `tenant`, or of all if `nil`, including deleted jobs' runs.
    ///
    /// - Complexity: One summary, and a read per job with open runs, bounded by the nodes' slots.
    package func openTimerRuns(in tenant: String?) async throws(StoreError) -> [RunRecord] {
        var runs: [RunRecord] = []
        for (uid, job) in try await timerSummary().jobs where job.counts[.running] != nil {
            if let tenant, let name = job.name, name.tenant != tenant { continue }
            runs += try await openTimerRuns(of: uid)
        }
        return runs.filter { tenant.isNil(or: $0.name.tenant) }
    }

    /// Returns the oldest open runs of the timers of `job`, at most `limit`.
    package func openTimerRuns(
        of job: UID,
        limit: Int = .max
    ) async throws(StoreError) -> [RunRecord] {
        var runs: [RunRecord] = []
        try await scanTimers(of: job, .running, limit: limit) { timer in
            if let run = timer.run { runs.append(timer.record(of: run)) }
            return true
        }
        return runs
    }

    /// Returns the sessions, with timer runs included in their counts of open runs.
    package func sessionsCountingTimers() async throws(StoreError) -> [SessionView] {
        let runs = Dictionary(grouping: try await openTimerRuns(in: nil), by: \.session)
        return try await sessions().map { session in
            modified(session) { $0.openRuns += runs[session.id]?.count ?? 0 }
        }
    }

    /// Removes timers that ended longer ago than `keep` allows, and all timers of deleted jobs.
    ///
    /// - Parameter keep: How long a job keeps its timers in a state; `nil` leaves them alone.
    /// - Returns: The number of timers removed.
    /// - Throws: The store's errors; earlier removals are not rolled back.
    package func pruneTimers(keep: (UID, TimerState) -> Duration?) async throws(StoreError) -> Int {
        let summary = try await timerSummary()
        var count = 0
        for (uid, job) in summary.jobs {
            // No node monitors the runs of a deleted job.
            if job.name == nil, job.counts[.running] != nil {
                let lost = try await runningTimers(of: uid, through: .endOfTime).lost
                if !lost.isEmpty {
                    _ = try await timers(TimerOrder(.finish(lost), of: uid), posting: [])
                }
            }
            for (state, oldest) in job.oldest {
                var through = Instant.endOfTime  // A deleted job, which has no name, keeps nothing.
                if job.name != nil {
                    guard state.isSettled, let keep = keep(uid, state) else { continue }
                    through = summary.clock - keep
                }
                guard oldest <= through else { continue }
                // Small commits let other work proceed in between.
                let order = TimerOrder(.purge(state, through: through, limit: 500), of: uid)
                while !Task.isCancelled {
                    let removed = try await timers(order, posting: []).removed
                    guard removed > 0 else { break }
                    count += removed
                }
            }
        }
        try await pruneTimerRetries()
        return count
    }
}

extension StoreModel {
    /// Returns the loaded timers of `job` in `state`, ordered by ``TimerPosition``.
    package func timers(of job: UID, _ state: TimerState) -> [TimerRecord] {
        let found = timers.values.filter { $0.state == state && $0.id.job == job }
        // Sorting the records themselves would move each of them many times.
        let positions = found.map(\.position)
        return found.indices.sorted { positions[$0] < positions[$1] }.map { found[$0] }
    }
}
