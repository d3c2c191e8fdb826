internal import LockLease
internal import Vocabulary

/// The keys under one prefix; see `design/etcd-layout.md` for what is kept where.
///
/// Numbers are 16 hexadecimal digits, so that keys sort as numbers do and people can read them.
struct StoreKeys: Sendable {
    private let prefix: [UInt8]

    init(prefix: String) {
        self.prefix = Array(prefix.utf8) + [UInt8(ascii: "/")]
    }

    var everything: EtcdKey { EtcdKey(prefix) }

    // MARK: The store itself

    /// The prefix that is watched to detect edits, pending starts and kills.
    var meta: EtcdKey { key("m/") }
    var identity: EtcdKey { key("m/store") }
    /// The key with the position of the job list's newest commit.
    var head: EtcdKey { key("m/head") }
    /// The key with the counters that signal new pending starts and kill orders.
    var counters: EtcdKey { key("m/counters") }
    /// A key written to signal new pending starts when the update of ``counters`` loses a race;
    /// `killPulse` does the same for kills.
    var startPulse: EtcdKey { key("m/pulse/triggers") }
    var killPulse: EtcdKey { key("m/pulse/kills") }
    var sessionCount: EtcdKey { key("m/sessions") }
    /// A key that blocks new sessions while a restored or moved store is being put into service.
    var accepting: EtcdKey { key("m/accepting") }
    /// A key that never exists.
    ///
    /// Deleting it writes nothing but still goes through consensus. A transaction that does so
    /// reads current data even when etcd's own reads cannot be trusted: 3.4.23 can return stale
    /// data after a process pause and around a leader change (etcd PR 21385, 21423).
    var absent: EtcdKey { key("m/nothing") }
    /// More keys that never exist, numbered because a transaction may name a key only once.
    func absent(_ number: Int) -> EtcdKey { key("m/nothing/", hex(Int64(number))) }

    /// The key whose version counts the allocated blocks of pending start ids.
    var startBlocks: EtcdKey { key("c/triggers") }

    /// The queue entries of calls that keep losing write conflicts on the same jobs.
    var reservations: EtcdKey { key("u/") }
    func reservation(_ nonce: UInt64) -> EtcdKey { key("u/", hex(nonce)) }

    // MARK: The job list and its change log

    var objects: EtcdKey { key("o/") }
    /// The job list's commits, by sequence number.
    var batches: EtcdKey { key("b/") }

    func object(_ name: ObjectKey) -> EtcdKey {
        key("o/", name.tenant, "\u{0}", name.kind.rawValue, "\u{0}", name.name)
    }

    func batch(_ sequence: UInt64) -> EtcdKey { key("b/", hex(sequence)) }

    // MARK: The ledger (key-value records, such as users and quotas)

    func ledger(_ name: String) -> EtcdKey { key("l/", name) }

    /// Returns the name of the record stored at `key`; the inverse of ``ledger(_:)``.
    func ledgerKey(of key: EtcdKey) -> String {
        String(decoding: key.bytes.dropFirst(prefix.count + 2), as: UTF8.self)  // Skips `l/`.
    }

    // MARK: Jobs

    /// Two keys per job: its cursor (run state) and its policy (the settings that claims check).
    var jobs: EtcdKey { key("j/") }
    /// The last bytes of the keys of a job's cursor and of its policy (also called its header).
    static let cursorSuffix = UInt8(ascii: "c")
    static let headerSuffix = UInt8(ascii: "g")

    func job(_ uid: UID) -> EtcdKey { key("j/", uid.text, "/") }
    func cursor(_ uid: UID) -> EtcdKey { key("j/", uid.text, "/c") }
    func policy(_ uid: UID) -> EtcdKey { key("j/", uid.text, "/g") }

    /// Pending starts, by job.
    var waiting: EtcdKey { key("w/") }
    func waiting(of uid: UID) -> EtcdKey { key("w/", uid.text, "/") }
    func waiting(_ pendingStart: PendingStartID, of uid: UID) -> EtcdKey {
        key("w/", uid.text, "/", hex(pendingStart.rawValue))
    }

