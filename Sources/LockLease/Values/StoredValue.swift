// Conversion between values and the bytes that a store keeps for them.

package import Vocabulary

/// A value with a binary encoding in the store.
package protocol StoreEncodable {
    func write(to writer: inout ByteWriter)
}

/// A stored value that can be decoded from its bytes alone.
package protocol StoredValue: StoreEncodable {
    init(from reader: inout ByteReader) throws(UnreadableValue)
}

extension StoreEncodable {
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        write(to: &writer)
        return writer.bytes
    }
}

extension StoredValue {
    /// Decodes `bytes`, ignoring any fields that a later release has appended.
    package init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        try self.init(from: &reader)
    }
}
