// Checks the replica (the local job list) against other replicas and against its own rows on disk.

package import Gossip
internal import LockLease
internal import SQLite
internal import Synchronization
package import Vocabulary

extension Replica: AuditedList {
    /// The maximum number of row digests returned; more suggests a different job list, not damage.
    static let digestLimit = 200_000

    /// Returns the current position, and a checksum for each bucket (hash partition) of rows.
    package func audit() -> (position: Position, sums: BucketSums) {
        // Checksums that lag the log are not valid for the position.
        guard ifSuccessful({ try flush() }) != nil else { return (.start, file.sums) }
        return (file.meta.position, file.sums)
    }

    package nonisolated func rowDigests(
        in buckets: [Int]
    ) async throws(ReplicaError) -> (marks: [RowDigest], position: Position) {
        let wanted = Set(buckets)
        return try await reading { connection in
            let position = try connection.requireMeta().position
            let sql = """
                SELECT \(RowCodec.columns) FROM object WHERE deleted=0
                ORDER BY tenant, kind, name
                """
            let statement = try connection.prepare(sql)
            defer { statement.reset() }
            var rowDigests: [RowDigest] = []
            while try statement.step(), rowDigests.count < Self.digestLimit {
                guard let record = statement.row.record,
                    wanted.contains(BucketSums.bucket(of: record.key))
                else { continue }
                let digest = RowCodec.digest(of: record)
                rowDigests.append(.init(key: record.key, revision: record.revision, digest: digest))
            }
            return (rowDigests, position)
        }
    }

    /// Overwrites rows with the store's versions, and returns the keys of those that differed.
    package func fix(
        _ rows: [(key: ObjectKey, record: ObjectRecord?)]
    ) throws(ReplicaError) -> [ObjectKey] {
        for case (_, let record?) in rows {
            if let why = ChainRule.validationError(in: record) { throw .refused(why) }
        }
        var fixed: [ObjectKey] = []
        try write { file, meta in
            for (key, record) in rows {
                let old = try file.connection.records(where: ObjectKey.isEqual, key.columns).first
                guard old != record else { continue }
                if let record, record.revision > meta.position.revision { continue }
                meta.live += try record.map(file.put) ?? file.remove(key)
                fixed.append(key)
            }
        }
        guard !fixed.isEmpty else { return [] }
        invalidateCaches()
        // Readers have seen the old rows, and no new revision will notify them of the fix.
        fixCount.withLock { $0 += 1 }
        notifyObservers()
        return fixed
    }

    /// Verifies the next `limit` rows on disk, and returns a report once all have been verified.
    ///
    /// At the end of a pass, it also replaces each recorded checksum that differs from the disk's.
    package func scrub(limit: Int) throws(ReplicaError) -> ScrubReport? {
        try flush()
        var pass = file.scrub ?? ScrubPass()
        let condition = "\(ObjectKey.isAfter) ORDER BY tenant, kind, name LIMIT ?"
        let values = pass.lastKey.lowerBound + [.integer(limit)]
        let records = try attempt { try $0.connection.records(where: condition, values) }
        for record in records {
            pass.lastKey = record.key
            if ChainDigest.digest(ofBody: record.body) != record.digest {
                pass.damaged.append(record.key)
            }
            guard !record.isDeleted else { continue }
            pass.count(BucketSums.bucket(of: record.key)) { $0.add(RowCodec.digest(of: record)) }
        }
        guard records.count < limit else {
            file.scrub = pass
            return nil
        }
        file.scrub = nil
        let changed = file.sums.differences(from: pass.sums)
        if !changed.isEmpty {
            // Adopt the disk's checksums, so that comparing with other replicas finds the bad rows.
            try write { file, _ in
                for bucket in changed { file.set(bucket, to: pass.sums[bucket]) }
            }
        }
        return ScrubReport(damaged: pass.damaged, changedBuckets: changed)
    }
}
