// The binary encoding of runs, triggers, skips and kill orders.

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
        return RunKey(
            job: job,
            scheduledTime: instant,
            shard: Shard(index: index, of: count),
            attempt: Int(try number())
        )
    }

    package mutating func cause() throws(UnreadableValue) -> Cause {
        guard let cause = Cause(word: try text(), detail: try text()) else {
            throw UnreadableValue()
        }
        return cause
    }

    mutating func lineage() throws(UnreadableValue) -> Lineage {
        Lineage(isManual: try flag(), retries: Int(try number()), losses: Int(try number()))
    }

    mutating func killOrder(of run: RunID) throws(UnreadableValue) -> KillOrder {
        KillOrder(
            run: run,
            author: try text(),
            grace: try optional { try $0.duration() },
            requestedAt: try instant()
        )
    }

    package mutating func jobName() throws(UnreadableValue) -> ObjectKey {
        ObjectKey(tenant: try text(), kind: .job, name: try text())
    }
}

extension StoredRun {
    package var bytes: [UInt8] {
        var writer = ByteWriter()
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
        return writer.bytes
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
        retry = try reader.optional { TriggerID(try $0.number()) }
        if !reader.isAtEnd { record.read(details: try reader.data()) }
    }
}

extension ByteReader {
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
}

extension PendingTrigger {
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.put(trigger.key)
        writer.put(job: trigger.name)
        writer.put(trigger.cause)
        writer.put(trigger.notBefore)
        writer.put(lineage)
        return writer.bytes
    }

    package init(_ id: TriggerID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        trigger = Trigger(
            id: id,
            key: try reader.runKey(),
            name: try reader.jobName(),
            cause: try reader.cause(),
            notBefore: try reader.instant()
        )
        lineage = try reader.lineage()
    }
}

extension StoredSkip {
    /// The encoded skip, without its last scheduled time, which is stored in the key.
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.put(range.from)
        writer.put(Int64(range.count))
        writer.put(range.reason.rawValue)
        writer.put(at)
        return writer.bytes
    }

    package init(through: Instant, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        let from = try reader.instant()
        let count = Int(try reader.number())
        range = SkipRange(from: from, through: through, count: count, reason: try reader.choice())
        at = try reader.instant()
    }
}

extension KillOrder {
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.put(self)
        return writer.bytes
    }

    package init(_ run: RunID, _ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        self = try reader.killOrder(of: run)
    }
}