    /// Pending starts in order of when they are due.
    func due(_ pendingStart: PendingStartID, at time: Instant) -> EtcdKey {
        key("t/", hex(time.unixMilliseconds), "/", hex(pendingStart.rawValue))
    }

    /// The ranges of scheduled times that did not run, by job and end time.
    var skips: EtcdKey { key("k/") }
    func skips(of uid: UID) -> EtcdKey { key("k/", uid.text, "/") }
    func skip(of uid: UID, through time: Instant) -> EtcdKey {
        key("k/", uid.text, "/", hex(time.unixMilliseconds))
    }

    // MARK: Runs

    /// All records, newest first: etcd pages upwards only, so the ids' bits are inverted.
    var runs: EtcdKey { key("r/") }
    func run(_ id: RunID) -> EtcdKey { EtcdKey(key("r/").bytes + complement(id)) }

    /// Closed runs by job, newest first.
    var closed: EtcdKey { key("h/") }
    func closed(of uid: UID) -> EtcdKey { key("h/", uid.text, "/") }
    func closed(_ id: RunID, of uid: UID) -> EtcdKey {
        EtcdKey(closed(of: uid).bytes + complement(id))
    }

    /// Open runs by session, oldest first.
    var open: EtcdKey { key("x/") }
    func open(by session: SessionID) -> EtcdKey { key("x/", hex(session.rawValue), "/") }
    func open(_ id: RunID, by session: SessionID) -> EtcdKey {
        key("x/", hex(session.rawValue), "/", id.text)
    }

    /// Kill orders for open runs, by session.
    func kills(for session: SessionID) -> EtcdKey { key("y/", hex(session.rawValue), "/") }
    func kill(_ id: RunID, for session: SessionID) -> EtcdKey {
        key("y/", hex(session.rawValue), "/", id.text)
    }

    // MARK: The index of runs

    /// The key that records the index's progress, next to ``runs`` so that one watch covers both.
    var runIndexState: EtcdKey { key("r-index") }
    var runsAndIndexState: EtcdKey { key("r") }
    var runIndex: EtcdKey { key("i/") }

    /// The ids of one list, newest first.
    func runs(in list: RunList) -> EtcdKey {
        switch list {
        case .tenant(let tenant): key("i/t/", tenant, "\u{0}")
        case .node(let node): key("i/n/", node.text, "\u{0}")
        case .failures(let tenant): key("i/f/", tenant ?? "", "\u{0}")
        }
    }
    func run(_ id: RunID, in list: RunList) -> EtcdKey {
        EtcdKey(runs(in: list).bytes + complement(id))
    }

    /// The prefix of a job's runs, latest scheduled time first, or of its runs for `time` only.
    func scheduledRuns(of uid: UID, at time: Instant? = nil) -> EtcdKey {
        key("i/s/", uid.text, "/", time.map { hex(~$0.unixMilliseconds) } ?? "")
    }
    func scheduledRun(_ run: RunRecord) -> EtcdKey {
        EtcdKey(
            scheduledRuns(of: run.key.job, at: run.key.scheduledTime).bytes + complement(run.id)
        )
    }

    /// The jobs whose newest closed run has failed.
    func failingJobs(in tenant: String) -> EtcdKey { key("i/j/", tenant, "\u{0}/") }
    func failingJob(_ uid: UID, in tenant: String) -> EtcdKey {
        EtcdKey(failingJobs(in: tenant).bytes + uid.text.utf8)
    }

    // MARK: Timers

    var timers: EtcdKey { key("z/t/") }
    func timers(_ hash: TimerHash) -> EtcdKey { key("z/t/", hex(hash.rawValue), "/") }
    func timer(_ id: TimerID) -> EtcdKey {
        key("z/t/", hex(id.keyHash.rawValue), "/", id.job.text, "/", id.key.text)
    }

    /// The index of large timers, in the same order as ``timers``.
    var largeTimers: EtcdKey { key("z/l/") }
    func largeTimer(_ id: TimerID) -> EtcdKey {
        key("z/l/", hex(id.keyHash.rawValue), "/", id.job.text, "/", id.key.text)
    }
    func timer(ofLarge key: EtcdKey) -> EtcdKey {
        EtcdKey(timers.bytes + key.bytes.dropFirst(largeTimers.bytes.count))
    }

