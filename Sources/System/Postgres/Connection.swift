internal import CPostgres
internal import Glibc
internal import Vocabulary

/// One connection (`PGconn *`) to one PostgreSQL server, closed when the object is destroyed.
///
/// Every call has a deadline of its own and blocks its thread for no longer than that. Once a call
/// has thrown anything but ``PostgresError/Kind/refused``, the connection is closed and every later
/// call throws ``PostgresError/Kind/lost``. Not `Sendable`: one thread uses it at a time.
/// <https://www.postgresql.org/docs/15/libpq-threading.html>
@safe
package final class Connection {
    /// A point in time to wait until, on a clock that counts suspended time.
    package typealias Deadline = ContinuousClock.Instant

    /// The minimum time to try each address, however many remain.
    private static let minAttemptTime = Duration.milliseconds(500)

    private var handle: OpaquePointer?
    private let buffer = NoticeBuffer()
    /// The connected host, for messages.
    package private(set) var endpoint = ""
    /// The names of the server's prepared statements, keyed by their SQL.
    var prepared: [String: String] = [:]
    var preparedCount = 0
    /// How to send statements through a pooler, or `nil` for a direct connection.
    var pooling: Pooling?

    /// Connects to the first host of `address` whose server is of the kind that it wants.
    ///
    /// libpq can try each host and address by itself, but its asynchronous API has no per-host
    /// timeout, and its other API blocks. `hostTimeout` applies to each host unless `address` sets
    /// one, and `deadline` to them all.
    ///
    /// - Throws: The hosts' failures, with the code of the most informative one.
    package init(
        to address: ServerAddress,
        within hostTimeout: Duration,
        until deadline: Deadline
    ) throws(PostgresError) {
        var failures: [PostgresError] = []
        let hostTimeout = address.hostTimeout ?? hostTimeout
        var candidates = address.hosts[...]
        while let host = candidates.popFirst() {
            let now = ContinuousClock.now
            if let resolved = host.resolved(within: min(hostTimeout, now.duration(to: deadline))) {
                candidates = resolved + candidates  // Try each of the name's addresses next.
                continue
            }
            // Divide the remaining time among the remaining candidates.
            let share = now.duration(to: deadline) / (candidates.count + 1)
            let limit = min(deadline, now + min(hostTimeout, max(share, Self.minAttemptTime)))
            do throws(PostgresError) {
                unsafe handle = try Self.open(host, of: address, buffer, until: limit)
                endpoint = host.description
                _ = buffer.removeAll()  // Discard the notices sent while connecting.
                try require(address.wanted, at: host, until: limit)
                return
            } catch {
                close()
                failures.append(error)
            }
            if ContinuousClock.now >= deadline { break }
        }
        let failure = Self.summary(of: failures, work: "connecting to \(address)")
        // The host names of an ambiguous URL may be parts of a password, so they are not shown.
        guard address.isAmbiguous else { throw failure }
        let advice = "cannot connect. Escape the URL's / and @ in a password as %2F and %40"
        throw PostgresError(
            kind: failure.kind,
            code: failure.code,
            message: advice,
            work: "connecting"
        )
    }

    /// Throws unless the server is as `wanted`, by a query, since a pooler may report stale state.
    private func require(
        _ wanted: ServerAddress.Wanted,
        at host: ServerAddress.Host,
        until deadline: Deadline
    ) throws(PostgresError) {
        guard wanted != .any else { return }
        let query = """
            SELECT pg_is_in_recovery(), current_setting('transaction_read_only') = 'on',
            pg_backend_pid()::int8
            """
        let state = try run([.once(query)], until: deadline)[0].first
        // Behind a pooler the pids differ. Its sessions may be left read-only, which is ignored.
        let isDirect = unsafe try state?.integer(2) == Int64(PQbackendPID(open(for: .waiting)))
        let isStandby = state?.flag(0) ?? true  // A missing row counts as a standby.
        let isReadOnly = isDirect && (state?.flag(1) ?? true)
        guard isStandby || (wanted == .writable && isReadOnly) else { return }
        let what = isStandby ? "a read-only standby" : "read-only"
        let message = "\(host) is \(what). Add the primary to the URL"
        throw PostgresError(kind: .lost, message: message, work: .connecting(host))
    }

    deinit {
        close()
    }

    /// Ends the connection now; the server undoes what was not committed.
    package func close() {
        guard let open = unsafe handle else { return }
        unsafe PQfinish(open)
        unsafe handle = nil
        prepared = [:]
    }

    package var isOpen: Bool { unsafe handle != nil }

    /// Whether a transaction is open, including a failed one.
    package var isInTransaction: Bool {
        unsafe handle.map { unsafe PQtransactionStatus($0) != PQTRANS_IDLE } ?? false
    }

    /// The socket's descriptor for polling, or -1 once closed.
    package var descriptor: Int32 { unsafe handle.map { unsafe PQsocket($0) } ?? -1 }

    /// Returns and clears the notices that the server has sent since the last call.
    package func takeNotices() -> [Notice] { buffer.removeAll() }

    /// The server's version, as in 150004 for 15.4.
    package var serverVersion: Int { unsafe handle.map { unsafe Int(PQserverVersion($0)) } ?? 0 }

    /// Reads what arrived while idle, and closes the connection if the server has hung up.
    ///
    /// It never blocks. Returns whether there was any notification.
    func drain() -> Bool {
        guard let open = unsafe handle else { return false }
        var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        var isAlive = true
        while isAlive, unsafe poll(&entry, 1, 0) > 0 { isAlive = unsafe PQconsumeInput(open) == 1 }
        var isNotified = false
        while let notification = unsafe PQnotifies(open) {
            isNotified = true
            unsafe PQfreemem(notification)
        }
        if !isAlive || takeNotices().contains(where: \.isFatal) { close() }
        return isNotified
    }

    // MARK: For the other files of this class

    /// Returns the libpq handle, or throws an error about `work` if the connection is closed.
    func open(for work: Work) throws(PostgresError) -> OpaquePointer {
        guard let handle = unsafe handle else {
            throw PostgresError(kind: .lost, message: "the connection is closed", work: work)
        }
        return unsafe handle
    }

    /// Closes the connection, and returns an error with the server's fatal message if it sent one.
    func closeWithError(_ work: Work) -> PostgresError {
        let message = unsafe handle.map { unsafe String(cString: PQerrorMessage($0)) } ?? ""
        let last = buffer.notices.last(where: \.isFatal)
        close()
        return PostgresError(
            kind: .lost,
            code: last?.code,
            message: last?.message
                ?? (message.isEmpty ? "the connection was lost" : message.onOneLine),
            work: work
        )
    }

    /// Flushes pending output, waits for the socket, and reads the available input.
    func exchange(_ work: Work, until deadline: Deadline) throws(PostgresError) {
        let open = unsafe try open(for: work)
        var events = Int16(POLLIN)
        switch unsafe PQflush(open) {
        case 0: break
        case 1: events |= Int16(POLLOUT)  // Some output is still unsent.
        default: throw closeWithError(work)
        }
        guard unsafe Self.wait(on: PQsocket(open), for: events, until: deadline) else {
            close()
            throw .noResponse(work)
        }
        guard unsafe PQconsumeInput(open) == 1 else { throw closeWithError(work) }
    }

    /// Waits for `events` on `socket`, and returns whether any occurred before the deadline.
    static func wait(on socket: Int32, for events: Int16, until deadline: Deadline) -> Bool {
        while true {
            let left = ContinuousClock.now.duration(to: deadline)
            guard left > .zero else { return false }
            var entry = pollfd(fd: socket, events: events, revents: 0)
            let count = unsafe poll(&entry, 1, Int32(clamping: left.milliseconds + 1))
            if count > 0 { return true }
            // If poll itself fails, the next read reports the error.
            if count < 0, errno != EINTR { return true }
        }
    }
}

