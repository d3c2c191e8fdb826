internal import CommandTable
internal import Vocabulary

/// The command `outbox schema`, which prints the tables that an application's database needs.
struct OutboxSchema: CommandHandler {
    private enum Database: String, CaseIterable {
        case postgresql, mariadb, sqlite

        /// The type and the constraints of a column.
        func definition(of column: OutboxRow.Column) -> String {
            switch (column, self) {
            case (.id, .postgresql): "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY"
            case (.id, .mariadb): "BIGINT AUTO_INCREMENT PRIMARY KEY"
            case (.id, .sqlite): "INTEGER PRIMARY KEY AUTOINCREMENT"
            case (.uid, _): "VARCHAR(36) NOT NULL DEFAULT (\(uniqueText))"
            case (.job, _): "VARCHAR(255) NOT NULL"
            case (.key, _), (.group, _): "VARCHAR(255)"
            case (.operation, _): "VARCHAR(16) NOT NULL DEFAULT '\(OutboxRow.Operation.set)'"
            case (.due, _): "VARCHAR(64) NOT NULL DEFAULT (\(now))"
            case (.sent, _): "VARCHAR(64)"
            case (.delay, _): "DOUBLE PRECISION"
            case (.payload, .mariadb), (.parameters, .mariadb): "MEDIUMTEXT"
            case (.payload, _), (.parameters, _), (.builds, _), (.traceparent, _), (.error, _):
                "TEXT"
            }
        }

        private var uniqueText: String {
            switch self {
            case .postgresql: "gen_random_uuid()"
            case .mariadb: "UUID()"
            case .sqlite: "lower(hex(randomblob(16)))"
            }
        }

        /// The time as text with a zone, which no setting of a session or a driver changes.
        private var now: String {
            switch self {
            case .postgresql:
                #"to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')"#
            case .mariadb: "CONCAT(UTC_TIMESTAMP(3), 'Z')"
            case .sqlite: "strftime('%Y-%m-%dT%H:%M:%fZ', 'now')"
            }
        }

        var statements: [String] {
            let columns = OutboxRow.Column.allCases.map { "  \($0.rawValue) \(definition(of: $0))" }
            let options = self == .mariadb ? " ENGINE InnoDB COLLATE utf8mb4_bin" : ""
            // MariaDB has no partial indexes, so it indexes the first character of `error`.
            let indexed =
                self == .mariadb
                ? "(job, timer_key, error(1))" : "(job, timer_key) WHERE error IS NOT NULL"
            return [
                "CREATE TABLE rota_outbox (\n\(columns.joined(separator: ",\n"))\n)\(options)",
                "CREATE INDEX rota_outbox_refused ON rota_outbox \(indexed)",
                "CREATE TABLE IF NOT EXISTS rota_guard (\(SQLTask.guardColumns))\(options)",
            ]
        }
    }

    static let database = Argument(
        "DATABASE",
        "postgresql, mariadb or sqlite",
        from: .choices(Database.allCases.map(\.rawValue))
    )

    let session: Session

    func print() async throws(Failure) {
        let name = given.value(Self.database)
        guard let statements = Database(rawValue: name)?.statements else {
            throw .invalid("DATABASE", name, expected: "postgresql, mariadb or sqlite")
        }
        session.print(["statements": .of(statements)], as: name) {
            statements.map { $0 + ";\n" }.joined()
        }
    }
}
