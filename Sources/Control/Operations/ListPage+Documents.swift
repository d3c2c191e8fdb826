// Pages of documents.

internal import Documents
package import Vocabulary

extension ListPage where Item == Value {
    /// Appends `item` if its JSON fits; otherwise ends the page and returns `false`.
    package mutating func add(_ item: Value, cursor: String) -> Bool {
        add(item, bytes: JSON.bytes(item).count, cursor: cursor)
    }
}
