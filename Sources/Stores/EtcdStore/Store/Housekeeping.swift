// Maintenance of etcd: compaction, quota checks, and deletion of old request records.

package import LockLease
internal import Platform
package import Vocabulary

/// Decides when to compact and up to which revision, without reading a clock.
struct Housekeeping {
    /// How often maintenance runs while the store is in use.
    static let interval = Duration.seconds(60)

    private var lookedAt: MonotonicInstant?
    /// Timestamped samples of the latest revision, oldest first, a minute apart.
    private var marks: [(at: MonotonicInstant, revision: Int64)] = []
    private var fullness: Reason?
    /// Whether compaction is permitted; etcd allows only root, and other users get a single
    /// warning.
    private(set) var mayCompact = true

    var warnings: [Reason] {
        [mayCompact ? nil : Reasons.store.compactionRefused(), fullness].compactMap(\.self)
    }

    mutating func noteCompaction(isAllowed: Bool) { mayCompact = isAllowed }

    /// Whether maintenance is due, which it first is a full interval after the store was opened.
    mutating func isDue(at now: MonotonicInstant) -> Bool {
        guard let last = lookedAt else {
            lookedAt = now
            return false
        }
        guard last.duration(to: now) >= Self.interval else { return false }
        lookedAt = now
        return true
    }

    /// Records the latest revision, and returns the newest one that is at least `kept` old, if any.
    mutating func mark(
        _ revision: Int64,
        at now: MonotonicInstant,
        kept: Duration
    ) -> Int64? {
        marks.append((now, revision))
        let old = marks.prefix { $0.at.duration(to: now) >= kept }
        marks.removeFirst(max(0, old.count - 1))
        guard let oldest = old.last else { return nil }
        return oldest.revision
    }

    /// Records how full etcd is.
    mutating func measure(_ status: GatewayStatus, quota: Int64) {
        let quota = status.quota > 0 ? status.quota : quota
        let percent = quota > 0 ? status.size * 100 / quota : 0
        fullness =
            percent < 50
            ? nil
            : Reasons.store.quotaNear(Int(percent), Int(quota >> 20), Int(status.sizeInUse >> 20))
    }
}

extension EtcdLeaseStore {
    /// Compacts old history, deletes expired request records, and checks how full etcd is.
    package func examine() async throws(StoreError) -> [Reason] {
        try await ready()
        try await keepHouse()
        do throws(GatewayError) {
            housekeeping.measure(try await gateway.status(), quota: settings.quotaBytes)
        } catch .refused {
            // Some etcd releases report their size only to root.
        } catch {
            throw reach.failed(error)
        }
        return housekeeping.warnings
    }

    /// Starts maintenance in the background if it is due.
    ///
    /// Every process that uses the store does this, since ``examine()`` might not be called often
    /// enough to keep etcd from filling up. A failure only postpones the work.
    func keepHouseIfDue() {
        guard housekeeping.isDue(at: SystemClock.monotonic) else { return }
        Task { [weak self] in await bestEffort { try await self?.keepHouse() } }
    }

    private func keepHouse() async throws(StoreError) {
        let newest = try await read([.one(keys.head)]).revision
        let now = SystemClock.monotonic
        if let kept = settings.historyKept,
            let old = housekeeping.mark(newest, at: now, kept: kept)
        {
            let revision = try await revisionToCompact(upTo: old)
            do throws(GatewayError) {
                try await gateway.compact(at: revision)
                housekeeping.noteCompaction(isAllowed: true)
            } catch .refused {
                housekeeping.noteCompaction(isAllowed: false)
            } catch {
                throw reach.failed(error)
            }
        }
        try await forgetRequests()
    }

    /// Deletes the request records of expired time buckets.
    func forgetRequests() async throws(StoreError) {
        let end = keys.requests(in: requestBucket - 1)
        try await pages(under: keys.requests, size: 500, .keysOnly) { entries throws(StoreError) in
            let old = entries.filter { $0.key < end }
            for start in stride(from: 0, to: old.count, by: 100) {
                let part = old[start..<min(start + 100, old.count)]
                _ = try await send(
                    EtcdTransaction(success: part.map { .delete($0.key) })
                )
            }
            return old.count == entries.count
        }
    }
}
