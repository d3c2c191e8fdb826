// A payload together with the tree that it travels as.

package import Fields
package import Vocabulary

/// A payload and its written form.
///
/// That of a client is what the master has sent, with the fields that this release does not know:
/// `-o json` prints it.
@dynamicMemberLookup
package struct Written<Content: Payload>: WireValue {
    package let content: Content
    package let value: Value

    package init(_ content: Content) {
        self.content = content
        value = content.value
    }

    /// Reads an answer of any release.
    package init(reading value: Value) {
        self.init(Content(lenient: value), value)
    }

    private init(_ content: Content, _ value: Value) {
        self.content = content
        self.value = value
    }

    /// The same after a `change`; fields that it leaves alone stay as they came, known or not.
    package func changed(by change: (inout Content) -> Void) -> Self {
        var changed = content
        change(&changed)
        let old = content.value
        let new = changed.value
        var members = value.object ?? [:]
        for name in Content.table.names where old[name] != new[name] { members[name] = new[name] }
        return Self(changed, .object(members))
    }

    /// A property of the payload.
    package subscript<Property>(dynamicMember path: KeyPath<Content, Property>) -> Property {
        content[keyPath: path]
    }

    package static var wireFormat: Format<Self> {
        let format = Content.format
        return Format(format.shape) { value, place in
            format.read(value, place).map { Self($0, value) }
        } write: {
            $0.value
        }
    }
}
