// The notices that a server sends outside query results.

internal import CPostgres

/// A warning or notice from the server.
package struct Notice: Equatable, Sendable {
    /// The severity, such as `WARNING` or `NOTICE`, or `FATAL` when the server ends the connection.
    package let severity: String
    package let code: SQLState
    package let message: String
    /// The server function that raised the notice, which does not depend on the locale.
    package let source: String

    /// Reads the fields of a notice or an error from its `PGresult`.
    init(_ result: OpaquePointer) {
        severity = unsafe field(cpostgres_severity_field(), of: result)
        code = unsafe SQLState(field(cpostgres_code_field(), of: result))
        message = unsafe field(cpostgres_message_field(), of: result)
        source = unsafe field(cpostgres_source_function_field(), of: result)
    }

    var isFatal: Bool { severity == "FATAL" || severity == "PANIC" }
}

/// Collects notices for the connection that it was given to.
final class NoticeBuffer {
    private static let limit = 100
    private(set) var notices: [Notice] = []

    func removeAll() -> [Notice] { exchange(&notices, with: []) }

    fileprivate func receive(_ notice: Notice) {
        // Drop the oldest, since the newest are the most useful.
        if notices.count == Self.limit { notices.removeFirst() }
        notices.append(notice)
    }

    /// Makes `connection` deliver its notices to this object, which must outlive it.
    func listen(to connection: OpaquePointer) {
        let context = unsafe Unmanaged.passUnretained(self).toOpaque()
        _ = unsafe PQsetNoticeReceiver(
            connection,
            { context, result in
                guard let context = unsafe context, let result = unsafe result else { return }
                unsafe Unmanaged<NoticeBuffer>.fromOpaque(context).takeUnretainedValue()
                    .receive(Notice(result))
            },
            context
        )
    }
}

/// One field of an error or a notice; empty if the server left it out.
func field(_ code: Int32, of result: OpaquePointer) -> String {
    unsafe PQresultErrorField(result, code).map { unsafe String(cString: $0) } ?? ""
}
