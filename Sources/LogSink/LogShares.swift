// How the SQL log stores share their total limit among tenants.

/// The table of tenants that both stores have, and SQLite's query on it.
enum LogShares {
    /// Earlier releases pass this table over, so it needs no new version of the schema.
    static let table = "log_tenant(job text PRIMARY KEY, tenant text NOT NULL)"

    /// The closed logs that do not fit into `$1` bytes; at most `$2`, the first to go first.
    ///
    /// A log's depth is what its tenant needs to keep it and all its newer logs. The room goes to
    /// open logs, and then by depth, so a tenant loses nothing while another one has more.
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
