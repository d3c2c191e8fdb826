// The plaintext format of requests and responses on streams.

package import Vocabulary

/// Encodes and decodes the messages by which peers synchronize rosters (member lists) and jobs.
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
        switch request {
        case .pushPull(let roster): message(RequestType.pushPull) { $0.roster(roster) }
        case .compare(let digest): message(RequestType.compare) { $0.rosterDigest(digest) }
        case .pull(let revision): message(RequestType.pull) { $0.put(revision) }
        case .snapshot(let key, let base):
            message(RequestType.snapshot) { writer in
                writer.put(byte: (key == nil ? 0 : 1) | (base == nil ? 0 : 2))
                if let key { writer.put(key) }
                if let base { writer.put(base) }
            }
        case .audit(let audit): message(RequestType.audit) { $0.auditRequest(audit) }
        case .ping(let target): message(RequestType.ping) { $0.put(target.text) }
        }
    }

    package static func encode(_ reply: StreamReply) -> [UInt8] {
        switch reply {
        case .roster(let roster): message(ReplyType.roster) { $0.roster(roster) }
        case .difference(let roster, let wanted):
            message(ReplyType.difference) { writer in
                writer.roster(roster)
                writer.hashes(wanted)
            }
        case .batches(let batches):
            message(ReplyType.batches) { writer in writer.put(each: batches) { $0.batch($1) } }
        case .compacted(let oldest): message(ReplyType.compacted) { $0.put(oldest) }
        case .chunk(let chunk): message(ReplyType.chunk) { $0.chunk(chunk) }
        case .busy: message(ReplyType.busy) { _ in }
        case .tooLarge(let revision): message(ReplyType.tooLarge) { $0.put(revision) }
        case .audit(let response): message(ReplyType.audit) { $0.auditResponse(response) }
        case .pong(let sender): message(ReplyType.pong) { $0.sender(sender) }
        case .refused(let why): message(ReplyType.refused) { $0.put(String(why.prefix(200))) }
        }
    }

    private static func message(
        _ type: some RawRepresentable<UInt8>,
        body: (inout ByteWriter) -> Void
    ) -> [UInt8] {
        var writer = ByteWriter()
        writer.put(byte: PacketCodec.version)
        writer.put(byte: type.rawValue)
        body(&writer)
        return writer.bytes
    }

    /// Decodes a request; safe for arbitrary input.
    package static func decodeRequest(_ bytes: [UInt8]) throws(UnreadableValue) -> StreamRequest {
        var reader = try ByteReader(message: bytes)
        let code = try reader.byte()
        switch RequestType(rawValue: code) {
        case nil: throw reader.makeError(.unknownFrame(code))
        case .pushPull: return .pushPull(try reader.roster())
        case .compare: return .compare(try reader.rosterDigest())
        case .pull: return .pull(after: try reader.revision())
        case .snapshot:
            let flags = try reader.byte()  // Bit 0 means that a key follows, and bit 1 a base.
            return .snapshot(
                after: flags & 1 == 0 ? nil : try reader.key(),
                base: flags & 2 == 0 ? nil : try reader.position()
            )
        case .audit: return .audit(try reader.auditRequest())
        case .ping: return .ping(target: try reader.nodeName())
        }
    }

    /// Decodes a response; safe for arbitrary input.
    package static func decodeReply(_ bytes: [UInt8]) throws(UnreadableValue) -> StreamReply {
        var reader = try ByteReader(message: bytes)
        let code = try reader.byte()
        switch ReplyType(rawValue: code) {
        case nil: throw reader.makeError(.unknownFrame(code))
        case .roster: return .roster(try reader.roster())
        case .difference: return .difference(try reader.roster(), wanted: try reader.hashes())
        case .batches:
            let count = try reader.count("batches", upTo: WireLimit.batches)
            return .batches(try reader.items(count) { try $0.batch() })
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
}

extension ByteWriter {
    /// Writes a length-prefixed entry, to which a later release can append fields.
    private mutating func entry(_ write: (inout Self) -> Void) {
        var entry = ByteWriter()
        write(&entry)
        put(entry.bytes)
    }

    mutating func roster(_ value: RosterSnapshot) {
        entry { $0.sender(value.sender) }
        put(each: value.statements) { writer, statement in
            writer.entry { $0.statement(statement) }
        }
    }

    mutating func rosterDigest(_ value: RosterDigest) {
        entry { $0.sender(value.sender) }
        entry { $0.statement(value.statement) }
        hashes(value.hashes)
    }

    mutating func hashes(_ values: [UInt64]) {
        put(each: values) { $0.put(fixed: $1) }
    }
}

extension ByteReader {
    mutating func rosterDigest() throws(UnreadableValue) -> RosterDigest {
        var entry = try nestedReader("a sender", upTo: WireLimit.entry)
        let sender = try entry.sender()
        entry = try nestedReader("a member", upTo: WireLimit.entry)
        let statement = try entry.statement()
        return RosterDigest(sender: sender, statement: statement, hashes: try hashes())
    }

    mutating func hashes() throws(UnreadableValue) -> [UInt64] {
        try items(count("marks", upTo: RosterSnapshot.limit)) { try $0.fixed() }
    }

    mutating func roster() throws(UnreadableValue) -> RosterSnapshot {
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
