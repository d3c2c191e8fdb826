// One peer's table of the other members, and the operations that update it.

internal import Vocabulary

/// The table of other members; a slot is an index into `records`, and most operations are O(1).
struct Roster: Equatable, Sendable {
    struct Record: Equatable, Sendable {
        var member: Member
        /// When the member entered its current state.
        var since: MonotonicInstant
        /// The suspicion timer, set while the member is suspect.
        var suspicion: Suspicion?
        /// The clock offsets measured by recent probes, oldest first.
        var offsets: [Duration] = []
        /// The record's index in `presentSlots` or `goneSlots`.
        fileprivate var listIndex = 0
        /// The member's contribution to the roster digest.
        fileprivate(set) var rosterHash: UInt64 = 0

        fileprivate var list: WritableKeyPath<Roster, [Int]> {
            member.isPresent ? \.presentSlots : \.goneSlots
        }

        init(_ member: Member, since: MonotonicInstant) {
            self.member = member
            self.since = since
        }
    }

    /// The time that a suspect has to refute its suspicion.
    struct Suspicion: Equatable, Sendable {
        let started: MonotonicInstant
        var deadline: MonotonicInstant
        /// The members that raised or confirmed the suspicion, at most three.
        var accusers: [NodeName]
    }

    /// All records, in no particular order; each is in `presentSlots` or `goneSlots`.
    private(set) var records: [Record] = []
    private var slotsByName: [NodeName: Int] = [:]
    private(set) var presentSlots: [Int] = []
    private(set) var goneSlots: [Int] = []
    private var suspectSlots: [Int] = []
    /// The member that most recently advertised each address.
    private var namesByAddress: [PeerAddress: NodeName] = [:]
    /// The sum of the present members' hashes, excluding this peer; equal views give equal digests.
    private(set) var digest: UInt64 = 0
    let tuning: GossipTuning

    init(tuning: GossipTuning) {
        self.tuning = tuning
    }

    subscript(name: NodeName) -> Record? {
        slotsByName[name].map { records[$0] }
    }

    /// Alive and suspect members.
    ///
    /// - Complexity: O(members).
    var present: [Member] { presentSlots.map { records[$0].member } }
    var presentCount: Int { presentSlots.count }
    var hashes: [UInt64] { presentSlots.map { records[$0].rosterHash } }
    var suspectCount: Int { suspectSlots.count }
    var gone: [Member] { goneSlots.map { records[$0].member } }

    /// Whether a present member advertises `address`.
    func isPresent(at address: PeerAddress) -> Bool {
        guard let member = member(at: address) else { return false }
        return member.isPresent && member.address == address
    }

    /// The member last known to use `address`.
    func member(at address: PeerAddress) -> Member? {
        namesByAddress[address].flatMap { self[$0]?.member }
    }

    /// When the next suspect runs out of time.
    var nextDeadline: MonotonicInstant? {
        suspectSlots.lazy.compactMap { records[$0].suspicion?.deadline }.min()
    }

    func index(of name: NodeName) -> Int? { slotsByName[name] }

    /// The next present member after `name` in name order, wrapping around.
    ///
    /// - Complexity: O(members).
    func successor(of name: NodeName) -> Member? {
        let next = presentSlots.min { slot, known in
            let (one, other) = (records[slot].member.name, records[known].member.name)
            // Names after `name` come first, and each of the two groups is in name order.
            return (one > name) == (other > name) ? one < other : one > name
        }
        return next.map { records[$0].member }
    }

    /// Marks suspects whose timeout has expired as failed, and returns their names.
    mutating func failOverdue(at now: MonotonicInstant) -> [NodeName] {
        let overdue = suspectSlots.filter { slot in
            records[slot].suspicion.map { $0.deadline <= now } ?? false
        }
        for slot in overdue {
            update(slot) { record in
                record.suspicion = nil
                record.member.version.state = .failed
                record.since = now
            }
        }
        return overdue.map { records[$0].member.name }
    }

    /// Extends every suspicion by `delay`, since we stalled and may have missed a refutation.
    mutating func postpone(by delay: Duration, atLeastTo earliest: MonotonicInstant) {
        for slot in suspectSlots {
            guard let deadline = records[slot].suspicion?.deadline else { continue }
            records[slot].suspicion?.deadline = max(deadline + delay, earliest)
        }
    }

    /// Records the load, health and replica position that `sender` reported directly.
    mutating func recordStatus(_ sender: Sender) {
        guard let slot = slotsByName[sender.name],
            records[slot].member.bootEpoch == sender.bootEpoch
        else { return }
        records[slot].member.position = sender.position
        records[slot].member.isKnownIndirectly = false
        records[slot].member.load = sender.health.load
        records[slot].member.healthScore = sender.health.healthScore
    }

