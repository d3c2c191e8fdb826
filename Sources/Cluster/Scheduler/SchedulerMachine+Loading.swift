// Loads the full job list in bulk, from one compact row per job instead of its whole definition.

internal import Vocabulary

/// The state of a full load of the job list.
///
/// Jobs with the same scheduling settings (an outline) share their compiled form (a plan).
struct Loading: Sendable {
    /// When a plan's jobs are first due after now.
    enum FirstDue: Sendable {
        /// Nothing is ever due.
        case never
        /// All jobs are due at the same time, and go to this spot in the queue.
        case at(FireQueue.BucketRef)
        /// The time depends only on the job's hash; the value is an index into `spreads`.
        case spread(UInt32)
        /// The time must be computed for each job, or has not been computed yet.
        case other

        var isOther: Bool { if case .other = self { true } else { false } }
    }

    /// The facts about a plan that loading a row needs, cached to avoid reading the plan.
    struct Entry: Sendable {
        let plan: UInt32
        /// How many of the plan's ``reservedReferences`` have been assigned to jobs.
        var used: UInt32 = 0
        var first = FirstDue.other
    }

    /// The first due time for each combination of values of a schedule's hashed (`H`) fields.
    struct Spread: Sendable {
        let schedule: ScheduleLibrary.Index
        var firsts: [FirstDue]
    }

    /// The key and hashes that are precomputed from a row's uid.
    struct Row {
        let key: JobKey
        let hash: UInt64
        var seed: StableHash
    }

    /// The number of references taken on each plan up front, so that rows need not retain it.
    ///
    /// It exceeds the job limit; the unused references are released when the load ends.
    static let reservedReferences = UIDTable.limit + 1

    /// The value of ``JobRecord/loadMarker`` for jobs in the latest load; it flips with each load.
    var generation = false
    /// Whether the last page is still missing; stays `true` if reading the job list failed midway.
    var isInProgress = false
    /// The retained plan of each outline so far; `nil` if it could not be acquired.
    var entries: [Entry?] = []
    var spreads: [Spread] = []
    var spreadNumbers: [ScheduleLibrary.Index: UInt32] = [:]
    /// When the latest page arrived; the cached due times were computed then or earlier.
    var since = Instant.startOfTime
    /// A meaningless sum that keeps the compiler from removing the prefetching reads.
    var prefetchSum: UInt32 = 0
}

extension SchedulerMachine {
    /// Loads a page, adding new jobs and updating changed ones.
    ///
    /// After the last page, jobs that were on no page are removed.
    ///
    /// - Complexity: O(rows), without reading a document; O(jobs) after the last page.
    mutating func load(_ page: JobPage, at now: Moment) {
        if page.isFirst { beginLoading(of: page.total) }
        for outline in page.outlines {
            let plan = plans.acquire(outline, &ranking)  // This takes the first reference.
            if let plan { plans.retain(plan, by: Loading.reservedReferences - 1) }
            loading.entries.append(plan.map { Loading.Entry(plan: UInt32($0)) })
        }
        if now.wall < loading.since { clearFirstDueCache() }
        loading.since = now.wall
        load(page.rows, at: now)
        for entry in page.others { put(entry, isFullLoad: true, at: now) }
        guard page.isLast else { return }
        for slot in 0..<jobs.end
        where jobs.plan(of: slot) != nil && jobs[record: slot].loadMarker != loading.generation {
            remove(slot)
        }
        finishLoading()
    }

    private mutating func beginLoading(of total: Int) {
        let wasInterrupted = loading.isInProgress
        finishLoading()
        loading.generation.toggle()
        loading.isInProgress = true
        jobs.reserve(max(0, total - jobs.count))
        guard wasInterrupted else { return }
        // Some records have the mark of the interrupted load. The rest have that of the load before
        // it, which is the mark now being reused.
        for slot in 0..<jobs.end where jobs.plan(of: slot) != nil {
            jobs[record: slot].loadMarker = !loading.generation
        }
    }

    // MARK: First due times

