internal import CODBC

/// One ODBC connection to one database, closed when the object is destroyed.
///
/// Any call may block in the driver indefinitely; ``Canceller`` cancels a statement from another
/// thread. Not `Sendable`: confine it to the thread that opened it. Nothing is committed without
/// ``commit()``, unless ``commitEachStatement()`` was called.
@safe
package final class Connection {
    private let environment: SQLHENV
    private let handle: SQLHDBC
    /// The password, kept so that it can be redacted from error messages.
    let secret: String?
    /// Whether to pass UTF-8 directly, because the driver takes bytes and the driver manager's
    /// conversion from UTF-16 would lose characters.
    let isNarrow: Bool

    /// Connects with autocommit off, so the first statement begins a transaction.
    ///
    /// A driver must be installed for `address`. `timeout` is the login timeout, which some
    /// drivers ignore.
    package init(to address: ODBCConnectionString, within timeout: Duration) throws(ODBCError) {
        let work = "connecting"
        guard let environment = unsafe Self.allocate(.environment, under: nil) else {
            throw ODBCError(work: work, state: "HY001", "the driver manager is out of memory")
        }
        let version = unsafe codbc_number(SQL_OV_ODBC3)
        unsafe SQLSetEnvAttr(environment, SQL_ATTR_ODBC_VERSION, version, 0)
        guard let handle = unsafe Self.allocate(.connection, under: environment) else {
            defer { unsafe Self.free(environment, .environment) }
            throw unsafe Diagnostics(handle: environment, kind: .environment).error(work)
        }
        unsafe self.environment = environment
        unsafe self.handle = handle
        secret = address.password
        let seconds = UInt(max(1, min(timeout.components.seconds, 3_600)))
        unsafe SQLSetConnectAttrW(handle, SQL_ATTR_LOGIN_TIMEOUT, codbc_number(seconds), 0)
        var text = address.withPassword.wide
        let code = unsafe SQLDriverConnectW(
            handle,
            nil,
            &text,
            SQLSMALLINT(SQL_NTS),
            nil,
            0,
            nil,
            SQLUSMALLINT(SQL_DRIVER_NOPROMPT)
        )
        isNarrow = unsafe codbc_succeeded(code) != 0 && Self.losesCharacters(handle)
        try check(code, work)
        try setAutocommit(SQL_AUTOCOMMIT_OFF)
    }

    /// Whether non-ASCII text is altered by a round trip through the driver.
    private static func losesCharacters(_ handle: SQLHDBC) -> Bool {
        let probe = "SELECT '\u{2602}'"
        var text = probe.wide
        var back = [SQLWCHAR](repeating: 0, count: 64)
        var length: SQLINTEGER = 0
        let code = unsafe SQLNativeSqlW(
            handle,
            &text,
            SQL_NTS,
            &back,
            SQLINTEGER(back.count),
            &length
        )
        return codbc_succeeded(code) != 0 && String(terminated: back) != probe
    }

    deinit {
        // Without this, a driver refuses to disconnect while a transaction is open.
        _ = endTransaction(SQL_ROLLBACK)
        unsafe SQLDisconnect(handle)
        unsafe Self.free(handle, .connection)
        unsafe Self.free(environment, .environment)
    }

    /// Turns on autocommit, for statements that cannot run inside a transaction.
    package func commitEachStatement() throws(ODBCError) {
        try setAutocommit(SQL_AUTOCOMMIT_ON)
    }

    /// Commits the current transaction.
    ///
    /// If it throws an error with ``ODBCError/isConnectionLost``, the outcome is unknown.
    package func commit() throws(ODBCError) {
        try check(endTransaction(SQL_COMMIT), "committing")
    }

    package func rollBack() throws(ODBCError) {
        try check(endTransaction(SQL_ROLLBACK), "rolling back")
    }

    /// Whether a rollback also undoes DDL such as `CREATE` and `ALTER`; if not, DDL commits the
    /// transaction's earlier work.
    ///
    /// - SeeAlso: ODBC 3.8, `SQLGetInfo`, `SQL_TXN_CAPABLE`.
    package var hasTransactionalDDL: Bool {
        var capability: SQLUSMALLINT = 0
        let code = unsafe SQLGetInfoW(
            handle,
            SQLUSMALLINT(SQL_TXN_CAPABLE),
            &capability,
            SQLSMALLINT(MemoryLayout<SQLUSMALLINT>.size),
            nil
        )
        return codbc_succeeded(code) != 0 && Int32(capability) == SQL_TC_ALL
    }

    /// The database product, as its driver names it; empty if it does not.
    package var product: String {
        var name = [SQLWCHAR](repeating: 0, count: 128)
        let bytes = SQLSMALLINT(name.count * MemoryLayout<SQLWCHAR>.size)
        let code = unsafe SQLGetInfoW(handle, SQLUSMALLINT(SQL_DBMS_NAME), &name, bytes, nil)
        return codbc_succeeded(code) != 0 ? String(terminated: name) : ""
    }

    /// Creates a statement, which keeps this connection open for as long as it exists.
    package func statement() throws(ODBCError) -> Statement {
        guard let made = unsafe Self.allocate(.statement, under: handle) else {
            throw diagnostics.error("preparing a statement")
        }
        return unsafe Statement(made, of: self)
    }

    private var diagnostics: Diagnostics {
        unsafe Diagnostics(handle: handle, kind: .connection, connection: self)
    }

    private func setAutocommit(_ mode: UInt) throws(ODBCError) {
        let value = unsafe codbc_number(mode)
        let code = unsafe SQLSetConnectAttrW(handle, SQL_ATTR_AUTOCOMMIT, value, SQL_IS_UINTEGER)
        try check(code, "connecting")
    }

    private func endTransaction(_ how: Int32) -> SQLRETURN {
        unsafe SQLEndTran(HandleKind.connection.rawValue, handle, SQLSMALLINT(how))
    }

    private func check(_ code: SQLRETURN, _ work: String) throws(ODBCError) {
        guard codbc_succeeded(code) != 0 else { throw diagnostics.error(work) }
    }

    private static func allocate(_ kind: HandleKind, under parent: SQLHANDLE?) -> SQLHANDLE? {
        var made: SQLHANDLE?
        let code = unsafe SQLAllocHandle(kind.rawValue, parent, &made)
        return unsafe codbc_succeeded(code) != 0 ? made : nil
    }

    fileprivate static func free(_ handle: SQLHANDLE, _ kind: HandleKind) {
        unsafe SQLFreeHandle(kind.rawValue, handle)
    }
}
