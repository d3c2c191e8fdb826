// The binary encoding of job list objects, for backups and for etcd.

package import Vocabulary

extension ByteReader {
    package mutating func record(of key: ObjectKey) throws(UnreadableValue) -> ObjectRecord {
        ObjectRecord(
            key: key,
            uid: UID(try text()),
            version: Version(try number()),
            revision: try revision(),
            isDeleted: try flag(),
            body: try data(),
            digest: try digest(),
            createdAt: try instant(),
            updatedAt: try instant(),
            author: try text()
        )
    }

    package mutating func objectKey() throws(UnreadableValue) -> ObjectKey {
        ObjectKey(tenant: try text(), kind: try choice(), name: try text())
    }

    package mutating func position() throws(UnreadableValue) -> Position {
        Position(revision: try revision(), digest: try digest())
    }
}

extension ObjectRecord {
    /// The encoded record, including its key so that bulk readers need not parse etcd keys.
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.put(key)
        writer.put(stateOf: self)
        return writer.bytes
    }

    package init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        let key = try reader.objectKey()
        self = try reader.record(of: key)
    }
}
