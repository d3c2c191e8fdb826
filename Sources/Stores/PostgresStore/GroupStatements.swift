// SQL for the groups of timers: the order within each, and when each has its turn.
//
// A claim locks the turns of its groups before it reads their entries. Every other change writes
// the turn before it commits, so it either waits for that claim or makes the claim skip the group.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// The statements that read groups for a claim.
enum GroupStatements {
    private static let lockTurns = """
        SELECT due.* FROM unnest(\(TimerStatements.claimColumns))
            AS claim(uid, buckets, earliest, delay, most),
        LATERAL (SELECT job, name, at FROM group_turn WHERE \(TimerStatements.isClaimable)
            ORDER BY at, mark LIMIT most FOR UPDATE SKIP LOCKED) AS due
        """
    /// Per group, with `place` counted from 1: its running count and first `most` waiting timers.
    private static let readFronts = """
        SELECT place, running, waiting.*
        FROM unnest($1::text[], $2::text[], $3::int8[]) WITH ORDINALITY
            AS wanted(uid, own, most, place),
        LATERAL (SELECT count(*) AS running FROM group_entry
            WHERE job=uid AND name=own AND rank=\(GroupEntry.runningRank)) AS counted,
        LATERAL (SELECT rank, sequence, key, at FROM group_entry
            WHERE job=uid AND name=own AND rank>\(GroupEntry.runningRank)
            ORDER BY rank, sequence, key LIMIT most) AS waiting
        """

    /// Locks the groups that have their turn in the claims `orders`, and finds the next turns.
    static func turns(for orders: [TimerOrder], clock: Parameter) -> [SliceRead] {
        let step = Step(lockTurns, TimerStatements.parameters(ofClaims: orders, clock: clock))
        let due = SliceRead(step: step) { slice, rows in
            for (job, name, time) in try rows.all(
                "a group",
                { ($0.text(), $0.text(), $0.instant()) }
            ) {
                slice.model.groupTurns[TimerID(TimerKey(name), of: UID(job))] = time
            }
        }
        return [due, .upcoming(TimerStatements.probe(for: orders, ofGroups: true, clock: clock))]
    }

    /// Reads the front of each group, for a claim that starts up to `depth` of its timers.
    static func fronts(of groups: [(id: TimerID, depth: Int)]) -> SliceRead {
        let values: [Parameter] = [
            .texts(groups.map(\.id.job)), .texts(groups.map(\.id.key.text)),
            .integers(groups.map { Int64($0.depth + 1) }),
        ]
        return SliceRead(step: Step(readFronts, values)) { slice, rows in
            let found = try rows.all("a group") { row in
                let (group, running) = (groups[Int(row.integer()) - 1].id, Int(row.integer()))
                let entry = GroupEntry(
                    group: group,
                    rank: row.integer(),
                    sequence: row.integer(),
                    key: TimerKey(row.text()),
                    at: row.instant()
                )
                return (running: running, entry: entry)
            }
            let byGroup = Dictionary(grouping: found, by: \.entry.group)
            for (group, _) in groups {
                slice.model.timerFacts.fronts[group] = modified(GroupFront()) {
                    $0.running = byGroup[group]?.first?.running ?? 0
                    $0.waiting = byGroup[group]?.map(\.entry).sorted() ?? []
                }
            }
        }
    }
}

extension StoreDelta {
    /// Each row is searched by itself, because a join that was planned for few rows would scan.
    private static let deleteEntries = """
        DELETE FROM group_entry WHERE ctid=ANY(ARRAY(SELECT location
            FROM unnest($1::text[], $2::text[], $3::int8[], $4::int8[], $5::text[])
                AS old(job, name, rank, sequence, key),
            LATERAL (SELECT ctid AS location FROM group_entry WHERE (job, name, rank, sequence, key)
                =(old.job, old.name, old.rank, old.sequence, old.key) LIMIT 1) AS found))
        """
    private static let insertEntries = """
        INSERT INTO group_entry(job, name, rank, sequence, key, at, mark) SELECT * FROM unnest(
            $1::text[], $2::text[], $3::int8[], $4::int8[], $5::text[], $6::int8[], $7::int8[])
        """
    /// No index matches `job||''`, which makes the planner search by `mark`, the name's hash.
    private static let deleteTurns = """
        DELETE FROM group_turn WHERE ctid=ANY(ARRAY(SELECT location
            FROM unnest($1::int8[], $2::text[], $3::text[]) AS old(hash, uid, own),
            LATERAL (SELECT ctid AS location FROM group_turn WHERE mark=hash AND job||''=uid
                AND name=own ORDER BY mark, job, name LIMIT 1) AS found))
        """
    /// Moves each turn earlier but never later; the row is locked even if its time stays.
    private static let requestTurns = """
        INSERT INTO group_turn(mark, job, name, at)
        SELECT * FROM unnest($1::int8[], $2::text[], $3::text[], $4::int8[])
        ON CONFLICT (mark, job, name) DO UPDATE SET at=excluded.at WHERE excluded.at<group_turn.at
        """

    func groupSteps(from slice: Slice) -> [Step] {
        func columns(_ entries: [GroupEntry]) -> [Parameter] {
            [
                .texts(entries.map(\.group.job)), .texts(entries.map(\.group.key.text)),
                .integers(entries.map(\.rank)), .integers(entries.map(\.sequence)),
                .texts(entries.map(\.timer.key.text)),
            ]
        }
        func columns(_ groups: [TimerID]) -> [Parameter] {
            [
                .integers(groups.map(\.keyHash.rawValue)), .texts(groups.map(\.job)),
                .texts(groups.map(\.key.text)),
            ]
        }
        let (removed, added) = groupEntries(from: slice.model)
        let (ended, requested) = (endedTurns(from: slice.model), groupTurns.put)
        var steps: [Step] = []
        if !removed.isEmpty { steps.append(Step(Self.deleteEntries, columns(removed))) }
        if !added.isEmpty {
            let rest: [Parameter] = [
                .integers(added.map(\.at.unixMilliseconds)),
                .integers(added.map(\.timer.keyHash.rawValue)),
            ]
            steps.append(Step(Self.insertEntries, columns(added) + rest))
        }
        if !ended.isEmpty { steps.append(Step(Self.deleteTurns, columns(ended))) }
        if !requested.isEmpty {
            let times = Parameter.integers(requested.map(\.value.unixMilliseconds))
            steps.append(Step(Self.requestTurns, columns(requested.map(\.key)) + [times]))
        }
        return steps
    }
}
