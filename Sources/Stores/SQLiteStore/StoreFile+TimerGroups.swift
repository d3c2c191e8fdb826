// The groups of timers in SQLite: the order within each, and when each has its turn.

internal import LockLease
internal import SQLite
internal import Vocabulary

extension StoreFile {
    /// Loads the groups that have their turn in `claim`, with their fronts, and the next ones.
    func loadGroups(
        for claim: TimerClaim,
        of job: UID,
        at now: Instant,
        into model: inout StoreModel
    ) throws {
        let source = "group_turn INDEXED BY group_turn_place WHERE job=?"
        let turns = try rows(
            "SELECT name, at FROM \(source) AND \(Self.firstClaimable)",
            [.text(job.text)] + claim.values(at: now)
        ) { (TimerID(TimerKey($0.text(0)), of: job), $0.instant(1)) }
        let count = "SELECT count(*) FROM group_entry WHERE job=? AND name=? AND rank=?"
        let depth = claim.depth(amongGroups: turns.count)
        for (group, time) in turns {
            var front = GroupFront()
            let running: [SQLValue] = [
                .text(job.text), .text(group.key.text), .integer(GroupEntry.runningRank),
            ]
            front.running = Int(try integer(count, running) ?? 0)
            let firstWaitingRank = GroupEntry.runningRank + 1
            front.waiting = try entries(of: group, from: firstWaitingRank, limit: depth + 1)
            (model.groupTurns[group], model.timerFacts.fronts[group]) = (time, front)
        }
        model.timerFacts.ahead[job]? += try upcoming(in: source, [.text(job.text)], claim, at: now)
    }

    /// The first entries of `group` with `rank` or a higher one.
    func entries(of group: TimerID, from rank: Int64, limit: Int) throws(StoreError) -> [GroupEntry]
    {
        try rows(
            """
            SELECT rank, sequence, key, at FROM group_entry WHERE job=? AND name=? AND rank>=?
            ORDER BY rank, sequence, key LIMIT ?
            """,
            [.text(group.job.text), .text(group.key.text), .integer(rank), .integer(limit)]
        ) {
            GroupEntry(
                group: group,
                rank: $0.integer(0),
                sequence: $0.integer(1),
                key: TimerKey($0.text(2)),
                at: $0.instant(3)
            )
        }
    }

    func putGroups(_ delta: StoreDelta, from before: StoreModel) throws {
        let (removed, added) = delta.groupEntries(from: before)
        for entry in removed {
            try run(
                "DELETE FROM group_entry WHERE (job, name, rank, sequence, key)=(?, ?, ?, ?, ?)",
                entry.primaryKey
            )
        }
        for entry in added {
            let values = entry.primaryKey + [.instant(entry.at)]
            try run("INSERT INTO group_entry VALUES(?, ?, ?, ?, ?, ?)", values)
        }
        for group in delta.endedTurns(from: before) {
            try run("DELETE FROM group_turn WHERE mark=? AND job=? AND name=?", group.values)
        }
        for turn in delta.groupTurns.put {
            try run(
                """
                INSERT INTO group_turn VALUES(?, ?, ?, ?)
                ON CONFLICT DO UPDATE SET at=excluded.at WHERE excluded.at<at
                """,
                turn.key.values + [.instant(turn.value)]
            )
        }
    }
}

extension GroupEntry {
    fileprivate var primaryKey: [SQLValue] {
        [
            .text(group.job.text), .text(group.key.text), .integer(rank), .integer(sequence),
            .text(timer.key.text),
        ]
    }
}
