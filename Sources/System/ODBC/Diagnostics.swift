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
    private static let recordLimit = 8
    private static let messageLimit = 2_048

    let handle: SQLHANDLE?
    let kind: HandleKind
    /// Whether the driver takes UTF-8 rather than UTF-16.
    let isNarrow: Bool
    /// A string to redact from every message.
    let secret: String?

    /// Converts the last call's diagnostics to an error about `work`.
    ///
    /// With `wasCancelled`, missing diagnostics are reported as a cancellation, because the driver
    /// manager discards them whenever cancellation is requested again.
    func error(_ work: String, wasCancelled: Bool = false) -> ODBCError {
        let records = read()
        guard !records.isEmpty else {
            guard !wasCancelled else {
                return ODBCError(work: work, state: "HY008", "the statement was cancelled")
            }
            return ODBCError(work: work, state: "HY000", "the ODBC driver gave no reason")
        }
        return ODBCError(work: work, records: records)
    }

    func read() -> [ODBCError.Record] {
        var records: [ODBCError.Record] = []
        for number in 1...Self.recordLimit {
            let record = isNarrow ? narrowRecord(Int16(number)) : wideRecord(Int16(number))
            guard let record else { break }
            records.append(record)
        }
        return records
    }

    private func narrowRecord(_ number: Int16) -> ODBCError.Record? {
        var state = [SQLCHAR](repeating: 0, count: 6)
        var native: SQLINTEGER = 0
        var message = [SQLCHAR](repeating: 0, count: Self.messageLimit)
        var length: SQLSMALLINT = 0
        let code = unsafe SQLGetDiagRec(
            kind.rawValue,
            handle,
            number,
            &state,
            &native,
            &message,
            SQLSMALLINT(Self.messageLimit),
            &length
        )
        guard codbc_succeeded(code) != 0 else { return nil }
        return ODBCError.Record(
            state: String(terminated: state),
            native: native,
            message: Self.sanitized(String(terminated: message), without: secret)
        )
    }

    private func wideRecord(_ number: Int16) -> ODBCError.Record? {
        var state = [SQLWCHAR](repeating: 0, count: 6)
        var native: SQLINTEGER = 0
        var message = [SQLWCHAR](repeating: 0, count: Self.messageLimit)
        var length: SQLSMALLINT = 0
        let code = unsafe SQLGetDiagRecW(
            kind.rawValue,
            handle,
            number,
            &state,
            &native,
            &message,
            SQLSMALLINT(Self.messageLimit),
            &length
        )
        guard codbc_succeeded(code) != 0 else { return nil }
        // For a truncated message, `length` is still the full length.
        let units = message.prefix(min(max(0, Int(length)), Self.messageLimit - 1))
        return ODBCError.Record(
            state: String(wide: state.prefix { $0 != 0 }),
            native: native,
            message: Self.sanitized(String(wide: units.prefix { $0 != 0 }), without: secret)
        )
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
