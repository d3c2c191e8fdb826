// Keeps large timers within the limits of etcd, which cannot bound a read by its size.

internal import LockLease
internal import Platform
internal import Vocabulary

/// An entry of a job's timer queue, the index that orders its timers by state and time.
struct QueuedTimer {
    let id: TimerID
    let at: Instant
    /// The size of the timer's data; 0 if it is small, or was written before release 0.4.0.
    let bytes: Int

    var position: TimerPosition { TimerPosition(at: at, keyHash: id.keyHash) }
}

extension Array {
    /// Returns the first elements that fit into `bytes` together, and at least one.
    func fitting(_ bytes: Int, size: (Element) -> Int) -> ArraySlice<Element> {
        var budget = ByteBudget(bytes)
        return prefix(Swift.max(1, firstIndex { !budget.spend(size($0)) } ?? count))
    }
}

extension TimerRecord {
    /// The size from which a timer's size is recorded.
    private static let recordedBytes = 4_096

    /// The value of the timer's queue key: the size of its data, unless that is negligible.
    var sizeValue: [UInt8] { dataBytes < Self.recordedBytes ? [] : Array("\(dataBytes)".utf8) }

    var dataBytes: Int { plan.data.byteCount + (next?.data.byteCount ?? 0) }

    /// The value of the timer's key in the index of large timers; `nil` if it has no such key.
    var largeValue: [UInt8]? { isLarge ? sizeValue : nil }
}

extension KeyEntry {
    /// The size that a queue key, or a key in the index of large timers, holds.
    var timerBytes: Int { TimerUsage.count(value) }
}

extension TimerOrder {
    var largeBytes: Int {
        guard case .change(let changes, _, _) = action else { return 0 }
        return changes.compactMap(\.data).filter(\.isLarge).reduce(0) { $0 + $1.byteCount }
    }
}

/// How much data etcd can still take in large timers, with a quarter of its quota left free.
struct LargeTimerSpace {
    /// A timer is written when it is set, claimed and ended; etcd keeps all three until compaction.
    private static let copies = 3

    private var free: Int
    private var large: [String?: Int]

    /// Creates the estimate from etcd's bytes in use, and each tenant's bytes in large timers.
    init(quota: Int, used: Int, large: [String?: Int]) {
        let total = large.values.reduce(0, +)
        // One copy of each large timer counts as used; space for its other copies is set aside.
        free = quota / 4 * 3 - max(used, total) - (Self.copies - 1) * total
        self.large = large
    }

    /// Reserves space for a timer of `bytes`, and returns whether there was enough.
    mutating func reserve(_ bytes: Int, for tenant: String?) -> Bool {
        let held = Self.copies * (large[tenant, default: 0] + bytes)
        guard FairShare.allowsSpace(holding: held, free: free) else { return false }
        free -= Self.copies * bytes
        large[tenant, default: 0] += bytes
        return true
    }

    /// Reserves space for timers that another store has accepted, regardless of tenants' shares.
    mutating func reserve(imported bytes: Int) -> Bool {
        guard Self.copies * bytes <= free else { return false }
        free -= Self.copies * bytes
        return true
    }
}

extension EtcdLeaseStore {
    /// Reserves space for large timers; if there is none, returns `order` with a capacity of 0.
    func limitingSpace(of order: TimerOrder) async throws(StoreError) -> TimerOrder {
        let bytes = order.largeBytes
        guard bytes > 0,
            case .change(let changes, let revision, _) = order.action
        else { return order }
        try await refreshSpace()
        let tenant = try await tenants(of: [order.job])[order.job]
        if largeTimerSpace?.space.reserve(bytes, for: tenant) == true { return order }
        return TimerOrder(.change(changes, revision: revision, capacity: 0), of: order.job)
    }

    /// Throws unless there is space for the large timers that a restore or a move adds to `before`.
    func requireSpace(from before: StoreModel, to after: StoreModel) async throws(StoreError) {
        let added = after.timers.values.filter { $0.isLarge && before.timers[$0.id] == nil }
        let bytes = added.reduce(0) { $0 + $1.dataBytes }
        guard bytes > 0 else { return }
        // The estimate also counts writes that have failed, so only a new measurement refuses.
        for isForced in [false, true] {
            try await refreshSpace(isForced: isForced)
            if largeTimerSpace?.space.reserve(imported: bytes) == true { return }
        }
        throw .full(
            """
            etcd's quota has no space for more timers above 64 KiB. Raise its \
            --quota-backend-bytes and any quota= in the store's URL, and repeat the command
            """
        )
    }

    private func refreshSpace(isForced: Bool = false) async throws(StoreError) {
        if !isForced, let known = largeTimerSpace, SystemClock.monotonic < known.until { return }
        largeTimerSpace = (try await measureSpace(), SystemClock.monotonic + .seconds(1))
    }

    private func measureSpace() async throws(StoreError) -> LargeTimerSpace {
        let status = try await statusIfAllowed() ?? GatewayStatus()
        var bytes: [UID: Int] = [:]
        for entry in try await read([.all(under: keys.largeTimers)]).responses[0].entries {
            let id = try decoding("a timer's key") {
                try keys.timerID(keys.timer(ofLarge: entry.key))
            }
            bytes[id.job, default: 0] += entry.timerBytes
        }
        let tenants = try await tenants(of: Array(bytes.keys))
        return LargeTimerSpace(
            quota: Int(status.quota(or: settings.quotaBytes)),
            used: Int(status.sizeInUse),
            large: Dictionary(bytes.map { (tenants[$0], $1) }, uniquingKeysWith: +)
        )
    }

    private func tenants(of jobs: [UID]) async throws(StoreError) -> [UID: String] {
        var slice = slice()
        try await load(jobs: jobs, into: &slice)
        return jobs.reduce(into: [:]) { $0[$1] = slice.model.jobs[$1]?.cursor.name.tenant }
    }

    /// Reads `ranges` in one round trip, unless one of the timers `ids` is large.
    ///
    /// - Throws: ``TimerOrder/needsSplitting`` in that case, so that the timer is handled alone.
    func read(
        _ ranges: [KeyRange],
        unlessLarge ids: [TimerID]
    ) async throws(StoreError) -> ReadResult {
        guard ids.count > 1 else { return try await read(ranges) }
        let areSmall = ids.map { KeyCondition.isAbsent(keys.largeTimer($0)) }
        let response = try await send(
            EtcdTransaction(conditions: areSmall, success: ranges.map(KeyOperation.read))
        )
        guard response.isSuccess, response.ranges.count == ranges.count else {
            throw TimerOrder.needsSplitting
        }
        return ReadResult(responses: response.ranges, revision: response.header.revision ?? 0)
    }
}
