// Reading timers, the one-off starts of a job at a given time, from etcd.

package import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    package func timerPage(_ query: TimerQuery, bytes: Int) async throws(StoreError) -> TimerPage {
        try await ready()
        let entries: [KeyEntry]
        var isCut = false
        switch query {
        case .withHash(let hash):
            entries = try await read([.all(under: keys.timers(hash))]).responses[0].entries
        case .all(let after, let limit):
            guard limit > 0 else { return TimerPage([], isCut: false) }
            let start = after.map { keys.timer($0).successor }
            var range = KeyRange.all(under: keys.timers, from: start, limit: limit)
            let indexStart = after.map { keys.largeTimer($0).successor }
            let index = try await read([
                .all(under: keys.largeTimers, from: indexStart, limit: limit)
            ])
            let large = index.responses[0].entries
            let count = large.fitting(bytes, size: \.timerBytes).count
            isCut = count < large.count
            if isCut { range.end = keys.timer(ofLarge: large[count].key).bytes }
            entries = try await read([range], at: index.revision).responses[0].entries
        case .page(let job, let state, let after, let limit):
            guard limit > 0 else { return TimerPage([], isCut: false) }
            let start = after.map { EtcdKey(keys.queueKey($0, of: job, state).prefixEnd) }
            let page = try await read([
                .all(under: keys.timerQueue(of: job, state), from: start, limit: limit)
            ])
            let queued = try queueEntries(page.responses[0], of: job)
            let ranges = queued.fitting(bytes, size: \.bytes).map {
                KeyRange.one(keys.timer($0.id))
            }
            isCut = ranges.count < queued.count
            entries = try await read(ranges, at: page.revision).responses.flatMap(\.entries)
        }
        return TimerPage(try entries.map(timer), isCut: isCut)
    }

    package func timerSummary() async throws(StoreError) -> TimerSummary {
        try await ready()
        let listing = try await read([.all(under: keys.timerJobs, .keysOnly)])
        let jobs = listing.responses[0].entries.map { UID(keys.lastPart($0.key)) }
        let ranges = jobs.flatMap { job in
            [KeyRange.all(under: keys.job(job))]
                + TimerState.allCases.map {
                    .all(under: keys.timerQueue(of: job, $0), limit: 1, .keysOnly)
                }
        }
        var responses = try await read(ranges, at: listing.revision).responses.makeIterator()
        var summary = TimerSummary(at: gateway.clock)
        var slice = slice()
        for job in jobs {
            try add([job], [responses.next() ?? RangeResponse()], in: &slice)
            let cursor = slice.model.jobs[job]?.cursor
            for state in TimerState.allCases {
                let response = responses.next() ?? RangeResponse()
                summary.add(
                    Int(response.count),
                    state,
                    since: try queueEntries(response, of: job).first?.at,
                    of: job,
                    named: cursor?.isDeleted == false ? cursor?.name : nil
                )
            }
        }
        return summary
    }

    func timer(_ entry: KeyEntry) throws(StoreError) -> TimerRecord {
        try decoding("a timer") { try TimerRecord(keys.timerID(entry.key), entry.value) }
    }

    /// Decodes keys of a job's timer queue, the index that orders its timers by state and time.
    func queueEntries(
        _ response: RangeResponse,
        of job: UID
    ) throws(StoreError) -> [QueuedTimer] {
        try decoding("a timer's queue entry") {
            try response.entries.map { entry in
                let (id, at) = try keys.queueEntry(entry.key, of: job)
                return QueuedTimer(id: id, at: at, bytes: entry.timerBytes)
            }
        }
    }
}
