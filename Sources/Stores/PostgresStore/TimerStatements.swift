// SQL for timers; the column `mark` is the hash of a timer's key.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// Timer statements, each written to fit only one index.
///
/// A plan made on an empty table is reused, so `job||''` rules out indexes that begin with `job`.
enum TimerStatements {
    static let select = "SELECT job, key, body, at, mark, ctid AS location FROM timer"
    /// SQL for whether a timer is in the hash buckets in which the node claims first.
    private static let isInBuckets = "(buckets >> (mark % \(TimerBuckets.count))::int4) & 1=1"
    /// SQL for the transaction's start time, which its statements share so that none skips a timer.
    private static let start = "coalesce($1, floor(extract(epoch FROM now()) * 1000)::int8)"
    /// SQL for a row's size; 0 up to 164 KiB, room for a small timer, its replacement and attempts.
    private static let sizeIfLarge =
        "(CASE WHEN octet_length(body)>\(164 << 10) THEN octet_length(body) ELSE 0 END)"
    /// SQL for timer counts by job and state (0 is waiting); always returns a row, for the clock.
    static let summary = """
        SELECT now, job, state, count, (SELECT min(at) FROM timer
            WHERE timer.job=counts.job AND timer.state=counts.state), tenant, name,
            (SELECT min(at) FROM timer WHERE timer.job=counts.job
                AND timer.state=\(TimerState.groupedCode) AND counts.state=0),
            (SELECT min(at) FROM group_turn WHERE group_turn.job=counts.job AND counts.state=0)
        FROM (SELECT \(SliceQuery.clock(1)) AS now) AS clock LEFT JOIN (
            SELECT job, state, sum(count)::int8 AS count FROM timer_count GROUP BY job, state
            HAVING sum(count)>0) AS counts ON true
        LEFT JOIN cursor ON uid=job AND deleted_at IS NULL
        """

    /// SQL for a page of timers; it takes ``values(_:after:limit:)``.
    private static func page(of state: TimerState, lock: String = "") -> String {
        let parts = state.indexCodes.map { code in
            """
            SELECT * FROM (\(select) WHERE job=$1 AND state=\(code) AND (at, mark)>($2, $3)
                ORDER BY at, mark LIMIT $4 \(lock)) AS part
            """
        }
        return parts.joined(separator: " UNION ALL ") + " ORDER BY at, mark LIMIT $4"
    }

    /// Cuts off the rows of `sql` after the one whose body uses up their `budget` of bytes.
    ///
    /// That row's fourth column is 1. Later rows cost little, as `octet_length` fetches no body.
    private static func bounded(
        _ sql: String,
        by order: String,
        isPerJob: Bool = true,
        countingOnlyLarge: Bool = false
    ) -> String {
        let size = countingOnlyLarge ? sizeIfLarge : "octet_length(body)"
        return """
            SELECT job, key, body, (total>=budget)::int4::int8, location::text FROM (
                SELECT *, sum(\(size)) OVER (\(isPerJob ? "PARTITION BY job" : "")
                    ORDER BY \(order) ROWS UNBOUNDED PRECEDING) AS total
                FROM (\(sql)) AS found) AS sized
            WHERE total-\(size)<budget ORDER BY \(isPerJob ? "job, " : "")\(order)
            """
    }

