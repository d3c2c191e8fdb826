// The plaintext format of requests and responses on streams.

package import Vocabulary

/// Encodes and decodes stream messages.
package enum StreamCodec {
    /// The size limit for a whole message, which the transport enforces and splits into frames.
    package static let messageLimit = 64 << 20

    private enum RequestType: UInt8 {
        case pushPull = 1
        case pull = 2
        case snapshot = 3
        case ping = 4
        case audit = 5
        case compare = 6
    }

    private enum ReplyType: UInt8 {
        case roster = 1
        case batches = 2
        case compacted = 3
        case pong = 5
        case refused = 6
        case chunk = 7
        case busy = 8
        case tooLarge = 9
        case audit = 10
        case difference = 11
    }

    package static func encode(_ request: StreamRequest) -> [UInt8] {
        var writer = ByteWriter()
        writer.byte(PacketCodec.version)
        switch request {
        case .pushPull(let roster):
            writer.byte(RequestType.pushPull.rawValue)
            writer.roster(roster)
        case .compare(let rosterDigest):
            writer.byte(RequestType.compare.rawValue)
            writer.rosterDigest(rosterDigest)
        case .pull(let revision):
            writer.byte(RequestType.pull.rawValue)
            writer.revision(revision)
        case .snapshot(let key, let base):
            writer.byte(RequestType.snapshot.rawValue)
            writer.byte((key == nil ? 0 : 1) | (base == nil ? 0 : 2))
            if let key { writer.key(key) }
            if let base { writer.position(base) }
        case .audit(let audit):
            writer.byte(RequestType.audit.rawValue)
            writer.auditRequest(audit)
        case .ping(let target):
            writer.byte(RequestType.ping.rawValue)
            writer.text(target.text)
        }
        return writer.bytes
    }

    package static func encode(_ reply: StreamReply) -> [UInt8] {
        var writer = ByteWriter()
        writer.byte(PacketCodec.version)
        switch reply {
        case .roster(let roster):
            writer.byte(ReplyType.roster.rawValue)
            writer.roster(roster)
        case .difference(let roster, let wanted):
            writer.byte(ReplyType.difference.rawValue)
            writer.roster(roster)
            writer.hashes(wanted)
        case .batches(let batches):
            writer.byte(ReplyType.batches.rawValue)
            writer.number(batches.count)
            for batch in batches { writer.batch(batch) }
        case .compacted(let oldest):
            writer.byte(ReplyType.compacted.rawValue)
            writer.revision(oldest)
        case .chunk(let chunk):
            writer.byte(ReplyType.chunk.rawValue)
            writer.chunk(chunk)
        case .busy: writer.byte(ReplyType.busy.rawValue)
        case .tooLarge(let revision):
            writer.byte(ReplyType.tooLarge.rawValue)
            writer.revision(revision)
        case .audit(let response):
            writer.byte(ReplyType.audit.rawValue)
            writer.auditResponse(response)
        case .pong(let sender):
            writer.byte(ReplyType.pong.rawValue)
            writer.sender(sender)
        case .refused(let why):
            writer.byte(ReplyType.refused.rawValue)
            writer.text(String(why.prefix(200)))
        }
        return writer.bytes
    }

    /// Decodes a request; safe for arbitrary input.
    package static func decodeRequest(
        _ bytes: [UInt8]
    ) throws(GossipCodecError) -> StreamRequest {
        var reader = try makeReader(bytes)
        let code = try reader.byte()
        guard let type = RequestType(rawValue: code) else {
            throw reader.makeError(.unknownFrame(code))
        }
        switch type {
        case .pushPull: return .pushPull(try reader.roster())
        case .compare: return .compare(try reader.rosterDigest())
        case .pull: return .pull(after: try reader.revision())
        case .snapshot:
            let flags = try reader.byte()
            return .snapshot(
                after: flags & 1 == 0 ? nil : try reader.key(),
                base: flags & 2 == 0 ? nil : try reader.position()
            )
        case .audit: return .audit(try reader.auditRequest())
        case .ping: return .ping(target: try reader.nodeName())
        }
    }

    /// Decodes a response; safe for arbitrary input.
    package static func decodeReply(_ bytes: [UInt8]) throws(GossipCodecError) -> StreamReply {
        var reader = try makeReader(bytes)
        let code = try reader.byte()
        guard let type = ReplyType(rawValue: code) else {
            throw reader.makeError(.unknownFrame(code))
        }
        switch type {
        case .roster: return .roster(try reader.roster())
        case .difference: return .difference(try reader.roster(), wanted: try reader.hashes())
        case .batches:
            var batches: [ChangeBatch] = []
            for _ in 0..<(try reader.count("batches", upTo: WireLimit.batches)) {
                batches.append(try reader.batch())
            }
            return .batches(batches)
        case .compacted: return .compacted(oldest: try reader.revision())
        case .chunk: return .chunk(try reader.chunk())
        case .busy: return .busy
        case .tooLarge: return .tooLarge(try reader.revision())
        case .audit: return .audit(try reader.auditResponse())
        case .pong: return .pong(try reader.sender())
        case .refused: return .refused(try reader.text("an error message", upTo: WireLimit.text))
        }
    }

    /// How many bytes `batch` adds to a response.
    package static func size(of batch: ChangeBatch) -> Int {
        var writer = ByteWriter()
        writer.batch(batch)
        return writer.bytes.count
    }

    private static func makeReader(_ bytes: [UInt8]) throws(GossipCodecError) -> ByteReader {
        var reader = ByteReader(bytes)
        let version = try reader.byte()
        guard version == PacketCodec.version else {
            throw reader.makeError(.unknownVersion(version))
        }
        return reader
    }
}

