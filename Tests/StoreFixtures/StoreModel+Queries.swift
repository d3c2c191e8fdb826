// The reads that a real back end leaves to its database.

internal import LockLease
internal import Vocabulary

extension StoreModel {
    func runs(_ filter: RunFilter) -> [RunRecord] {
        let found = runs.values.map(\.record).filter { run in
            (filter.tenant.map { $0 == run.name.tenant } ?? true)
                && (filter.job.map { $0 == run.key.job } ?? true)
                && (filter.node.map { $0 == run.node } ?? true)
                && (filter.session.map { $0 == run.session } ?? true)
                && (filter.from.map { $0 <= run.key.scheduledTime } ?? true)
                && (filter.through.map { $0 >= run.key.scheduledTime } ?? true)
                && (filter.before.map { $0 > run.id } ?? true)
                && (filter.states.isEmpty || filter.states.contains(run.state))
        }
        return Array(found.sorted(by: filter.orders).prefix(max(0, filter.limit)))
    }

    func lastFailures(in tenant: String) -> [RunRecord] {
        var newest: [UID: RunRecord] = [:]
        for run in runs.values.map(\.record) where run.name.tenant == tenant {
            guard !run.state.isOpen, jobs[run.key.job]?.cursor.isDeleted == false else { continue }
            if let known = newest[run.key.job], known.id >= run.id { continue }
            newest[run.key.job] = run
        }
        return newest.values.filter { RunState.failures.contains($0.state) }
            .sorted { $0.id > $1.id }
    }

    func skips(of job: UID, from: Instant, through: Instant, limit: Int) -> [SkipRange] {
        let found = (jobs[job]?.skips ?? [:]).values.map(\.range)
            .filter { $0.through >= from && $0.from < through }
        return Array(found.sorted { $0.through < $1.through }.prefix(max(0, limit)))
    }

    /// The position after the newest event.
    var eventHead: EventPosition { events.last?.position ?? eventsPrunedThrough }

    /// Returns the batches after `position`, or `nil` if some of them are no longer kept.
    func events(after position: EventPosition, limit: Int) -> [RunEventBatch]? {
        guard position.epoch == epoch, position >= eventsPrunedThrough else { return nil }
        let first = events.lastIndex { $0.position <= position }.map { $0 + 1 } ?? 0
        return Array(events[first...].prefix(max(0, limit)))
    }

    func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) -> (records: [ObjectRecord], position: Position) {
        let keys = objects.keys.filter { other in key.map { $0 < other } ?? true }.sorted()
        return (keys.prefix(max(0, limit)).compactMap { objects[$0] }, head)
    }

    func timers(_ query: TimerQuery) -> [TimerRecord] {
        switch query {
        case .withHash(let hash):
            return timers.values.filter { $0.id.keyHash == hash }.sorted { $0.id < $1.id }
        case .group(let group, let limit):
            return entries(of: group).prefix(limit).compactMap { timers[$0.timer] }
        case .all(let after, let limit):
            let rest = timers.values.filter { timer in after.map { $0 < timer.id } ?? true }
            return Array(rest.sorted { $0.id < $1.id }.prefix(max(0, limit)))
        case .page(let job, let state, let after, let limit):
            let all = timers(of: job, state).drop { timer in
                after.map { timer.position <= $0 } == true
            }
            return Array(all.prefix(max(0, limit)))
        }
    }

    /// Returns timers until their data reaches `bytes`; a read by hash is never cut.
    func timerPage(_ query: TimerQuery, bytes: Int) -> TimerPage {
        if case .withHash = query { return TimerPage(timers(query), isCut: false) }
        var page: [TimerRecord] = []
        var size = 0
        for timer in timers(query) where size < bytes {
            page.append(timer)
            size += timer.plan.data.byteCount
        }
        return TimerPage(page, isCut: size >= bytes)
    }

    func timerSummary(at now: Instant) -> TimerSummary {
        var summary = TimerSummary(at: now)
        // An array avoids hashing, which matters since a node calls this every two seconds.
        var sums: [(job: UID, state: TimerState, count: Int, oldest: Instant)] = []
        var grouped: [UID: Instant] = [:]
        for timer in timers.values {
            let isGrouped = timer.indexCode == TimerState.groupedCode
            if isGrouped {
                grouped[timer.id.job] = min(timer.at, grouped[timer.id.job] ?? timer.at)
            }
            // A grouped timer is counted, but its time goes into `grouped` instead.
            let at = isGrouped ? .endOfTime : timer.at
            let index = sums.firstIndex { $0.state == timer.state && $0.job == timer.id.job }
            guard let index else {
                sums.append((timer.id.job, timer.state, 1, at))
                continue
            }
            sums[index].count += 1
            sums[index].oldest = min(sums[index].oldest, at)
        }
        for sum in sums {
            let job = jobs[sum.job]?.cursor
            let name = job?.isDeleted == false ? job?.name : nil
            // `endOfTime` remains only if all of these timers are grouped.
            let oldest = sum.oldest == .endOfTime ? nil : sum.oldest
            summary.add(sum.count, sum.state, since: oldest, of: sum.job, named: name)
        }
        for (job, oldest) in grouped {
            let turn = groupTurns.filter { $0.key.job == job }.values.min()
            summary.addGroups(since: oldest, turn: turn, of: job)
        }
        return summary
    }
}
