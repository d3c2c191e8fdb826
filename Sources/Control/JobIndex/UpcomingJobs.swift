internal import CronEval
package import Gossip
package import JobList
internal import Manifests
package import Operations
internal import Platform
package import Vocabulary

/// An index of jobs by next due time, built on first use, so that queries evaluate few schedules.
///
/// Building it reads the job list once and evaluates every job. After that, a query pays only for
/// the edits since the last query, one evaluation for each job that has been due since, and one
/// step per result row. This work stops at the caller's deadline: the rest is left to the next
/// query, and the result is marked as incomplete.
package actor UpcomingJobs {
    /// How long a query that needs a complete index waits for it.
    private static let timeout = Duration.seconds(10)

    private let feed: ChangeFeed
    private let replica: Replica
    private let schedules: JobSchedules
    private var tables: [String: UpcomingTable] = [:]
    /// Jobs of each tenant that cannot be read, and so are never due.
    private var unreadable: [String: Set<String>] = [:]
    /// The job summaries, by tenant and name.
    private var summaries: [String: [String: JobSummary]] = [:]
    /// The names of each tenant's sharded jobs.
    private var shardedJobs: [String: Set<String>] = [:]
    /// The reader of the job list's changes; `nil` before the first read and after a failed one.
    private var cursor: FeedCursor?
    private var hasReadJobList = false
    /// Whether a caller is updating the index; it acts as a lock across suspension points.
    private var isReading = false
    /// Whether the job list is being read in the background.
    package private(set) var isIndexing = false
    private var zoneUpdateCount = 0  // It lets `put` notice a zone update while it is suspended.

    package init(feed: ChangeFeed, replica: Replica, schedules: JobSchedules) {
        self.feed = feed
        self.replica = replica
        self.schedules = schedules
    }

    /// The jobs of `tenant` in order of their next run after `now`, and whether all are included.
    package func order(
        of tenant: String,
        after now: Instant,
        until deadline: MonotonicInstant
    ) async -> (order: UpcomingTable.Order, jobs: Int, isComplete: Bool) {
        let isComplete = await update(refreshing: { $0 == tenant }, at: now, until: deadline)
        let table = tables[tenant] ?? UpcomingTable()
        return (table.inOrder(after: now), table.count, isComplete)
    }

    /// Returns one dictionary of jobs by name for `tenant`, or for each tenant if that is `nil`.
    ///
    /// The jobs' next due times may be outdated unless `withNext` is set.
    ///
    /// - Throws: If the index is not up to date within ten seconds.
    package func summaries(
        of tenant: String?,
        withNext: Bool,
        at now: Instant
    ) async throws -> [[String: JobSummary]] {
        let isWanted = { (name: String) in tenant.isNil(or: name) }
        let deadline = SystemClock.monotonic + Self.timeout
        guard await update(refreshing: { withNext && isWanted($0) }, at: now, until: deadline)
        else {
            throw Problems.search.stillReadingList()
        }
        return summaries.filter { isWanted($0.key) }.map(\.value)
    }

    /// Returns those of `jobs` that still exist, with current due times; evaluates no other job.
    ///
    /// - Throws: If that takes more than ten seconds.
    package func renewed(_ jobs: [JobSummary], at now: Instant) async throws -> [JobSummary] {
        let deadline = SystemClock.monotonic + Self.timeout
        guard await update(refreshing: { _ in false }, and: jobs, at: now, until: deadline) else {
            throw Problems.search.stillReadingList()
        }
        return jobs.compactMap { summaries[$0.key.tenant]?[$0.key.name] }
    }

    /// The sharded jobs of `tenant` that can be indexed within a second.
    ///
    /// If the result is incomplete, indexing continues in the background.
    package func shardedJobs(
        of tenant: String,
        at now: Instant
    ) async -> (jobs: [String: JobSummary], isComplete: Bool) {
        let isComplete = isIndexing ? false : await advance(at: now, for: .seconds(1))
        if !isComplete, !isIndexing {
            isIndexing = true
            Task {
                // Pause between rounds to give other callers a turn; stop if a read has failed.
                while await !advance(at: now, for: .milliseconds(200)), cursor != nil {
                    await Task.pause(for: .milliseconds(10))
                }
                isIndexing = false
            }
        }
        let jobs = (shardedJobs[tenant] ?? []).compactMap { summaries[tenant]?[$0] }
        return (Dictionary(uniqueKeysWithValues: jobs.map { ($0.key.name, $0) }), isComplete)
    }

    /// Indexes changes for at most `time`, and returns whether the index has caught up.
    private func advance(at now: Instant, for time: Duration) async -> Bool {
        await update(refreshing: { _ in false }, at: now, until: SystemClock.monotonic + time)
    }

    /// Updates the index, for one caller at a time, and returns whether it is up to date.
    private func update(
        refreshing isWanted: (String) -> Bool,
        and jobs: [JobSummary] = [],
        at now: Instant,
        until deadline: MonotonicInstant
    ) async -> Bool {
        while isReading, SystemClock.monotonic < deadline {
            await Task.pause(for: .milliseconds(5))
        }
        guard !isReading else { return false }
        isReading = true
        defer { isReading = false }
        var isComplete = await read(at: now, until: deadline)
        for tenant in Array(tables.keys).filter(isWanted) {
            isComplete = await refreshDueTimes(tenant, at: now, until: deadline) && isComplete
        }
        for key in jobs.map(\.key) where tables[key.tenant]?.isOutdated(key.name, at: now) == true {
            guard SystemClock.monotonic < deadline, await refresh(key, at: now) else {
                return false
            }
        }
        return isComplete
    }

    /// The names of the jobs indexed so far that cannot be decoded.
    package func unreadable(of tenant: String) -> [String] { (unreadable[tenant] ?? []).sorted() }

    /// The names of the jobs indexed so far that none of `nodes` may run.
    ///
    /// `members` supplies the nodes' releases.
    package func unschedulable(
        of tenant: String,
        on nodes: [Candidate],
        among members: [Member]
    ) -> [String] {
        tables[tenant]?.names { !$0.areMet(byOneOf: nodes, among: members) } ?? []
    }

    /// Invalidates every job's due time, since the time zone rules may have changed.
    package func renewZones() {
        zoneUpdateCount += 1
        for tenant in tables.keys { tables[tenant]?.invalidateAll() }
    }

    /// The time zones used by the jobs indexed so far, of all tenants for `nil`.
    package func zones(of tenant: String?) -> Set<String> {
        Set(tables.filter { tenant == nil || $0.key == tenant }.values.flatMap(\.zones))
    }

    /// Reads the job list or its changes, and returns whether it reached the end.
    private func read(at now: Instant, until deadline: MonotonicInstant) async -> Bool {
        let filter = FeedFilter(kinds: [.job, .calendar])
        let cursor = self.cursor ?? feed.cursor(since: nil, filter: filter, mode: .latest)
        self.cursor = cursor
        while SystemClock.monotonic < deadline {
            let items: [FeedItem]
            do throws(FeedError) {
                items = try await cursor.next(timeout: .zero)
            } catch {
                // The replica was repaired or restored, or is too far ahead, so start over.
                self.cursor = nil
                (tables, unreadable, summaries, shardedJobs) = ([:], [:], [:], [:])
                hasReadJobList = false
                return false
            }
            for item in items {
                switch item {
                case .put(let record): await put(record, at: now)
                case .delete(let record): remove(record)
                case .lagging: break
                case .bookmark:
                    hasReadJobList = true
                    return true
                }
            }
        }
        return false
    }

    /// Indexes a job or a changed calendar; `false` if a job stays stale for lack of its calendars.
    @discardableResult
    private func put(_ record: ObjectRecord, at now: Instant) async -> Bool {
        let (tenant, name) = (record.key.tenant, record.key.name)
        guard record.key.kind == .job else {
            tables[tenant]?.invalidateCalendarJobs()
            return true
        }
        guard let job = record.validJob else {
            unreadable[tenant, default: []].insert(name)
            summaries[tenant, default: [:]][name] = JobSummary(record, nil, next: nil)
            tables[tenant, default: UpcomingTable()].put(name, due: nil, hasCalendar: false)
            return true
        }
        unreadable[tenant]?.remove(name)
        if job.spec.flow.shards == nil {
            shardedJobs[tenant]?.remove(name)
        } else {
            shardedJobs[tenant, default: []].insert(name)
        }
        let zoneUpdatesBefore = zoneUpdateCount
        var schedule: Schedule?
        var isRead = true
        do { schedule = try await schedules.schedule(of: record, job) } catch { isRead = false }
        // `.startOfTime` marks the job as stale, also if the zone rules changed during the `await`.
        let isCurrent = isRead && zoneUpdatesBefore == zoneUpdateCount
        let due = isCurrent ? job.next(after: now, by: schedule) : .startOfTime
        summaries[tenant, default: [:]][name] = JobSummary(record, job, next: due)
        tables[tenant, default: UpcomingTable()].put(
            name,
            due: due,
            hasCalendar: job.spec.rules.calendar != nil,
            terms: JobRequirements(of: job.spec, in: tenant)
        )
        return isRead
    }

    private func remove(_ record: ObjectRecord) {
        let (tenant, name) = (record.key.tenant, record.key.name)
        if record.key.kind == .job {
            tables[tenant]?.remove(name)
            summaries[tenant]?[name] = nil
            shardedJobs[tenant]?.remove(name)
            unreadable[tenant]?.remove(name)
        } else {
            tables[tenant]?.invalidateCalendarJobs()
        }
    }

    /// Recomputes the due times that have passed, and returns whether it finished.
    private func refreshDueTimes(
        _ tenant: String,
        at now: Instant,
        until deadline: MonotonicInstant
    ) async -> Bool {
        while let name = tables[tenant]?.firstOutdated(at: now) {
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            guard SystemClock.monotonic < deadline, await refresh(key, at: now) else {
                return false
            }
        }
        return hasReadJobList
    }

    /// Recomputes one job's due time, and returns whether it could.
    private func refresh(_ key: ObjectKey, at now: Instant) async -> Bool {
        let record: ObjectRecord?
        do throws(ReplicaError) { record = try await replica.record(key) } catch {
            // The job stays stale, so the next query reads it again.
            return false
        }
        if let record { return await put(record, at: now) }
        tables[key.tenant]?.remove(key.name)
        return true
    }
}
