// A cache of job state, so that claiming jobs that no other process has changed needs no read.

internal import LockLease
internal import Postgres
internal import Vocabulary

/// A cache of the job rows that this process last wrote, of sessions, and of the server's clock.
///
/// The cache is never trusted. A claim decided from it counts only if each job's row version
/// (`turn`) is unchanged and the session is alive, which the write statements enforce. It must also
/// win every item, because refusals are not verified. Jobs rarely move between nodes, so nearly
/// every claim takes one round trip instead of two.
struct ClaimCache {
    fileprivate struct CachedJob {
        let cursor: JobCursor
        let turn: Int64
    }

    /// The number of cached jobs above which the cache is cleared.
    private static let jobLimit = 10_000
    private static let sessionLimit = 1_000
    /// How long a reading of the server's clock is extrapolated with the local clock.
    private static let clockLimit = Duration.seconds(10)
    /// The number of recorded requests between deletions of old ones.
    private static let sweepInterval = 500

    /// SQL that fails with a division by zero if any of the ledger keys exists.
    private static let requireNone = "SELECT 1 / (count(*) = 0)::int4 FROM ledger WHERE key=ANY($1)"

    /// The tenants that had a run quota when last seen, whose claims cannot use the cache.
    var limitedTenants: Set<String> = []
    private var generation = 0
    private var jobs: [UID: CachedJob] = [:]
    private var sessions: [SessionID: SessionView] = [:]
    private var clock: (reading: Instant, at: ContinuousClock.Instant)?
    private var requestCount = 0

    /// Clears the cache if `generation` has changed, since after a connection loss the store may be
    /// a restored one that reuses `turn` values.
    mutating func enterGeneration(_ generation: Int) {
        guard generation != self.generation else { return }
        self = Self()
        self.generation = generation
    }

    /// Caches job rows that were just written, one version beyond those read into `slice`.
    mutating func remember(_ cursors: [JobCursor], _ slice: Slice) {
        if jobs.count + cursors.count > Self.jobLimit { jobs = [:] }
        for cursor in cursors {
            guard let turn = slice.turns[cursor.uid] else { continue }
            jobs[cursor.uid] = CachedJob(cursor: cursor, turn: turn + 1)
        }
    }

    mutating func remember(_ session: SessionView) {
        if sessions.count >= Self.sessionLimit { sessions = [:] }
        sessions[session.id] = session
    }

    mutating func recordClock(_ clock: Instant) {
        self.clock = (clock, ContinuousClock.now)
    }

    mutating func forget(_ slice: Slice) {
        for uid in slice.turns.keys { jobs[uid] = nil }
    }

    /// Counts a commit that records `requests`, and returns whether to delete old records now.
    mutating func isSweepDue(requests: Int) -> Bool {
        guard requests > 0 else { return false }
        requestCount += 1
        return requestCount % Self.sweepInterval == 0
    }

    /// Returns the store data needed to decide `items`, if all of it is cached.
    func slice(
        for session: SessionID,
        _ items: [ClaimItem],
        _ settings: PostgresStoreSettings
    ) -> Slice? {
        guard let view = sessions[session], let now = settings.clock?() ?? now else { return nil }
        var slice = Slice(settings: settings)
        slice.now = now
        slice.model.add(view)
        for item in items {
            guard item.isCacheable, let known = jobs[item.job], known.isCacheable else {
                return nil
            }
            slice.model.add(known.cursor)
            slice.turns[item.job] = known.turn
        }
        let tenants = slice.model.tenants
        guard tenants.isDisjoint(with: limitedTenants) else { return nil }
        // The write fails if one of the tenants has been given a run quota meanwhile.
        slice.guards = [Step(Self.requireNone, [.texts(tenants.map(RunQuota.key))])]
        return slice
    }

    /// The server's time, estimated from a recent reading if there is one; half a round trip late.
    private var now: Instant? {
        guard let clock else { return nil }
        let since = clock.at.duration(to: .now)
        return since < Self.clockLimit ? clock.reading + since : nil
    }
}

extension ClaimCache.CachedJob {
    /// Whether a claim of the job's scheduled times depends only on the job's own row.
    fileprivate var isCacheable: Bool {
        switch cursor.policy.overlap {
        case .forbid, .allow: cursor.policy.flow == nil
        case .queue, .replace: false
        }
    }
}

extension ClaimItem {
    fileprivate var isCacheable: Bool { pendingStart == nil && calendars.isEmpty && catchUp == nil }
}
