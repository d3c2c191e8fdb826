// Installing a snapshot in one call, and reading one back.

package import Gossip
package import JobList
package import Vocabulary

extension ReplicatedList {
    /// Replaces the whole copy by `records`, which are in key order.
    package func install(
        _ records: [ObjectRecord],
        at position: Position
    ) async throws(ReplicaError) {
        await dropInstallation()
        let installation = try await beginInstallation()
        do throws(ReplicaError) {
            try await installation.add(SnapshotChunk(records, at: position, isLast: true))
            _ = try await finishInstallation()
        } catch {
            await dropInstallation()
            throw error
        }
    }
}

extension SnapshotChunk {
    /// Returns the chunk's records, each verified against its digest.
    package func records() throws(ReplicaError) -> [ObjectRecord] {
        _ = try CheckedChunk(self)
        var reader = ByteReader(rows)
        do { return try reader.items(count) { try Self.record(&$0) } } catch {
            throw .refused("\(error)")
        }
    }

    /// Reads one row, which is a block with every field but the body, followed by the body.
    private static func record(_ reader: inout ByteReader) throws -> ObjectRecord {
        var head = ByteReader(try reader.data())
        let tenant = try head.text()
        guard let kind = ObjectKind(rawValue: try head.text()) else { throw UnreadableValue() }
        return try ObjectRecord(
            key: ObjectKey(tenant: tenant, kind: kind, name: head.text()),
            uid: UID(head.text()),
            version: Version(Int64(bitPattern: head.unsigned())),
            revision: Revision(epoch: UInt32(head.unsigned()), sequence: head.unsigned()),
            isDeleted: head.flag(),
            body: reader.data(),
            digest: head.digest(),
            createdAt: Instant(unixMilliseconds: Int64(bitPattern: head.unsigned())),
            updatedAt: Instant(unixMilliseconds: Int64(bitPattern: head.unsigned())),
            author: head.text()
        )
    }
}
