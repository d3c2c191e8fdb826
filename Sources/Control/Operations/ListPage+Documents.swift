// Pages of documents.

internal import Documents
package import Vocabulary

extension ListPage where Item == Value {
    /// Appends `item` by its size as JSON, or answers `false` and ends the page before it.
    package mutating func add(_ item: Value, cursor: String) -> Bool {
        add(item, bytes: JSON.bytes(item).count, cursor: cursor)
    }
}
