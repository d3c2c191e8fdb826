// The binary encoding of job list objects, for backups and for etcd.

package import Vocabulary

extension CompactWriter {
    /// Writes every field of `record` except its key.
    package mutating func put(stateOf record: ObjectRecord) {
        put(record.uid.text)
        put(record.version.rawValue)
        put(record.revision)
        put(record.isDeleted)
        put(record.body)
        put(record.digest)
        put(record.createdAt)
        put(record.updatedAt)
        put(record.author)
    }

    package mutating func put(_ key: ObjectKey) {
        put(key.tenant)
        put(key.kind.rawValue)
        put(key.name)
    }

    package mutating func put(_ position: Position) {
        put(position.revision)
        put(position.digest)
    }
}

extension CompactReader {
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
        let tenant = try text()
        guard let kind = ObjectKind(rawValue: try text()) else { throw UnreadableValue() }
        return ObjectKey(tenant: tenant, kind: kind, name: try text())
    }

    package mutating func position() throws(UnreadableValue) -> Position {
        Position(revision: try revision(), digest: try digest())
    }
}

extension ObjectRecord {
    /// The encoded record, including its key so that bulk readers need not parse etcd keys.
    package var bytes: [UInt8] {
        var writer = CompactWriter()
        writer.put(key)
        writer.put(stateOf: self)
        return writer.bytes
    }

    package init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = CompactReader(bytes)
        let key = try reader.objectKey()
        self = try reader.record(of: key)
    }
}
