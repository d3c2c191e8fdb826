// How the SQL log stores share their total limit among tenants.

/// The SQL that maps logs to tenants, and selects the logs to remove when the store is too large.
enum LogShares {
    /// Maps jobs to tenants; earlier releases ignore this table, so it needs no new schema version.
    static let table = "log_tenant(job text PRIMARY KEY, tenant text NOT NULL)"

    /// Selects up to `$2` closed logs that do not fit into `$1` bytes, in order of removal.
    ///
    /// A log's depth is the space that its tenant needs for it and all newer logs. Space goes to
    /// open logs first and then by depth, so a tenant loses nothing while another one uses more.
    static let surplus = """
        SELECT id, run FROM (
            SELECT id, run, closed_at, depth, sum(kept) OVER (
                ORDER BY closed_at IS NULL DESC, depth, closed_at DESC, run DESC
                ROWS UNBOUNDED PRECEDING
            ) AS bytes FROM (
                SELECT id, run, closed_at, kept, sum(kept) OVER (
                    PARTITION BY tenant ORDER BY closed_at IS NULL DESC, closed_at DESC, run DESC
                    ROWS UNBOUNDED PRECEDING
                ) AS depth FROM log LEFT JOIN log_tenant ON log_tenant.job = log.job
            ) AS ranked
        ) AS summed
        WHERE (SELECT sum(kept) FROM log) > $1 AND bytes > $1 AND closed_at IS NOT NULL
        ORDER BY depth DESC, closed_at, run LIMIT $2
        """
}