// MARK: - Opening

extension Connection {
    private static func open(
        _ host: ServerAddress.Host,
        of address: ServerAddress,
        _ buffer: NoticeBuffer,
        until deadline: Deadline
    ) throws(PostgresError) -> OpaquePointer {
        var settings = address.settings
        settings["host"] = host.name
        settings["hostaddr"] = host.address
        settings["port"] = host.port
        // We enforce timeouts ourselves: see ``init(to:within:until:)``.
        settings["connect_timeout"] = nil
        let keywords = unsafe settings.keys.map { unsafe UnsafePointer<CChar>(strdup($0)) } + [nil]
        let values = unsafe settings.values.map { unsafe UnsafePointer<CChar>(strdup($0)) } + [nil]
        defer { unsafe (keywords + values).forEach { unsafe free(.init(mutating: $0)) } }
        let started = unsafe PQconnectStartParams(keywords, values, 0)
        let work = Work.connecting(host)
        guard let opened = unsafe started else {
            throw PostgresError(kind: .lost, message: "out of memory", work: work)
        }
        do throws(PostgresError) {
            unsafe buffer.listen(to: opened)
            // Connection errors include their SQLSTATE only in verbose mode.
            _ = unsafe PQsetErrorVerbosity(opened, PQERRORS_VERBOSE)
            try unsafe finish(opened, work, until: deadline)
            _ = unsafe PQsetErrorVerbosity(opened, PQERRORS_DEFAULT)
            guard unsafe PQsetnonblocking(opened, 1) == 0, unsafe PQenterPipelineMode(opened) == 1
            else {
                throw PostgresError(
                    kind: .lost,
                    message: "libpq cannot start pipelining",
                    work: work
                )
            }
            return unsafe opened
        } catch {
            unsafe PQfinish(opened)
            throw error
        }
    }

