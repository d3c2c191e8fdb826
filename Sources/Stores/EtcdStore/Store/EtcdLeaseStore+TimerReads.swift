// Reading timers in etcd.

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func timers(_ query: TimerQuery) async throws(StoreError) -> [TimerRecord] {
        try await ready()
        let entries: [KeyEntry]
        switch query {
        case .marked(let mark):
            entries = try await read([.all(under: keys.timers(mark))]).answers[0].entries
        case .all(let after, let limit):
            guard limit > 0 else { return [] }
            let start = after.map { EtcdKey(keys.timer($0).bytes + [0]) }
            entries = try await read([.all(under: keys.timers, from: start, limit: limit)]).answers[
                0
            ].entries
        case .page(let job, let state, let after, let limit):
            guard limit > 0 else { return [] }
            let start = after.map { EtcdKey(keys.place($0, of: job, state).prefixEnd) }
            let page = try await read([
                .all(under: keys.places(of: job, state), from: start, limit: limit, .keysOnly)
            ])
            let ranges = try places(page.answers[0], of: job).map {
                KeyRange.one(keys.timer($0.id))
            }
            entries = try await read(ranges, at: page.revision).answers.flatMap(\.entries)
        }
        return try entries.map(timer)
    }

    package func timerSummary() async throws(StoreError) -> TimerSummary {
        try await ready()
        let listing = try await read([.all(under: keys.timerJobs, .keysOnly)])
        let jobs = listing.answers[0].entries.map { UID(keys.lastPart($0.key)) }
        let ranges = jobs.flatMap { job in
            [KeyRange.all(under: keys.job(job))]
                + TimerState.allCases.map {
                    .all(under: keys.places(of: job, $0), limit: 1, .keysOnly)
                }
        }
        var answers = try await read(ranges, at: listing.revision).answers.makeIterator()
        var summary = TimerSummary(at: gateway.clock)
        var slice = slice()
        for job in jobs {
            try add([job], [answers.next() ?? RangeAnswer()], in: &slice)
            let cursor = slice.model.jobs[job]?.cursor
            for state in TimerState.allCases {
                let answer = answers.next() ?? RangeAnswer()
                summary.add(
                    Int(answer.count),
                    state,
                    since: try places(answer, of: job).first?.at,
                    of: job,
                    named: cursor?.isDeleted == false ? cursor?.name : nil
                )
            }
        }
        return summary
    }

    func timer(_ entry: KeyEntry) throws(StoreError) -> TimerRecord {
        try reading("a timer") { () throws(UnreadableValue) in
            try TimerRecord(keys.timerID(entry.key), entry.value)
        }
    }

    func places(
        _ answer: RangeAnswer,
        of job: UID
    ) throws(StoreError) -> [(id: TimerID, at: Instant)] {
        try reading("the place of a timer") { () throws(UnreadableValue) in
            try answer.entries.map { entry throws(UnreadableValue) in
                try keys.placed(entry.key, of: job)
            }
        }
    }
}
