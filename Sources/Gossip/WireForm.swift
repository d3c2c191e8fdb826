// The wire format of members and job list entries.
//
// A statement is an update about one member. A batch is one commit to the job list, and a position
// identifies a point in the history of those commits.

internal import Vocabulary

/// Size limits on the wire; exceeding one is the sender's error.
enum WireLimit {
    static let name = 127
    static let address = 255
    static let tags = 32
    static let tagBytes = 480
    static let zones = 4
    static let zone = 64
    static let body = 16 << 20
    static let frame = 65_535
    /// The limit for one statement in a roster snapshot, far above what today's fields need.
    static let entry = 16 << 10
    static let text = 1_024
    static let records = 1 << 20
    static let batches = 10_000
    static let buckets = 4_096
    static let settled = VirtualShard.count  // The entries in a list of settled shards.
    static let lastNodes = 100
    /// 100,000 years around 1970, so that sums of two cannot overflow.
    static let milliseconds: Int64 = 3_155_760_000_000_000
    static let seconds: UInt64 = 3_155_760_000
}

extension ByteWriter {
    mutating func sender(_ value: Sender) {
        put(value.name.text)
        put(value.bootEpoch)
        put(value.position)
        health(value.health)
    }

    mutating func health(_ value: PeerHealth) {
        put(UInt64(value.load.running))
        put(UInt64(value.load.slots))
        put(byte: value.healthScore)
        put(fixed: value.rosterDigest)
        // 0 encodes a missing time; a clock before 1970 is wrong anyway.
        let milliseconds = value.wallClock?.unixMilliseconds ?? -1
        put(milliseconds < 0 ? 0 : UInt64(milliseconds) + 1)
    }

    mutating func statement(_ value: Statement) {
        member(value.member)
        put(value.ageInSeconds)
        put(value.accuser.text)
        // Release 0.1.0 reads up to here, and passes on no more than that.
        guard !value.member.missingZones.isEmpty else { return }
        put(each: value.member.missingZones) { $0.put($1) }
    }

    mutating func member(_ value: Member) {
        put(value.name.text)
        put(byte: value.role.rawValue)
        put(byte: value.version.state.rawValue)
        put(byte: value.flags.rawValue)
        put(value.version.bootEpoch)
        put(UInt64(value.version.incarnation))
        put(value.address.text)
        put(value.httpAddress)
        put(value.release)
        put(byte: value.wireVersion)
        put(value.zoneData)
        put(named: value.tags) { $0.put($1) }
    }

    mutating func batch(_ value: ChangeBatch) {
        put(value.previous)
        put(value.position)
        put(each: value.records) { writer, record in
            writer.put(record.key)
            writer.put(stateOf: record)
        }
    }
}

extension ByteReader {
    /// Starts reading a datagram or a stream message, after checking its version.
    init(message bytes: [UInt8]) throws(UnreadableValue) {
        self.init(bytes)
        let version = try byte()
        guard version == PacketCodec.version else { throw makeError(.unknownVersion(version)) }
    }

    mutating func nodeName() throws(UnreadableValue) -> NodeName {
        let text = try text("a node's name", upTo: WireLimit.name)
        guard !text.isEmpty else { throw makeError(.outOfRange("a node's name", value: "empty")) }
        return NodeName(text)
    }

    mutating func address() throws(UnreadableValue) -> PeerAddress {
        PeerAddress(try text("an address", upTo: WireLimit.address))
    }

    private mutating func unsigned32(_ what: StaticString) throws(UnreadableValue) -> UInt32 {
        UInt32(try unsigned(what, upTo: UInt64(UInt32.max)))
    }

    /// Reads a boot epoch, which grows with each restart of a member, leaving room to increment it.
    mutating func bootEpoch() throws(UnreadableValue) -> UInt64 {
        try unsigned("a boot epoch", upTo: 1 << 62)
    }

    mutating func revision() throws(UnreadableValue) -> Revision {
        try Revision(epoch: unsigned32("an epoch"), sequence: unsigned("a sequence"))
    }

    mutating func position() throws(UnreadableValue) -> Position {
        Position(revision: try revision(), digest: try digest())
    }

    mutating func sender() throws(UnreadableValue) -> Sender {
        try Sender(name: nodeName(), bootEpoch: bootEpoch(), position: position(), health: health())
    }

