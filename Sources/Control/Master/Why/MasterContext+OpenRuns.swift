// Finds the runs in progress for which a job may be waiting.

internal import LockLease
internal import Operations
internal import Vocabulary

extension MasterContext {
    private static let upstreamJobLimit = 20
    private static let openRunLimit = 100

    /// The runs in progress of the job, and of the nearest jobs before it in its chain.
    func openRuns(upTo record: ObjectRecord, _ job: Job) async throws(Problem) -> [RunRecord] {
        var (pending, seen) = ([(record: record, job: job)][...], Set([record.key.name]))
        var found: [RunRecord] = []
        while let next = pending.popFirst() {
            found += try await runs(of: next.record.uid, states: [.open], limit: Self.openRunLimit)
            guard next.job.spec.isFollower else { continue }
            for name in next.job.spec.flow.after.keys.sorted()
            where seen.count <= Self.upstreamJobLimit && seen.insert(name).inserted {
                pending.append(try await editor.job(name, tenant: record.key.tenant))
            }
        }
        return found
    }
}
