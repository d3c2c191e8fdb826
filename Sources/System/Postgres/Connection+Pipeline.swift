// Pipelining several statements in one round trip.

internal import CPostgres

extension Connection {
    /// Sends `steps` together, and returns the result of each.
    ///
    /// The server runs them in order and stops at the first failure. Outside a transaction they
    /// form an implicit one. Statements are prepared on first use, within the same round trip.
    ///
    /// - Throws: ``PostgresError/Kind/refused`` with the first failure, after which the caller must
    ///   roll back any open transaction.
    package func run(_ steps: [Step], until deadline: Deadline) throws(PostgresError) -> [Rows] {
        if let pooling, !isInTransaction {
            return try run(steps, through: pooling, until: deadline)
        }
        var results: [Rows] = []
        try pipeline(steps, into: &results, until: deadline)
        return results
    }

    /// Sends exactly `steps`, and appends the results before the first failure to `results`.
    func pipeline(
        _ steps: [Step],
        into results: inout [Rows],
        until deadline: Deadline
    ) throws(PostgresError) {
        var expected: [Expected] = []
        for step in steps { try send(step, &expected) }
        let last = steps.last.map { Work.statement($0.sql) } ?? .waiting
        let open = unsafe try open(for: last)
        guard unsafe PQpipelineSync(open) == 1 else { throw closeWithError(last) }
        var failure: PostgresError?
        for request in expected {
            guard let result = unsafe try nextResult(request.work, until: deadline) else {
                throw closeWithError(request.work)
            }
            switch unsafe PQresultStatus(result) {
            case PGRES_COMMAND_OK where request.prepares != nil:
                unsafe PQclear(result)
            case PGRES_COMMAND_OK, PGRES_TUPLES_OK, PGRES_EMPTY_QUERY:
                unsafe results.append(Rows(result))
            case let status:
                defer { unsafe PQclear(result) }
                if let sql = request.prepares { prepared[sql] = nil }
                guard status != PGRES_PIPELINE_ABORTED else { break }  // An earlier step failed.
                let refused = try unsafe serverError(result, request.work)
                failure = failure ?? refused
            }
            // Nil ends the results of one statement.
            while let more = unsafe try nextResult(request.work, until: deadline) {
                unsafe PQclear(more)
            }
        }
        // The sync's own result comes last; if it is `nil`, libpq gives a fatal error as status.
        let sync = unsafe try nextResult(last, until: deadline)
        let status = unsafe PQresultStatus(sync)
        unsafe PQclear(sync)
        guard status == PGRES_PIPELINE_SYNC else { throw closeWithError(last) }
        if let failure { throw failure }
    }

    /// Runs a script of several statements without values, outside of any pipeline.
    ///
    /// Behind a pooler, the connection's settings hold for it only within a transaction.
    package func execute(_ script: String, until deadline: Deadline) throws(PostgresError) {
        let work = Work.statement(script)
        let open = unsafe try open(for: work)
        guard unsafe PQexitPipelineMode(open) == 1, unsafe PQsendQuery(open, script) == 1 else {
            throw closeWithError(work)
        }
        var failure: PostgresError?
        while let result = unsafe try nextResult(work, until: deadline) {
            defer { unsafe PQclear(result) }
            if unsafe PQresultStatus(result) == PGRES_FATAL_ERROR {
                failure = try unsafe serverError(result, work)
            }
        }
        guard unsafe PQenterPipelineMode(open) == 1 else { throw closeWithError(work) }
        if let failure { throw failure }
    }

    // MARK: Sending

    /// A request that was sent, and whose result has yet to be read.
    private struct Expected {
        let work: Work
        /// The SQL that this request prepares, or `nil` if it returns rows.
        let prepares: String?
    }

    private func send(_ step: Step, _ expected: inout [Expected]) throws(PostgresError) {
        let work = Work.statement(step.sql)
        let open = unsafe try open(for: work)
        let types = step.parameters.map(\.type)
        var name = ""
        let isPrepared = step.isPrepared && pooling?.tracksStatements != false
        if isPrepared {
            if let kept = prepared[step.sql] {
                name = kept
            } else {
                preparedCount += 1
                name = "rota_\(preparedCount)"
                // The entry is removed again if the server does not prepare the statement.
                prepared[step.sql] = name
                let sql = step.sql + (pooling?.comment ?? "")
                let code = unsafe PQsendPrepare(open, name, sql, Int32(types.count), types)
                guard code == 1 else { throw closeWithError(work) }
                expected.append(Expected(work: work, prepares: step.sql))
            }
        }
        let sendCode = unsafe Values(step.parameters).withPointers { values, lengths, formats in
            let count = Int32(step.parameters.count)
            // The last argument, 1, asks for results in binary format.
            return isPrepared
                ? unsafe PQsendQueryPrepared(open, name, count, values, lengths, formats, 1)
                : unsafe PQsendQueryParams(
                    open,
                    step.sql,
                    count,
                    types,
                    values,
                    lengths,
                    formats,
                    1
                )
        }
        guard sendCode == 1 else { throw closeWithError(work) }
        expected.append(Expected(work: work, prepares: nil))
    }

    // MARK: Receiving

    /// Waits for the next result, or returns `nil` at the end of a statement's results.
    private func nextResult(
        _ work: Work,
        until deadline: Deadline
    ) throws(PostgresError) -> OpaquePointer? {
        let open = unsafe try open(for: work)
        while unsafe PQisBusy(open) == 1 { try exchange(work, until: deadline) }
        return unsafe PQgetResult(open)
    }

    /// Returns the server's error, or throws it if it also ended the connection.
    private func serverError(
        _ result: OpaquePointer,
        _ work: Work
    ) throws(PostgresError) -> PostgresError {
        let report = unsafe Notice(result)
        let open = unsafe try open(for: work)
        guard !report.code.text.isEmpty, unsafe PQstatus(open) != CONNECTION_BAD else {
            throw closeWithError(work)
        }
        let detail = unsafe field(cpostgres_detail_field(), of: result)
        let error = PostgresError(
            kind: report.isFatal ? .lost : .refused,
            code: report.code,
            message: detail.isEmpty ? report.message : "\(report.message). \(detail)",
            work: work
        )
        guard report.isFatal else { return error }
        close()
        throw error
    }
}

/// The encoded parameters of one statement, in a single buffer.
private struct Values {
    private var bytes: [UInt8] = []
    private var lengths: [Int32] = []
    private var starts: [Int?] = []

    init(_ parameters: [Parameter]) {
        for parameter in parameters {
            let start = bytes.count
            let isPresent = parameter.encode(into: &bytes)
            starts.append(isPresent ? start : nil)
            lengths.append(Int32(bytes.count - start))
        }
        // An empty array has no address, and to libpq a nil address is NULL.
        bytes.append(0)
    }

    func withPointers<Result>(
        _ body: (UnsafePointer<UnsafePointer<CChar>?>?, [Int32], [Int32]) -> Result
    ) -> Result {
        unsafe bytes.withUnsafeBytes { buffer in
            let base = unsafe buffer.assumingMemoryBound(to: CChar.self).baseAddress
            let pointers = unsafe starts.map { start -> UnsafePointer<CChar>? in
                guard let start, let base = unsafe base else { return nil }
                return unsafe base + start
            }
            let formats = [Int32](repeating: 1, count: starts.count)  // 1 means binary.
            return unsafe body(pointers, lengths, formats)
        }
    }
}
