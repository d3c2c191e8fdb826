// Reading timers from etcd.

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
            // The index of large timers has their sizes; end the range where they exceed `bytes`.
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
            let page = try await read(
                // Waiting timers are in two queues. Each is read from just past `after`.
                state.indexCodes.map { code in
                    let queue = keys.timerQueue(of: job, code)
                    let start = after.map { EtcdKey(keys.queueKey($0, in: queue).prefixEnd) }
                    return .all(under: queue, from: start, limit: limit)
                }
            )
            let queued = try merged(page.responses, of: job).prefix(limit)
            (entries, isCut) = try await read(Array(queued), fitting: bytes, at: page.revision)
        case .group(let group, let limit):
            let page = try await read([.all(under: keys.entries(of: group), limit: max(1, limit))])
            let queued = try groupEntries(page.responses[0], of: group).map(\.timer)
            (entries, isCut) = try await read(queued, fitting: bytes, at: page.revision)
        }
        return TimerPage(try entries.map(timer), isCut: isCut)
    }

    /// Reads the first of the `queued` timers, and says whether `bytes` were too few for all.
    private func read(
        _ queued: [QueuedTimer],
        fitting bytes: Int,
        at revision: Int64
    ) async throws(StoreError) -> ([KeyEntry], Bool) {
        let ranges = queued.fitting(bytes, size: \.bytes).map { KeyRange.one(keys.timer($0.id)) }
        let responses = try await read(ranges, at: revision).responses
        return (responses.flatMap(\.entries), ranges.count < queued.count)
    }

    /// The entries of several pages of a job's queues, in the order of their positions.
    func merged(
        _ pages: some Sequence<RangeResponse>,
        of job: UID
    ) throws(StoreError) -> [QueuedTimer] {
        var all: [QueuedTimer] = []
        for page in pages { all += try queueEntries(page, of: job) }
        return all.sorted { $0.position < $1.position }
    }

    package func timerSummary() async throws(StoreError) -> TimerSummary {
        try await ready()
        let listing = try await read([.all(under: keys.timerJobs, .keysOnly)])
        let jobs = listing.responses[0].entries.map { UID(keys.lastPart($0.key)) }
        let ranges = jobs.flatMap { job in
            let codes = TimerState.allCases.map(\.code) + [TimerState.groupedCode]
            let queues = codes.map { keys.timerQueue(of: job, $0) } + [keys.groupTurns(of: job)]
            return [KeyRange.all(under: keys.job(job))]
                + queues.map { .all(under: $0, limit: 1, .keysOnly) }
        }
        // Each job has these responses: its record, one per state, grouped timers, group turns.
        var responses = try await read(ranges, at: listing.revision).responses.makeIterator()
        var summary = TimerSummary(at: gateway.clock)
        var slice = slice()
        for job in jobs {
            try add([job], [responses.next() ?? RangeResponse()], in: &slice)
            let cursor = slice.model.jobs[job]?.cursor
            let name = cursor?.isDeleted == false ? cursor?.name : nil
            for state in TimerState.allCases {
                let response = responses.next() ?? RangeResponse()
                let oldest = try queueEntries(response, of: job).first?.at
                summary.add(Int(response.count), state, since: oldest, of: job, named: name)
            }
            let grouped = responses.next() ?? RangeResponse()
            summary.add(Int(grouped.count), .waiting, since: nil, of: job, named: name)
            summary.addGroups(
                since: try queueEntries(grouped, of: job).first?.at,
                turn: try queueEntries(responses.next() ?? RangeResponse(), of: job).first?.at,
                of: job
            )
        }
        return summary
    }

    func timer(_ entry: KeyEntry) throws(StoreError) -> TimerRecord {
        try decoding("a timer") { try TimerRecord(keys.timerID(entry.key), entry.value) }
    }

    /// Decodes keys of a job's timer queue, the index that orders its timers by state and time.
    func queueEntries(_ response: RangeResponse, of job: UID) throws(StoreError) -> [QueuedTimer] {
        try decoding("a timer's queue entry") {
            try response.entries.map { entry in
                let (id, at) = try keys.queueEntry(entry.key, of: job)
                return QueuedTimer(id: id, at: at, bytes: entry.timerBytes)
            }
        }
    }
}