    /// When a row's job is first due; never returns ``Loading/FirstDue/spread(_:)``.
    ///
    /// A time cached for an earlier page stays valid until it has passed.
    private mutating func firstDue(
        of row: JobPage.Row,
        _ entry: Loading.Entry,
        _ seed: StableHash,
        at now: Moment
    ) -> Loading.FirstDue {
        var first = entry.first
        if isOutdated(first, at: now) {
            first = computeFirstDue(of: JobPlan.Index(entry.plan), at: now)
            loading.entries[row.outline]?.first = first
        }
        guard case .spread(let number) = first else { return first }
        let spread = Int(number)
        let schedule = loading.spreads[spread].schedule
        let variant = plans.schedules.variant(schedule, for: seed)
        first = loading.spreads[spread].firsts[variant]
        if isOutdated(first, at: now) {
            first = computeFirstDue(of: schedule, for: .bits(row.uid), at: now)
            loading.spreads[spread].firsts[variant] = first
        }
        return first
    }

    private func isOutdated(_ first: Loading.FirstDue, at now: Moment) -> Bool {
        switch first {
        case .never, .spread: false
        case .at(let spot): spot.time <= now.wall
        case .other: true
        }
    }

    private mutating func computeFirstDue(
        of plan: JobPlan.Index,
        at now: Moment
    ) -> Loading.FirstDue {
        guard let schedule = plans.onlySchedule(of: plan) else { return .other }
        switch plans.schedules.spreading(of: schedule) {
        // The result does not depend on the seed.
        case .none: return computeFirstDue(of: schedule, for: .text(""), at: now)
        case .hash: return .spread(spread(of: schedule))
        case .other: return .other
        }
    }

    private mutating func computeFirstDue(
        of schedule: ScheduleLibrary.Index,
        for seed: JobSeed,
        at now: Moment
    ) -> Loading.FirstDue {
        guard let due = plans.schedules.next(schedule, for: seed, after: now.wall) else {
            return .never
        }
        return .at(fires.bucketRef(at: due))
    }

    private mutating func spread(of schedule: ScheduleLibrary.Index) -> UInt32 {
        if let known = loading.spreadNumbers[schedule] { return known }
        let number = UInt32(loading.spreads.count)
        let count = plans.schedules.variantCount(of: schedule)
        let firsts = Array(repeating: Loading.FirstDue.other, count: count)
        loading.spreads.append(Loading.Spread(schedule: schedule, firsts: firsts))
        loading.spreadNumbers[schedule] = number
        return number
    }

    /// Clears the cached due times after the clock jumped back, as there may now be earlier ones.
    private mutating func clearFirstDueCache() {
        for index in loading.entries.indices { loading.entries[index]?.first = .other }
        loading.spreads = []
        loading.spreadNumbers = [:]
    }

    // MARK: Rows

    /// Loads rows in blocks, prefetching the memory that each block needs.
    private mutating func load(_ rows: [JobPage.Row], at now: Moment) {
        let blockSize = 64
        let template = templateRecord(at: now)
        var prepared: [Loading.Row] = []
        prepared.reserveCapacity(blockSize)
        for start in stride(from: 0, to: rows.count, by: blockSize) {
            let block = rows[start..<min(start + blockSize, rows.count)]
            prepared.removeAll(keepingCapacity: true)
            for row in block {
                let key = JobKey(high: row.uid.high, low: row.uid.low)
                prepared.append(Loading.Row(key: key, hash: key.hash, seed: StableHash()))
            }
            prefetch(block, prepared)
            hash(block, &prepared)
            for index in prepared.indices {
                load(block[start + index], prepared[index], like: template, at: now)
            }
        }
    }

    /// Fills in the `seed` of each prepared row, hashing four uids at a time.
    private func hash(_ rows: ArraySlice<JobPage.Row>, _ prepared: inout [Loading.Row]) {
        let start = rows.startIndex
        var index = 0
        while index + 4 <= prepared.count {
            let hashes = UIDBits.hashes(of: InlineArray { rows[start + index + $0].uid })
            for part in 0..<4 { prepared[index + part].seed = hashes[part] }
            index += 4
        }
        for index in index..<prepared.count {
            rows[start + index].uid.add(to: &prepared[index].seed)
        }
    }

