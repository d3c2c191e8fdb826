// A job as the etcd store keeps it: what edits write, and what claims and finishes write.

internal import LockLease
internal import Vocabulary

/// A job's policy: the settings that claims are checked against, which only edits write.
///
/// It is separate from the cursor so that edits and claims of a job do not block each other, and so
/// that one commit can change any number of jobs: it compares the job list's head, not every job.
struct JobHeaderValue: Equatable {
    var name: ObjectKey
    var revision: Revision
    var policy: ClaimPolicy
    var digest: Digest
    var deletedAt: Instant?
}

/// A job's cursor: its run state, which every change to its runs and pending starts rewrites.
///
/// Comparing this key's revision therefore detects any such change.
struct CursorValue: Equatable {
    /// The time up to which every scheduled time has been claimed or skipped.
    var at: Instant
    var fence: FencingToken
    var open = OpenRuns()
    /// How many pending starts wait.
    var waiting = 0
    /// The pending starts with cause `queued` or `replacement`, which claims check for.
    var overlapStarts: [PendingStartID] = []
}

/// The open runs of one job: how many, and which, as long as they are few.
///
/// A job that may overlap without a limit can have thousands, and what is in the cursor is written
/// anew with every claim. Beyond a few they are found through the index of all open runs.
struct OpenRuns: Equatable {
    /// The most run IDs that are listed; it does not limit how many runs may be open.
    static let limit = 8

    private(set) var count = 0
    /// The run ids, oldest first; `nil` from when there are too many until all runs have ended.
    private(set) var ids: [RunID]? = []

    mutating func insert(_ id: RunID) {
        count += 1
        guard var ids, ids.count < Self.limit else {
            ids = nil
            return
        }
        // Insert `id` after the last smaller one, which is nearly always at the end.
        ids.insert(id, at: ids.lastIndex { $0 < id }.map { $0 + 1 } ?? 0)
        self.ids = ids
    }

    mutating func remove(_ id: RunID) {
        count -= 1
        ids = count == 0 ? [] : ids?.filter { $0 != id }
    }
}

extension JobCursor {
    init(_ uid: UID, _ policy: JobHeaderValue, _ cursor: CursorValue) {
        self.init(
            uid: uid,
            name: policy.name,
            revision: policy.revision,
            policy: policy.policy,
            digest: policy.digest,
            at: cursor.at,
            fence: cursor.fence,
            open: cursor.open.count,
            deletedAt: policy.deletedAt
        )
    }

    /// The part that edits write.
    var policyValue: JobHeaderValue {
        JobHeaderValue(
            name: name,
            revision: revision,
            policy: policy,
            digest: digest,
            deletedAt: deletedAt
        )
    }
}

extension JobHeaderValue: StoredValue {
    func write(to writer: inout ByteWriter) {
        writer.put(job: name)
        writer.put(revision)
        writer.put(policy.isEnabled)
        switch policy.overlap {
        case .forbid: writer.put(UInt64(0))
        case .queue: writer.put(UInt64(1))
        case .replace: writer.put(UInt64(2))
        case .allow(limit: nil): writer.put(UInt64(3))
        case .allow(limit: .some(let limit)):
            writer.put(UInt64(4))
            writer.put(Int64(limit))
        }
        writer.put(Int64(policy.retries.limit))
        writer.put(policy.retries.backoff)
        writer.put(policy.retries.backoffLimit)
        writer.put(policy.nodeLoss.columnValue) { $0.put($1) }
        writer.put(Int64(policy.keep.runs))
        writer.put(policy.keep.age)
        writer.put(Int64(policy.keep.logBytes))
        writer.put(digest)
        writer.put(deletedAt) { $0.put($1) }
        if let flow = policy.flow { writer.put(flow.bytes) }  // It is optional, and so comes last.
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        name = try reader.jobName()
        revision = try reader.revision()
        policy = ClaimPolicy(isEnabled: try reader.flag())
        policy.overlap =
            switch try reader.unsigned() {
            case 0: .forbid
            case 1: .queue
            case 2: .replace
            case 3: .allow(limit: nil)
            case 4: .allow(limit: Int(try reader.number()))
            default: throw UnreadableValue()
            }
        policy.retries.limit = Int(try reader.number())
        policy.retries.backoff = try reader.duration()
        policy.retries.backoffLimit = try reader.duration()
        policy.nodeLoss = NodeLossPolicy(columnValue: try reader.flag() ? reader.number() : nil)
        policy.keep.runs = Int(try reader.number())
        policy.keep.age = try reader.duration()
        policy.keep.logBytes = Int(try reader.number())
        digest = try reader.digest()
        deletedAt = try reader.optional { try $0.instant() }
        policy.flow = reader.isAtEnd ? nil : try JobFlow(reader.data())
    }
}

extension CursorValue: StoredValue {
    func write(to writer: inout ByteWriter) {
        writer.put(at)
        writer.put(fence.rawValue)
        writer.put(Int64(open.count))
        writer.put(open.ids) { writer, ids in writer.put(each: ids) { $0.put($1.text) } }
        writer.put(Int64(waiting))
        writer.put(each: overlapStarts) { $0.put($1.rawValue) }
    }

    init(from reader: inout ByteReader) throws(UnreadableValue) {
        at = try reader.instant()
        fence = FencingToken(try reader.number())
        let count = Int(try reader.number())
        let ids = try reader.optional { try $0.list { RunID(try $0.text()) } }
        guard count >= 0 else { throw UnreadableValue() }
        if let ids, ids.count != count { throw UnreadableValue() }
        open = OpenRuns(count: count, ids: ids)
        waiting = Int(try reader.number())
        overlapStarts = try reader.list { PendingStartID(try $0.number()) }
    }
}