    /// Drives a connection that libpq has begun to open until it is established.
    private static func finish(
        _ connection: OpaquePointer,
        _ work: Work,
        until deadline: Deadline
    ) throws(PostgresError) {
        var step = PGRES_POLLING_WRITING
        while step != PGRES_POLLING_OK {
            guard step != PGRES_POLLING_FAILED, unsafe PQstatus(connection) != CONNECTION_BAD else {
                throw connectError(unsafe String(cString: PQerrorMessage(connection)), work)
            }
            let events = step == PGRES_POLLING_READING ? POLLIN : POLLOUT
            guard unsafe wait(on: PQsocket(connection), for: Int16(events), until: deadline) else {
                throw .noResponse(work)
            }
            step = unsafe PQconnectPoll(connection)
        }
    }

    /// How libpq words the failures that waiting does not cure; it gives them no code.
    private static let settingMistakes = [
        "no password supplied", "certificate file", "private key file", "certificate verify failed",
        "does not match host name", "does not support SSL", "channel binding required",
        "invalid ssl_m", "definition of service",
    ]

    /// Parses the SQLSTATE from a message such as `FATAL:  28P01: password authentication failed`.
    private static func connectError(_ message: String, _ work: Work) -> PostgresError {
        var code: SQLState?
        for line in message.split(separator: "\n") {
            guard let start = line.firstRange(of: ":  ")?.upperBound else { continue }
            let rest = line[start...]
            let state = rest.prefix { $0.isASCII && ($0.isUppercase || $0.isNumber) }
            guard state.count == 5, rest.dropFirst(5).hasPrefix(": ") else { continue }
            code = SQLState(String(state))
        }
        // PgBouncer uses one code for all its refusals, but its messages are always in English.
        if code == SQLState("08P01") {
            if message.contains("authentication failed") { code = .invalidPassword }
            if message.contains(/no such database|database ".*" does not exist/) {
                code = .invalidDatabase
            }
        }
        let isMistake = code == nil && settingMistakes.contains { message.contains($0) }
        let kind: PostgresError.Kind = isMistake ? .misconfigured : .lost
        return PostgresError(kind: kind, code: code, message: message.onOneLine, work: work)
    }

    /// Combines the failures of all hosts into one error, preferring one that has an SQLSTATE.
    private static func summary(of failures: [PostgresError], work: String) -> PostgresError {
        guard let best = failures.first(where: { $0.code != nil }) ?? failures.first else {
            let message = "timed out before any host was tried"
            return PostgresError(kind: .timedOut, message: message, work: work)
        }
        guard failures.count > 1 else { return best }
        return PostgresError(
            // One host's wrong certificate must not hide that the primary is merely down.
            kind: ([best] + failures).first { $0.kind != .misconfigured }?.kind ?? best.kind,
            code: best.code,
            message: failures.map(\.message).joined(separator: "; "),
            work: work
        )
    }
}
