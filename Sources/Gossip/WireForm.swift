// The wire format of members and job list entries.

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
    /// The limit for one statement in a roster snapshot, far above what today's fields need.
    static let entry = 16 << 10
    static let text = 1_024
    static let records = 1 << 20
    static let batches = 10_000
    static let buckets = 4_096
    static let settled = VirtualShard.count
    static let lastNodes = 100
    /// 100,000 years around 1970, so that sums of two cannot overflow.
    static let milliseconds: Int64 = 3_155_760_000_000_000
    static let seconds: UInt64 = 3_155_760_000
}

extension ByteWriter {
    mutating func position(_ value: Position) {
        revision(value.revision)
        uint64(value.digest.high)
        uint64(value.digest.low)
    }

    mutating func revision(_ value: Revision) {
        number(UInt64(value.epoch))
        number(value.sequence)
    }

    mutating func sender(_ value: Sender) {
        text(value.name.text)
        number(value.bootEpoch)
        position(value.position)
        health(value.health)
    }

    mutating func health(_ value: PeerHealth) {
        number(UInt64(value.load.running))
        number(UInt64(value.load.slots))
        byte(value.healthScore)
        uint64(value.rosterDigest)
        // 0 encodes a missing time; a clock before 1970 is wrong anyway.
        let milliseconds = value.wallClock?.unixMilliseconds ?? -1
        number(milliseconds < 0 ? 0 : UInt64(milliseconds) + 1)
    }

    mutating func statement(_ value: Statement) {
        member(value.member)
        number(value.ageInSeconds)
        text(value.accuser.text)
        // Release 0.1.0 reads up to here, and passes on no more than that.
        guard !value.member.missingZones.isEmpty else { return }
        number(value.member.missingZones.count)
        for zone in value.member.missingZones { text(zone) }
    }

    mutating func member(_ value: Member) {
        text(value.name.text)
        byte(value.role.rawValue)
        byte(value.version.state.rawValue)
        byte(value.flags.rawValue)
        number(value.version.bootEpoch)
        number(UInt64(value.version.incarnation))
        text(value.address.text)
        text(value.httpAddress)
        text(value.release)
        byte(value.wireVersion)
        text(value.zoneData)
        number(value.tags.count)
        for (key, tag) in value.tags.sorted(by: { $0.key < $1.key }) {
            text(key)
            text(tag)
        }
    }

    mutating func batch(_ value: ChangeBatch) {
        position(value.previous)
        position(value.position)
        number(value.records.count)
        for record in value.records { self.record(record) }
    }

    mutating func record(_ value: ObjectRecord) {
        key(value.key)
        text(value.uid.text)
        signed(value.version.rawValue)
        revision(value.revision)
        byte(value.isDeleted ? 1 : 0)
        block(value.body)
        uint64(value.digest.high)
        uint64(value.digest.low)
        signed(value.createdAt.unixMilliseconds)
        signed(value.updatedAt.unixMilliseconds)
        text(value.author)
    }

    mutating func key(_ value: ObjectKey) {
        text(value.tenant)
        text(value.kind.rawValue)
        text(value.name)
    }
}

extension ByteReader {
    mutating func nodeName() throws(GossipCodecError) -> NodeName {
        let text = try text("a node's name", upTo: WireLimit.name)
        guard !text.isEmpty else { throw makeError(.outOfRange("a node's name", value: "empty")) }
        return NodeName(text)
    }

    mutating func address() throws(GossipCodecError) -> PeerAddress {
        PeerAddress(try text("an address", upTo: WireLimit.address))
    }

    /// Reads a boot epoch, bounded so that it can always be incremented.
    mutating func bootEpoch() throws(GossipCodecError) -> UInt64 {
        try number("a boot epoch", upTo: 1 << 62)
    }

    mutating func digest() throws(GossipCodecError) -> Digest {
        Digest(high: try uint64(), low: try uint64())
    }

    mutating func revision() throws(GossipCodecError) -> Revision {
        let epoch = try number("an epoch", upTo: UInt64(UInt32.max))
        return Revision(epoch: UInt32(epoch), sequence: try number("a sequence"))
    }