    /// The jobs that have timers, or have had some.
    var timerJobs: EtcdKey { key("z/j/") }
    func timerJob(_ uid: UID) -> EtcdKey { key("z/j/", uid.text) }

    /// A job's timers, by state and queue position.
    func timerQueue(of uid: UID) -> EtcdKey { key("z/p/", uid.text, "/") }
    func timerQueue(of uid: UID, _ code: Int64) -> EtcdKey { key("z/p/", uid.text, "/\(code)/") }
    func queueKey(_ position: TimerPosition, in queue: EtcdKey) -> EtcdKey {
        let rest = "\(hex(position.at.unixMilliseconds))/\(hex(position.keyHash.rawValue))/"
        return EtcdKey(queue.bytes + rest.utf8)
    }
    func queueKey(of timer: TimerRecord) -> EtcdKey {
        let queue = timerQueue(of: timer.id.job, timer.indexCode)
        return EtcdKey(queueKey(timer.position, in: queue).bytes + timer.id.key.text.utf8)
    }

    /// All keys of a job's groups.
    func groups(of uid: UID) -> EtcdKey { key("z/g/", uid.text, "/") }
    /// Holds the time of the group's next turn, and is written with every change in the group.
    func group(_ id: TimerID) -> EtcdKey { key("z/g/", id.job.text, "/n/", id.key.text) }
    /// A job's groups by their next turn, in the layout of ``timerQueue(of:_:)``.
    func groupTurns(of uid: UID) -> EtcdKey { key("z/g/", uid.text, "/t/") }
    func turn(of id: TimerID, at time: Instant) -> EtcdKey {
        let position = TimerPosition(at: time, keyHash: id.keyHash)
        return EtcdKey(queueKey(position, in: groupTurns(of: id.job)).bytes + id.key.text.utf8)
    }
    /// The prefix of a group's entries; U+0001 ends the group's name, since no name contains it.
    func entries(of id: TimerID) -> EtcdKey {
        key("z/g/", id.job.text, "/e/", id.key.text, "\u{1}")
    }
    func entries(of id: TimerID, rank: Int64) -> EtcdKey {
        EtcdKey(entries(of: id).bytes + "\(hex(rank))/".utf8)
    }
    func entry(_ entry: GroupEntry) -> EtcdKey {
        let rest = "\(hex(entry.sequence))/\(entry.timer.key.text)"
        return EtcdKey(entries(of: entry.group, rank: entry.rank).bytes + rest.utf8)
    }

    /// The entry that a key under ``entries(of:)`` names.
    func entry(_ key: EtcdKey, of group: TimerID, at: Instant) throws(UnreadableValue) -> GroupEntry
    {
        let rest = key.bytes.dropFirst(entries(of: group).bytes.count)
        return GroupEntry(
            group: group,
            rank: try firstNumber(rest),
            sequence: try firstNumber(rest.dropFirst(Self.digits + 1)),
            key: timerKey(afterTwoNumbers: rest),
            at: at
        )
    }

    /// The timer that a key under ``timers(_:)`` names; all hashes have the same length.
    func timerID(_ key: EtcdKey) throws(UnreadableValue) -> TimerID {
        let (job, rest) = try jobAndRest(key, under: timers(TimerHash(0)))  // Any hash will do.
        return TimerID(TimerKey(String(decoding: rest, as: UTF8.self)), of: job)
    }

    /// The timer and the time that a key under ``timerQueue(of:_:)`` names; codes have one digit.
    func queueEntry(
        _ key: EtcdKey,
        of uid: UID
    ) throws(UnreadableValue) -> (id: TimerID, at: Instant) {
        let rest = key.bytes.dropFirst(timerQueue(of: uid, 0).bytes.count)  // Any code will do.
        let time = Instant(unixMilliseconds: try firstNumber(rest))
        return (TimerID(timerKey(afterTwoNumbers: rest), of: uid), time)
    }

    private func firstNumber(_ bytes: ArraySlice<UInt8>) throws(UnreadableValue) -> Int64 {
        try lastNumber(EtcdKey(Array(bytes.prefix(Self.digits))))
    }

