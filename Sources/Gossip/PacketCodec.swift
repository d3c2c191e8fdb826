// The plaintext datagram format: a version byte, then frames of (type, length, body).

package import Vocabulary

/// Encodes frames into a datagram, and decodes them.
///
/// Decoding skips unknown frame types unless bit 7 is set, and ignores trailing fields in known
/// frames, so a release can add both.
package enum PacketCodec {
    /// The format version, which changes only if an older release could not read the rest at all.
    package static let version: UInt8 = 1
    /// The maximum number of frames accepted in one datagram.
    package static let frameLimit = 512

    fileprivate enum FrameType: UInt8 {
        case ping = 0x01
        case ack = 0x02
        case pingRequest = 0x03
        case nack = 0x04
        case statement = 0x10
        case batch = 0x20
        case have = 0x21
        case want = 0x22
        case requestedBatch = 0x23
        case endOfBatches = 0x24
        case signal = 0x30
        case signalAck = 0x31
    }

    package static func encode(_ frames: [Frame]) -> [UInt8] {
        var writer = ByteWriter()
        writer.put(byte: version)
        for frame in frames { write(frame, to: &writer) }
        return writer.bytes
    }

    /// How many bytes `frame` adds to a datagram.
    package static func size(of frame: Frame) -> Int {
        var writer = ByteWriter()
        write(frame, to: &writer)
        return writer.bytes.count
    }

    /// Decodes the frames of a datagram; safe for arbitrary input.
    ///
    /// Batches that fail `isNew` are skipped without decoding their records, since many peers push
    /// the same batch and only the first copy is needed.
    package static func decode(
        _ bytes: [UInt8],
        keeping isNew: (Revision) -> Bool = { _ in true }
    ) throws(UnreadableValue) -> [Frame] {
        var reader = try ByteReader(message: bytes)
        var frames: [Frame] = []
        while !reader.isAtEnd {
            guard frames.count < frameLimit else {
                throw reader.makeError(.outOfRange("frames", value: "more than \(frameLimit)"))
            }
            let code = try reader.byte()
            var inner = try reader.nestedReader("a frame", upTo: WireLimit.frame)
            guard let type = FrameType(rawValue: code) else {
                guard code & 0x80 == 0 else { throw reader.makeError(.unknownFrame(code)) }
                continue
            }
            if type == .batch || type == .requestedBatch, !isNew(try inner.batchRevision()) {
                continue
            }
            if let frame = try read(type, from: &inner) { frames.append(frame) }
        }
        return frames
    }

    private static func write(_ frame: Frame, to writer: inout ByteWriter) {
        switch frame {
        case .ping(let number, let target, let sender):
            writer.frame(.ping) {
                $0.put(number)
                $0.put(target?.text ?? "")
                $0.sender(sender)
            }
        case .ack(let number, let sender):
            writer.frame(.ack) {
                $0.put(number)
                $0.sender(sender)
            }
        case .pingRequest(let number, let target, let address):
            writer.frame(.pingRequest) {
                $0.put(number)
                $0.put(target.text)
                $0.put(address.text)
            }
        case .nack(let number): writer.frame(.nack) { $0.put(number) }
        case .statement(let statement): writer.frame(.statement) { $0.statement(statement) }
        case .batch(let batch): writer.frame(.batch) { $0.batch(batch) }
        case .have(let sender): writer.frame(.have) { $0.sender(sender) }
        case .want(let revision): writer.frame(.want) { $0.put(revision) }
        case .requestedBatch(let batch): writer.frame(.requestedBatch) { $0.batch(batch) }
        case .endOfBatches(let sender): writer.frame(.endOfBatches) { $0.sender(sender) }
        case .signal(let number, let signal, let sender):
            writer.frame(.signal) {
                $0.put(number)
                $0.put(sender.text)
                $0.signal(signal)
            }
        case .signalAck(let number): writer.frame(.signalAck) { $0.put(number) }
        }
    }

    /// The frame, or `nil` if it is a kind of signal this release does not know.
    private static func read(
        _ type: FrameType,
        from body: inout ByteReader
    ) throws(UnreadableValue) -> Frame? {
        switch type {
        case .ping:
            let number = try body.unsigned("a number")
            let target = try body.text("a node's name", upTo: WireLimit.name).nonEmpty
            return .ping(number, target: target.map { NodeName($0) }, from: try body.sender())
        case .ack: return .ack(try body.unsigned("a number"), from: try body.sender())
        case .pingRequest:
            let number = try body.unsigned("a number")
            return try .pingRequest(number, target: body.nodeName(), at: body.address())
        case .nack: return .nack(try body.unsigned("a number"))
        case .statement: return .statement(try body.statement())
        case .batch: return .batch(try body.batch())
        case .have: return .have(try body.sender())
        case .want: return .want(after: try body.revision())
        case .requestedBatch: return .requestedBatch(try body.batch())
        case .endOfBatches: return .endOfBatches(try body.sender())
        case .signal:
            let number = try body.unsigned("a number")
            let sender = try body.nodeName()
            guard let signal = try body.signal() else { return nil }
            return .signal(number, signal, from: sender)
        case .signalAck: return .signalAck(try body.unsigned("a number"))
        }
    }
}

