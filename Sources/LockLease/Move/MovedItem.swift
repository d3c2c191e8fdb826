// The records that are copied when a cluster moves to another store.

package import Vocabulary

/// The kinds of records that a move copies and counts, in the order in which it copies them.
package enum MovedKind: String, CaseIterable, Sendable {
    case objects, jobs, records, runs, starts, skips, timers, requests
}

/// One record to move, with all of its stored data.
package enum MovedItem: Sendable {
    case object(ObjectRecord)
    case job(JobCursor)
    case record(key: String, value: [UInt8])
    case run(StoredRun)
    case start(StoredStart)
    case skip(StoredSkip, of: UID)
    case timer(TimerRecord)
    /// The outcome of a recent request as ``PackedBytes``, for a caller who repeats it.
    case request(RequestID, outcome: [UInt8])
    /// One commit of the event feed, which is always written separately.
    case events(RunEventBatch)

    /// The job that must be loaded into the ``StoreModel`` before the item is inserted.
    package var neededJob: UID? {
        switch self {
        case .run(let run): run.record.key.job
        case .start(let waiting): waiting.pendingStart.key.job
        case .skip(_, let job): job
        case .object, .job, .record, .timer, .request, .events: nil
        }
    }

    /// The timer's job, or `nil` for other items; one write takes the timers of only one job.
    package var timerJob: UID? {
        if case .timer(let timer) = self { timer.id.job } else { nil }
    }

    /// The size in bytes of the part that users can make large.
    var payloadSize: Int {
        switch self {
        case .object(let object): object.body.count
        case .record(_, let value), .request(_, let value): value.count
        case .run(let run): run.record.details.count
        case .timer(let timer): timer.bytes.count
        case .job, .start, .skip, .events: 0
        }
    }
}

extension StoreModel {
    /// Adds `items` unchanged, so that a back end can write them like any other delta.
    package mutating func insert(moved items: [MovedItem]) throws(StoreError) {
        for item in items {
            if let job = item.neededJob, jobs[job] == nil {
                throw .corrupt(
                    "job \(job) has runs, starts or skips, but its scheduling state is missing"
                )
            }
            switch item {
            case .object(let object): add(object)
            case .job(var job):
                // Its open runs are counted as they arrive.
                job.open = 0
                add(job)
            case .record(let key, let value): ledger[key] = value
            case .run(let run):
                add(run)
                if run.record.state.isOpen { jobs[run.record.key.job]?.cursor.open += 1 }
            case .start(let waiting): add(waiting)
            case .skip(let skip, let job): jobs[job]?.skips[skip.range.through] = skip
            case .timer(let timer):
                timers[timer.id] = timer
                // The earliest possible time means that the group may have a timer to start now.
                if let group = timer.groupEntry?.group { groupTurns[group] = .epoch }
            case .request(let id, let outcome): requests[id] = .moved(outcome)
            case .events(let batch): events.append(batch)
            }
        }
        countWrite()
    }
}
