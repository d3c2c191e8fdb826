// Reads from the replica (the local job list) what the scheduler needs: job summaries, definitions.

internal import Manifests
internal import SQLite
package import Vocabulary

/// One job's row in the `entry` table, which holds the columns for the scheduler's index.
package struct ListEntry: Equatable, Sendable {
    package var uid: UIDBits
    /// The id of the job's outline (its scheduling fields), never reused; `nil` if unparsable.
    package var outline: Int64?
    package var revision: Revision
    package var createdAt: Instant
}

package struct EntryPage: Sendable {
    /// The entries of jobs whose uids are 32 hexadecimal digits, as is usual.
    package var entries: [ListEntry] = []
    /// The uids of any other form.
    package var others: [UID] = []
    /// The outlines that the entries use and the caller does not have yet, or their parse errors.
    package var outlines: [Int64: Result<JobOutline, FieldErrors>] = [:]
    /// The start of the next page, or `nil` if this is the last.
    package var next: Int64?
    /// The number of live objects, which is an upper bound on the number of jobs.
    package var total = 0
}

/// A job's parsed definition, with what is needed to run it.
///
/// When a node claims a run, the store returns the digest of the job's current version. This
/// definition may be used only if its `digest` is the same, since the local copy may be outdated.
package struct JobDefinition: Equatable, Sendable {
    package let name: ObjectKey
    package let digest: Digest
    package let spec: JobSpec
    package var body = StoredBody()
    package let links: JobLinks
    /// The scheduled times that must not be claimed, because they were decided ahead of time.
    package var decidedAhead: [TimeRange] = []
    /// For an XXL-JOB task, the access tokens of the processes that run it, keyed by address.
    package var executors: [String: String] = [:]
    /// For a job on every node, the nodes that the store lists as alive but gossip does not.
    package var unreachableNodes: [NodeName] = []
    /// The values of the tenant secrets that the job references, where available.
    package var secrets = DecryptedSecrets()
    /// When each root job (the first of a dependency chain leading here) was created, by its uid.
    package var upstreamCreatedAt: [UID: Instant] = [:]

    package init(name: ObjectKey, digest: Digest, spec: JobSpec, links: JobLinks = JobLinks()) {
        self.links = links
        self.name = name
        self.digest = digest
        self.spec = spec
    }
}

extension Replica {
    /// Returns at most `limit` rows of the `entry` table, beginning at row number `start`.
    ///
    /// `known` holds the ids of the outlines that the caller already has. Each page is read in its
    /// own transaction, so the caller must afterwards apply the changes made since the first page.
    ///
    /// - Complexity: O(rows), on the reader's thread; no job document is read.
    package nonisolated func entries(
        from start: Int64,
        limit: Int,
        known: Set<Int64>
    ) async throws(ReplicaError) -> EntryPage {
        try await reading { connection in
            var page = EntryPage()
            page.total = Int(try connection.requireMeta().live)
            page.entries.reserveCapacity(limit)
            let sql = """
                SELECT number, high, low, odd, outline, epoch, sequence, created FROM entry
                WHERE number>=? ORDER BY number LIMIT ?
                """
            let statement = try connection.prepare(sql)
            defer { statement.reset() }
            try statement.bind([.integer(start), .integer(limit)])
            var count = 0
            var missing: Set<Int64> = []
            while try statement.step() {
                let row = statement.row
                count += 1
                page.next = row.integer(0) + 1
                guard let revision = row.revision(at: 5) else { continue }
                if let odd = row.optionalText(3) {
                    page.others.append(UID(odd))  // The column `odd` holds a uid of another form.
                    continue
                }
                let outline = row.optionalInteger(4)
                if let outline, !known.contains(outline) { missing.insert(outline) }
                let uid = UIDBits(
                    high: UInt64(bitPattern: row.integer(1)),
                    low: UInt64(bitPattern: row.integer(2))
                )
                let createdAt = Instant(unixMilliseconds: row.integer(7))
                page.entries.append(
                    ListEntry(uid: uid, outline: outline, revision: revision, createdAt: createdAt)
                )
            }
            if count < limit { page.next = nil }
            for number in missing {
                let sql = "SELECT body FROM outline WHERE number=?"
                let body = try connection.query(sql, [.integer(number)]) { $0.blob(0) }.first
                guard let body else { continue }
                page.outlines[number] = Result { () throws(FieldErrors) in
                    try OutlineCodec.read(body)
                }
            }
            return page
        }
    }

    /// Returns the definitions of the existing jobs in `uids`, each parsed and validated by itself.
    ///
    /// - Complexity: One lookup per job that is not cached, on the reader's thread.
    package nonisolated func definitions(
        of uids: [UID]
    ) async throws(ReplicaError) -> [UID: Result<JobDefinition, FieldErrors>] {
        let version = version
        var cached: [UID: Result<JobDefinition, FieldErrors>] = [:]
        for uid in uids {
            guard let known = definitionCache.content(of: uid, at: version) else { continue }
            cached[uid] = .success(known)
        }
        if uids.allSatisfy(cached.keys.contains) { return cached }
        return try await reading { [cached] connection in
            var found = cached
            for uid in uids where found[uid] == nil {
                guard let record = try connection.record(uid: uid) else { continue }
                let job: Job
                do throws(FieldErrors) { job = try JobDocument.decodeBody(record.body) } catch {
                    found[uid] = .failure(error)
                    continue
                }
                var definition = JobDefinition(
                    name: record.key,
                    digest: record.digest,
                    spec: job.spec,
                    links: job.links
                )
                definition.body = StoredBody(record.body, of: job)
                definition.decidedAhead = job.decidedAhead
                for root in Set(job.links.chainRoots.values) {
                    definition.upstreamCreatedAt[root] = try connection.record(uid: root)?.createdAt
                }
                found[uid] = .success(definition)
                definitionCache.keep(definition, of: uid, bytes: 2 * record.body.count, at: version)
            }
            return found
        }
    }
}