private enum SignalCode {
    static let kill: UInt8 = 1
    static let settled: UInt8 = 2
    static let pendingStarts: UInt8 = 3
    static let passed: UInt8 = 4
    static let ran: UInt8 = 5
    static let notifier: UInt8 = 6
    static let timers: UInt8 = 7
    static let outageQuestion: UInt8 = 8
    static let outagePromise: UInt8 = 9
}

extension ByteWriter {
    /// Writes a frame's type, length and body; a short body does not have to be moved afterwards.
    fileprivate mutating func frame(_ type: PacketCodec.FrameType, body: (inout Self) -> Void) {
        put(byte: type.rawValue)
        put(byte: 0)  // Reserve one byte for the length, which is enough below 0x80.
        let start = bytes.count
        body(&self)
        let length = bytes.count - start
        guard length >= 0x80 else {
            bytes[start - 1] = UInt8(length)
            return
        }
        var head = ByteWriter()
        head.put(unsigned: length)
        bytes.replaceSubrange(start - 1..<start, with: head.bytes)
    }

    mutating func signal(_ value: Signal) {
        switch value {
        case .kill(let order):
            put(byte: SignalCode.kill)
            put(order.run.text)
            put(order.author)
            put(order.requestedAt)
            put(order.grace != nil)
            put(order.grace?.milliseconds ?? 0)
        case .settled(let shards):
            put(byte: SignalCode.settled)
            self.shards(shards)
        case .passed(let shards):
            put(byte: SignalCode.passed)
            self.shards(shards)
        case .ran(let lastNodes):
            put(byte: SignalCode.ran)
            put(each: lastNodes) { writer, lastNode in
                writer.put(lastNode.job.text)
                writer.put(lastNode.node.text)
                writer.put(lastNode.fence.rawValue)
            }
        case .pendingStarts:
            put(byte: SignalCode.pendingStarts)
        case .notifier:
            put(byte: SignalCode.notifier)
        case .timers(let hint):
            put(byte: SignalCode.timers)
            put(hint.job.text)
            put(hint.at)
            put(Int64(hint.buckets.rawValue))
        case .outageQuestion(let question):
            put(byte: SignalCode.outageQuestion)
            put(question)
        case .outagePromise(let question, let session):
            put(byte: SignalCode.outagePromise)
            put(question)
            put(session.rawValue)
        }
    }

    private mutating func put(_ question: OutageQuestion) {
        put(question.session.rawValue)
        put(question.askedAt.sinceBoot.milliseconds)
    }

    /// Writes times as one base plus small deltas, since most shards are at the same tick.
    private mutating func shards(_ shards: [SettledShard]) {
        let base = shards.map(\.through).max() ?? .epoch
        put(base)
        put(each: shards) { writer, settled in
            writer.put(unsigned: settled.shard.number)
            writer.put(base.unixMilliseconds - settled.through.unixMilliseconds)
        }
    }
}

extension ByteReader {
    mutating func signal() throws(UnreadableValue) -> Signal? {
        switch try byte() {
        case SignalCode.kill:
            let run = RunID(try text("a run", upTo: WireLimit.name))
            let author = try text("an author", upTo: WireLimit.text)
            let requested = try instant()
            let hasGrace = try byte() & 1 != 0
            let milliseconds = try number("a grace period", within: WireLimit.milliseconds)
            let grace: Duration? = hasGrace ? .milliseconds(milliseconds) : nil
            return .kill(KillOrder(run: run, author: author, grace: grace, requestedAt: requested))
        case SignalCode.settled: return .settled(try settledShards())
        case SignalCode.passed: return .passed(try settledShards())
        case SignalCode.ran: return .ran(try lastNodes())
        case SignalCode.pendingStarts: return .pendingStarts
        case SignalCode.notifier: return .notifier
        case SignalCode.timers:
            let job = UID(try text("a job", upTo: WireLimit.name))
            let at = try instant()
            let buckets = UInt16(clamping: try number("buckets", within: Int64(UInt16.max)))
            return .timers(TimerHint(job: job, at: at, buckets: TimerBuckets(rawValue: buckets)))
        case SignalCode.outageQuestion: return .outageQuestion(try outageQuestion())
        case SignalCode.outagePromise:
            return .outagePromise(try outageQuestion(), by: SessionID(try number()))
        default: return nil
        }
    }

    private mutating func outageQuestion() throws(UnreadableValue) -> OutageQuestion {
        let session = SessionID(try number())
        let askedAt = MonotonicInstant(sinceBoot: .milliseconds(try number()))
        return OutageQuestion(of: session, at: askedAt)
    }

    private mutating func lastNodes() throws(UnreadableValue) -> [LastNode] {
        try items(count("placements", upTo: WireLimit.lastNodes)) { reader in
            LastNode(
                job: UID(try reader.text("a job", upTo: WireLimit.name)),
                node: try reader.nodeName(),
                fence: FencingToken(try reader.number("a fencing token"))
            )
        }
    }

    private mutating func settledShards() throws(UnreadableValue) -> [SettledShard] {
        let base = try instant()
        return try items(count("settled shards", upTo: WireLimit.settled)) { reader in
            let shard = try reader.unsigned("a shard", upTo: UInt64(VirtualShard.count - 1))
            let behind = try reader.number("a timestamp", within: WireLimit.milliseconds)
            return SettledShard(
                shard: VirtualShard(number: Int(shard)),
                through: base + .milliseconds(-behind)
            )
        }
    }
}
