// Jobs whose newest run failed, found without reading their other runs.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    /// The number of jobs to examine before yielding to other calls.
    private static let jobBatchSize: Int64 = 250

    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        var found: [RunRecord] = []
        var last = ""
        while true {
            let file = try file()
            let jobs = try file.rows(
                Self.lastFailure,
                [.text(last), .integer(Self.jobBatchSize), .text(tenant)]
            ) { (uid: $0.text(0), failure: $0.optionalText(1)) }
            for id in jobs.compactMap(\.failure) {
                if let run = try file.storedRun(RunID(id)) { found.append(run.record) }
            }
            guard let next = jobs.last?.uid, jobs.count == Self.jobBatchSize else { break }
            last = next
            await Task.yield()
        }
        return found.sorted { $0.id > $1.id }
    }

    /// SQL for the jobs with any failed run, by uid, each with its newest closed run if that failed
    /// and the job is the tenant's.
    ///
    /// It costs three index lookups per such job, and none for other jobs.
    private static let lastFailure = """
        WITH RECURSIVE troubled(job, number) AS (
            SELECT ?1, 0
            UNION ALL
            SELECT (
                SELECT uid FROM run INDEXED BY run_job_trouble
                WHERE \(StoreSchema.isFailure) AND uid>job ORDER BY uid LIMIT 1), number + 1
            FROM troubled WHERE job IS NOT NULL AND number<?2)
        SELECT job, (
            SELECT (
                SELECT CASE WHEN \(StoreSchema.isFailure) THEN id END FROM run
                WHERE uid=job AND state<>'open' ORDER BY id DESC LIMIT 1)
            FROM cursor WHERE uid=job AND tenant=?3 AND deleted_at IS NULL)
        FROM troubled WHERE number>0 AND job IS NOT NULL ORDER BY number
        """
}
