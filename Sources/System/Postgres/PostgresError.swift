// Errors from a PostgreSQL server or the connection to it.

/// Why a call to a PostgreSQL server failed.
package struct PostgresError: Error, Equatable, Sendable {
    package enum Kind: Equatable, Sendable {
        /// The server rejected a statement; the connection is still usable.
        case refused
        /// The connection is missing or was lost; work in progress may have been applied.
        case lost
        /// The deadline passed and the connection was closed; work in progress may yet be applied.
        case timedOut
        /// The connection string is invalid, or cannot work with this server.
        case misconfigured
    }

    package let kind: Kind
    /// The SQLSTATE, if the server sent one.
    package let code: SQLState?
    /// The server's or libpq's message, on one line.
    package let message: String
    /// What was being done: a statement without its values, or a connection's address.
    package let work: String

    package init(kind: Kind, code: SQLState? = nil, message: String, work: String) {
        self.kind = kind
        self.code = code
        self.message = message
        self.work = work
    }

    init(kind: Kind, code: SQLState? = nil, message: String, work: Work) {
        self.init(kind: kind, code: code, message: message, work: work.description)
    }

    static func noResponse(_ work: Work) -> Self {
        Self(kind: .timedOut, message: "timed out waiting for a response", work: work)
    }
}

/// The operation in progress, which is formatted only if it fails.
enum Work: CustomStringConvertible {
    case statement(String)
    case connecting(ServerAddress.Host)
    case waiting

    var description: String {
        switch self {
        case .statement(let sql): "running `\(Self.start(of: sql))`"
        case .connecting(let host): "connecting to \(host)"
        case .waiting: "waiting"
        }
    }

    /// The first 60 characters of a statement on one line, to identify it in messages.
    private static func start(of sql: String) -> String {
        let line = sql.split { $0 == " " || $0 == "\n" }.joined(separator: " ")
        return line.count > 60 ? line.prefix(60) + "…" : line
    }
}

extension PostgresError: CustomStringConvertible {
    package var description: String {
        let code = code.map { " (\($0.text))" } ?? ""
        return "PostgreSQL, \(work): \(message)\(code)"
    }
}

/// What kind of failure a server reports.
///
/// - SeeAlso: <https://www.postgresql.org/docs/15/errcodes-appendix.html>
package struct SQLState: Hashable, Sendable {
    package let text: String

    package init(_ text: String) {
        self.text = text
    }

    /// Whether the class is a data exception, a constraint, a size limit or a trigger's error.
    package var isAboutRows: Bool { ["22", "23", "54", "P0"].contains(text.prefix(2)) }

    package static let divisionByZero = Self("22012")
    package static let notNullViolation = Self("23502")
    package static let uniqueViolation = Self("23505")
    package static let readOnlyTransaction = Self("25006")
    package static let invalidAuthorization = Self("28000")
    package static let invalidPassword = Self("28P01")
    package static let invalidDatabase = Self("3D000")
    package static let serializationFailure = Self("40001")
    package static let deadlock = Self("40P01")
    package static let insufficientPrivilege = Self("42501")
    package static let undefinedTable = Self("42P01")
    package static let undefinedColumn = Self("42703")
    package static let diskFull = Self("53100")
    package static let tooManyConnections = Self("53300")
    package static let lockNotAvailable = Self("55P03")
    package static let dataCorrupted = Self("XX001")
    package static let indexCorrupted = Self("XX002")
}

extension String {
    /// A libpq message on one line, without its references to the server's source code.
    var onOneLine: String {
        split(separator: "\n")
            .map {
                $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            }
            .filter { !$0.isEmpty && !$0.hasPrefix("LOCATION:") }
            .joined(separator: "; ")
    }
}
