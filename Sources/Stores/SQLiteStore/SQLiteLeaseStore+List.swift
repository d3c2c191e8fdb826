// The job list in SQLite: commits, change log and snapshots. A batch is one commit.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func commit(
        _ edits: [ObjectEdit],
        id: RequestID,
        author: String,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> ChangeBatch {
        try transact(posting: writes) { file, model, _ in
            try file.loadMeta(into: &model)
            if var kept = try file.recordedOutcome(id), let sequence = kept.number() {
                model.requests[id] = .commit(UInt64(clamping: sequence))
                model.batches = try file.batches(where: "sequence=?", [.integer(sequence)])
            } else {
                try file.load(edits, into: &model)
            }
        } call: { model, now throws(StoreError) in
            try model.commit(edits, id: id, author: author, at: now)
        }
    }

    package func object(_ key: ObjectKey) throws(StoreError) -> ObjectRecord? {
        try file().object(key)
    }

    package func changes(after revision: Revision, limit: Int) throws(StoreError) -> [ChangeBatch] {
        try read { file in
            let meta = try file.meta()
            let isSameHistory = revision == .zero || revision.epoch == meta.epoch
            guard isSameHistory, revision.sequence >= meta.prunedThrough.sequence else {
                throw StoreError.compacted(oldest: meta.prunedThrough)
            }
            return try file.batches(
                where: "sequence>? ORDER BY sequence LIMIT ?",
                [.sequence(revision), .integer(bounded(limit))]
            )
        }
    }

    package func snapshot(
        after key: ObjectKey?,
        limit: Int
    ) throws(StoreError) -> (records: [ObjectRecord], position: Position) {
        try read { file in
            let records = try file.decodeAll(
                "an object",
                """
                SELECT \(StoreSchema.objectColumns) FROM object
                WHERE (tenant, kind, name) > (?, ?, ?) ORDER BY tenant, kind, name LIMIT ?
                """,
                [
                    .text(key?.tenant ?? ""), .text(key?.kind.rawValue ?? ""),
                    .text(key?.name ?? ""), .integer(bounded(limit)),
                ]
            ) { $0.object($1) }
            return (records, try file.meta().head)
        }
    }

    /// Clamps `limit` between 0 and ``SQLiteStoreSettings/rowLimit``.
    func bounded(_ limit: Int) -> Int {
        min(max(0, limit), settings.rowLimit)
    }
}

extension StoreFile {
    /// Loads the objects that `edits` replace and, for jobs, their cursors and pending starts.
    fileprivate func load(_ edits: [ObjectEdit], into model: inout StoreModel) throws {
        for key in edits.flatMap(\.keys) where model.objects[key] == nil {
            guard let object = try object(key) else { continue }
            model.add(object)
            guard key.kind == .job else { continue }
            let uid = object.uid
            guard try load(job: uid, into: &model) != nil || object.isDeleted else {
                throw StoreError.corrupt(
                    "\(path): \(key) exists, but its run state record is missing"
                )
            }
            try loadStarts(where: "uid=?", [.text(uid.text)], into: &model)
        }
    }

    fileprivate func batches(
        where condition: String,
        _ values: [SQLValue]
    ) throws -> [ChangeBatch] {
        let sql = """
            SELECT previous_epoch, previous_sequence, previous_digest, epoch, sequence, digest
            FROM batch WHERE \(condition)
            """
        var batches = try decodeAll("a commit", sql, values) {
            // Each call of `position` reads the next three columns.
            ChangeBatch(previous: $0.position($1), position: $0.position($1), records: [])
        }
        for index in batches.indices {
            batches[index].records = try decodeAll(
                "a change",
                "SELECT \(StoreSchema.objectColumns) FROM change WHERE sequence=? ORDER BY ordinal",
                [.sequence(batches[index].position.revision)]
            ) { $0.object($1) }
        }
        return batches
    }
}
