// Translates PostgreSQL errors into store errors that say how to fix them.

internal import LockLease
internal import Postgres

extension PostgresError {
    /// Whether this transaction was rolled back because of a conflict with another.
    var isConflict: Bool {
        guard kind == .refused else { return false }
        switch code {
        case .deadlock, .serializationFailure, .uniqueViolation: return true
        // Our statements raise these two on purpose, to abort if the data they relied on changed.
        case .notNullViolation, .divisionByZero: return true
        default: return false
        }
    }

    /// Whether the server is not, or no longer, one that can be written to.
    var indicatesServerChange: Bool {
        [.readOnlyTransaction, .undefinedTable, .undefinedColumn].contains(code)
    }
}

extension StoreError {
    /// Converts an error from the server at `url`.
    ///
    /// - Parameters:
    ///   - error: The error from the server or libpq.
    ///   - url: The server's address; its secrets are never shown.
    ///   - isCommitSent: Whether the transaction in progress may have committed.
    init(_ error: PostgresError, at url: SchemaAddress, isCommitSent: Bool) {
        let address = "\(url.address)"
        let detail = "\(error.message)\(error.code.map { " (\($0.text))" } ?? "")"
        let user = url.address.user.map { "the user \($0)" } ?? "this user"
        if isCommitSent, error.kind == .lost || error.kind == .timedOut {
            self = .unknown("\(address): \(detail)")
            return
        }
        switch error.code {
        case .invalidPassword, .invalidAuthorization:
            self = .incompatible(
                """
                \(address): authentication failed for \(user): \(detail). Correct the password in \
                the URL or in PGPASSFILE, or allow the user in the server's pg_hba.conf
                """
            )
        case .invalidDatabase:
            self = .incompatible(
                """
                \(address): \(detail). Create it with CREATE DATABASE, or name another database in \
                the URL
                """
            )
        case .insufficientPrivilege:
            self = .incompatible(
                """
                \(address): \(detail). \(user) \(url.requiredPrivileges)
                """
            )
        case .tooManyConnections:
            self = .unavailable(
                """
                \(address) has too many connections. Raise max_connections, or the CONNECTION \
                LIMIT of \(user) or of the database
                """
            )
        case .diskFull: self = .full("\(address): \(detail)")
        case .dataCorrupted, .indexCorrupted: self = .corrupt("\(address): \(detail)")
        case .readOnlyTransaction:
            self = .unavailable("\(address) is read-only: \(detail)")
        case _ where error.kind == .misconfigured: self = .incompatible("store: \(detail)")
        case let code? where code.isAboutRows: self = .refused("\(address): \(detail)")
        default: self = .unavailable("\(address): \(detail)")
        }
    }
}