    /// Records that `name` answered by stream after `count` datagrams went unanswered.
    mutating func recordStreamOnlyReply(of name: NodeName, after count: Int = 1) {
        guard let slot = slotsByName[name] else { return }
        records[slot].member.streamOnlyReplies += count
    }

    /// Records that `name` answered a datagram, from whichever of its addresses.
    mutating func recordDatagramReply(of name: NodeName) {
        if let slot = slotsByName[name] { records[slot].member.streamOnlyReplies = 0 }
    }

    mutating func recordProbe(_ name: NodeName, roundTrip: Duration, clockOffset: Duration?) {
        guard let slot = slotsByName[name] else { return }
        records[slot].member.roundTrip = roundTrip
        records[slot].member.streamOnlyReplies = 0
        guard let clockOffset else { return }
        records[slot].offsets.append(clockOffset)
        if records[slot].offsets.count > ClockSkew.samplesPerMember {
            records[slot].offsets.removeFirst()
        }
        records[slot].member.clockOffset = ClockSkew.median(of: records[slot].offsets)
    }

    /// Corrects the measured clock offsets after our own clock jumped by `step`.
    mutating func shiftClocks(by step: Duration) {
        for slot in records.indices where records[slot].member.clockOffset != nil {
            records[slot].offsets = records[slot].offsets.map { $0 - step }
            records[slot].member.clockOffset = ClockSkew.median(of: records[slot].offsets)
        }
    }

    // Keeping the lists in step with the records.

    /// Changes one record; every change of a member's version or address goes through here.
    mutating func update(_ slot: Int, _ change: (inout Record) -> Void) {
        let before = records[slot]
        change(&records[slot])
        let after = records[slot]
        if after.member.version != before.member.version {
            let rosterHash = after.member.rosterHash
            digest = digest &- before.rosterHash &+ rosterHash
            records[slot].rosterHash = rosterHash
        }
        if before.member.isPresent != after.member.isPresent {
            removeFromList(of: before)
            addToList(slot)
        }
        if before.suspicion == nil, after.suspicion != nil { suspectSlots.append(slot) }
        if before.suspicion != nil, after.suspicion == nil { suspectSlots.removeAll { $0 == slot } }
        if before.member.address != after.member.address {
            forgetAddress(of: before.member)
            namesByAddress[after.member.address] = after.member.name
        }
    }

    mutating func insert(_ record: Record) {
        let slot = records.count
        records.append(record)
        records[slot].rosterHash = record.member.rosterHash
        digest = digest &+ records[slot].rosterHash
        slotsByName[record.member.name] = slot
        namesByAddress[record.member.address] = record.member.name
        addToList(slot)
        if record.suspicion != nil { suspectSlots.append(slot) }
    }

    /// Removes a failed or departed member, and moves the last record into its slot.
    mutating func remove(_ slot: Int) {
        let record = records[slot]
        removeFromList(of: record)
        digest = digest &- record.rosterHash
        slotsByName[record.member.name] = nil
        forgetAddress(of: record.member)
        suspectSlots.removeAll { $0 == slot }
        let last = records.count - 1
        if slot != last {
            let moved = records[last]
            records[slot] = moved
            slotsByName[moved.member.name] = slot
            self[keyPath: moved.list][moved.listIndex] = slot
            if let suspect = suspectSlots.firstIndex(of: last) { suspectSlots[suspect] = slot }
        }
        records.removeLast()
    }

    private mutating func forgetAddress(of member: Member) {
        if namesByAddress[member.address] == member.name { namesByAddress[member.address] = nil }
    }

    private mutating func addToList(_ slot: Int) {
        let list = records[slot].list
        records[slot].listIndex = self[keyPath: list].count
        self[keyPath: list].append(slot)
    }

    /// Removes the record's entry, and moves the list's last entry into its place.
    private mutating func removeFromList(of record: Record) {
        let list = record.list
        guard let last = self[keyPath: list].popLast() else { return }
        let wasLastEntry = record.listIndex >= self[keyPath: list].count
        guard !wasLastEntry else { return }
        self[keyPath: list][record.listIndex] = last
        records[last].listIndex = record.listIndex
    }
}

extension Member {
    /// The member's contribution to a roster digest, or 0 once it is gone.
    ///
    /// Suspicion is excluded, because it is temporary and local to a peer and needs no reconciling.
    var rosterHash: UInt64 {
        guard isPresent else { return 0 }
        // This is the 64-bit FNV-1a hash of the name.
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in name.text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        let mixed = SeededGenerator.mixed(hash ^ bootEpoch)
        return SeededGenerator.mixed(mixed ^ UInt64(incarnation))
    }
}

extension MonotonicInstant {
    /// The time rounded up to a whole microsecond, a resolution that every timer supports.
    var roundedUp: Self {
        let (seconds, attoseconds) = sinceBoot.components
        let microseconds = (attoseconds + 999_999_999_999) / 1_000_000_000_000
        return Self(sinceBoot: .seconds(seconds) + .microseconds(microseconds))
    }
}
