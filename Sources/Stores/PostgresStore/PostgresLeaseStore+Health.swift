// Health warnings about the store's PostgreSQL server.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    private static let wraparoundWarningPercent = 50

    /// Reports conditions that degrade or will stop the server, if the database user can see them.
    package func examine() async throws(StoreError) -> [Reason] {
        let rows = try client.read([
            Step(Self.longTransactions), Step(Self.abandonedResources), Step(Self.standbys),
            Step(Self.wraparoundPercent),
        ])
        let reasons = Reasons.store
        var warnings = rows[0].map { row in
            let minutes = Int(row.integer(2) ?? 0) / 60
            return reasons.longTransaction(row.text(0) ?? "", Int(row.integer(1) ?? 0), minutes)
        }
        warnings += rows[1].map { row in
            let warning = row.flag(1) == true ? reasons.preparedTransaction : reasons.unusedSlot
            return warning(row.text(0) ?? "")
        }
        if rows[2].first?.flag(0) == true { warnings.append(reasons.noStandby()) }
        if let percent = rows[3].first?.integer(0), percent >= Self.wraparoundWarningPercent {
            warnings.append(reasons.wraparound(Int(percent)))
        }
        if let refusal = client.shared.recentConnectError {
            warnings.append(reasons.connectionRefused("\(refusal)"))
        }
        return warnings
    }

    package func connectionBudget() async throws(StoreError) -> ConnectionBudget? {
        try client.read(Self.connections).first("the server's limits") { columns in
            client.shared.server?.isPooled == true
                ? .pooled
                : .direct(
                    available: Int(columns.integer()),
                    perMember: client.shared.connectionLimit,
                    hasLogs: columns.flag()
                )
        }
    }

    /// SQL for the connections available to us under the server's, role's and database's limits.
    private static let connections = """
        SELECT least(current_setting('max_connections')::int8
                - current_setting('superuser_reserved_connections')::int8
                - (SELECT count(*) FROM pg_stat_activity
                    WHERE usename <> session_user AND datname IS NOT NULL),
            nullif(rolconnlimit, -1), nullif(datconnlimit, -1)),
            EXISTS (SELECT FROM pg_class WHERE relname = 'log_version')
        FROM pg_roles, pg_database WHERE rolname = session_user AND datname = current_database()
        """

    private static let longTransactions = """
        SELECT application_name, pid::int8, extract(epoch FROM now() - xact_start)::int8
        FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()
        AND backend_type = 'client backend' AND xact_start < now() - interval '10 minutes'
        ORDER BY xact_start LIMIT 5
        """
    private static let abandonedResources = """
        SELECT gid, true FROM pg_prepared_xacts
        WHERE prepared < now() - interval '10 minutes'
        UNION ALL SELECT slot_name::text, false FROM pg_replication_slots
        WHERE NOT active LIMIT 5
        """
    /// SQL for whether a required synchronous standby is missing.
    ///
    /// Without `pg_read_all_stats`, a user sees the standbys' rows but with a NULL `sync_state`.
    private static let standbys = """
        SELECT current_setting('synchronous_standby_names') <> ''
        AND NOT EXISTS (SELECT FROM pg_stat_replication
            WHERE sync_state IS NULL OR sync_state IN ('sync', 'quorum'))
        """
    private static let wraparoundPercent = """
        SELECT max(age(datfrozenxid))::int8 * 100 / 2000000000 FROM pg_database
        """
}