    mutating func position() throws(GossipCodecError) -> Position {
        Position(revision: try revision(), digest: try digest())
    }

    mutating func sender() throws(GossipCodecError) -> Sender {
        Sender(
            name: try nodeName(),
            bootEpoch: try bootEpoch(),
            position: try position(),
            health: try health()
        )
    }

    mutating func health() throws(GossipCodecError) -> PeerHealth {
        let running = try number("runs", upTo: UInt64(UInt32.max))
        let slots = try number("slots", upTo: UInt64(UInt32.max))
        let healthScore = try byte()
        let digest = try uint64()
        let clock = try number("a wall clock", upTo: UInt64(WireLimit.milliseconds))
        return PeerHealth(
            load: MemberLoad(running: UInt32(running), slots: UInt32(slots)),
            healthScore: min(healthScore, UInt8(Prober.maxHealthScore)),
            rosterDigest: digest,
            wallClock: clock == 0 ? nil : Instant(unixMilliseconds: Int64(clock) - 1)
        )
    }

    mutating func statement() throws(GossipCodecError) -> Statement {
        var member = try member()
        let age = try number("an age", upTo: WireLimit.seconds)
        let accuser = try nodeName()
        if remaining > 0 {
            for _ in 0..<(try count("time zones", upTo: WireLimit.zones)) {
                member.missingZones.append(try text("a time zone", upTo: WireLimit.zone))
            }
        }
        return Statement(member, ageInSeconds: age, by: accuser)
    }

    mutating func member() throws(GossipCodecError) -> Member {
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
        let incarnation = try number("an incarnation", upTo: UInt64(UInt32.max))
        let version = MemberVersion(
            bootEpoch: bootEpoch,
            incarnation: UInt32(incarnation),
            state: state
        )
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

    mutating func batch() throws(GossipCodecError) -> ChangeBatch {
        let previous = try position()
        let position = try position()
        let count = try count("records", upTo: WireLimit.records)
        guard count > 0, previous.revision < position.revision else {
            throw makeError(.outOfRange("a batch", value: "empty or out of order"))
        }
        let records = try records(count)
        guard records.allSatisfy({ $0.revision == position.revision }) else {
            throw makeError(.outOfRange("a record's revision", value: "different from its batch's"))
        }
        return ChangeBatch(previous: previous, position: position, records: records)
    }

    /// Peeks at the revision of the next batch without consuming it.
    func batchRevision() throws(GossipCodecError) -> Revision {
        var reader = self
        _ = try reader.position()
        return try reader.revision()
    }

    mutating func records(_ count: Int) throws(GossipCodecError) -> [ObjectRecord] {
        var records: [ObjectRecord] = []
        for _ in 0..<count { records.append(try record()) }
        return records
    }

    mutating func record() throws(GossipCodecError) -> ObjectRecord {
        ObjectRecord(
            key: try key(),
            uid: UID(try text("a uid", upTo: WireLimit.name)),
            version: Version(try signed("a version")),
            revision: try revision(),
            isDeleted: try byte() & 1 != 0,
            body: try block("a body", upTo: WireLimit.body),
            digest: try digest(),
            createdAt: try instant(),
            updatedAt: try instant(),
            author: try text("an author", upTo: WireLimit.text)
        )
    }

    mutating func key() throws(GossipCodecError) -> ObjectKey {
        let tenant = try text("a tenant", upTo: WireLimit.name)
        let kindName = try text("a kind", upTo: WireLimit.name)
        guard let kind = ObjectKind(rawValue: kindName) else {
            throw makeError(.outOfRange("a kind", value: kindName))
        }
        return ObjectKey(
            tenant: tenant,
            kind: kind,
            name: try text("an object's name", upTo: WireLimit.name)
        )
    }

    mutating func instant() throws(GossipCodecError) -> Instant {
        Instant(unixMilliseconds: try signed("a timestamp", within: WireLimit.milliseconds))
    }
}
