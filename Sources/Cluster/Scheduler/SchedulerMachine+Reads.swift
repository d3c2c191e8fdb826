// Reads jobs' cursors from the store, to learn whether another node has claimed a due run.

internal import Vocabulary

extension SchedulerMachine {
    mutating func requestRead(_ slot: JobSlot) {
        enter(slot, .wantsRead)
        pendingReads.append(JobHandle(slot: slot, key: jobs[record: slot].key))
    }

    /// Queues a read of the job's cursor, after which any run that is still due is claimed at once.
    mutating func rereadAndClaim(_ slot: JobSlot) {
        jobs[record: slot].hasTurn = true
        requestRead(slot)
    }

    /// Issues the requested cursor reads in batches, then those of jobs that were never read.
    mutating func nextReads(at now: Moment) -> [SchedulerAction] {
        guard !pendingReads.isEmpty || unreadSlot != nil, readBackoff.isOver(at: now.monotonic)
        else { return [] }
        var uids: [UID] = []
        var taken = 0  // The requests consumed, including those that are obsolete.
        for pending in pendingReads {
            guard readingCount < settings.readLimit else { break }
            taken += 1
            guard jobs.holds(pending.slot, pending.key, in: .wantsRead) else { continue }
            uids.append(beginRead(pending.slot, at: now))
        }
        pendingReads.removeFirst(taken)
        readUnread(into: &uids, at: now)
        return uids.slices(ofAtMost: settings.readBatch).map { .readCursors(Array($0)) }
    }

    private mutating func beginRead(_ slot: JobSlot, at now: Moment) -> UID {
        enter(slot, .reading)
        moveAlarm(slot, to: now.wall + settings.readTimeout)
        return jobs.uid(of: slot)
    }

    /// Scans the next part of the table for jobs whose cursor was never read, and reads them.
    private mutating func readUnread(into uids: inout [UID], at now: Moment) {
        guard var slot = unreadSlot else { return }
        let end = min(jobs.end, slot + 100 * settings.jobsPerCall)
        while slot < end, readingCount < settings.readLimit {
            if jobs[record: slot].phase == .unread { uids.append(beginRead(slot, at: now)) }
            slot += 1
        }
        unreadSlot = slot < jobs.end ? slot : nil
    }

    /// Applies cursors read from the store, ignoring jobs that are not waiting for one.
    mutating func applyCursors(_ cursors: [UID: Instant], at now: Moment) {
        readBackoff.succeed()
        outages.end(.refused, at: now.wall)
        for (uid, cursor) in cursors.sorted(by: { $0.key < $1.key }) {
            guard let slot = jobs.slot(of: uid) else { continue }
            switch jobs[record: slot].phase {
            case .wantsRead, .reading, .unread: applyCursor(slot, cursor, at: now)
            case .resting, .dormant, .turn, .ready, .claiming, .held, .aside: break
            }
        }
    }

    /// Records the cursor, and goes on to claim any due run if this node's turn has come.
    private mutating func applyCursor(_ slot: JobSlot, _ cursor: Instant, at now: Moment) {
        fires.remove(slot, &jobs)
        let hasCursorMoved = jobs[slot].knowsCursor && cursor > jobs[slot].position
        jobs[slot].setCursor(at: cursor)
        guard jobs[record: slot].hasTurn else { return waitUntilDue(slot, at: now) }
        settledShards.recordDecision(jobs[record: slot].shard, through: cursor)
        if hasCursorMoved, isCaughtUpElsewhere(slot, at: now) { return waitUntilDue(slot, at: now) }
        proceed(slot, at: now)
    }

    /// Whether the next due run was missed and a higher-ranked node is catching up on it.
    ///
    /// The caller has checked that the cursor moved since this node last read it.
    private mutating func isCaughtUpElsewhere(_ slot: JobSlot, at now: Moment) -> Bool {
        guard let due = nextDueTime(slot),
            due.duration(to: now.wall) > settings.lateAfter, let rank = rank(slot, due: due)
        else { return false }
        return rank > 0
    }

    mutating func readFailed(_ uids: [UID], at now: Moment) {
        readBackoff.fail(at: now.monotonic, settings, &random)
        for uid in uids {
            guard let slot = jobs.slot(of: uid), jobs[record: slot].phase == .reading else {
                continue
            }
            fires.remove(slot, &jobs)
            requestRead(slot)
        }
    }

    /// Retries a read that returned no cursor: the response was lost, or the store lacks the job.
    mutating func readTimedOut(_ slot: JobSlot) {
        jobsToRefresh.append(jobs.uid(of: slot))
        requestRead(slot)
    }

    /// Rereads cursors that may be out of date, in small steps that never delay due runs.
    ///
    /// After a membership change, it reads the jobs for which this node now ranks first and that
    /// it left to a peer, since that peer may have died without deciding their runs. After
    /// the clock jumped back, it reads all jobs that were left to other nodes up to a future time.
    mutating func audit(at now: Moment) {
        guard let start = auditSlot, let auditAt, auditAt <= now.monotonic, pendingReads.isEmpty,
            unreadSlot == nil
        else { return }
        let end = min(jobs.end, start + settings.jobsPerCall)
        var found = 0
        var slot = start
        while slot < end, found < settings.readBatch {
            if jobs[record: slot].phase == .resting, jobs[slot].isAhead {
                // Check worker jobs at any rank: the first node may have no worker for the job.
                if let rank = rank(slot, due: jobs[slot].position),
                    rank == 0 || worker(of: slot) != nil
                {
                    found += 1
                    fires.remove(slot, &jobs)
                    rereadAndClaim(slot)
                } else if hasLeftFutureRuns(slot, at: now) {
                    found += 1
                    waitUntilDue(slot, at: now)
                }
            }
            slot += 1
        }
        auditSlot = slot < jobs.end ? slot : nil
        self.auditAt = now.monotonic + .milliseconds(100)
    }
}