    private func timerKey(afterTwoNumbers bytes: ArraySlice<UInt8>) -> TimerKey {
        TimerKey(String(decoding: bytes.dropFirst(2 * (Self.digits + 1)), as: UTF8.self))
    }

    // MARK: Events

    /// The run events of the latest transactions; earlier events are in etcd's history.
    var events: EtcdKey { key("e/") }
    /// One of the keys that a transaction writes its events to: one for each job that it touches.
    func events(_ position: Int) -> EtcdKey { key("e/", hex(UInt64(position))) }
    /// Names the runs that a claim of several jobs has tried to open.
    var claimEvents: EtcdKey { key("e/claims") }

    // MARK: Sessions and requests

    /// The prefix of all live sessions; one that ends is moved under `deadSession`.
    var liveSession: EtcdKey { key("s/") }
    func liveSession(_ session: SessionID) -> EtcdKey { key("s/", hex(session.rawValue)) }
    var deadSession: EtcdKey { key("d/") }
    func deadSession(_ session: SessionID) -> EtcdKey { key("d/", hex(session.rawValue)) }
    /// The key that reserves a node name, and holds the ID of its live session.
    func node(_ name: NodeName) -> EtcdKey { key("n/", name.text) }

    /// The outcomes of recent requests, kept to answer retries and grouped by time bucket.
    var requests: EtcdKey { key("q/") }
    func requests(in bucket: Int64) -> EtcdKey { key("q/", hex(bucket), "/") }
    func request(_ id: RequestID, in bucket: Int64) -> EtcdKey {
        key("q/", hex(bucket), "/", id.text)
    }

    // MARK: Reading keys

    /// The part of `key` after its last slash, which must be text.
    func lastPart(_ key: EtcdKey) -> String {
        let start = key.bytes.lastIndex(of: UInt8(ascii: "/")).map { $0 + 1 } ?? 0
        return String(decoding: key.bytes[start...], as: UTF8.self)
    }

    /// The number that is a key's last part.
    func lastNumber(_ key: EtcdKey) throws(UnreadableValue) -> Int64 {
        guard let number = UInt64(lastPart(key), radix: 16) else { throw UnreadableValue() }
        return Int64(bitPattern: number ^ Self.sign)
    }

    /// The job's uid and what follows it in a key such as `j/<uid>/c`.
    func jobAndRest(
        _ key: EtcdKey,
        under start: EtcdKey
    ) throws(UnreadableValue) -> (job: UID, rest: ArraySlice<UInt8>) {
        let rest = key.bytes.dropFirst(start.bytes.count)
        guard let slash = rest.firstIndex(of: UInt8(ascii: "/")) else { throw UnreadableValue() }
        return (UID(String(decoding: rest[..<slash], as: UTF8.self)), rest[(slash + 1)...])
    }

    /// Decodes a run id from the bit-inverted form that it has in keys.
    func runID(_ complemented: ArraySlice<UInt8>) throws(UnreadableValue) -> RunID {
        guard complemented.last == 0xFF else { throw UnreadableValue() }
        return RunID(String(decoding: complemented.dropLast().map { ~$0 }, as: UTF8.self))
    }

    func runID(of key: EtcdKey) throws(UnreadableValue) -> RunID {
        try runID(key.bytes.dropFirst(runs.bytes.count))
    }

    // MARK: Writing keys

    private static let sign: UInt64 = 1 << 63
    /// The length of a number in a key.
    private static let digits = 16

    private func key(_ parts: String...) -> EtcdKey {
        var bytes = prefix
        for part in parts { bytes += part.utf8 }
        return EtcdKey(bytes)
    }

    /// Encodes `number` so that negative numbers sort before positive ones.
    private func hex(_ number: Int64) -> String {
        hex(UInt64(bitPattern: number) ^ Self.sign)
    }

    private func hex(_ number: UInt64) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: Self.digits - digits.count) + digits
    }

    /// Encodes `id` to sort in reverse order; the terminator puts it after any id that it prefixes.
    private func complement(_ id: RunID) -> [UInt8] {
        id.text.utf8.map { ~$0 } + [0xFF]
    }
}