    /// The template record for new jobs; `nil` if the position does not fit into a record.
    private func templateRecord(at now: Moment) -> JobRecord? {
        let state = JobState(position: now.wall, phase: .unread)
        var record = JobRecord.blank
        guard record.pack(state) == nil else { return nil }  // `pack` returns what does not fit.
        record.loadMarker = loading.generation
        return record
    }

    /// Prefetches the memory that the rows will need, in one pass for each kind of data.
    ///
    /// In loops this short, the processor overlaps many cache misses. If each row were handled in
    /// full before the next, it would wait for them one at a time.
    private mutating func prefetch(_ rows: ArraySlice<JobPage.Row>, _ prepared: [Loading.Row]) {
        var sum: UInt32 = 0
        for row in prepared { sum &+= jobs.prefetchSegment(row.hash) }
        for row in prepared { sum &+= jobs.prefetch(row.hash) }
        for row in rows where loading.entries.indices.contains(row.outline) {
            sum &+= loading.entries[row.outline]?.used ?? 0
        }
        loading.prefetchSum = sum
    }

    private mutating func load(
        _ row: JobPage.Row,
        _ prepared: Loading.Row,
        like template: JobRecord?,
        at now: Moment
    ) {
        guard loading.entries.indices.contains(row.outline),
            let entry = loading.entries[row.outline]
        else { return markIndexFull(row.uid.uid) }
        let plan = JobPlan.Index(entry.plan)
        // The fast path is for a job that is older than this process, and not in the table yet.
        if let template, !prepared.key.isIrregular, let startedAt, row.createdAt <= startedAt,
            let origin = jobs.origin(plan, row.revision),
            case .vacancy(let vacancy) = jobs.find(prepared.key, prepared.hash)
        {
            let first = firstDue(of: row, entry, prepared.seed, at: now)
            if !first.isOther {
                let shard = VirtualShard(of: prepared.seed)
                var record = template.copied(for: prepared.key, shard: shard)
                record.origin = origin
                return insertNew(row, record, prepared.hash, at: vacancy, first)
            }
        }
        loadSlowly(row, plan, at: now)
    }

    private mutating func insertNew(
        _ row: JobPage.Row,
        _ record: JobRecord,
        _ hash: UInt64,
        at vacancy: UIDTable.Vacancy,
        _ first: Loading.FirstDue
    ) {
        guard let slot = jobs.enter(hash, at: vacancy) else { return markIndexFull(row.uid.uid) }
        var record = record
        if case .at(var spot) = first { fires.file(slot, &record, in: &spot, &jobs) }
        jobs[record: slot] = record
        loading.entries[row.outline]?.used += 1
        settledShards.count(record.shard, undecided: 1)
        unreadSlot = min(unreadSlot ?? slot, slot)
        if !jobs.unreadable.isEmpty { jobs.unreadable[row.uid.uid] = nil }
    }

    /// Loads a row on the slow path: its job may already exist, or need more than a record.
    private mutating func loadSlowly(_ row: JobPage.Row, _ plan: JobPlan.Index, at now: Moment) {
        let key = JobKey(row.uid)
        let present = if let key { jobs.slot(of: key) } else { jobs.slot(of: row.uid.uid) }
        if let slot = present {
            jobs[record: slot].loadMarker = loading.generation
            // The job list wins even with an older revision, since its history may have been rolled
            // back. A repaired row has a different outline under the same revision.
            guard row.revision != jobs.revision(of: slot) || jobs.plan(of: slot) != plan
            else { return }
            plans.retain(plan)
            return redefine(slot, plan, row.revision, at: now)
        }
        let inserted = if let key { jobs.insert(key) } else { jobs.insert(row.uid.uid) }
        guard let slot = inserted else { return markIndexFull(row.uid.uid) }
        plans.retain(plan)
        startScheduling(slot, plan, row.revision, createdAt: row.createdAt, at: now)
    }

    /// Releases the plan references that no job has used.
    private mutating func finishLoading() {
        for case let entry? in loading.entries {
            let rest = Loading.reservedReferences - Int(entry.used)
            plans.release(JobPlan.Index(entry.plan), by: rest, &ranking)
        }
        loading = Loading(generation: loading.generation)
    }
}
