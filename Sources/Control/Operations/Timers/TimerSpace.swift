// Keeps one job's timers from filling the store's disk.

internal import LockLease
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Shares the store's spare bytes among jobs with timers, if the store can tell how many it has.
///
/// The store counts timers and not their bytes, so all are taken to be as large as the new ones.
final class TimerSpace: Sendable {
    /// With more spare bytes than this, every job has room, and nothing is counted.
    private static let ample: Int64 = 1 << 30
    /// About what a timer takes besides its data.
    private static let rowBytes = 256
    private static let countLifetime = Duration.seconds(1)

    private let store: any LeaseStore
    private let counts = Mutex<(held: Occupancy, until: MonotonicInstant)?>(nil)

    init(_ store: any LeaseStore) { self.store = store }

    /// Throws if the timers that `changes` set exceed the share of `job`.
    func requireRoom(for changes: [TimerChange], of job: ObjectRecord) async throws {
        guard let spare = store.spareBytes, spare < Self.ample else { return }
        let new = changes.filter { if case .set = $0.request { true } else { false } }
        guard !new.isEmpty else { return }
        let size = Self.rowBytes + new.reduce(0) { $0 + ($1.data?.byteCount ?? 0) } / new.count
        let held = try await held()[Occupancy.Holder(job.uid, of: job.key.tenant)]
        // Other jobs' timers may be far smaller, which only makes the tenant's share stricter.
        let room = FairShare.runs(amongTenants: true, amongJobs: true)
            .room(holding: held, free: Int(spare) / size)
        guard room.count < new.count else { return }
        throw Problems.timers.storeShareUsed(job.key.name, held.own)
    }

    private func held() async throws -> Occupancy {
        let now = SystemClock.monotonic
        if let known = counts.withLock(\.self), now < known.until { return known.held }
        var held = Occupancy()
        for (uid, job) in try await store.timerSummary().jobs {
            held.add(job.total, for: Occupancy.Holder(uid, of: job.name?.tenant ?? ""))
        }
        counts.withLock { $0 = (held, now + Self.countLifetime) }
        return held
    }
}