extension ByteWriter {
    mutating func roster(_ value: RosterSnapshot) {
        // Entries are length-prefixed, so that a later release can append fields.
        var entry = ByteWriter()
        entry.sender(value.sender)
        block(entry.bytes)
        number(value.statements.count)
        for statement in value.statements {
            entry = ByteWriter()
            entry.statement(statement)
            block(entry.bytes)
        }
    }
}

extension ByteWriter {
    mutating func rosterDigest(_ value: RosterDigest) {
        var entry = ByteWriter()
        entry.sender(value.sender)
        block(entry.bytes)
        entry = ByteWriter()
        entry.statement(value.statement)
        block(entry.bytes)
        hashes(value.hashes)
    }

    mutating func hashes(_ values: [UInt64]) {
        number(values.count)
        for value in values { uint64(value) }
    }
}

extension ByteReader {
    mutating func rosterDigest() throws(GossipCodecError) -> RosterDigest {
        var entry = try nestedReader("a sender", upTo: WireLimit.entry)
        let sender = try entry.sender()
        entry = try nestedReader("a member", upTo: WireLimit.entry)
        let statement = try entry.statement()
        return RosterDigest(sender: sender, statement: statement, hashes: try hashes())
    }

    mutating func hashes() throws(GossipCodecError) -> [UInt64] {
        var values: [UInt64] = []
        for _ in 0..<(try count("marks", upTo: RosterSnapshot.limit)) {
            values.append(try uint64())
        }
        return values
    }

    mutating func roster() throws(GossipCodecError) -> RosterSnapshot {
        var entry = try nestedReader("a sender", upTo: WireLimit.entry)
        let sender = try entry.sender()
        var statements: [Statement] = []
        for _ in 0..<(try count("members", upTo: RosterSnapshot.limit)) {
            entry = try nestedReader("a member", upTo: WireLimit.entry)
            // One entry that this release cannot decode must not invalidate the others.
            if let statement = ifValid({ try entry.statement() }) { statements.append(statement) }
        }
        return RosterSnapshot(sender: sender, statements: statements)
    }
}
