// How the writes of a claim are arranged in one etcd transaction.

internal import LockLease
internal import Vocabulary

/// How a claim's transaction combines each job's own writes with the shared ones.
///
/// The shared writes are the session's renewal, the deduplication record and the change counters.
///
/// A claim that wins no job should write nothing. Checking for that makes a large claim a sixth
/// slower, and large claims rarely lose every job, so they omit the check.
enum ClaimLayout {
    /// One job, whose conditions guard the whole transaction.
    case flat
    /// A few jobs; the shared writes are skipped if other writers have changed all of them.
    case guarded
    /// Many jobs; the shared writes are always made.
    case unguarded

    private static let guardedJobs = 16

    init(_ jobs: Int) {
        switch jobs {
        case 1: self = .flat
        case ...Self.guardedJobs: self = .guarded
        default: self = .unguarded
        }
    }

    /// Adds the writes of `jobs` and `shared` to `transaction`, keeping its conditions.
    ///
    /// `isLost` builds the condition that another writer has changed a job since it was read. A
    /// `width` is what remains of etcd's limit on operations after the enclosing levels.
    func fill(
        _ transaction: inout EtcdTransaction,
        with jobs: [JobWrite],
        _ shared: [KeyOperation],
        isLost: (UID) -> KeyCondition
    ) {
        switch self {
        case .flat:
            transaction.conditions += jobs.flatMap(\.conditions)
            transaction.success = EtcdTransaction.grouped(
                shared + jobs.flatMap(\.operations),
                width: EtcdTransaction.width - transaction.conditions.count - EtcdSlice.pulseWidth
            )
        case .guarded:
            let width = EtcdTransaction.width - transaction.conditions.count - jobs.count
            let allLost = EtcdTransaction(conditions: jobs.map { isLost($0.job) }, failure: shared)
            let each = EtcdTransaction(success: jobs.map { $0.nested(width: width) })
            transaction.success = [.nested(allLost), .nested(each)]
        case .unguarded:
            let outer = max(transaction.conditions.count, shared.count + jobs.count)
            transaction.success =
                shared + jobs.map { $0.nested(width: EtcdTransaction.width - outer) }
        }
    }

    /// Extracts each job's result from `response`; `shared` is the number of shared operations.
    func steps(of response: TransactionResponse, after shared: Int) -> ArraySlice<OperationResponse>
    {
        switch self {
        case .flat: return [.nested(isSuccess: true, [])]
        case .guarded:
            guard case .nested(_, let steps) = response.responses.last else { return [] }
            return steps[...]
        case .unguarded: return response.responses.dropFirst(shared)
        }
    }
}

extension StoreError {
    static func reused(_ id: RequestID) -> Self {
        .incompatible("request ID \(id) was already used for a different request")
    }

    /// Returns whichever of two failures of one call leaves the outcome less certain.
    func worse(_ other: Self) -> Self {
        if case .unknown = other { other } else { self }
    }
}
