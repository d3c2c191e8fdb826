package import Fields
package import Vocabulary

/// A payload and its encoded form.
///
/// In a client, that is the document that the master sent, including fields unknown to this
/// release, and `-o json` prints it.
@dynamicMemberLookup
package struct Encoded<Content: Payload>: WireValue {
    package let content: Content
    package let value: Value

    package init(_ content: Content) {
        self.content = content
        value = content.value
    }

    /// Decodes a response from any release.
    package init(reading value: Value) {
        self.init(Content(lenient: value), value)
    }

    private init(_ content: Content, _ value: Value) {
        self.content = content
        self.value = value
    }

    /// Returns a copy with `change` applied; other fields, known or not, stay as received.
    package func changed(by change: (inout Content) -> Void) -> Self {
        var changed = content
        change(&changed)
        let old = content.value
        let new = changed.value
        var members = value.object ?? [:]
        for name in Content.table.names where old[name] != new[name] { members[name] = new[name] }
        return Self(changed, .object(members))
    }

    package subscript<Property>(dynamicMember path: KeyPath<Content, Property>) -> Property {
        content[keyPath: path]
    }

    package static var wireFormat: Format<Self> {
        let format = Content.format
        return Format(format.shape) { value, location in
            format.read(value, location).map { Self($0, value) }
        } write: {
            $0.value
        }
    }
}
