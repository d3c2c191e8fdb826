// Jobs whose newest run failed, found without looking at the other jobs.
//
// The table `failure` lists the failed runs that may be their job's newest; `cursor` has all jobs.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    /// The number of jobs that one statement examines.
    private static let jobBatchSize = 1_000

    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        let candidates = try hasFailureTable() ? "failure" : "cursor"
        var found: [RunRecord] = []
        var last = ""
        while true {
            let jobs = try client.read(
                """
                SELECT DISTINCT uid FROM \(candidates) WHERE tenant=$1 AND uid>$2
                ORDER BY uid LIMIT \(Self.jobBatchSize)
                """,
                [.text(tenant), .text(last)]
            ).all("a job") { UID($0.text()) }
            guard let next = jobs.last else { break }
            found += try client.read(
                "SELECT \(StoredRun.postgresColumns.names()) \(Self.lastFailure)",
                [.texts(jobs)]
            )
            .all("a run") { $0.run().record }
            guard jobs.count == Self.jobBatchSize else { break }
            last = next.text
            await Task.yield()
        }
        return found.sorted { $0.id > $1.id }
    }

    /// Deletes the `failure` rows whose run is no longer its job's newest, or was pruned.
    func prunePastFailures() throws(StoreError) {
        guard try hasFailureTable() else { return }
        let sql = """
            DELETE FROM failure WHERE id IS DISTINCT FROM (SELECT id FROM closed_run
                WHERE \(Self.newestRuns(of: "failure.uid")) LIMIT 1)
            """
        try client.sweep([Step(sql)])
    }

    /// Records older failures that pruning has left as the newest run of any of `jobs`.
    func recordFailures(of jobs: [String]) throws(StoreError) {
        guard try hasFailureTable() else { return }
        let sql =
            "INSERT INTO failure SELECT tenant, uid, id \(Self.lastFailure) ON CONFLICT DO NOTHING"
        try client.sweep([Step(sql, [.texts(jobs)])])
    }

    /// Whether `failure` is complete, as it is once ``HistoryTables`` has merged all partitions.
    private func hasFailureTable() throws(StoreError) -> Bool {
        try client.read("SELECT \(HistoryTables.isMerged)").first?.flag(0) == true
    }

    /// The FROM and WHERE clauses for the newest closed run of each job in `$1`, if it failed.
    private static let lastFailure = """
        FROM (SELECT uid FROM cursor WHERE uid=ANY($1) AND deleted_at IS NULL) AS job(wanted),
        LATERAL (SELECT * FROM closed_run WHERE \(newestRuns(of: "wanted")) LIMIT 1) AS run
        WHERE state IN (\(HistoryTables.failureStates))
        """
}
