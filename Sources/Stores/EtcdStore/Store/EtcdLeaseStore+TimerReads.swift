// Reading timers, the one-off starts of a job at a given time, from etcd.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func timers(_ query: TimerQuery) async throws(StoreError) -> [TimerRecord] {
        try await ready()
        let entries: [KeyEntry]
        switch query {
        case .withHash(let hash):
            entries = try await read([.all(under: keys.timers(hash))]).responses[0].entries
        case .all(let after, let limit):
            guard limit > 0 else { return [] }
            let start = after.map { keys.timer($0).successor }
            let range = KeyRange.all(under: keys.timers, from: start, limit: limit)
            entries = try await read([range]).responses[0].entries
        case .page(let job, let state, let after, let limit):
            guard limit > 0 else { return [] }
            let start = after.map { EtcdKey(keys.queueKey($0, of: job, state).prefixEnd) }
            let page = try await read([
                .all(under: keys.timerQueue(of: job, state), from: start, limit: limit, .keysOnly)
            ])
            let ranges = try queueEntries(page.responses[0], of: job).map {
                KeyRange.one(keys.timer($0.id))
            }
            entries = try await read(ranges, at: page.revision).responses.flatMap(\.entries)
        }
        return try entries.map(timer)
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
    ) throws(StoreError) -> [(id: TimerID, at: Instant)] {
        try decoding("a timer's queue entry") {
            try response.entries.map { try keys.queueEntry($0.key, of: job) }
        }
    }
}
