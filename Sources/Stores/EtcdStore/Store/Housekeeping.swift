// Maintenance of etcd: compaction, quota checks, and deletion of old request records.

package import LockLease
internal import Platform
package import Vocabulary

/// Decides when to compact and up to which revision, without reading a clock.
struct Housekeeping {
    /// How often maintenance runs while the store is in use.
    static let interval = Duration.seconds(60)

    private var lastRunAt: MonotonicInstant?
    /// Timestamped samples of the latest revision, oldest first, a minute apart.
    private var samples: [(at: MonotonicInstant, revision: Int64)] = []
    private var quotaWarning: Reason?
    /// False if etcd refused the last compaction, as it does for users other than root.
    ///
    /// This only causes a warning; compaction is still attempted.
    var mayCompact = true

    var warnings: [Reason] {
        [mayCompact ? nil : Reasons.store.compactionRefused(), quotaWarning].compactMap(\.self)
    }

    /// Returns whether maintenance is due, and if so, starts the next interval.
    ///
    /// The first call only starts the first interval.
    mutating func isDue(at now: MonotonicInstant) -> Bool {
        guard let last = lastRunAt else {
            lastRunAt = now
            return false
        }
        guard last.duration(to: now) >= Self.interval else { return false }
        lastRunAt = now
        return true
    }

    /// Records the latest revision, and returns the newest one that is at least `kept` old, if any.
    mutating func recordSample(
        _ revision: Int64,
        at now: MonotonicInstant,
        kept: Duration
    ) -> Int64? {
        samples.append((now, revision))
        let old = samples.prefix { $0.at.duration(to: now) >= kept }
        samples.removeFirst(max(0, old.count - 1))
        return old.last?.revision
    }

    /// Sets the quota warning if etcd is at least half full.
    mutating func measure(_ status: GatewayStatus, quota: Int64) {
        let quota = status.quota(or: quota)
        let percent = quota > 0 ? status.size * 100 / quota : 0
        quotaWarning =
            percent < 50
            ? nil
            : Reasons.store.quotaNear(Int(percent), Int(quota >> 20), Int(status.sizeInUse >> 20))
    }
}

extension EtcdLeaseStore {
    /// Compacts old history, deletes expired request records, and checks how full etcd is.
    package func examine() async throws(StoreError) -> [Reason] {
        try await ready()
        try await runMaintenance()
        if let status = try await statusIfAllowed() {
            housekeeping.measure(status, quota: settings.quotaBytes)
        }
        return housekeeping.warnings
    }

    /// Reads etcd's size; `nil` if it is refused, since some releases report it only to root.
    func statusIfAllowed() async throws(StoreError) -> GatewayStatus? {
        do throws(GatewayError) {
            return try await gateway.status()
        } catch {
            if case .refused = error { return nil }
            throw reachability.recordFailure(error)
        }
    }

    /// Starts maintenance in the background if it is due.
    ///
    /// Every process that uses the store does this, since ``examine()`` might not be called often
    /// enough to keep etcd from filling up. A failure only postpones the work.
    func maintainIfDue() {
        guard housekeeping.isDue(at: SystemClock.monotonic) else { return }
        Task { [weak self] in await bestEffort { try await self?.runMaintenance() } }
    }

    private func runMaintenance() async throws(StoreError) {
        let newest = try await read([.one(keys.head)]).revision
        let now = SystemClock.monotonic
        if let kept = settings.historyRetention,
            let old = housekeeping.recordSample(newest, at: now, kept: kept)
        {
            let revision = try await revisionToCompact(upTo: old)
            do throws(GatewayError) {
                try await gateway.compact(at: revision)
                housekeeping.mayCompact = true
            } catch .refused {
                housekeeping.mayCompact = false
            } catch {
                throw reachability.recordFailure(error)
            }
        }
        try await pruneRequests()
    }

    /// Deletes the request records of all time buckets but the current and the previous one.
    func pruneRequests() async throws(StoreError) {
        _ = try await remove(under: keys.requests, before: keys.requests(in: requestBucket - 1))
    }
}
