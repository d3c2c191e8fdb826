// Reading the jobs that a call is about.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Loads `jobs`, and with `isWhole` also their open runs and waiting triggers.
    func load(
        _ jobs: [UID],
        everythingOf isWhole: Bool,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let reading = try await read(jobs.map { .all(under: keys.job($0)) })
        try add(jobs, reading.responses, in: &slice)
        guard isWhole else { return }
        for uid in jobs {
            let open = try await openRuns(of: uid, in: slice, at: reading.revision)
            try await load(runs: open, at: reading.revision, into: &slice)
        }
        for uid in jobs where (slice.storedJobs[uid]?.cursor?.waiting ?? 0) > 0 {
            try await load(allWaitingFor: uid, at: reading.revision, into: &slice)
        }
    }

    /// Adds the jobs read as `responses` to `slice`, and caches them for later claims.
    func add(
        _ jobs: [UID],
        _ responses: [RangeResponse],
        in slice: inout EtcdSlice
    ) throws(StoreError) {
        for (uid, response) in zip(jobs, responses) {
            try decoding("job \(uid)") { () throws(UnreadableValue) in
                try slice.add(job: uid, response)
            }
            if let stored = slice.storedJobs[uid] { cache.remember(stored, of: uid) }
        }
    }

    func load(
        runs ids: [RunID],
        at revision: Int64 = 0,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        guard !ids.isEmpty else { return }
        let reading = try await read(ids.map { .one(keys.run($0)) }, at: revision)
        for (id, response) in zip(ids, reading.responses) {
            guard let entry = response.entries.first else { continue }
            try self.decoding("run \(id)") { () throws(UnreadableValue) in
                try slice.add(run: id, entry)
            }
        }
    }

    /// Returns the ids of a job's open runs, from its cursor or, if there are too many for that,
    /// from the index of all open runs.
    func openRuns(
        of uid: UID,
        in slice: EtcdSlice,
        at revision: Int64
    ) async throws(StoreError) -> [RunID] {
        guard let open = slice.storedJobs[uid]?.cursor?.open else { return [] }
        if let ids = open.ids { return ids }
        let value = Array(uid.text.utf8)
        var ids: [RunID] = []
        try await pages(under: keys.open, at: revision, size: 1_000) { entries throws(StoreError) in
            ids += entries.filter { $0.value == value }.map { RunID(keys.lastPart($0.key)) }
            return true
        }
        return ids.sorted()
    }

    func load(
        allWaitingFor uid: UID,
        at revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        var entries: [KeyEntry] = []
        try await pages(under: keys.waiting(of: uid), at: revision) { page throws(StoreError) in
            entries += page
            return true
        }
        for entry in entries { try add(waiting: entry, in: &slice) }
    }

    func add(waiting entry: KeyEntry, in slice: inout EtcdSlice) throws(StoreError) {
        try decoding("a trigger") { () throws(UnreadableValue) in
            try slice.add(trigger: TriggerID(try keys.lastNumber(entry.key)), entry)
        }
    }

    /// Loads at most one waiting trigger per job, since most calls only ask whether any exists.
    func load(
        firstWaitingFor jobs: [UID],
        at revision: Int64,
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let busy = jobs.filter { (slice.storedJobs[$0]?.cursor?.waiting ?? 0) > 0 }
        guard !busy.isEmpty else { return }
        let ranges = busy.map { KeyRange.all(under: keys.waiting(of: $0), limit: 1) }
        for response in try await read(ranges, at: revision).responses {
            guard let entry = response.entries.first else { continue }
            try add(waiting: entry, in: &slice)
        }
    }

    /// Loads the counters that triggers and pulses are numbered by.
    func add(counters response: RangeResponse, in slice: inout EtcdSlice) throws(StoreError) {
        try decoding("the counters") { () throws(UnreadableValue) in
            try slice.add(counters: keys.counters, response)
        }
    }

    // MARK: Remembered requests

    /// The two keys under which a recent request may be recorded, the current time bucket first.
    ///
    /// Requests are grouped in buckets as long as their retention period, so old ones can be
    /// deleted without being read. Leases are not used: etcd 3.4.23 may revoke one too early (etcd
    /// 15247), and a claim forgotten between two attempts would stay open with no node to start it.
    func requestKeys(_ id: RequestID) -> [EtcdKey] {
        let bucket = requestBucket
        return [bucket, bucket - 1].map { keys.request(id, in: $0) }
    }

    var requestBucket: Int64 {
        let length = max(1, settings.requestRetention.milliseconds)
        return gateway.clock.unixMilliseconds / length
    }

    /// Returns the recorded result of a request, if it was already handled.
    func recordedResult(
        _ dedupKeys: [EtcdKey],
        _ responses: ArraySlice<RangeResponse>,
        in slice: inout EtcdSlice
    ) throws(StoreError) -> RequestOutcomeValue? {
        var found: RequestOutcomeValue?
        for (key, response) in zip(dedupKeys, responses) {
            guard let entry = slice.add(key, response), found == nil else { continue }
            found = try decoding("a request's stored result") { () throws(UnreadableValue) in
                try RequestOutcomeValue(entry.value)
            }
        }
        return found
    }
}
