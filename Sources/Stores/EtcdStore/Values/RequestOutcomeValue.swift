// The recorded outcome of a request, kept in case the request is retried.

internal import LockLease
internal import Vocabulary

/// The outcome of one request, in bytes.
enum RequestOutcomeValue: Equatable, StoreEncodable {
    /// A claim's intended outcome per item; a win counts only if its run records exist.
    case claim([RememberedOutcome])
    /// A change to the job list, with the sequence number that it was given.
    case commit(UInt64)
    case pendingStart(PendingStart)
    case backfill([BackfillVerdict])
    /// An outcome copied from the cluster's previous store, still encoded as ``PackedBytes``.
    case moved([UInt8])

    func write(to writer: inout ByteWriter) {
        switch self {
        case .claim(let outcomes):
            writer.put(UInt64(0))
            writer.put(each: outcomes) { $0.put($1) }
        case .commit(let sequence):
            writer.put(UInt64(1))
            writer.put(sequence)
        case .pendingStart(let pendingStart):
            writer.put(UInt64(2))
            writer.put(pendingStart.id.rawValue)
            writer.put(fieldsOf: pendingStart)
        case .backfill(let verdicts):
            writer.put(UInt64(3))
            writer.put(each: verdicts) { $0.put(Int64($1.rawValue)) }
        case .moved(let packed):
            writer.put(UInt64(4))
            writer.bytes += packed
        }
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        switch try reader.unsigned() {
        case 0: self = .claim(try reader.list { try $0.outcome() })
        case 1: self = .commit(try reader.unsigned())
        case 2: self = .pendingStart(try reader.pendingStart(PendingStartID(reader.number())))
        case 3:
            let verdicts = try reader.list { BackfillVerdict(rawValue: try $0.number()) }
            guard !verdicts.contains(nil) else { throw UnreadableValue() }
            self = .backfill(verdicts.compactMap(\.self))
        case 4: self = .moved(Array(bytes.dropFirst()))  // The tag 4 takes one byte.
        default: throw UnreadableValue()
        }
    }
}

extension RememberedOutcome {
    init(_ outcome: ClaimOutcome, of item: ClaimItem) {
        guard case .won(let grants) = outcome else {
            self = .other(outcome)
            return
        }
        let ids = item.runIDs
        let granted = grants.map {
            Granted(index: ids.firstIndex(of: $0.run) ?? 0, fence: $0.fence)
        }
        self = .won(grants.first?.digest ?? .zero, granted)
    }
}

extension ByteWriter {
    fileprivate mutating func put(_ outcome: RememberedOutcome) {
        switch outcome {
        case .won(let digest, let granted):
            put(UInt64(0))
            put(digest)
            put(each: granted) { writer, grant in
                writer.put(Int64(grant.index))
                writer.put(grant.fence.rawValue)
            }
        case .other(.taken(let cursor)):
            put(UInt64(1))
            put(cursor)
        case .other(.stale(let current)):
            put(UInt64(2))
            put(current)
        case .other(.disabled): put(UInt64(3))
        case .other(.early(let clock)):
            put(UInt64(4))
            put(clock)
        case .other(.gone): put(UInt64(5))
        case .other(.overQuota): put(UInt64(6))
        case .other(.won): preconditionFailure("a won claim must be stored with its grants")
        }
    }
}

extension ByteReader {
    fileprivate mutating func outcome() throws(UnreadableValue) -> RememberedOutcome {
        switch try unsigned() {
        case 0:
            .won(
                try digest(),
                try list { try .init(index: Int($0.number()), fence: FencingToken($0.number())) }
            )
        case 1: .other(.taken(cursor: try instant()))
        case 2: .other(.stale(current: try revision()))
        case 3: .other(.disabled)
        case 4: .other(.early(clock: try instant()))
        case 5: .other(.gone)
        case 6: .other(.overQuota)
        default: throw UnreadableValue()
        }
    }
}
