// The binary encoding of job list objects, for backups and for etcd.

package import Vocabulary

extension ByteReader {
    package mutating func position() throws(UnreadableValue) -> Position {
        Position(revision: try revision(), digest: try digest())
    }
}

extension ObjectRecord: StoredValue {
    /// Encodes the record, including its key so that bulk readers need not parse etcd keys.
    package func write(to writer: inout ByteWriter) {
        writer.put(key)
        writer.put(stateOf: self)
    }

    package init(from reader: inout ByteReader) throws(UnreadableValue) {
        try self.init(
            key: ObjectKey(tenant: reader.text(), kind: reader.choice(), name: reader.text()),
            uid: UID(reader.text()),
            version: Version(reader.number()),
            revision: reader.revision(),
            isDeleted: reader.flag(),
            body: reader.data(),
            digest: reader.digest(),
            createdAt: reader.instant(),
            updatedAt: reader.instant(),
            author: reader.text()
        )
    }
}
