/// Finds a job's slot (its row in the job table) by its uid, in five to six bytes per job.
///
/// An entry holds a slot and six bits of the hash, so a lookup rarely reads another job's record.
/// There are 4,096 small tables with open addressing. They grow one at a time, by a quarter, so no
/// single edit rehashes ten million jobs.
///
/// - SeeAlso: Knuth, "The Art of Computer Programming", volume 3, 6.4, algorithms L and R.
struct UIDTable: Sendable {
    /// The most slots there can be.
    static let limit = (1 << Int(slotBits)) - 1
    private static let segmentBits: UInt64 = 12
    /// The low bits of an entry hold its slot plus one, and the others its tag.
    private static let slotBits: UInt32 = 26
    private static let vacant: UInt32 = 0

    private var segments: [[UInt32]] = Array(repeating: [], count: 1 << segmentBits)
    private var counts: [UInt32] = Array(repeating: 0, count: 1 << segmentBits)

    /// The table's size in bytes: entries, array headers (32), and references and counts (8 + 4).
    var footprint: Int {
        segments.reduce(0) { $0 + $1.capacity * 4 + ($1.isEmpty ? 0 : 32) } + segments.count * 12
    }

    /// Makes room for about `count` slots, so that none of the tables has to grow.
    ///
    /// Here and below, `hashes` returns the hash of a slot's uid.
    mutating func reserve(_ count: Int, hashes: (JobSlot) -> UInt64) {
        let even = count >> Int(Self.segmentBits)
        // Tables are not filled evenly; four standard deviations do for nearly all.
        let most = even + 4 * Int(Double(even).squareRoot())
        // Aim for three quarters full, since a fuller table needs too many probes.
        let size = most + most / 3
        for segment in segments.indices where segments[segment].count < size {
            resize(segment, to: size, hashes: hashes)
        }
    }

    enum LookupResult {
        case slot(JobSlot)
        /// The key was not found, and would be inserted here.
        case vacancy(Vacancy)
    }

    /// A place that is vacant until the next change of the table.
    struct Vacancy {
        fileprivate let index: Int
    }

    /// Looks for the slot with `hash` for which `matches` returns `true`.
    func find(_ hash: UInt64, where matches: (JobSlot) -> Bool) -> LookupResult {
        let segment = Self.segment(of: hash)
        let size = segments[segment].count
        guard size > 0 else { return .vacancy(Vacancy(index: 0)) }
        let tag = Self.tag(of: hash)
        var index = Self.home(of: hash, in: size)
        while true {
            let entry = segments[segment][index]
            if entry == Self.vacant { return .vacancy(Vacancy(index: index)) }
            if entry >> Self.slotBits == tag, matches(Self.slot(of: entry)) {
                return .slot(Self.slot(of: entry))
            }
            index = index + 1 == size ? 0 : index + 1
        }
    }

    /// Prefetches the small table that `hash` belongs to, ahead of ``prefetch(_:)``.
    func prefetchSegment(_ hash: UInt64) -> UInt32 {
        UInt32(truncatingIfNeeded: segments[Self.segment(of: hash)].count)
    }

    /// Loads the entry at which a search for `hash` would begin into the CPU cache.
    ///
    /// The result is meaningless, but must be used so that the read is not optimized away.
    func prefetch(_ hash: UInt64) -> UInt32 {
        let segment = Self.segment(of: hash)
        let size = segments[segment].count
        return size == 0 ? 0 : segments[segment][Self.home(of: hash, in: size)]
    }

    /// Whether ``grow(for:hashes:)`` must be called before inserting an entry with `hash`.
    func isFull(for hash: UInt64) -> Bool {
        let segment = Self.segment(of: hash)
        // Seven eighths full at most, so that a place is vacant in each.
        return (Int(counts[segment]) + 1) * 8 > segments[segment].count * 7
    }

    mutating func grow(for hash: UInt64, hashes: (JobSlot) -> UInt64) {
        let segment = Self.segment(of: hash)
        let size = segments[segment].count
        resize(segment, to: max(4, size + size / 4), hashes: hashes)
    }

    /// Inserts a new slot; the table must have room, and fewer than ``limit`` slots.
    mutating func insert(_ slot: JobSlot, _ hash: UInt64) {
        let segment = Self.segment(of: hash)
        put(Self.entry(slot, hash), hash, in: segment)
        counts[segment] += 1
    }

    /// Inserts a new slot at the `vacancy` that a search for it has just returned.
    mutating func insert(_ slot: JobSlot, _ hash: UInt64, at vacancy: Vacancy) {
        let segment = Self.segment(of: hash)
        segments[segment][vacancy.index] = Self.entry(slot, hash)
        counts[segment] += 1
    }

    mutating func remove(_ slot: JobSlot, _ hash: UInt64, hashes: (JobSlot) -> UInt64) {
        let segment = Self.segment(of: hash)
        let size = segments[segment].count
        guard size > 0 else { return }
        let wanted = Self.entry(slot, hash)
        var hole = Self.home(of: hash, in: size)
        while segments[segment][hole] != wanted {
            if segments[segment][hole] == Self.vacant { return }
            hole = hole + 1 == size ? 0 : hole + 1
        }
        counts[segment] -= 1
        // Move each following entry into the hole, unless that would put it before its home index.
        var index = hole
        while true {
            index = index + 1 == size ? 0 : index + 1
            let entry = segments[segment][index]
            guard entry != Self.vacant else { break }
            let home = Self.home(of: hashes(Self.slot(of: entry)), in: size)
            // The range from `hole` to `index` may wrap around the end of the table.
            let isHomePastHole =
                hole <= index ? (home > hole && home <= index) : (home > hole || home <= index)
            if !isHomePastHole {
                segments[segment][hole] = entry
                hole = index
            }
        }
        segments[segment][hole] = Self.vacant
    }

    private mutating func put(_ entry: UInt32, _ hash: UInt64, in segment: Int) {
        let size = segments[segment].count
        var index = Self.home(of: hash, in: size)
        while segments[segment][index] != Self.vacant { index = index + 1 == size ? 0 : index + 1 }
        segments[segment][index] = entry
    }

    private mutating func resize(_ segment: Int, to size: Int, hashes: (JobSlot) -> UInt64) {
        let old = segments[segment]
        segments[segment] = Array(repeating: Self.vacant, count: size)
        for entry in old where entry != Self.vacant {
            put(entry, hashes(Self.slot(of: entry)), in: segment)
        }
    }

    private static func segment(of hash: UInt64) -> Int { Int(hash >> (64 - segmentBits)) }
    private static func slot(of entry: UInt32) -> JobSlot {
        JobSlot(entry & ((1 << slotBits) - 1)) - 1
    }
    private static func tag(of hash: UInt64) -> UInt32 { UInt32(truncatingIfNeeded: hash & 0x3F) }

    private static func entry(_ slot: JobSlot, _ hash: UInt64) -> UInt32 {
        tag(of: hash) << slotBits | UInt32(slot + 1)
    }

    /// The first index to probe: the hash's middle bits, scaled evenly to `size`.
    private static func home(of hash: UInt64, in size: Int) -> Int {
        let bits = hash >> 8 & 0xFFFF_FFFF  // Bits 8 to 39; `tag` and `segment` use others.
        return Int((bits * UInt64(size)) >> 32)
    }
}
