// The binary encoding of job list commits, store metadata and node sessions in etcd.

internal import LockLease
internal import Vocabulary

extension ChangeBatch {
    var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.put(previous)
        writer.put(position)
        writer.put(each: records) { $1.write(to: &$0) }
        return writer.bytes
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        self.init(
            previous: try reader.position(),
            position: try reader.position(),
            records: try reader.list { try ObjectRecord(from: &$0) }
        )
    }
}

/// The position of the job list's newest commit, and the epoch, which rises with each restore.
struct HeadValue: Equatable, StoredValue {
    var epoch: UInt32 = 1
    var head = Position.start
    /// The newest commit that pruning removed.
    var prunedThrough: UInt64 = 0
    /// The highest fencing token of any job that pruning removed.
    var fenceFloor = FencingToken(0)

    func write(to writer: inout ByteWriter) {
        writer.put(UInt64(epoch))
        writer.put(head)
        writer.put(prunedThrough)
        writer.put(fenceFloor.rawValue)
    }
}

extension HeadValue {
    init(from reader: inout ByteReader) throws(UnreadableValue) {
        guard let epoch = UInt32(exactly: try reader.unsigned()) else { throw UnreadableValue() }
        self.epoch = epoch
        head = try reader.position()
        prunedThrough = try reader.unsigned()
        fenceFloor = FencingToken(try reader.number())
    }
}

/// The last pending start id, and the counters (pulses) that signal new starts and kill orders.
struct CounterValue: Equatable, StoredValue {
    var pendingStarts: Int64 = 0
    var startPulse: Int64 = 0
    var killPulse: Int64 = 0

    func write(to writer: inout ByteWriter) {
        writer.put(pendingStarts)
        writer.put(startPulse)
        writer.put(killPulse)
    }
}

extension CounterValue {
    init(from reader: inout ByteReader) throws(UnreadableValue) {
        pendingStarts = try reader.number()
        startPulse = try reader.number()
        killPulse = try reader.number()
    }
}

/// Identifies the store that owns the prefix; written first, and changed only by a store move.
struct IdentityValue: Equatable, StoredValue {
    static let marker = "rota store"
    static let schema: Int64 = 1

    var id: String
    var schema = Self.schema

    func write(to writer: inout ByteWriter) {
        writer.put(Self.marker)
        writer.put(schema)
        writer.put(id)
    }
}

extension IdentityValue {
    init(from reader: inout ByteReader) throws(UnreadableValue) {
        guard try reader.text() == Self.marker else { throw UnreadableValue() }
        schema = try reader.number()
        id = try reader.text()
    }
}

/// A node's session as stored, whether it is live or has ended.
struct SessionValue: Equatable, StoredValue {
    var node: NodeIdentity
    var term: Duration
    /// The nonce of the call that opened the session, which lets a retry recognize it.
    var nonce: UInt64
    /// For an ended session: its renewal count (`beat`), end time, and the ending call's nonce.
    var end: End?

    struct End: Equatable {
        var beat: Beat
        var at: Instant
        var nonce: UInt64
    }

    func write(to writer: inout ByteWriter) {
        writer.put(node.name.text)
        writer.put(node.bootID)
        writer.put(Int64(node.processID))
        writer.put(node.address)
        writer.put(term)
        writer.put(nonce)
        writer.put(end) { writer, end in
            writer.put(end.beat.rawValue)
            writer.put(end.at)
            writer.put(end.nonce)
        }
    }

    func view(_ id: SessionID, beat: Beat, openRuns: Int) -> SessionView {
        SessionView(
            id: id,
            node: node,
            beat: end?.beat ?? beat,
            term: term,
            isLive: end == nil,
            // Only a single-host store can detect that a process is gone.
            isGone: false,
            openRuns: openRuns
        )
    }
}

extension SessionValue {
    init(from reader: inout ByteReader) throws(UnreadableValue) {
        node = NodeIdentity(
            name: NodeName(try reader.text()),
            bootID: try reader.text(),
            processID: Int32(clamping: try reader.number()),
            address: try reader.text()
        )
        term = try reader.duration()
        nonce = try reader.unsigned()
        end = try reader.optional {
            try End(beat: Beat($0.number()), at: $0.instant(), nonce: $0.unsigned())
        }
    }
}
