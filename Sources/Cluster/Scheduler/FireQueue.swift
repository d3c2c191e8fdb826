// The queue of job due times: a linked list per second, and a heap of alarms.

internal import Vocabulary

/// Orders slots (jobs' indexes in the job table) by time, with no per-job memory of its own.
///
/// A job's scheduled times are *filed*: the slots of one second form a list linked through the job
/// records, and a heap has one entry per second. Many jobs share few seconds, so insertion and
/// removal do not slow down with the number of jobs. A list drops the milliseconds, which the
/// caller recomputes on opening it. Any other time is an exact *alarm* in a heap; only jobs that
/// are being processed have one.
///
/// Ties are ordered by slot, so that a replay gives the same order.
struct FireQueue: Sendable {
    /// A slot and its due time in Unix milliseconds.
    struct Fire: Hashable, Comparable, Sendable {
        let at: Int64
        let slot: UInt32

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.at, lhs.slot) < (rhs.at, rhs.slot) }
    }

    /// All slots of one second.
    private struct Bucket: Sendable {
        var second: Int64
        var head = FireQueue.noSlot
        /// The smallest millisecond offset filed; a lower bound, since that job may have left.
        var minOffset: UInt16 = 999
        /// Whether every slot was filed at the whole second.
        var isOnFullSecond = true
    }

    private struct Second: Comparable, Sendable {
        let second: Int64
        let bucket: UInt32

        static func < (lhs: Self, rhs: Self) -> Bool {
            (lhs.second, lhs.bucket) < (rhs.second, rhs.bucket)
        }
    }

    private static let vacantSecond = Int64.min / 1_000  // No scheduled time falls in it.
    fileprivate static let noSlot = UInt32.max >> 1
    /// Set in the link that leads back from a list's first slot to its bucket.
    private static let toBucket: UInt32 = 1 << 31

    private var buckets: [Bucket] = []
    private var vacant: [UInt32] = []
    private var bucketBySecond: [Int64: UInt32] = [:]
    private var seconds = BinaryHeap<Second>()
    private var alarms = BinaryHeap<Fire>()
    private var alarmCount = 0
    /// The slots from opened lists, at their exact times, latest first.
    private var opened: [Fire] = []

    private(set) var count = 0

    // MARK: Putting in and taking out

    /// Files `slot`, which must not be queued, at a scheduled time of its job.
    mutating func file(_ slot: JobSlot, at time: Instant, _ jobs: inout JobTable) {
        var bucketRef = bucketRef(at: time)
        var record = jobs[record: slot]
        file(slot, &record, in: &bucketRef, &jobs)
        jobs[record: slot] = record
    }

    /// A time with a cached reference to its bucket, which may be stale.
    struct BucketRef: Sendable {
        let time: Instant
        fileprivate var bucket: UInt32
    }

    /// Finds or creates the bucket for slots that are due at `time`.
    mutating func bucketRef(at time: Instant) -> BucketRef {
        BucketRef(time: time, bucket: bucket(of: time.unixSeconds))
    }

    /// Like ``file(_:at:_:)``, for filing many slots at the same time.
    ///
    /// `record` is the slot's record, which the caller writes to the table once it is complete.
    mutating func file(
        _ slot: JobSlot,
        _ record: inout JobRecord,
        in bucketRef: inout BucketRef,
        _ jobs: inout JobTable
    ) {
        var bucket = buckets[Int(bucketRef.bucket)]
        var offset = bucketRef.time.unixMilliseconds &- bucket.second &* 1_000
        if !(0..<1_000).contains(offset) {
            // The reference is stale: its bucket is vacant now, or holds another second.
            bucketRef = self.bucketRef(at: bucketRef.time)
            bucket = buckets[Int(bucketRef.bucket)]
            offset = bucketRef.time.unixMilliseconds &- bucket.second &* 1_000
        }
        record.links = Self.links(next: bucket.head, previous: bucketRef.bucket | Self.toBucket)
        record.location = .bucket
        if bucket.head != Self.noSlot {
            jobs[record: JobSlot(bucket.head)].setPrevious(UInt32(slot))
        }
        bucket.head = UInt32(slot)
        bucket.minOffset = min(bucket.minOffset, UInt16(truncatingIfNeeded: offset))
        bucket.isOnFullSecond = bucket.isOnFullSecond && offset == 0
        buckets[Int(bucketRef.bucket)] = bucket
        count += 1
    }

    /// Sets an alarm at an arbitrary time for `slot`, which must not be queued.
    mutating func alarm(_ slot: JobSlot, at instant: Instant, _ jobs: inout JobTable) {
        let time = instant.unixMilliseconds
        jobs[record: slot].links = UInt64(bitPattern: time)  // Outside a list, this holds the time.
        jobs[record: slot].location = .alarm
        if alarms.isMostlyStale(live: alarmCount) { alarms = BinaryHeap(currentAlarms(jobs)) }
        alarms.insert(Fire(at: time, slot: UInt32(slot)))
        alarmCount += 1
        count += 1
    }

    mutating func remove(_ slot: JobSlot, _ jobs: inout JobTable) {
        let record = jobs[record: slot]
        switch record.location {
        case .unfiled: return
        case .bucket: unlink(record, &jobs)
        case .alarm: alarmCount -= 1  // The heap entry stays, and is discarded as stale.
        case .opened: break
        }
        jobs[record: slot].location = .unfiled
        count -= 1
    }

    private mutating func unlink(_ record: JobRecord, _ jobs: inout JobTable) {
        let (next, previous) = (record.nextInList, record.previousInList)
        if next != Self.noSlot { jobs[record: JobSlot(next)].setPrevious(previous) }
        guard previous & Self.toBucket != 0 else {
            return jobs[record: JobSlot(previous)].setNext(next)
        }
        let bucket = previous & ~Self.toBucket
        buckets[Int(bucket)].head = next
        if next == Self.noSlot { vacate(bucket) }
    }

    // MARK: Queries

    /// The head of the queue: a slot, or a list that has to be opened first.
    enum First {
        case slot(JobSlot, at: Instant)
        /// An unopened list, in which nothing is due before `at`.
        case list(at: Instant)

        var at: Instant {
            switch self {
            case .slot(_, let at), .list(let at): at
            }
        }
    }

    /// Returns the head of the queue, discarding stale entries along the way.
    mutating func first(_ jobs: JobTable) -> First? {
        while let fire = opened.last, !isCurrent(fire, .opened, jobs) { opened.removeLast() }
        while let fire = alarms.first, !isCurrent(fire, .alarm, jobs) { _ = alarms.popFirst() }
        while let entry = seconds.first, bucketBySecond[entry.second] != entry.bucket {
            _ = seconds.popFirst()
        }
        var earliest = opened.last
        if let alarm = alarms.first { earliest = min(earliest ?? alarm, alarm) }
        if let entry = seconds.first {
            let listTime = entry.second * 1_000 + Int64(buckets[Int(entry.bucket)].minOffset)
            let slotTime = earliest?.at ?? Int64.max
            // On a tie the list goes first, since it may contain lower slots.
            if listTime <= slotTime { return .list(at: Instant(unixMilliseconds: listTime)) }
        }
        return earliest.map { .slot(JobSlot($0.slot), at: Instant(unixMilliseconds: $0.at)) }
    }

    /// The time of the alarm for `slot`; `nil` if it has none.
    func alarm(of slot: JobSlot, _ jobs: JobTable) -> Instant? {
        let record = jobs[record: slot]
        guard record.location == .alarm else { return nil }
        return Instant(unixMilliseconds: Int64(bitPattern: record.links))
    }

    /// All slots with an alarm, in order.
    func alarmed(_ jobs: JobTable) -> [JobSlot] {
        currentAlarms(jobs).map { JobSlot($0.slot) }.sorted()
    }

    private func currentAlarms(_ jobs: JobTable) -> [Fire] {
        Array(Set(alarms.all.filter { isCurrent($0, .alarm, jobs) }))
    }

    private func isCurrent(_ fire: Fire, _ location: JobRecord.Place, _ jobs: JobTable) -> Bool {
        let record = jobs[record: JobSlot(fire.slot)]
        return record.location == location && record.links == UInt64(bitPattern: fire.at)
    }

    // MARK: Opening a list

    /// The slots that were filed within one second.
    struct List {
        let second: Int64
        /// Whether all were filed at the full second.
        let isOnFullSecond: Bool
        var slots: [JobSlot] = []
    }

    /// Removes and returns the earliest list.
    mutating func takeList(_ jobs: inout JobTable) -> List? {
        while let entry = seconds.popFirst() {
            guard bucketBySecond[entry.second] == entry.bucket else { continue }
            let bucket = buckets[Int(entry.bucket)]
            vacate(entry.bucket)
            var list = List(second: bucket.second, isOnFullSecond: bucket.isOnFullSecond)
            var next = bucket.head
            while next != Self.noSlot {
                list.slots.append(JobSlot(next))
                let record = jobs[record: JobSlot(next)]
                jobs[record: JobSlot(next)].location = .unfiled
                next = record.nextInList
            }
            count -= list.slots.count
            return list
        }
        return nil
    }

    /// Requeues the slots of an opened list, each at its exact time.
    mutating func requeue(_ list: [(slot: JobSlot, at: Instant)], _ jobs: inout JobTable) {
        // For a few slots, heap inserts are cheaper than sorting a long `opened` again.
        guard opened.count < 8 * list.count else {
            for (slot, at) in list { alarm(slot, at: at, &jobs) }
            return
        }
        opened.reserveCapacity(opened.count + list.count)
        for (slot, at) in list {
            jobs[record: slot].links = UInt64(bitPattern: at.unixMilliseconds)
            jobs[record: slot].location = .opened
            opened.append(Fire(at: at.unixMilliseconds, slot: UInt32(slot)))
        }
        opened.sort(by: >)
        count += list.count
    }

    // MARK: Buckets

    private mutating func bucket(of second: Int64) -> UInt32 {
        if let known = bucketBySecond[second] { return known }
        let bucket = vacant.popLast() ?? UInt32(buckets.count)
        let empty = Bucket(second: second)
        if bucket == buckets.count { buckets.append(empty) } else { buckets[Int(bucket)] = empty }
        bucketBySecond[second] = bucket
        if seconds.isMostlyStale(live: bucketBySecond.count) {
            seconds = BinaryHeap(seconds.all.filter { bucketBySecond[$0.second] == $0.bucket })
        }
        seconds.insert(Second(second: second, bucket: bucket))
        return bucket
    }

    private mutating func vacate(_ bucket: UInt32) {
        bucketBySecond[buckets[Int(bucket)].second] = nil
        buckets[Int(bucket)].second = Self.vacantSecond
        vacant.append(bucket)
    }

    private static func links(next: UInt32, previous: UInt32) -> UInt64 {
        UInt64(previous) << 32 | UInt64(next)
    }

    /// The queue's memory use in bytes, including reserved capacity.
    var footprint: Int {
        buckets.capacity * MemoryLayout<Bucket>.stride + vacant.capacity * 4
            + bucketBySecond.capacity * 16 + seconds.footprint + alarms.footprint
            + opened.capacity * MemoryLayout<Fire>.stride
    }
}

extension JobRecord {
    fileprivate var nextInList: UInt32 { UInt32(truncatingIfNeeded: links) }
    fileprivate var previousInList: UInt32 { UInt32(truncatingIfNeeded: links >> 32) }

    fileprivate mutating func setNext(_ slot: UInt32) {
        links = links & 0xFFFF_FFFF_0000_0000 | UInt64(slot)
    }

    fileprivate mutating func setPrevious(_ slot: UInt32) {
        links = links & 0xFFFF_FFFF | UInt64(slot) << 32
    }
}
