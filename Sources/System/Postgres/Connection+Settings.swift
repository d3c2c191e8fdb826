// Applies session settings so that they never leak to other clients of a pooler like PgBouncer.

internal import CPostgres

/// How statements are sent when each transaction may get another server process.
struct Pooling {
    /// The statement after each BEGIN that applies the settings, and fails on a changed server.
    let preamble: Step
    /// Whether the pooler prepares our statements on whichever process it chooses.
    let tracksStatements: Bool
    /// An SQL comment naming the schema, since such a pooler shares plans among equal statements.
    let comment: String
}

extension Connection {
    /// PostgreSQL 14, as the server numbers its versions.
    private static let version14 = 140_000
    /// SQL for a text that changes when the server restarts or the database is replaced.
    package static let serverFingerprint = """
        concat(extract(epoch FROM pg_postmaster_start_time())::numeric, ' ',
            (SELECT oid FROM pg_database WHERE datname=current_database()))
        """

    /// Whether a pooler is in between, so that session state may last for only one transaction.
    package var isPooled: Bool { pooling != nil }

    /// Makes all later statements run in `schema` with `settings`, whose values are SQL.
    ///
    /// A pooler gives its clients a fake process id, since it has to route their cancellations. If
    /// the id is real, the server process ends with this connection, and the settings are applied
    /// once. Otherwise they are applied in each transaction.
    package func configure(
        schema: String,
        settings: [String: String],
        until deadline: Deadline
    ) throws(PostgresError) {
        let query =
            "SELECT pg_backend_pid()::int8, \(Self.serverFingerprint), version() LIKE '%linux%'"
        let server = try run([.once(query)], until: deadline)[0].first
        let isDirect = unsafe try server?.integer(0) == Int64(PQbackendPID(open(for: .waiting)))
        var settings = settings
        settings["search_path"] = "'\(schema)'"
        let isLinux = server?.flag(2) == true
        if serverVersion >= Self.version14, isLinux {
            // The server then stops a statement for which we have given up waiting.
            settings["client_connection_check_interval"] = "'1s'"
        }
        if isDirect {
            settings["default_transaction_isolation"] = "'read committed'"
            settings["default_transaction_read_only"] = "'off'"
        }
        // The last argument of `set_config` limits a setting to the current transaction.
        let calls = settings.map { "set_config('\($0)', \($1), \(!isDirect))" }
            .sorted().joined(separator: ", ")
        guard !isDirect else {
            _ = try run([.once("SELECT \(calls)")], until: deadline)
            return
        }
        pooling = Pooling(
            preamble: Step(
                "SELECT 1 / (\(Self.serverFingerprint) = $1)::int4, \(calls)",
                [.text(server?.text(1))]
            ),
            tracksStatements: try poolerTracksStatements(until: deadline),
            comment: " /* \(schema) */"
        )
    }

    /// Whether the pooler tracks prepared statements, which shows in its renaming them.
    private func poolerTracksStatements(until deadline: Deadline) throws(PostgresError) -> Bool {
        // The statement looks itself up, to see whether the server knows it by the name we gave it.
        let sql = "SELECT name FROM pg_prepared_statements WHERE statement=$1"
        let rows = try run([.once("BEGIN"), Step(sql, [.text(sql)])], until: deadline)[1]
        let own = prepared.removeValue(forKey: sql) ?? ""
        let isUntracked = rows.map { $0.text(0) }.contains(own)
        let cleanup: [Step] = isUntracked ? [.once("DEALLOCATE \(own)"), .rollback] : [.rollback]
        _ = try run(cleanup, until: deadline)
        return !isUntracked
    }

    /// Runs `steps` in a new transaction, and commits it unless `steps` start with their own BEGIN.
    func run(
        _ steps: [Step],
        through pooling: Pooling,
        until deadline: Deadline
    ) throws(PostgresError) -> [Rows] {
        let isExplicit = steps.first?.beginsTransaction == true
        var all = isExplicit ? steps : [.begin] + steps + [.commit]
        all.insert(pooling.preamble, at: 1)
        var results: [Rows] = []
        do throws(PostgresError) {
            try pipeline(all, into: &results, until: deadline)
        } catch {
            // The preamble, which follows BEGIN, divides by zero if the fingerprint has changed.
            if results.count == 1, error.code == .divisionByZero {
                close()
                throw PostgresError(
                    kind: .lost,
                    message: "PostgreSQL was restarted or replaced behind the connection pooler",
                    work: .waiting
                )
            }
            if !isExplicit, isInTransaction { _ = try run([.rollback], until: deadline) }
            throw error
        }
        results.remove(at: 1)
        return isExplicit ? results : Array(results.dropFirst().dropLast())
    }
}
