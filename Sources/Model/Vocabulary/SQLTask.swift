// The definition of an SQL task.

/// A task that runs one or more SQL statements through ODBC; the resulting rows are its output.
package struct SQLTask: Hashable, Sendable {
    /// The columns of `rota_guard`, in which an application's database records committed work.
    package static let guardColumns = """
        job VARCHAR(64) NOT NULL, instant VARCHAR(64) NOT NULL, fence BIGINT NOT NULL, \
        run VARCHAR(64) NOT NULL, PRIMARY KEY (job, instant)
        """
    /// How long one run drains an outbox, and so how soon another replaces one that has failed.
    package static let outboxPeriod = Duration.seconds(10)

    /// ODBC's connection string without a password, or a data source's name.
    package var connection: String
    /// A template that names a secret; `nil` if the database needs no password.
    package var password: String?
    /// Empty if the task drains an ``outbox``.
    package var statement: String
    /// The table whose rows the task turns into timers, instead of running a statement.
    package var outbox: String?
    /// Templates for the question marks in the statement, in order; `nil` is NULL.
    package var parameters: [String?] = []
    /// Whether a marker row in the same transaction keeps a retry from repeating the effect.
    package var once = false
    /// Whether the run counts as skipped if the statement finds and changes no row.
    package var skipsWithoutRows = false
    /// Whether the statement runs in a transaction, and so takes effect atomically.
    package var isTransaction = true
    /// How many rows are printed; further ones are only counted.
    package var rowLimit = 1_000

    package init(connection: String, statement: String) {
        self.connection = connection
        self.statement = statement
    }
}

extension JobSpec {
    /// Whether the job drains an application's outbox.
    package var isOutbox: Bool {
        if case .sql(let task) = task { task.outbox != nil } else { false }
    }
}
