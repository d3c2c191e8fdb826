// Reading run records and skips.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func run(_ id: RunID) async throws(StoreError) -> RunRecord? {
        try await ready()
        var slice = slice()
        try await load(runs: [id], into: &slice)
        return slice.model.runs[id]?.record
    }

    /// Lists matching runs, using an index if one covers the filter, or else scanning newest first.
    package func runs(_ filter: RunFilter) async throws(StoreError) -> [RunRecord] {
        try await ready()
        let limit = bounded(filter.limit)
        guard limit > 0 else { return [] }
        if let job = filter.job { return try await runs(of: job, filter, limit) }
        if filter.states == [.open] { return try await openRuns(filter, limit) }
        return try await allRuns(filter, limit)
    }

    private func allRuns(
        _ filter: RunFilter,
        _ limit: Int
    ) async throws(StoreError) -> [RunRecord] {
        var found: [RunRecord] = []
        var isFirstPage = true
        let (size, lowest) = (pageSize(forFinding: limit), filter.lowestID ?? "")
        let start = filter.before.map { keys.run($0).successor }
        try await pages(under: keys.runs, from: start, size: size) { entries in
            let runs = try entries.map(runRecord)
            found += runs.filter(filter.matches)
            // Ids descend, so no run after one below `lowest` is recent enough to match.
            guard found.count < limit, runs.allSatisfy({ $0.id.text >= lowest }) else {
                return false
            }
            // The newest page often suffices, and is quicker to read than etcd's history, so an
            // index is tried only once, after a full first page.
            defer { isFirstPage = false }
            guard isFirstPage, runs.count == size,
                let indexed = try await indexedRuns(filter, limit)
            else { return true }
            found = indexed
            return false
        }
        return Array(found.prefix(limit))
    }

    /// Lists the matching runs of one job, merging its open and closed ones newest first.
    ///
    /// A long scan of the closed runs tries each index that applies once: that of failures, which
    /// replaces the result, and that of scheduled times, which supplies the `older` runs.
    private func runs(
        of job: UID,
        _ filter: RunFilter,
        _ limit: Int
    ) async throws(StoreError) -> [RunRecord] {
        var slice = slice()
        try await load(jobs: [job], into: &slice)
        let revision = slice.revision
        var open = try await openRuns(of: job, in: slice).sorted(by: >)
        guard filter.states != [.open] else {
            return Array(try await records(open, filter, at: revision).prefix(limit))
        }
        if filter.isByScheduledTime {
            return try await latestScheduled(of: job, filter, limit, open: open, at: revision)
        }
        var found: [RunRecord] = []
        var examined = 0
        var mayTryFailures = !filter.states.isEmpty && filter.states.isSubset(of: RunState.failures)
        var mayTryTimes = filter.from != nil && filter.from == filter.through
        var older: [RunRecord] = []
        try await pages(
            under: keys.closed(of: job),
            from: filter.before.map { keys.closed($0, of: job) },
            at: revision,
            size: max(Self.smallestPage, min(limit, settings.pageSize))
        ) { entries in
            var ids: [RunID] = []
            for entry in entries {
                let (id, summary) = try closedRun(entry)
                while let newer = open.first, newer > id { ids.append(open.removeFirst()) }
                let time = summary.scheduledTime
                if filter.from.isNil(orAtMost: time), filter.through.isNil(orAtLeast: time) {
                    ids.append(id)
                }
            }
            found += try await records(ids, filter, at: revision)
            examined += entries.count
            guard found.count < limit else { return false }
            guard examined >= Self.shortHistory else { return true }
            if mayTryFailures, try await hasMoreRuns(job, than: .failures(filter.tenant)),
                let indexed = try await indexedRuns(filter, limit)
            {
                found = indexed
                return false
            }
            mayTryFailures = false
            if filter.isForDisplay, let from = filter.from,
                try !mayHaveRuns(since: from, after: entries)
            {
                return false
            }
            // Reading the index waits for a watch, so it is used only after a long scan.
            guard examined >= 2 * settings.pageSize, exchange(&mayTryTimes, with: false),
                let last = try entries.last.map(closedID),
                let indexed = try await indexedRuns(byScheduledTimeOf: job, filter, limit)
            else { return true }
            // The scan is exact for open runs and for the newest closed ones.
            older = indexed.filter { $0.id < last && !open.contains($0.id) }
            return false
        }
        guard found.count < limit else { return Array(found.prefix(limit)) }
        older += try await records(open, filter, at: revision)
        return Array((found + older.sorted(by: filter.orders)).prefix(limit))
    }

    /// The `limit` runs of `job` with the latest scheduled times that `filter` allows.
    ///
    /// Closed runs are listed in the order of their claims, so the newest entries often suffice.
    /// Otherwise the index is used, and only without a usable index are further entries read.
    private func latestScheduled(
        of job: UID,
        _ filter: RunFilter,
        _ limit: Int,
        open: [RunID],
        at revision: Int64
    ) async throws(StoreError) -> [RunRecord] {
        var latest: [(time: Instant, id: RunID)] = []
        var indexed: [RunRecord]?
        var isFirstPage = true
        let (closed, size) = (keys.closed(of: job), limit + Self.shortHistory)
        try await pages(under: closed, at: revision, size: size, growingTo: 4_000) { entries in
            for (id, summary) in try entries.map(closedRun)
            where summary.scheduledTime <= (filter.through ?? .endOfTime) {
                latest.append((summary.scheduledTime, id))
            }
            latest = Array(latest.sorted { $0 > $1 }.prefix(limit))
            if latest.count == limit, let oldest = latest.last, let last = entries.last {
                // No run is claimed before it is due, except by the difference between two clocks.
                let (id, summary) = try closedRun(last)
                let earliest = RunID.first(at: max(.epoch, oldest.time - .seconds(60)))
                if id.text < earliest, summary.finishedAt < oldest.time { return false }
            }
            if isFirstPage, entries.count == size {
                indexed = try await indexedRuns(byScheduledTimeOf: job, filter, limit)
            }
            isFirstPage = false
            return indexed == nil
        }
        if let indexed { return indexed }
        let runs = try await records(open + latest.map(\.id), filter, at: revision)
        return Array(runs.sorted(by: filter.orders).prefix(limit))
    }

    package func recentRuns(of jobs: [UID], count: Int) async throws(StoreError) -> RecentRuns {
        try await ready()
        let jobRanges = jobs.map { KeyRange.all(under: keys.job($0)) }
        let first = try await read(
            jobRanges
                + jobs.map { .all(under: keys.closed(of: $0), limit: max(1, count), .keysOnly) }
        )
        var slice = slice()
        slice.revision = first.revision
        try add(jobs, first.responses, in: &slice)
        var ids: [RunID] = []
        for (job, closed) in zip(jobs, first.responses[jobs.count...]) {
            ids += try await openRuns(of: job, in: slice)
            for entry in closed.entries.prefix(count) { ids.append(try closedID(entry)) }
        }
        try await load(runs: ids, into: &slice)
        return RecentRuns(
            slice.model.runs.values.map(\.record),
            sessions: slice.model.openRuns.isEmpty ? [] : try await sessions()
        )
    }

    /// Whether `job` has more closed runs than the index `list`, which is then quicker to scan.
    private func hasMoreRuns(_ job: UID, than list: RunList) async throws(StoreError) -> Bool {
        let prefixes = [keys.closed(of: job), keys.runs(in: list)]
        let responses = try await read(prefixes.map { .all(under: $0, .countOnly) }).responses
        return responses[0].count > responses[1].count
    }

    /// How many of a job's closed runs a search scans before it tries an index or stops early.
    static let shortHistory = 150
    /// The fewest entries that a search reads at a time, since its filter may reject most.
    private static let smallestPage = 50

    func pageSize(forFinding limit: Int) -> Int {
        min(settings.pageSize, max(Self.smallestPage, limit))
    }

    /// Whether runs scheduled at `time` or later can follow `page` in a job's index of closed runs.
    func mayHaveRuns(since time: Instant, after page: [KeyEntry]) throws(StoreError) -> Bool {
        var filter = RunFilter()
        filter.from = time
        guard let last = page.last, let lowest = filter.lowestID else { return true }
        let (id, summary) = try closedRun(last)
        return id.text >= lowest || summary.finishedAt >= time
    }

    func closedID(_ entry: KeyEntry) throws(StoreError) -> RunID {
        try decoding("the index of closed runs") {
            try keys.runID(try keys.jobAndRest(entry.key, under: keys.closed).rest)
        }
    }

    private func openRuns(
        _ filter: RunFilter,
        _ limit: Int
    ) async throws(StoreError) -> [RunRecord] {
        var ids: [RunID] = []
        let index = filter.session.map(keys.open(by:)) ?? keys.open
        let revision = try await allPages(under: index, size: 1_000, .keysOnly) { entries in
            ids += entries.map { RunID(keys.lastPart($0.key)) }
        }
        ids.sort(by: >)
        var found: [RunRecord] = []
        for page in ids.slices(ofAtMost: settings.pageSize) {
            found += try await records(Array(page), filter, at: revision)
            if found.count >= limit { break }
        }
        return Array(found.prefix(limit))
    }

    /// Returns the records of `ids` that match `filter`, in the order of `ids`.
    func records(
        _ ids: [RunID],
        _ filter: RunFilter,
        at revision: Int64
    ) async throws(StoreError) -> [RunRecord] {
        let wanted = ids.filter { id in filter.before.map { id < $0 } ?? true }
        var slice = slice()
        slice.revision = revision
        try await load(runs: wanted, into: &slice)
        return wanted.compactMap { slice.model.runs[$0]?.record }.filter(filter.matches)
    }

    /// Searches backward in periods that are short enough to read, since etcd pages upwards only.
    ///
    /// The first period is the whole past. One with more than `limit` skips is at least halved and
    /// read again. After any other, `width`, the longest period in milliseconds, grows eightfold.
    package func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] {
        try await ready()
        let limit = bounded(limit)
        var found: [SkipRange] = []
        var (periodEnd, width) = (end, Int64(limit) * 1_000)
        // A time from which on there are more skips than are needed.
        var tooEarly: Instant?
        while found.count < limit, tooEarly.isNil(orAtMost: periodEnd) {
            let start: Instant? = tooEarly.map { time in
                let halfOfRest = time.duration(to: periodEnd).milliseconds / 2
                return periodEnd - .milliseconds(min(width, halfOfRest))
            }
            let range = KeyRange(
                start: start.map { keys.skip(of: job, through: $0) } ?? keys.skips(of: job),
                end: keys.skip(of: job, through: periodEnd).successor.bytes,
                limit: limit
            )
            let response = try await read([range]).responses[0]
            let skips = try response.entries.map(skip).map(\.range)
            if response.hasMore {
                tooEarly = skips.first?.through
                continue
            }
            found += skips.reversed()
            guard let start else { break }
            periodEnd = start - .milliseconds(1)
            width = min(width, .max / 8) * 8
        }
        return Array(found.prefix(limit))
    }

    package func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) async throws(StoreError) -> [SkipRange] {
        try await ready()
        let limit = bounded(limit)
        var found: [SkipRange] = []
        guard limit > 0 else { return [] }
        let start = keys.skip(of: job, through: from)
        let size = through == .endOfTime ? min(limit, settings.pageSize) : nil
        try await pages(under: keys.skips(of: job), from: start, size: size) { entries in
            found += try entries.map { try skip($0).range }.filter { $0.from < through }
            return found.count < limit
        }
        return Array(found.prefix(limit))
    }

    func skip(_ entry: KeyEntry) throws(StoreError) -> StoredSkip {
        try decoding("a skip") {
            let last = try keys.lastNumber(entry.key)
            return try StoredSkip(through: Instant(unixMilliseconds: last), entry.value)
        }
    }
}

extension RunFilter {
    /// Whether `run` matches the filter, ignoring its limit.
    func matches(_ run: RunRecord) -> Bool {
        let time = run.key.scheduledTime
        return tenant.isNil(or: run.name.tenant) && job.isNil(or: run.key.job)
            && node.isNil(or: run.node) && session.isNil(or: run.session)
            && from.isNil(orAtMost: time) && through.isNil(orAtLeast: time)
            && (before.map { $0 > run.id } ?? true)
            && (states.isEmpty || states.contains(run.state))
    }
}