    /// Limits the rows of `sql` to about `bytes`.
    private static func bounded(
        _ sql: String,
        _ values: [Parameter],
        by order: String,
        bytes: Int
    ) -> Step {
        let rows = "SELECT *, $\(values.count + 1)::int8 AS budget FROM (\(sql)) AS page"
        return Step(bounded(rows, by: order, isPerJob: false), values + [.integer(bytes)])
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
        case .group(let group, let limit):
            bounded(
                """
                SELECT rank, sequence, timer.* FROM (SELECT rank, sequence, mark AS hash, key AS own
                    FROM group_entry WHERE job=$1 AND name=$2 ORDER BY rank, sequence, key LIMIT $3)
                    AS entry,
                LATERAL (\(select) WHERE mark=hash AND job||''=$1 AND key=own
                    ORDER BY mark, job, key LIMIT 1) AS timer
                """,
                [.text(group.job), .text(group.key.text), .integer(limit)],
                by: "rank, sequence, key",
                bytes: bytes
            )
        case .page(let job, let state, let after, let limit):
            bounded(
                page(of: state),
                values(job, after: after, limit: limit),
                by: "at, mark",
                bytes: bytes
            )
        }
    }

    /// Reads and locks the timers of `orders`, which are of one kind and of different jobs.
    ///
    /// All transactions lock in the order of jobs and hashes, so that none can deadlock. A claim
    /// skips what others have locked. Together they read up to twice the bytes of one order.
    static func lock(for orders: [TimerOrder], clock: Parameter) -> Step {
        let orders = orders.sorted { $0.job < $1.job }
        let total = max(1, orders.reduce(0) { $0 + ($1.sharedTimerCount ?? 0) })
        let budgets = orders.map { order in
            let bytes = order.readBytes
            // The share is proportional to the order's timers, but at least an equal share.
            return max(bytes / total * (order.sharedTimerCount ?? 0), bytes / orders.count)
        }
        switch orders[0].action {
        case .claim:
            let budgets = Parameter.integers(budgets.map { Int64($0) })
            return Step(lockDueTimers, parameters(ofClaims: orders, clock: clock) + [budgets])
        case .purge(let state, _, let limit):
            return bounded(
                page(of: state, lock: "FOR UPDATE SKIP LOCKED"),
                values(orders[0].job, after: nil, limit: limit),
                by: "at, mark",
                bytes: budgets[0]
            )
        case .change, .finish, .kill, .restore:
            let sql = orders[0].countsOnlyLargeTimers ? lockNamedCountingLarge : lockNamed
            return Step(sql, parameters(for: zip(orders, budgets).map { ($0.ids, $1) }))
        }
    }

    /// The claims of `orders` as rows; it takes ``parameters(ofClaims:clock:)``.
    static let claimColumns = "$2::text[], $3::int8[], $4::int8[], $5::int8[], $6::int8[]"
    static let isClaimable = """
        job=uid AND at BETWEEN earliest AND \(start) AND (at<=\(start)-delay OR \(isInBuckets))
        """
    private static let lockDueTimers = bounded(
        """
        SELECT due.*, budget FROM unnest(\(claimColumns), $7::int8[])
            AS claim(uid, buckets, earliest, delay, most, budget),
        LATERAL (\(select) WHERE state=\(TimerState.waiting.code) AND \(isClaimable)
            ORDER BY at, mark LIMIT most FOR UPDATE SKIP LOCKED) AS due
        """,
        by: "at, mark"
    )

    /// Reads the key of the first waiting timer of `job`, even if somebody else has locked it.
    static func oldestWaitingKey(of job: UID) -> Step {
        let sql = """
            SELECT key FROM timer WHERE job=$1 AND state=\(TimerState.waiting.code)
            ORDER BY at, mark LIMIT 1
            """
        return Step(sql, [.text(job)])
    }

    static func parameters(ofClaims orders: [TimerOrder], clock: Parameter) -> [Parameter] {
        let claims = orders.compactMap(\.claim)
        return [
            clock, .texts(orders.map(\.job)), .integers(claims.map { Int64($0.buckets.rawValue) }),
            .integers(claims.map(\.earliest.unixMilliseconds)),
            .integers(claims.map(\.takeoverDelay.milliseconds)),
            .integers(claims.map { Int64(max(0, $0.limit)) }),
        ]
    }

    /// One search for each hash; with `=ANY`, a plan for few rows would scan the other index.
    private static func named(_ lock: String) -> String {
        """
        SELECT named.*, budget, place
        FROM unnest($1::int8[], $2::text[], $3::int8[]) WITH ORDINALITY
            AS wanted(hash, uid, budget, place),
        LATERAL (\(select) WHERE mark=hash AND job||''=uid ORDER BY mark, job, key \(lock)) AS named
        """
    }

    private static let lockNamed = bounded(named("FOR UPDATE"), by: "mark, key")
    private static let lockNamedCountingLarge = bounded(
        named("FOR UPDATE"),
        by: "mark, key",
        countingOnlyLarge: true
    )

    /// Reads and locks those of a claim's timers `ids` that nobody else has locked.
    static func lockIfFree(_ jobs: [[TimerID]]) -> Step {
        let bytes = TimerClaim.byteLimit / jobs.count
        return Step(lockNamedIfFree, parameters(for: jobs.map { ($0, bytes) }))
    }

    private static let lockNamedIfFree = bounded(named("FOR UPDATE SKIP LOCKED"), by: "place")

    /// The values for ``named(_:)``, from each job's timers and budget; equal hashes count once.
    private static func parameters(for jobs: [(ids: [TimerID], bytes: Int)]) -> [Parameter] {
        var (hashes, uids, budgets) = ([Int64?](), [String?](), [Int64?]())
        for (ids, bytes) in jobs {
            for (index, id) in ids.enumerated()
            where index == 0 || ids[index - 1].keyHash != id.keyHash {
                hashes.append(id.keyHash.rawValue)
                uids.append(id.job.text)
                budgets.append(Int64(bytes))
            }
        }
        return [.integers(hashes), .texts(uids), .integers(budgets)]
    }

    /// Finds the next waiting timers of each claim, so that the node knows when to claim again.
    ///
    /// With `ofGroups`, it finds the next turns of groups instead.
    static func probe(for orders: [TimerOrder], ofGroups: Bool = false, clock: Parameter) -> Step {
        let source =
            ofGroups ? "group_turn WHERE" : "timer WHERE state=\(TimerState.waiting.code) AND"
        let probes = orders.flatMap { order in
            // At the epoch, `after` is an offset (`shift`), which the SQL adds to its own clock.
            (order.claim?.probes(at: .epoch) ?? []).map { (job: order.job, probe: $0) }
        }
        let sql = """
            SELECT next.* FROM unnest($2::text[], $3::int8[], $4::int8[])
                AS probe(uid, buckets, shift),
            LATERAL (SELECT job, at, mark FROM \(source)
                job=uid AND at>\(start)+shift AND at<=\(start)+\(TimerClaim.horizon.milliseconds)
                AND \(isInBuckets) ORDER BY at, mark LIMIT 1) AS next
            """
        return Step(
            sql,
            [
                clock, .texts(probes.map(\.job)),
                .integers(probes.map { Int64($0.probe.buckets.rawValue) }),
                .integers(probes.map(\.probe.after.unixMilliseconds)),
            ]
        )
    }

    private static func values(_ job: UID, after: TimerPosition?, limit: Int) -> [Parameter] {
        [
            .text(job), .instant(after?.at ?? .startOfTime),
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
    /// SQL for this connection's row among a job's counts; a single row would serialize commits.
    static let ownStripe = "pg_backend_pid() % 32"
    private static let count = """
        INSERT INTO timer_count(stripe, job, state, count)
        SELECT \(ownStripe), * FROM unnest($1::text[], $2::int8[], $3::int8[])
        ON CONFLICT (job, state, stripe) DO UPDATE SET count=timer_count.count+excluded.count
        """
    private static let deleteCounts = """
        WITH gone AS (SELECT WHERE NOT EXISTS(SELECT 1 FROM timer WHERE job=$1)),
            turns AS (DELETE FROM group_turn WHERE job=$1 AND EXISTS(TABLE gone))
        DELETE FROM timer_count WHERE job=$1 AND EXISTS(TABLE gone)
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
            .integers(timers.map(\.indexCode)), .integers(timers.map(\.at.unixMilliseconds)),
            .blobs(timers.map { $0.bytes }),
        ]
    }

    /// The statements that write the delta's timers; those added or removed belong to one job.
    func timerSteps(from slice: Slice) -> [Step] {
        guard !timers.put.isEmpty || !timers.removed.isEmpty else { return groupSteps(from: slice) }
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
        if !gone.isEmpty {
            let sql = "DELETE FROM timer WHERE ctid=ANY($1::text[]::tid[])"
            steps.append(Step(sql, [.texts(gone.map { slice.timerRows[$0] })]))
        }
        steps += groupSteps(from: slice)
        let counts = timerCounts(from: before)
        if !counts.isEmpty {
            let columns: [Parameter] = [
                .texts(counts.map(\.job.text)), .integers(counts.map(\.state.code)),
                .integers(counts.map(\.change)),
            ]
            steps.append(Step(Self.count, columns))
        }
        // The counts of a deleted or unknown job are removed with its last timer.
        if let job = gone.first?.job, before.jobs[job]?.cursor.isDeleted ?? true {
            steps.append(Step(Self.deleteCounts, [.text(job)]))
        }
        return steps
    }
}
