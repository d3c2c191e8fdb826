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

    var isFatal: Bool { severity == "FATAL" || severity == "PANIC" }
}

/// Collects notices for the connection that it was given to.
final class NoticeBuffer {
    private static let limit = 100
    private(set) var notices: [Notice] = []

    func removeAll() -> [Notice] {
        defer { notices = [] }
        return notices
    }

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
                let notice = unsafe Notice(
                    severity: field(cpostgres_severity_field(), of: result),
                    code: SQLState(field(cpostgres_code_field(), of: result)),
                    message: field(cpostgres_message_field(), of: result),
                    source: field(cpostgres_source_function_field(), of: result)
                )
                unsafe Unmanaged<NoticeBuffer>.fromOpaque(context).takeUnretainedValue()
                    .receive(notice)
            },
            context
        )
    }
}

/// One field of an error or a notice; empty if the server left it out.
func field(_ code: Int32, of result: OpaquePointer) -> String {
    unsafe PQresultErrorField(result, code).map { unsafe String(cString: $0) } ?? ""
}
