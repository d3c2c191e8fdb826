// Reading ODBC diagnostic records.

internal import CODBC

/// Kinds of handles, by ODBC's numbers.
enum HandleKind: Int16 {
    case environment = 1
    case connection = 2
    case statement = 3
}

/// Reads the diagnostics of a handle.
@safe
struct Diagnostics {
    private static let recordLimit: Int16 = 8
    private static let messageLimit: Int16 = 2_048

    let handle: SQLHANDLE?
    let kind: HandleKind
    /// Supplies the driver's encoding, and the password to redact from every message.
    var connection: Connection?

    private var isNarrow: Bool { connection?.isNarrow == true }

    /// Converts the last call's diagnostics to an error about `work`.
    ///
    /// With `wasCancelled`, missing diagnostics are reported as a cancellation, because the driver
    /// manager discards them whenever cancellation is requested again.
    func error(_ work: String, wasCancelled: Bool = false) -> ODBCError {
        let records = unsafe isNarrow ? records(SQLGetDiagRec) : records(SQLGetDiagRecW)
        guard records.isEmpty else { return ODBCError(work: work, records: records) }
        return wasCancelled
            ? ODBCError(work: work, state: "HY008", "the statement was cancelled")
            : ODBCError(work: work, state: "HY000", "the ODBC driver gave no reason")
    }

    /// Reads the records with the UTF-8 or UTF-16 form of `SQLGetDiagRec`.
    private func records<Unit: FixedWidthInteger>(
        _ read: (Int16, SQLHANDLE?, Int16, Out<Unit>, Out<Int32>, Out<Unit>, Int16, Out<Int16>) ->
            SQLRETURN
    ) -> [ODBCError.Record] {
        let (kind, limit) = (kind.rawValue, Self.messageLimit)
        var records: [ODBCError.Record] = []
        for number in 1...Self.recordLimit {
            var state = [Unit](repeating: 0, count: 6)
            var native: SQLINTEGER = 0
            var text = [Unit](repeating: 0, count: Int(limit))
            var length: SQLSMALLINT = 0
            let code = unsafe read(kind, handle, number, &state, &native, &text, limit, &length)
            guard codbc_succeeded(code) != 0 else { break }
            // For a truncated message, `length` is still the full length.
            if !isNarrow { text[Int(min(max(0, length), limit - 1))] = 0 }
            let message = Self.sanitized(String(terminated: text), without: connection?.secret)
            records.append(
                .init(state: String(terminated: state), native: native, message: message)
            )
        }
        return records
    }

    /// Returns a message on one line, without `secret` and prefixes such as `[unixODBC][Driver]`.
    static func sanitized(_ text: String, without secret: String?) -> String {
        var rest = text[...]
        while rest.first == "[", let end = rest.firstIndex(of: "]") {
            rest = rest[rest.index(after: end)...].drop { $0 == " " }
        }
        var message = rest.split { $0.isNewline }
            .map { $0.split(separator: " ").joined(separator: " ") }
            .filter { !$0.isEmpty }
            .joined(separator: "; ")
        if let secret, !secret.isEmpty { message = message.replacing(secret, with: "***") }
        return message
    }
}
