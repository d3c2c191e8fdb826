// Jobs whose newest run failed, found without reading their other runs.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    /// So many jobs are looked at by one statement.
    private static let jobsAtOnce = 1_000

    package func lastFailures(in tenant: String) async throws(StoreError) -> [RunRecord] {
        var found: [RunRecord] = []
        var last = ""
        while true {
            let jobs = try link.read(
                """
                SELECT uid FROM cursor WHERE tenant=$1 AND deleted_at IS NULL AND uid>$2
                ORDER BY uid LIMIT \(Self.jobsAtOnce)
                """,
                [.text(tenant), .text(last)]
            ).all("a job") { UID($0.text()) }
            found += try link.read(
                Self.lastFailure,
                [.texts(jobs), .texts(RunState.troubles.map(\.rawValue))]
            ).all("a run") { StoredRun(&$0)?.record }
            guard let next = jobs.last, jobs.count == Self.jobsAtOnce else { break }
            last = next.text
            await Task.yield()
        }
        return found.sorted { $0.id > $1.id }
    }

    /// One step in the index of closed runs for each job and day that has any.
    private static let lastFailure = """
        SELECT \(StoredRun.postgresColumns.names()) FROM unnest($1::text[]) AS job(wanted),
        LATERAL (SELECT * FROM closed_run WHERE uid=wanted ORDER BY id DESC LIMIT 1) AS run
        WHERE state=ANY($2)
        """
}
