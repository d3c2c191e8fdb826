internal import LockLease
internal import Vocabulary

/// An in-memory copy of what one call has read, with the conditions that detect changes to it.
struct EtcdSlice {
    /// A job's settings (`policy`) and run state (`cursor`), with their revisions, or 0 if missing.
    struct StoredJob: Equatable {
        var policy: JobHeaderValue?
        var policyRevision: Int64 = 0
        var cursor: CursorValue?
        var cursorRevision: Int64 = 0
    }

    let keys: StoreKeys
    /// The decoded data as it was read; a call changes a copy, and writes the difference.
    var model: StoreModel
    var storedJobs: [UID: StoredJob] = [:]
    var sessions: [SessionID: SessionValue] = [:]
    /// The revision at which further data is loaded; 0 means the latest.
    var revision: Int64 = 0
    /// The position of the job list's newest commit, and other store-wide metadata.
    var head = HeadValue()
    /// The counters that signal new pending starts and kill orders to nodes.
    var counters = CounterValue()
    /// The modification revisions of individually read keys, with 0 for a missing key.
    var revisions: [EtcdKey: Int64] = [:]
    /// The conditions on ledger records that must still hold at commit.
    var ledgerConditions: [KeyCondition] = []
    /// The calls that are queued for contested jobs; read only for jobs in chains, pools and such.
    var reservations: [Reservation] = []

    init(settings: EtcdSettings, keys: StoreKeys) {
        self.keys = keys
        model = .slice(tolerance: settings.tolerance, requestMemory: settings.requestRetention)
    }

    /// The condition that nobody has written `key` since it was read.
    func unchanged(_ key: EtcdKey) -> KeyCondition {
        .modified(key, at: revisions[key] ?? 0)
    }

    func unchanged(cursorOf uid: UID) -> KeyCondition {
        .modified(keys.cursor(uid), at: storedJobs[uid]?.cursorRevision ?? 0)
    }

    func unchanged(policyOf uid: UID) -> KeyCondition {
        .modified(keys.policy(uid), at: storedJobs[uid]?.policyRevision ?? 0)
    }

    func hasPendingStarts(_ uid: UID) -> Bool { (storedJobs[uid]?.cursor?.waiting ?? 0) > 0 }
}

// MARK: - Adding what was read

extension EtcdSlice {
    /// Records the revision of `key`, and returns its entry if it exists.
    @discardableResult
    mutating func add(_ key: EtcdKey, _ response: RangeResponse) -> KeyEntry? {
        let entry = response.entries.first
        revisions[key] = entry?.modified ?? 0
        return entry
    }

    mutating func add(head response: RangeResponse) throws(UnreadableValue) {
        if let entry = add(keys.head, response) { head = try HeadValue(entry.value) }
        model.epoch = head.epoch
        model.head = head.head
        model.compactedThrough = head.prunedThrough
        model.counters.minimumFence = head.fenceFloor
    }

    mutating func add(counters response: RangeResponse) throws(UnreadableValue) {
        if let entry = add(keys.counters, response) { counters = try CounterValue(entry.value) }
        model.counters.startPulse = counters.startPulse
        model.counters.killPulse = counters.killPulse
    }

    mutating func add(session id: SessionID, _ entry: KeyEntry?) throws(UnreadableValue) {
        guard let entry else { return }
        let value = try SessionValue(entry.value)
        add(session: id, value, beat: entry.beat)
    }

    mutating func add(session id: SessionID, _ value: SessionValue, beat: Beat = Beat(0)) {
        sessions[id] = value
        let view = value.view(id, beat: beat, openRuns: 0)
        model.sessions[id] = StoreModel.Session(view: view, endedAt: value.end?.at)
    }

    /// Adds a job from the result of a range read over its two keys.
    mutating func add(job uid: UID, _ response: RangeResponse) throws(UnreadableValue) {
        var stored = StoredJob()
        for entry in response.entries {
            switch entry.key.bytes.last {
            case StoreKeys.cursorSuffix:
                stored.cursor = try CursorValue(entry.value)
                stored.cursorRevision = entry.modified
            case StoreKeys.headerSuffix:
                stored.policy = try JobHeaderValue(entry.value)
                stored.policyRevision = entry.modified
            default: throw UnreadableValue()
            }
        }
        add(stored, of: uid)
    }

    /// Adds a job without its runs.
    mutating func add(_ stored: StoredJob, of uid: UID) {
        storedJobs[uid] = stored
        guard let policy = stored.policy, let cursor = stored.cursor else { return }
        model.add(JobCursor(uid, policy, cursor))
    }
}
