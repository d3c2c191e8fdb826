// Reading run records and skips.

package import LockLease
internal import Platform
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    package func run(_ id: RunID) throws(StoreError) -> RunRecord? {
        let columns = StoredRun.postgresColumns.names()
        return try client.read(
            """
            SELECT \(columns) FROM open_run WHERE id=$1
            UNION ALL SELECT \(columns) FROM closed_run WHERE id=$1 LIMIT 1
            """,
            [.text(id.text)]
        ).first("run \(id)") { $0.run().record }
    }

    package func runs(_ filter: RunFilter) throws(StoreError) -> [RunRecord] {
        var conditions: [String] = []
        var values: [Parameter] = [.integer(bounded(filter.limit))]  // `$1` is the limit.
        func require(_ condition: String, _ value: Parameter?) {
            guard let value else { return }
            values.append(value)
            conditions.append("\(condition)$\(values.count)")
        }
        require("tenant=", filter.tenant.map { .text($0) })
        if filter.isByScheduledTime, let job = filter.job {
            // This means `uid=job AND instant<=end`, in a form that only the index by job fits.
            values += [.text(job), .instant(filter.through ?? .endOfTime)]
            let (uid, end) = (values.count - 1, values.count)
            conditions.append("uid>=$\(uid) AND (uid, instant)<=($\(uid), $\(end))")
        } else {
            require("uid=", filter.job.map { .text($0) })
            require("instant<=", filter.through.map { .instant($0) })
        }
        require("node=", filter.node.map { .text($0.text) })
        require("session=", filter.session.map { .integer($0) })
        require("instant>=", filter.from.map { .instant($0) })
        require("id<", filter.before.map { .text($0.text) })
        require("id>=", filter.lowestID.map { .text($0) })
        let columns = StoredRun.postgresColumns.names()
        let key = filter.isByScheduledTime ? "uid DESC, instant" : "id"
        // No index matches `id || ''`, which makes the planner search by scheduled time instead.
        let order = filter.isDistantPeriod(at: SystemClock.wall) ? "id || ''" : key
        let parts = Self.sources(of: filter.states).map { table, state in
            let wanted = (conditions + [state]).joined(separator: " AND ")
            return
                "(SELECT \(columns) FROM \(table) WHERE \(wanted) ORDER BY \(order) DESC LIMIT $1)"
        }
        let sql = """
            SELECT \(columns) FROM (\(parts.joined(separator: " UNION ALL "))) AS run
            ORDER BY \(key) DESC LIMIT $1
            """
        return try client.read([.planByValues, .once(sql, values)])[1].runs().map(\.record)
    }

    /// One table and condition per state, so that an index returns each state's runs in id order.
    private static func sources(of states: Set<RunState>) -> [(table: String, condition: String)] {
        guard !states.isEmpty else { return [("open_run", "true"), ("closed_run", "true")] }
        return RunState.allCases.filter(states.contains).map {
            $0.isOpen ? ("open_run", "true") : ("closed_run", "state='\($0.rawValue)'")
        }
    }

    /// SQL for the closed runs of `job`, newest first, written so that only the index by job fits.
    ///
    /// With `uid=` and few jobs, the planner would scan backward through the runs of all jobs.
    static func newestRuns(of job: String) -> String {
        "uid>=\(job) AND uid<=\(job) ORDER BY uid DESC, id DESC"
    }

    private static let newestClosed = """
        SELECT \(StoredRun.postgresColumns.names()) FROM unnest($1::text[]) AS job(wanted),
        LATERAL (SELECT * FROM closed_run
            WHERE \(newestRuns(of: "wanted")) LIMIT $2) AS run
        """

    /// Reads each job's open runs and newest `count` closed runs in one round trip.
    package func recentRuns(of jobs: [UID], count: Int) throws(StoreError) -> RecentRuns {
        let results = try client.read([
            Step(SliceQuery.openRuns(where: "uid=ANY($1)"), [.texts(jobs)]),
            Step(Self.newestClosed, [.texts(jobs), .integer(count)]),
            Step(SliceQuery.sessions(where: "session.live")),
        ])
        let found = try (results[0].runs() + results[1].runs()).map(\.record)
        return RecentRuns(found, sessions: try results[2].all("a session") { $0.session() })
    }

    package func newestSkips(
        of job: UID,
        through end: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        try client.read(
            """
            SELECT DISTINCT ON (through) since, through, count, reason FROM skip
            WHERE uid=$1 AND through<=$2 ORDER BY through DESC, at DESC LIMIT $3
            """,
            [.text(job), .instant(end), .integer(bounded(limit))]
        ).all("a skip") { $0.skip() }
    }

    package func skips(
        of job: UID,
        from: Instant,
        through: Instant,
        limit: Int
    ) throws(StoreError) -> [SkipRange] {
        try client.read(
            """
            SELECT DISTINCT ON (through) since, through, count, reason FROM skip
            WHERE uid=$1 AND through>=$2 AND since<$3 ORDER BY through, at DESC LIMIT $4
            """,
            [.text(job), .instant(from), .instant(through), .integer(bounded(limit))]
        ).all("a skip") { $0.skip() }
    }
}

extension Step {
    /// Forces custom plans, for statements whose best index depends on their parameters.
    static let planByValues = setLocal("plan_cache_mode", to: "force_custom_plan")
}

extension RunFilter {
    /// Whether the period is shorter than the time since it ended, so searching by time reads less.
    fileprivate func isDistantPeriod(at now: Instant) -> Bool {
        guard job == nil, let from, let through else { return false }
        return from.duration(to: through) < through.duration(to: now)
    }
}
