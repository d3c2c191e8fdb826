// SQL for timers, the one-off starts of a job; the column `mark` is the hash of a timer's key.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// Timer statements, each written to fit only one index, since a plan made on an empty table is
/// reused.
enum TimerStatements {
    private static let select = "SELECT job, key, body, at, mark, ctid AS location FROM timer"
    private static let isWaiting = "job=$1 AND state=\(TimerState.waiting.code)"
    /// SQL for whether a timer is in the hash buckets (lanes) in which the node claims first.
    private static let isInLanes = "($2 >> (mark % \(TimerLanes.count))::int4) & 1=1"
    /// SQL for the transaction's start time, shared by its statements so no timer falls between
    /// two.
    private static let start = "coalesce($3, floor(extract(epoch FROM now()) * 1000)::int8)"
    /// SQL for a row's size, or 0 if it could be a small timer with a replacement and its attempts.
    private static let sizeIfLarge =
        "(CASE WHEN octet_length(body)>\(164 << 10) THEN octet_length(body) ELSE 0 END)"
    private static let page = """
        \(select) WHERE job=$1 AND state=$2 AND (at, mark)>($3, $4) ORDER BY at, mark LIMIT $5
        """

    /// SQL for timer counts by job and state; always returns a row, to carry the clock.
    static let summary = """
        SELECT now, job, state, count, (SELECT min(at) FROM timer
            WHERE timer.job=counts.job AND timer.state=counts.state), tenant, name
        FROM (SELECT \(SliceQuery.clock(1)) AS now) AS clock LEFT JOIN (
            SELECT job, state, sum(count)::int8 AS count FROM timer_count GROUP BY job, state
            HAVING sum(count)>0) AS counts ON true
        LEFT JOIN cursor ON uid=job AND deleted_at IS NULL
        """

    /// Wraps `sql` so that its rows end with the one that reaches `bytes`, which a 1 marks.
    ///
    /// `octet_length` does not fetch a large value, so the other rows cost little.
    private static func bounded(
        _ sql: String,
        _ values: [Parameter],
        by order: String,
        bytes: Int,
        countingOnlyLarge: Bool = false
    ) -> Step {
        let size = countingOnlyLarge ? sizeIfLarge : "octet_length(body)"
        let limit = "$\(values.count + 1)::int8"
        return Step(
            """
            SELECT job, key, body, (total>=\(limit))::int4::int8, location::text FROM (
                SELECT *, sum(\(size))
                    OVER (ORDER BY \(order) ROWS UNBOUNDED PRECEDING) AS total
                FROM (\(sql)) AS found) AS sized
            WHERE total-\(size)<\(limit) ORDER BY \(order)
            """,
            values + [.integer(bytes)]
        )
    }

    static func step(for query: TimerQuery, bytes: Int) -> Step {
        switch query {
        case .withHash(let hash):
            Step(
                "SELECT job, key, body, 0::int8 FROM timer WHERE mark=$1 ORDER BY job, key",
                [.integer(hash.rawValue)]
            )
        case .all(let after, let limit):
            bounded(
                "\(select) WHERE (mark, job, key)>($1, $2, $3) ORDER BY mark, job, key LIMIT $4",
                [
                    .integer(after?.keyHash.rawValue ?? -1), .text(after?.job.text ?? ""),
                    .text(after?.key.text ?? ""), .integer(max(0, limit)),
                ],
                by: "mark, job, key",
                bytes: bytes
            )
        case .page(let job, let state, let after, let limit):
            bounded(
                page,
                values(job, state, after: after, limit: limit),
                by: "at, mark",
                bytes: bytes
            )
        }
    }

    /// Reads and locks the timers that `order` depends on; a claim skips those locked by others.
    static func lock(for order: TimerOrder, bytes: Int, clock: Parameter) -> Step {
        switch order.action {
        case .claim(let claim):
            bounded(
                """
                \(select) WHERE \(isWaiting) AND at BETWEEN $4 AND \(start)
                AND (at<=\(start)-$5 OR \(isInLanes))
                ORDER BY at, mark LIMIT $6 FOR UPDATE SKIP LOCKED
                """,
                [
                    .text(order.job), .integer(Int64(claim.lanes.rawValue)), clock,
                    .instant(claim.earliest),
                    .integer(claim.takeoverDelay.milliseconds), .integer(max(0, claim.limit)),
                ],
                by: "at, mark",
                bytes: bytes
            )
        case .purge(let state, _, let limit):
            bounded(
                page + " FOR UPDATE SKIP LOCKED",
                values(order.job, state, after: nil, limit: limit),
                by: "at, mark",
                bytes: bytes
            )
        case .change, .finish, .kill, .restore:
            bounded(
                "\(select) WHERE mark=ANY($1) AND job||''=$2 ORDER BY mark, job, key FOR UPDATE",
                [.integers(order.ids.map(\.keyHash.rawValue)), .text(order.job)],
                by: "mark, job, key",
                bytes: bytes,
                countingOnlyLarge: order.countsOnlyLargeTimers
            )
        }
    }

