// The recorded outcome of a request, kept in case the request is retried.

internal import LockLease
internal import Vocabulary

/// The outcome of one request, in bytes.
enum RequestOutcomeValue: Equatable {
    /// A claim's intended outcome per item; a win counts only if its run records exist.
    case claim([RememberedOutcome])
    case commit(UInt64)
    case trigger(Trigger)
    case backfill([BackfillVerdict])
    /// An outcome copied from the cluster's previous store, still encoded as ``PackedBytes``.
    case moved([UInt8])

    var bytes: [UInt8] {
        var writer = ByteWriter()
        switch self {
        case .claim(let outcomes):
            writer.put(UInt64(0))
            writer.put(each: outcomes) { $0.put($1) }
        case .commit(let sequence):
            writer.put(UInt64(1))
            writer.put(sequence)
        case .trigger(let trigger):
            writer.put(UInt64(2))
            writer.put(trigger.id.rawValue)
            writer.put(trigger.key)
            writer.put(job: trigger.name)
            writer.put(trigger.cause)
            writer.put(trigger.notBefore)
        case .backfill(let verdicts):
            writer.put(UInt64(3))
            writer.put(each: verdicts) { $0.put(Int64($1.rawValue)) }
        case .moved(let packed):
            writer.put(UInt64(4))
            return writer.bytes + packed
        }
        return writer.bytes
    }
}

extension RequestOutcomeValue {
    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        switch try reader.unsigned() {
        case 0:
            self = .claim(
                try reader.list { reader throws(UnreadableValue) in try reader.outcome() }
            )
        case 1: self = .commit(try reader.unsigned())
        case 2:
            self = .trigger(
                Trigger(
                    id: TriggerID(try reader.number()),
                    key: try reader.runKey(),
                    name: try reader.jobName(),
                    cause: try reader.cause(),
                    notBefore: try reader.instant()
                )
            )
        case 3:
            self = .backfill(
                try reader.list { reader throws(UnreadableValue) in
                    guard let verdict = BackfillVerdict(rawValue: try reader.number()) else {
                        throw UnreadableValue()
                    }
                    return verdict
                }
            )
        case 4:
            self = .moved(Array(bytes.dropFirst()))
            return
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
        self = .won(
            grants.first?.digest ?? .zero,
            grants.map { grant in
                Granted(index: ids.firstIndex(of: grant.run) ?? 0, fence: grant.fence)
            }
        )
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
                try list { reader throws(UnreadableValue) in
                    RememberedOutcome.Granted(
                        index: Int(try reader.number()),
                        fence: FencingToken(try reader.number())
                    )
                }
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
