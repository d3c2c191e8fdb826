// Translates the changes that a call made to its in-memory copy of the store into etcd writes.
//
// A job's cursor is the key with its run state. Except for pruning, every change to its runs or
// pending starts rewrites that key, so comparing its revision detects concurrent writers.

internal import LockLease
internal import Vocabulary

/// A call's writes to one job, and the conditions that the job is unchanged.
struct JobWrite {
    let job: UID
    var conditions: [KeyCondition]
    var operations: [KeyOperation] = []
    /// The job's state after this write; its revisions are then those of the transaction.
    var after: EtcdSlice.StoredJob
    /// The open runs that this write stores; `closed` lists the runs that it closes.
    var opened: [StoredRun] = []
    var closed: [RunID] = []
    /// The job's run events, which the last of `operations` writes.
    var events: [RunEvent] = []

    /// Returns the write as a nested transaction within `width`, the operations etcd still allows.
    func nested(width: Int) -> KeyOperation {
        let steps = EtcdTransaction.grouped(operations, width: width)
        return .nested(EtcdTransaction(conditions: conditions, success: steps))
    }
}

extension EtcdSlice {
    /// Splits `delta` into one write per affected job, ordered by uid.
    func jobWrites(_ delta: StoreDelta, to after: StoreModel) -> [JobWrite] {
        var parts: [UID: JobDelta] = [:]
        for cursor in delta.cursors.put { parts[cursor.key] = JobDelta() }
        for run in delta.runs.put {
            parts[run.value.record.key.job, default: JobDelta()].runs.append(run)
        }
        for start in delta.pendingStarts.put {
            parts[start.value.pendingStart.key.job, default: JobDelta()].added.append(start.value)
        }
        for id in delta.pendingStarts.removed {
            guard let gone = model.pending[id] else { continue }
            parts[gone.pendingStart.key.job, default: JobDelta()].removed.append(gone)
        }
        for skip in delta.skips { parts[skip.job, default: JobDelta()].skips.append(skip.skip) }
        for event in delta.events { parts[event.job, default: JobDelta()].events.append(event) }
        let now = after.events.last?.at ?? .epoch  // This is used only to date the events.
        return parts.sorted { $0.key < $1.key }.enumerated().map { index, part in
            var write = write(part.value, of: part.key, to: after)
            if !part.value.events.isEmpty {
                let value = EventsValue(at: now, events: part.value.events)
                write.operations.append(.put(keys.events(index), value.bytes))
                write.events = part.value.events
            }
            return write
        }
    }

    private func write(_ part: JobDelta, of uid: UID, to after: StoreModel) -> JobWrite {
        guard let stored = storedJobs[uid], var cursor = stored.cursor,
            let job = after.jobs[uid]?.cursor
        else { preconditionFailure("job \(uid) was changed without being read first") }
        var write = JobWrite(job: uid, conditions: unchanged(job: uid), after: stored)
        cursor.at = job.at
        cursor.fence = job.fence
        for run in part.runs { put(run, &cursor, &write) }
        for waiting in part.added {
            let (id, time) = (waiting.pendingStart.id, waiting.pendingStart.notBefore)
            if waiting.pendingStart.cause.isCheckedByClaims { cursor.overlapStarts.append(id) }
            write.operations.append(.put(keys.waiting(id, of: uid), waiting.bytes))
            write.operations.append(.put(keys.due(id, at: time), Array(uid.text.utf8)))
        }
        for start in part.removed.map(\.pendingStart) {
            cursor.overlapStarts.removeAll { $0 == start.id }
            write.operations.append(.delete(keys.waiting(start.id, of: uid)))
            write.operations.append(.delete(keys.due(start.id, at: start.notBefore)))
        }
        cursor.waiting += part.added.count - part.removed.count
        for skip in part.skips {
            write.operations.append(
                .put(keys.skip(of: uid, through: skip.range.through), skip.bytes)
            )
        }
        precondition(cursor.open.count == job.open, "job \(uid) lost count of its open runs")
        write.operations.append(.put(keys.cursor(uid), cursor.bytes))
        write.after.cursor = cursor
        return write
    }

    /// Adds the writes of a run's record and index entries, and updates the open runs in `cursor`.
    private func put(
        _ run: Changes<RunID, StoredRun>.Entry,
        _ cursor: inout CursorValue,
        _ write: inout JobWrite
    ) {
        let (id, record) = (run.key, run.value.record)
        write.operations.append(.put(keys.run(id), run.value.bytes))
        guard record.state.isOpen else {
            // The run may not have been open: a manually marked run is created closed, and a node's
            // late result updates a run that was closed as lost.
            if model.runs[id]?.record.state.isOpen == true { cursor.open.remove(id) }
            write.closed.append(id)
            write.operations.append(.delete(keys.open(id, by: record.session)))
            write.operations.append(
                .put(keys.closed(id, of: record.key.job), ClosedRunSummary(record).bytes)
            )
            if record.kill != nil {
                write.operations.append(.delete(keys.kill(id, for: record.session)))
            }
            return
        }
        write.opened.append(run.value)
        let former = model.runs[id]?.record.session  // The session that held the run so far.
        if let former, former != record.session {
            write.operations.append(.delete(keys.open(id, by: former)))
            write.operations.append(.delete(keys.kill(id, for: former)))
        }
        if run.isNew { cursor.open.insert(id) }
        if former != record.session {
            write.operations.append(
                .put(keys.open(id, by: record.session), Array(record.key.job.text.utf8))
            )
        }
        if let order = record.kill, model.runs[id]?.record.kill == nil {
            write.operations.append(.put(keys.kill(id, for: record.session), order.bytes))
        }
    }
}

private struct JobDelta {
    var runs: [Changes<RunID, StoredRun>.Entry] = []
    var added: [StoredStart] = []
    var removed: [StoredStart] = []
    var skips: [StoredSkip] = []
    var events: [RunEvent] = []
}

extension Cause {
    /// Whether a claim of scheduled times checks for pending starts with this cause.
    fileprivate var isCheckedByClaims: Bool { self == .queued || self == .replacement }
}
