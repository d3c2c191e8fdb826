// Looks up the current names of jobs, for records that were stored before a rename.

package import LockLease
internal import SQLite
internal import Vocabulary

extension Replica {
    /// Resolves job names from this replica; a deleted job keeps its name while it has a tombstone.
    ///
    /// If the replica cannot be read, records keep their stored names.
    package nonisolated var jobNames: JobNames {
        JobNames { jobs in await ifAvailable { try await self.names(of: jobs) } ?? [:] }
    }

    /// Looks up the names of `jobs` in one transaction, without reading their bodies.
    private nonisolated func names(of jobs: Set<UID>) async throws -> [UID: ObjectKey] {
        try await reading { connection in
            let sql = "SELECT tenant, name FROM object WHERE uid=?"
            var names: [UID: ObjectKey] = [:]
            for job in jobs {
                names[job] = try connection.query(sql, [.text(job.text)]) {
                    ObjectKey(tenant: $0.text(0), kind: .job, name: $0.text(1))
                }.first
            }
            return names
        }
    }
}
