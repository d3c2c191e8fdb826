// Lists of pending starts across jobs, which may be longer than one read.

package import Vocabulary

/// Which pending starts to list.
package enum PendingStartFilter: Equatable, Sendable {
    /// Those of a tenant, or of all tenants for `nil`.
    case tenant(String?)
    case id(PendingStartID)
    /// Those of these jobs that repeat an attempt, except for backfills.
    case repetitions(of: [UID])

    /// The SQL condition that ``repetitions(of:)`` has besides its jobs.
    package static let isRepetition = "attempt>1 AND cause<>'backfill'"

    func matches(_ start: PendingStart) -> Bool {
        switch self {
        case .tenant(let tenant): tenant.isNil(or: start.name.tenant)
        case .id(let id): start.id == id
        case .repetitions(let jobs):
            start.key.attempt > 1 && !start.cause.isBackfill && jobs.contains(start.key.job)
        }
    }
}

/// The pending starts that one read has returned, earliest first.
package struct PendingStartPage: Equatable, Sendable {
    package internal(set) var pendingStarts: [PendingStart]
    /// Whether more starts match than the caller's limit, or the store's own, has let through.
    package let isCut: Bool

    /// Keeps `limit` of `found`, which must have at least one more if there are more.
    package init(_ found: [PendingStart], limit: Int) {
        pendingStarts = Array(found.prefix(max(0, limit)))
        isCut = pendingStarts.count < found.count
    }
}

extension PendingStartPage: HasJobNames {
    mutating func visitNames(_ visit: (UID, inout ObjectKey) -> Void) {
        pendingStarts.visitNames(visit)
    }
}

extension LeaseStore {
    /// The pending starts of `jobs` that repeat an attempt, however many there are.
    package func waitingRepetitions(of jobs: [UID]) async throws(StoreError) -> [PendingStart] {
        var found: [PendingStart] = []
        for chunk in jobs.slices(ofAtMost: 500) {
            let page = try await pendingStarts(.repetitions(of: Array(chunk)), limit: .max)
            if page.isCut {  // The fallback reads all starts of each job, not only repetitions.
                for job in chunk { found += try await pendingStarts(of: job) }
            } else {
                found += page.pendingStarts
            }
        }
        return found
    }
}