    mutating func health() throws(UnreadableValue) -> PeerHealth {
        var health = PeerHealth()
        health.load = try MemberLoad(running: unsigned32("runs"), slots: unsigned32("slots"))
        health.healthScore = min(try byte(), UInt8(Prober.maxHealthScore))
        health.rosterDigest = try fixed()
        let clock = try unsigned("a wall clock", upTo: UInt64(WireLimit.milliseconds))
        if clock > 0 { health.wallClock = Instant(unixMilliseconds: Int64(clock) - 1) }
        return health
    }

    mutating func statement() throws(UnreadableValue) -> Statement {
        var member = try member()
        let age = try unsigned("an age", upTo: WireLimit.seconds)
        let accuser = try nodeName()
        if !isAtEnd {
            let count = try count("time zones", upTo: WireLimit.zones)
            member.missingZones = try items(count) {
                try $0.text("a time zone", upTo: WireLimit.zone)
            }
        }
        return Statement(member, ageInSeconds: age, by: accuser)
    }

    mutating func member() throws(UnreadableValue) -> Member {
        let name = try nodeName()
        let roleCode = try byte()
        guard let role = MemberRole(rawValue: roleCode) else {
            throw makeError(.outOfRange("a role", value: "\(roleCode)"))
        }
        let stateCode = try byte()
        guard let state = MemberState(rawValue: stateCode) else {
            throw makeError(.outOfRange("a state", value: "\(stateCode)"))
        }
        let flags = try byte()
        let bootEpoch = try bootEpoch()
        let incarnation = try unsigned32("an incarnation")
        let version = MemberVersion(bootEpoch: bootEpoch, incarnation: incarnation, state: state)
        var member = Member(name: name, role: role, address: try address(), version: version)
        member.flags = MemberFlags(rawValue: flags)
        member.httpAddress = try text("an address", upTo: WireLimit.address)
        member.release = try text("a release", upTo: WireLimit.name)
        member.wireVersion = try byte()
        member.zoneData = try text("a time zone release", upTo: WireLimit.name)
        for _ in 0..<(try count("tags", upTo: WireLimit.tags)) {
            let key = try text("a tag", upTo: WireLimit.tagBytes)
            member.tags[key] = try text("a tag", upTo: WireLimit.tagBytes)
        }
        return member
    }

    mutating func batch() throws(UnreadableValue) -> ChangeBatch {
        let previous = try position()
        let position = try position()
        let count = try count("records", upTo: WireLimit.records)
        guard count > 0, previous.revision < position.revision else {
            throw makeError(.outOfRange("a batch", value: "empty or out of order"))
        }
        let records = try items(count) { try $0.record() }
        guard records.allSatisfy({ $0.revision == position.revision }) else {
            throw makeError(.outOfRange("a record's revision", value: "different from its batch's"))
        }
        return ChangeBatch(previous: previous, position: position, records: records)
    }

    /// Peeks at the revision of the next batch without consuming it.
    func batchRevision() throws(UnreadableValue) -> Revision {
        var reader = self
        _ = try reader.position()  // Skips the batch's `previous` position.
        return try reader.revision()
    }

    mutating func record() throws(UnreadableValue) -> ObjectRecord {
        ObjectRecord(
            key: try key(),
            uid: UID(try text("a uid", upTo: WireLimit.name)),
            version: Version(try number("a version")),
            revision: try revision(),
            isDeleted: try byte() & 1 != 0,
            body: try data("a body", upTo: WireLimit.body),
            digest: try digest(),
            createdAt: try instant(),
            updatedAt: try instant(),
            author: try text("an author", upTo: WireLimit.text)
        )
    }

    mutating func key() throws(UnreadableValue) -> ObjectKey {
        let tenant = try text("a tenant", upTo: WireLimit.name)
        let kindName = try text("a kind", upTo: WireLimit.name)
        guard let kind = ObjectKind(rawValue: kindName) else {
            throw makeError(.outOfRange("a kind", value: kindName))
        }
        let name = try text("an object's name", upTo: WireLimit.name)
        return ObjectKey(tenant: tenant, kind: kind, name: name)
    }

    mutating func instant() throws(UnreadableValue) -> Instant {
        Instant(unixMilliseconds: try number("a timestamp", within: WireLimit.milliseconds))
    }
}
