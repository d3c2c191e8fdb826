// Loads jobs, runs and pending starts into a slice: the in-memory part of the store a call needs.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Loads the settings and run state of `jobs`, and pins `slice` to the revision that was read.
    func load(jobs: [UID], into slice: inout EtcdSlice) async throws(StoreError) {
        let reading = try await read(jobs.map { .all(under: keys.job($0)) }, at: slice.revision)
        try add(jobs, reading.responses, in: &slice)
        slice.revision = reading.revision
    }

    /// Adds the jobs read as `responses` to `slice`, and caches them for later claims.
    func add(
        _ jobs: [UID],
        _ responses: [RangeResponse],
        in slice: inout EtcdSlice
    ) throws(StoreError) {
        for (uid, response) in zip(jobs, responses) {
            try decoding("job \(uid)") { try slice.add(job: uid, response) }
            if let stored = slice.storedJobs[uid] { cache.remember(stored, of: uid) }
        }
    }

    func load(runs ids: [RunID], into slice: inout EtcdSlice) async throws(StoreError) {
        let reading = try await read(ids.map { .one(keys.run($0)) }, at: slice.revision)
        for (id, response) in zip(ids, reading.responses) {
            guard let entry = response.entries.first else { continue }
            slice.model.add(try decode(run: id, entry))
        }
    }

    func decode(run id: RunID, _ entry: KeyEntry) throws(StoreError) -> StoredRun {
        try decoding("run \(id)") { try StoredRun(id, entry.value) }
    }

    func add(
        object name: ObjectKey,
        _ response: RangeResponse,
        in slice: inout EtcdSlice
    ) throws(StoreError) {
        guard let entry = slice.add(keys.object(name), response) else { return }
        slice.model.objects[name] = try decoding("\(name)") { try ObjectRecord(entry.value) }
    }

    /// Returns the ids of a job's unfinished runs, from its run state (cursor) or, if there are too
    /// many for that, from the index of all open runs.
    func openRuns(of uid: UID, in slice: EtcdSlice) async throws(StoreError) -> [RunID] {
        guard let open = slice.storedJobs[uid]?.cursor?.open else { return [] }
        if let ids = open.ids { return ids }
        let value = Array(uid.text.utf8)
        var ids: [RunID] = []
        try await allPages(under: keys.open, at: slice.revision, size: 1_000) { entries in
            ids += entries.filter { $0.value == value }.map { RunID(keys.lastPart($0.key)) }
        }
        return ids.sorted()
    }

    func load(pendingStartsOf uid: UID, into slice: inout EtcdSlice) async throws(StoreError) {
        var entries: [KeyEntry] = []
        try await allPages(under: keys.waiting(of: uid), at: slice.revision) { entries += $0 }
        for entry in entries { try add(waiting: entry, in: &slice) }
    }

    func add(waiting entry: KeyEntry, in slice: inout EtcdSlice) throws(StoreError) {
        let waiting = try decode(waiting: entry)
        // Ignore pending starts of a deleted job: a race with the deletion may have left one.
        guard slice.model.jobs[waiting.pendingStart.key.job]?.cursor.isDeleted != true else {
            return
        }
        slice.model.add(waiting)
    }

    /// Loads at most one pending start per job, since most calls only ask whether any exists.
    func load(
        firstPendingStartsOf jobs: [UID],
        into slice: inout EtcdSlice
    ) async throws(StoreError) {
        let busy = jobs.filter { slice.hasPendingStarts($0) }
        let ranges = busy.map { KeyRange.all(under: keys.waiting(of: $0), limit: 1) }
        for entry in try await read(ranges, at: slice.revision).responses.flatMap(\.entries) {
            try add(waiting: entry, in: &slice)
        }
    }

    func add(counters response: RangeResponse, in slice: inout EtcdSlice) throws(StoreError) {
        try decoding("the counters") { try slice.add(counters: response) }
    }

    func slice(counters: RangeResponse, at revision: Int64) throws(StoreError) -> EtcdSlice {
        var slice = slice()
        try add(counters: counters, in: &slice)
        slice.revision = revision
        return slice
    }

    func slice(head response: RangeResponse) throws(StoreError) -> EtcdSlice {
        var slice = slice()
        try decoding("the job list's head") { try slice.add(head: response) }
        return slice
    }

    /// Starts a slice with the head of the job list: the position of its newest commit.
    func readHead() async throws(StoreError) -> EtcdSlice {
        let reading = try await read([.one(keys.head)])
        var slice = try slice(head: reading.responses[0])
        slice.revision = reading.revision
        return slice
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
            // Both keys are added to the slice, but only the first result is decoded.
            guard let entry = slice.add(key, response), found == nil else { continue }
            found = try decoding("a request's stored result") {
                try RequestOutcomeValue(entry.value)
            }
        }
        return found
    }
}
