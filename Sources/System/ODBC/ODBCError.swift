/// Why a call through ODBC failed, in the database, its driver or the driver manager.
package struct ODBCError: Error, Equatable, Sendable {
    /// One diagnostic record, in the order in which ODBC ranks them.
    package struct Record: Equatable, Sendable {
        /// The five-character SQLSTATE, whose first two characters are the class.
        ///
        /// - SeeAlso: ODBC Programmer's Reference, appendix A.
        package let state: String
        /// The database's native error code.
        package let native: Int32
        /// The driver's message on one line, with passwords redacted.
        package let message: String
    }

    /// What was being done: a statement without its values, or connecting.
    package let work: String
    /// The diagnostic records, never empty; the first is the cause.
    package let records: [Record]

    /// The SQLSTATE of the first record.
    package var state: String { records.first?.state ?? "HY000" }

    /// Whether the connection was lost, so the work in progress may or may not have been applied.
    ///
    /// Class 08 is a connection exception, and 57P includes PostgreSQL's shutdown and crash codes.
    package var isConnectionLost: Bool { state.hasPrefix("08") || state.hasPrefix("57P") }
}

extension ODBCError: CustomStringConvertible {
    package var description: String {
        let messages = records.prefix(3).map { "\($0.message) (SQLSTATE \($0.state))" }
        return "\(work): \(messages.joined(separator: "; "))"
    }
}

extension ODBCError {
    /// Creates an error for which the driver supplied no diagnostics.
    init(work: String, state: String, _ message: String) {
        self.init(work: work, records: [Record(state: state, native: 0, message: message)])
    }
}
