internal import Vocabulary

/// The table of each job's uid, revision, position, phase and plan, in under 48 bytes per job.
///
/// A slot is a job's row number. A plan holds compiled schedules, and is shared by jobs with equal
/// scheduling settings. Records are stored in pages, so that growing the table copies nothing.
struct JobTable: Sendable {
    /// The values that do not fit into a job's record.
    private struct Overflow {
        var position: Int64?
        var revision: Revision?
    }

    static let pageBits = 10
    static let pageSize = 1 << pageBits
    private static let noSlot = UInt32.max

    private var pages: [[JobRecord]] = []
    private var table = UIDTable()
    private(set) var uids = IrregularUIDs()
    private var overflow: [JobSlot: Overflow] = [:]
    /// Revisions whose low 32 sequence bits are 0; a record stores an index here, and those bits.
    private var revisionBases: [Revision] = []
    /// The head of the list of free slots, which is chained through the records' `links`.
    private var vacant = noSlot
    /// One more than the highest slot ever used.
    private(set) var end = 0
    private(set) var count = 0
    /// Jobs whose schedule this node cannot read, with the reason.
    var unreadable: [UID: String] = [:]

    private static func hash(of slot: JobSlot, in pages: [[JobRecord]]) -> UInt64 {
        pages[slot >> pageBits][slot & (pageSize - 1)].key.hash
    }

    subscript(record slot: JobSlot) -> JobRecord {
        _read { yield pages[slot >> Self.pageBits][slot & (Self.pageSize - 1)] }
        _modify { yield &pages[slot >> Self.pageBits][slot & (Self.pageSize - 1)] }
    }

    /// The job's unpacked state: how far its scheduled times are handled, and what it waits for.
    subscript(slot: JobSlot) -> JobState {
        get { self[record: slot].unpacked { overflow[slot]?.position } }
        set {
            let position = self[record: slot].pack(newValue)
            if position != nil || !overflow.isEmpty {
                updateOverflow(slot) { $0.position = position }
            }
        }
    }

    private mutating func updateOverflow(_ slot: JobSlot, _ change: (inout Overflow) -> Void) {
        var kept = overflow[slot] ?? Overflow()
        change(&kept)
        overflow[slot] = kept.position == nil && kept.revision == nil ? nil : kept
    }

    // MARK: Finding

    func slot(of uid: UID) -> JobSlot? { uids.key(of: uid).flatMap { slot(of: $0) } }

    func slot(of key: JobKey) -> JobSlot? {
        guard case .slot(let slot) = find(key, key.hash) else { return nil }
        return slot
    }

    func find(_ key: JobKey, _ hash: UInt64) -> UIDTable.LookupResult {
        table.find(hash) { self[record: $0].key == key }
    }

    /// Loads the header of the hash table segment for `hash` into the CPU cache.
    func prefetchSegment(_ hash: UInt64) -> UInt32 { table.prefetchSegment(hash) }

    /// Loads the first entry that a lookup of `hash` will read into the CPU cache.
    ///
    /// As with ``prefetchSegment(_:)``, the result only keeps the read from being optimized away.
    func prefetch(_ hash: UInt64) -> UInt32 { table.prefetch(hash) }

    func uid(of slot: JobSlot) -> UID { uids.uid(of: self[record: slot].key) }
    func seed(of slot: JobSlot) -> JobSeed { uids.seed(of: self[record: slot].key) }

    /// Whether `slot` still holds the job of `key`, and that job is in `phase`.
    func holds(_ slot: JobSlot, _ key: JobKey, in phase: JobState.Phase) -> Bool {
        let record = self[record: slot]
        return record.key == key && record.phase == phase && plan(of: slot) != nil
    }

    // MARK: Inserting and removing

    /// Makes room for about `more` additional jobs.
    mutating func reserve(_ more: Int) {
        let pages = pages
        table.reserve(count + more) { Self.hash(of: $0, in: pages) }
        self.pages.reserveCapacity((end + more) >> Self.pageBits + 1)
    }

    /// Allocates a slot for a new job; `nil` if the table is full.
    ///
    /// The job has no plan: ``setPlan(of:to:)`` must follow.
    mutating func insert(_ uid: UID) -> JobSlot? {
        insert(uids.intern(uid))
    }

    mutating func insert(_ key: JobKey) -> JobSlot? {
        let shard = VirtualShard(of: uids.seed(of: key).hash)
        var record = JobRecord(key: key, shard: shard)
        record.origin = Self.noPlan
        guard let slot = enter(key.hash, at: nil) else { return nil }
        self[record: slot] = record
        return slot
    }

