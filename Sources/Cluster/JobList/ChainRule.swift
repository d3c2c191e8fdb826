internal import LockLease
internal import Vocabulary

/// Decides whether a batch (one commit's changes) continues a replica's hash-chained history.
enum ChainRule {
    enum Classification: Equatable {
        /// The batch is the next one to apply.
        case follows
        /// The batch was already applied, or is older than the retained log.
        case known
        /// Earlier batches are missing.
        case gap
        /// The batch belongs to a different history.
        case diverged
        /// The batch is internally inconsistent, for the given reason.
        case refused(String)
    }

    /// Classifies `batch` for a replica at the position `current`.
    ///
    /// An inconsistent batch indicates a faulty sender, not a problem with this replica. A valid
    /// batch that does not link to this history means that one of the two histories is not the
    /// store's. `logged` is the digest of the batch's revision in this replica's log, if any.
    static func classify(
        _ batch: ChangeBatch,
        at current: Position,
        logged: Digest?
    ) -> Classification {
        let revision = batch.position.revision
        if let why = validationError(in: batch) { return .refused(why) }
        if revision == current.revision {
            return batch.position.digest == current.digest ? .known : .diverged
        }
        if revision < current.revision {
            guard let logged else { return .known }
            return logged == batch.position.digest ? .known : .diverged
        }
        if batch.previous == current { return .follows }
        return batch.previous.revision > current.revision ? .gap : .diverged
    }

    /// Why `batch` cannot be what the store committed, or `nil`.
    static func validationError(in batch: ChangeBatch) -> String? {
        let revision = batch.position.revision
        guard revision > batch.previous.revision, revision.sequence <= UInt64(Int64.max) else {
            return """
                invalid commit: revision \(revision) does not come after \
                \(batch.previous.revision)
                """
        }
        guard !batch.records.isEmpty else {
            return "the commit at revision \(revision) is invalid: it changes nothing"
        }
        for record in batch.records {
            guard record.revision == revision else {
                return
                    """
                    the record of \(record.key) is corrupt: it has revision \(record.revision), \
                    but the commit that contains it has \(revision)
                    """
            }
            if let why = validationError(in: record) { return why }
        }
        let expected = ChainDigest.next(
            after: batch.previous.digest,
            revision: revision,
            records: batch.records
        )
        guard expected == batch.position.digest else {
            return """
                corrupt commit: the digest of \(revision) is \(batch.position.digest), not \
                \(expected)
                """
        }
        return nil
    }

    /// Why `record` cannot be a committed state, or `nil`.
    static func validationError(in record: ObjectRecord) -> String? {
        guard !record.isDeleted || record.body.isEmpty else {
            return "the record of \(record.key) is corrupt: it is marked deleted but has a body"
        }
        guard ChainDigest.digest(ofBody: record.body) == record.digest else {
            return """
                corrupt record: the body of \(record.key) does not match its digest \
                \(record.digest)
                """
        }
        return nil
    }
}
