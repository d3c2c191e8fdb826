// The binary encoding of runs, pending starts, skips and kill orders.

package import Vocabulary

extension ByteWriter {
    package mutating func put(_ key: RunKey) {
        put(key.job.text)
        put(key.scheduledTime)
        put(Int64(key.shard.index))
        put(Int64(key.shard.count))
        put(Int64(key.attempt))
    }

    package mutating func put(_ cause: Cause) {
        put(cause.word)
        put(cause.detail)
    }

    /// Writes a pending start without its id.
    package mutating func put(fieldsOf pendingStart: PendingStart) {
        put(pendingStart.key)
        put(job: pendingStart.name)
        put(pendingStart.cause)
        put(pendingStart.notBefore)
    }

    mutating func put(_ lineage: Lineage) {
        put(lineage.isManual)
        put(Int64(lineage.retries))
        put(Int64(lineage.losses))
    }

    mutating func put(_ order: KillOrder) {
        put(order.author)
        put(order.grace) { $0.put($1) }
        put(order.requestedAt)
    }

    mutating func put(_ exit: ExitStatus) {
        let (kind, number): (UInt64, Int64) =
            switch exit {
            case .code(let code): (0, Int64(code))
            case .signal(let number): (1, Int64(number))
            case .httpStatus(let status): (2, Int64(status))
            }
        put(kind)
        put(number)
    }

    /// Writes a job's key without its kind, which is implied.
    package mutating func put(job name: ObjectKey) {
        put(name.tenant)
        put(name.name)
    }
}

extension ByteReader {
    package mutating func runKey() throws(UnreadableValue) -> RunKey {
        let job = UID(try text())
        let instant = try instant()
        let (index, count) = (Int(try number()), Int(try number()))
        guard count >= 1, (1...count).contains(index) else { throw UnreadableValue() }
        let shard = Shard(index: index, of: count)
        return RunKey(job: job, scheduledTime: instant, shard: shard, attempt: Int(try number()))
    }

    package mutating func cause() throws(UnreadableValue) -> Cause {
        guard let cause = Cause(word: try text(), detail: try text()) else {
            throw UnreadableValue()
        }
        return cause
    }

    package mutating func pendingStart(_ id: PendingStartID) throws(UnreadableValue) -> PendingStart
    {
        try PendingStart(
            id: id,
            key: runKey(),
            name: jobName(),
            cause: cause(),
            notBefore: instant()
        )
    }

    mutating func lineage() throws(UnreadableValue) -> Lineage {
        Lineage(isManual: try flag(), retries: Int(try number()), losses: Int(try number()))
    }

    mutating func killOrder(of run: RunID) throws(UnreadableValue) -> KillOrder {
        let (author, grace) = try (text(), optional { try $0.duration() })
        return KillOrder(run: run, author: author, grace: grace, requestedAt: try instant())
    }

    mutating func exit() throws(UnreadableValue) -> ExitStatus {
        let kind = try unsigned()
        let number = try number()
        switch kind {
        case 0: return .code(Int32(clamping: number))
        case 1: return .signal(Int32(clamping: number))
        case 2: return .httpStatus(Int(number))
        default: throw UnreadableValue()
        }
    }

    package mutating func jobName() throws(UnreadableValue) -> ObjectKey {
        ObjectKey(tenant: try text(), kind: .job, name: try text())
    }
}

extension StoredRun: StoreEncodable {
    package func write(to writer: inout ByteWriter) {
        writer.put(record.key)
        writer.put(job: record.name)
        writer.put(record.cause)
        writer.put(lineage)
        writer.put(record.fence.rawValue)
        writer.put(record.revision)
        writer.put(record.node.text)
        writer.put(record.session.rawValue)
        writer.put(record.state.rawValue)
        writer.put(record.claimedAt)
        writer.put(record.finishedAt) { $0.put($1) }
        writer.put(record.exit) { $0.put($1) }
        writer.put(record.reason)
        writer.put(record.kill) { $0.put($1) }
        writer.put(retry?.rawValue) { $0.put($1) }
        // The details come last, so that releases before 0.3.0 ignore them.
        let details = record.details
        if !details.isEmpty { writer.put(details) }
    }

    package init(_ id: RunID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        let key = try reader.runKey()
        let name = try reader.jobName()
        let cause = try reader.cause()
        lineage = try reader.lineage()
        record = RunRecord(
            id: id,
            key: key,
            name: name,
            cause: cause,
            fence: FencingToken(try reader.number()),
            revision: try reader.revision(),
            node: NodeName(try reader.text()),
            session: SessionID(try reader.number()),
            state: try reader.choice(),
            claimedAt: try reader.instant(),
            finishedAt: try reader.optional { try $0.instant() }
        )
        record.exit = try reader.optional { try $0.exit() }
        record.ending = RunEnding(legacyText: try reader.text())
        record.kill = try reader.optional { try $0.killOrder(of: id) }
        retry = try reader.optional { PendingStartID(try $0.number()) }
        if !reader.isAtEnd { record.read(details: try reader.data()) }
    }
}

extension StoredStart: StoreEncodable {
    package func write(to writer: inout ByteWriter) {
        writer.put(fieldsOf: pendingStart)
        writer.put(lineage)
    }

    package init(_ id: PendingStartID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        pendingStart = try reader.pendingStart(id)
        lineage = try reader.lineage()
    }
}

extension StoredSkip: StoreEncodable {
    /// Encodes the skip, without its last scheduled time, which is stored in the key.
    package func write(to writer: inout ByteWriter) {
        writer.put(range.from)
        writer.put(Int64(range.count))
        writer.put(range.storedReason)
        writer.put(at)
    }

    package init(through: Instant, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        let from = try reader.instant()
        let count = Int(try reader.number())
        let reason = try reader.text()
        guard
            let range = SkipRange(from: from, through: through, count: count, storedReason: reason)
        else { throw UnreadableValue() }
        self.range = range
        at = try reader.instant()
    }
}

extension KillOrder: StoreEncodable {
    package func write(to writer: inout ByteWriter) { writer.put(self) }

    package init(_ run: RunID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        self = try reader.killOrder(of: run)
    }
}
