// What one call has read of the store: plain values to decide by, and what holds them still.

internal import LockLease
internal import Vocabulary

/// A slice of the store as it was at one revision, as far as it was read.
struct EtcdSlice {
    /// One job with the revisions of its two keys; 0: no such key.
    struct StoredJob: Equatable {
        var gate: GateValue?
        var gateRevision: Int64 = 0
        var cursor: CursorValue?
        var cursorRevision: Int64 = 0
    }

    var model: StoreModel
    var rooms: [UID: StoredJob] = [:]
    var sessions: [SessionID: SessionValue] = [:]
    /// At which its counters were read.
    var revision: Int64 = 0
    var head = HeadValue()
    var counters = CounterValue()
    /// When keys that are read one by one were last written; 0: not there.
    var revisions: [EtcdKey: Int64] = [:]
    /// What must still be so in the ledger.
    var ledgerConditions: [KeyCondition] = []
    /// Who waits for a turn; read with the first fact of a flow.
    var reservations: [Reservation] = []

    init(storeID: String, settings: EtcdSettings) {
        model = StoreModel(
            storeID: storeID,
            tolerance: settings.tolerance,
            requestMemory: settings.requestMemory
        )
        model.facts = SliceFacts()
    }

    /// The condition that nobody has written `key` since it was read.
    func unchanged(_ key: EtcdKey) -> KeyCondition {
        .modified(key, at: revisions[key] ?? 0)
    }
}

// MARK: - Taking in what was read

extension EtcdSlice {
    /// Takes in one key; answers its entry, if it is there.
    @discardableResult
    mutating func add(_ key: EtcdKey, _ answer: RangeAnswer) -> KeyEntry? {
        let entry = answer.entries.first
        revisions[key] = entry?.modified ?? 0
        return entry
    }

    mutating func add(head key: EtcdKey, _ answer: RangeAnswer) throws(UnreadableValue) {
        if let entry = add(key, answer) { head = try HeadValue(entry.value) }
        model.epoch = head.epoch
        model.head = head.head
        model.floor = head.floor
        model.counters.fenceFloor = head.fenceFloor
    }

    mutating func add(counters key: EtcdKey, _ answer: RangeAnswer) throws(UnreadableValue) {
        if let entry = add(key, answer) { counters = try CounterValue(entry.value) }
        model.counters.triggerPulse = counters.triggerPulse
        model.counters.killPulse = counters.killPulse
    }

    mutating func add(session id: SessionID, _ entry: KeyEntry?) throws(UnreadableValue) {
        guard let entry else { return }
        let value = try SessionValue(entry.value)
        add(session: id, value, beat: Beat(entry.version - 1))
    }

    mutating func add(session id: SessionID, _ value: SessionValue, beat: Beat = Beat(0)) {
        sessions[id] = value
        let view = value.view(id, beat: beat, openRuns: 0)
        model.sessions[id] = StoreModel.Session(view: view, endedAt: value.end?.at)
    }

    /// Takes in a job from the range over its two keys.
    mutating func add(job uid: UID, _ answer: RangeAnswer) throws(UnreadableValue) {
        var room = StoredJob()
        for entry in answer.entries {
            switch entry.key.bytes.last {
            case UInt8(ascii: "c"):
                room.cursor = try CursorValue(entry.value)
                room.cursorRevision = entry.modified
            case UInt8(ascii: "g"):
                room.gate = try GateValue(entry.value)
                room.gateRevision = entry.modified
            case _: throw UnreadableValue()
            }
        }
        add(room, of: uid)
    }

    /// Takes in a job, without its runs.
    mutating func add(_ room: StoredJob, of uid: UID) {
        rooms[uid] = room
        guard let gate = room.gate, let cursor = room.cursor else { return }
        model.add(JobCursor(uid, gate, cursor))
    }

    mutating func add(run id: RunID, _ entry: KeyEntry) throws(UnreadableValue) {
        model.add(try StoredRun(id, entry.value))
    }

    mutating func add(trigger id: TriggerID, _ entry: KeyEntry) throws(UnreadableValue) {
        let waiting = try PendingTrigger(id, entry.value)
        // Of a deleted job nothing waits; a race with its deletion may have left one.
        guard model.jobs[waiting.trigger.key.job]?.cursor.isDeleted != true else { return }
        model.add(waiting)
    }

    mutating func add(
        object key: ObjectKey,
        at place: EtcdKey,
        _ answer: RangeAnswer
    ) throws(UnreadableValue) {
        if let entry = add(place, answer) { model.objects[key] = try ObjectRecord(entry.value) }
    }
}
