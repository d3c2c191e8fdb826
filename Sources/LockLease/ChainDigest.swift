internal import Sealing
package import Vocabulary

/// Computes and checks the digests that chain each commit of the job list to the previous one.
package enum ChainDigest {
    /// The digest of the history up to and including the commit `revision`.
    ///
    /// Hashes `previous`, the revision and every field of each record, in order. Timestamps are
    /// included, because a job's schedule starts at its creation time.
    ///
    /// - Complexity: O(bytes of the keys and uids); bodies enter by their digest alone.
    package static func next(
        after previous: Digest,
        revision: Revision,
        records: [ObjectRecord]
    ) -> Digest {
        var form = ByteWriter()
        form.put(previous)
        form.put(fixed: UInt64(revision.epoch))
        form.put(fixed: revision.sequence)
        form.put(fixed: UInt64(records.count))
        for record in records {
            form.put(fixed: record.key.tenant)
            form.put(fixed: record.key.kind.rawValue)
            form.put(fixed: record.key.name)
            form.put(fixed: record.uid.text)
            form.put(fixed: UInt64(bitPattern: record.version.rawValue))
            form.put(fixed: record.isDeleted ? 1 : 0)
            form.put(record.digest)
            form.put(fixed: UInt64(bitPattern: record.createdAt.unixMilliseconds))
            form.put(fixed: UInt64(bitPattern: record.updatedAt.unixMilliseconds))
            form.put(fixed: record.author)
        }
        return Hashing.digest(form.bytes)
    }

    /// The expected ``ObjectRecord/digest`` for `body`; a deleted object has an empty body.
    package static func digest(ofBody body: [UInt8]) -> Digest {
        Hashing.digest(body)
    }

    package static func digest(ofBody body: ArraySlice<UInt8>) -> Digest {
        Hashing.digest(body)
    }
}