    /// Allocates a slot for a new job whose key has `hash`; `nil` if the table is full.
    ///
    /// The caller must write the record before using the table again. `vacancy` is where a search
    /// for the job has just ended.
    mutating func enter(_ hash: UInt64, at vacancy: UIDTable.Vacancy?) -> JobSlot? {
        guard let slot = takeSlot() else { return nil }
        count += 1
        if table.isFull(for: hash) {
            table.grow(for: hash) { [pages] in Self.hash(of: $0, in: pages) }
        } else if let vacancy {
            table.insert(slot, hash, at: vacancy)
            return slot
        }
        table.insert(slot, hash)
        return slot
    }

    private mutating func takeSlot() -> JobSlot? {
        if vacant != Self.noSlot {
            let slot = JobSlot(vacant)
            vacant = UInt32(truncatingIfNeeded: self[record: slot].links)
            return slot
        }
        guard end < UIDTable.limit else { return nil }
        if end & (Self.pageSize - 1) == 0 {
            pages.append(Array(repeating: .blank, count: Self.pageSize))
        }
        end += 1
        return end - 1
    }

    /// Removes a job, which must be in no queue and have no plan.
    mutating func remove(_ slot: JobSlot) {
        let key = self[record: slot].key
        if !unreadable.isEmpty { unreadable[uid(of: slot)] = nil }
        if !overflow.isEmpty { overflow[slot] = nil }
        table.remove(slot, key.hash) { [pages] in Self.hash(of: $0, in: pages) }
        uids.release(key)
        var record = JobRecord.blank
        record.origin = Self.noPlan
        record.links = UInt64(vacant)
        self[record: slot] = record
        vacant = UInt32(slot)
        count -= 1
    }

    // MARK: Plans and revisions

    private static let planMask: UInt64 = 1 << 28 - 1
    private static let noPlan = planMask
    /// A record's `origin` has the plan in bits 0 to 27, the index of the base revision in bits 28
    /// to 31 (15 means none), and the offset from that base in bits 32 to 63.
    private static let baseShift: UInt64 = 28
    private static let offsetShift: UInt64 = 32
    private static let noBase: UInt64 = 15

    /// The exclusive upper bound of plan indexes.
    static let planLimit = Int(noPlan)

    /// The number of the job's plan; `nil` for a slot that is vacant.
    func plan(of slot: JobSlot) -> JobPlan.Index? {
        let plan = self[record: slot].origin & Self.planMask
        return plan == Self.noPlan ? nil : JobPlan.Index(plan)
    }

    func plan(of uid: UID) -> JobPlan.Index? { slot(of: uid).flatMap { plan(of: $0) } }

    mutating func setPlan(of slot: JobSlot, to plan: JobPlan.Index?) {
        let number = plan.map { UInt64($0) } ?? Self.noPlan
        self[record: slot].origin = self[record: slot].origin & ~Self.planMask | number
    }

    /// Packs a plan and a revision as in a record; `nil` if no existing base fits the revision.
    func origin(_ plan: JobPlan.Index, _ revision: Revision) -> UInt64? {
        guard let base = revisionBases.firstIndex(of: Self.base(of: revision)) else { return nil }
        let offset = revision.sequence & 0xFFFF_FFFF
        return UInt64(plan) | UInt64(base) << Self.baseShift | offset << Self.offsetShift
    }

    func revision(of slot: JobSlot) -> Revision {
        let origin = self[record: slot].origin
        let base = origin >> Self.baseShift & 0xF
        guard base != Self.noBase else { return overflow[slot]?.revision ?? .zero }
        let start = revisionBases[Int(base)]
        return Revision(epoch: start.epoch, sequence: start.sequence + origin >> Self.offsetShift)
    }

    mutating func setRevision(of slot: JobSlot, to revision: Revision) {
        let base = Self.base(of: revision)
        let hasRoom = revisionBases.count < Self.noBase
        if hasRoom, !revisionBases.contains(base) { revisionBases.append(base) }
        let planBits = self[record: slot].origin & Self.planMask
        if let packed = origin(JobPlan.Index(planBits), revision) {
            self[record: slot].origin = packed
            if !overflow.isEmpty { updateOverflow(slot) { $0.revision = nil } }
        } else {
            self[record: slot].origin = planBits | Self.noBase << Self.baseShift
            updateOverflow(slot) { $0.revision = revision }
        }
    }

    private static func base(of revision: Revision) -> Revision {
        Revision(epoch: revision.epoch, sequence: revision.sequence & ~0xFFFF_FFFF)
    }

    // MARK: Size

    /// The size in bytes, including reserved capacity but excluding schedules and plans.
    var footprint: Int {
        // Estimates: 32 bytes per array header, 128 per string entry, 8 per pointer or key.
        let page = Self.pageSize * MemoryLayout<JobRecord>.stride + 32
        let texts = unreadable.count * 128 + uids.count * 128
        return pages.count * page + pages.capacity * 8 + table.footprint
            + overflow.capacity * (MemoryLayout<Overflow>.stride + 8) + texts
    }
}