    /// The statements that find the next waiting timers, so the node knows when to claim again.
    static func probes(of claim: TimerClaim, _ job: UID, clock: Parameter) -> [Step] {
        let sql = """
            SELECT at, mark FROM timer WHERE \(isWaiting) AND at>\(start)+$4
            AND at<=\(start)+\(TimerClaim.horizon.milliseconds) AND \(isInLanes)
            ORDER BY at, mark LIMIT 1
            """
        return claim.probes(at: .epoch).map { probe in
            Step(
                sql,
                [.text(job), .integer(Int64(probe.lanes.rawValue)), clock, .instant(probe.after)]
            )
        }
    }

    private static func values(
        _ job: UID,
        _ state: TimerState,
        after: TimerPosition?,
        limit: Int
    ) -> [Parameter] {
        [
            .text(job), .integer(state.code), .instant(after?.at ?? .startOfTime),
            .integer(after?.keyHash.rawValue ?? -1), .integer(max(0, limit)),
        ]
    }
}

extension StoreDelta {
    /// SQL that inserts timers; it fails if one was created concurrently, and the call is retried.
    static let insertTimers = """
        INSERT INTO timer(job, mark, key, state, at, body)
        SELECT $1, * FROM unnest($2::int8[], $3::text[], $4::int8[], $5::int8[], $6::bytea[])
        """
    /// SQL that changes locked rows by their locations, which saves searching the index again.
    ///
    /// If it missed a row, a timer could start twice, so it then aborts by dividing by zero. It
    /// returns no row, because a number from a commit's last statement is taken for the clock.
    static let updateTimers = """
        WITH updated AS (
            UPDATE timer SET state=changed.state, at=changed.at, body=changed.body
            FROM unnest($1::text[]::tid[], $2::int8[], $3::int8[], $4::bytea[])
                AS changed(location, state, at, body)
            WHERE timer.ctid=changed.location RETURNING 1)
        SELECT 1 FROM updated HAVING 1/(count(*)=cardinality($1))::int4=0
        """
    /// SQL that updates counts in about one row per connection; a single row would serialize
    /// commits.
    private static let count = """
        INSERT INTO timer_count(stripe, job, state, count)
        SELECT pg_backend_pid() % 32, * FROM unnest($1::text[], $2::int8[], $3::int8[])
        ON CONFLICT (job, state, stripe) DO UPDATE SET count=timer_count.count+excluded.count
        """
    private static let deleteCounts = """
        DELETE FROM timer_count WHERE job=$1 AND NOT EXISTS(SELECT 1 FROM timer WHERE job=$1)
        """

    /// The values for ``insertTimers``.
    static func parameters(for timers: [TimerRecord], of job: UID) -> [Parameter] {
        [
            .text(job), .integers(timers.map(\.id.keyHash.rawValue)),
            .texts(timers.map(\.id.key.text)),
        ] + contents(of: timers)
    }

    /// The values of the columns that can change.
    private static func contents(of timers: [TimerRecord]) -> [Parameter] {
        [
            .integers(timers.map(\.state.code)), .integers(timers.map(\.at.unixMilliseconds)),
            .blobs(timers.map { $0.bytes }),
        ]
    }

    /// The statements that write the delta's timers; those added or removed belong to one job.
    func timerSteps(from slice: Slice) -> [Step] {
        guard !timers.put.isEmpty || !timers.removed.isEmpty else { return [] }
        var steps: [Step] = []
        let before = slice.model
        var (changed, added, locations) = ([TimerRecord](), [TimerRecord](), [String?]())
        changed.reserveCapacity(timers.put.count)
        for entry in timers.put {
            if let location = slice.timerRows[entry.key] {
                changed.append(entry.value)
                locations.append(location)
            } else {
                added.append(entry.value)
            }
        }
        if !changed.isEmpty {
            steps.append(Step(Self.updateTimers, [.texts(locations)] + Self.contents(of: changed)))
        }
        if let job = added.first?.id.job {
            steps.append(Step(Self.insertTimers, Self.parameters(for: added, of: job)))
        }
        let gone = timers.removed
        if let job = gone.first?.job {
            let sql = "DELETE FROM timer WHERE mark=ANY($1) AND job||''=$2 AND key||''=ANY($3)"
            let hashes = Parameter.integers(gone.map(\.keyHash.rawValue))
            steps.append(Step(sql, [hashes, .text(job), .texts(gone.map(\.key.text))]))
        }
        let counts = timerCounts(from: before)
        if !counts.isEmpty {
            let columns: [Parameter] = [
                .texts(counts.map(\.job.text)), .integers(counts.map(\.state.code)),
                .integers(counts.map(\.change)),
            ]
            steps.append(Step(Self.count, columns))
        }
        if let job = gone.first?.job, before.jobs[job]?.cursor.isDeleted != false {
            steps.append(Step(Self.deleteCounts, [.text(job)]))
        }
        return steps
    }
}
