// Requests and answers, each with one table of fields.

package import Fields
package import Vocabulary

/// A mapping that the API takes or answers: a body, or the parameters behind a `?`.
///
/// Answers are named `…View`, bodies of requests `…Request`, and parameters `…Query`. A master
/// reads strictly, by `init(checking:)`. A client reads by `init(lenient:)`: it ignores fields that
/// it does not know, and keeps the default of those that an earlier release does not send.
package protocol Payload: Document, WireValue {
    /// Each property with its default.
    init()
    /// Under which descriptions list it; `nil`: they spell it out wherever it stands.
    static var schemaName: String? { get }
}

extension Payload {
    /// The defaults, as `fill` changes them.
    package init(_ fill: (inout Self) -> Void) {
        self.init()
        fill(&self)
    }

    package static var blank: Self { Self() }

    /// That of the type: `Run` for `RunView`, and `RunExit` for `RunView.Exit`.
    package static var schemaName: String? {
        let names = String(reflecting: Self.self).split(separator: ".").dropFirst()
        return names.map { $0.hasSuffix("View") ? $0.dropLast("View".count) : $0 }.joined()
    }

    package static var format: Format<Self> {
        let table = table
        let mapping = table.format
        return Format(
            schemaName.map { .named($0, mapping.shape) } ?? mapping.shape,
            read: { table.read($0, at: $1)?.document },
            write: mapping.write
        )
    }

    package static var wireFormat: Format<Self> { format }

    /// For descriptions: its own, or else one with every field; `nil` if a text of it has none.
    package static var example: Value? { wireExample ?? format.shape.example }

    /// Whether some release may have sent `value`: it has one of these fields, or needs none.
    package static func resembles(_ value: Value) -> Bool {
        table.names.contains { value[$0] != nil }
            || !table.descriptions.contains { $0.presence == .required }
    }

    /// What is sent.
    package var value: Value { Self.table.write(self) }
}

/// No parameters, no body, or no answer.
package struct Nothing: Payload {
    package static let table = FieldTable<Self>([])
    package static let schemaName: String? = nil

    package init() {}
}

/// An answer that is `{}`, and only says that all went well.
package struct EmptyView: Payload {
    package static let table = FieldTable<Self>([])

    package init() {}
}

/// A body that is `{}`; a request may also have none.
package struct EmptyRequest: Payload {
    package static let table = FieldTable<Self>([])

    package init() {}
}

extension Field where Owner: Payload {
    /// A field that is always there; an optional property is `null` where it is `nil`.
    package static func always<Content: WireValue>(
        _ name: String,
        _ path: Path<Content>,
        _ help: String,
        as example: Value? = nil
    ) -> Self {
        Self(name, path, Content.wireFormat, help: help, example: example ?? Content.wireExample)
            .demanded
    }

    /// A field that is left out where its property is `nil`.
    ///
    /// With a property of two optionals, `null` differs from leaving it out. `format`: A narrower
    /// one than the type's.
    package static func optional<Content: WireValue>(
        _ name: String,
        _ path: Path<Content?>,
        _ help: String,
        as example: Value? = nil,
        format: Format<Content> = Content.wireFormat
    ) -> Self {
        let field = Self(name, path, format, help: help, example: example ?? Content.wireExample)
        return Content.readsNull ? field.readingNull : field
    }

    /// The same `field`, for which `null` is a fault.
    ///
    /// It is for one whose default does more than its sender may mean: a script that has not set
    /// its variable sends `null`.
    package static func refusingNull(_ field: Self) -> Self { field.readingNull }

    /// A field that is left out where its property has its default.
    package static func standard<Content: WireValue>(
        _ name: String,
        _ path: Path<Content>,
        _ help: String,
        as example: Value? = nil,
        format: Format<Content> = Content.wireFormat
    ) -> Self {
        let field = Self(name, path, format, help: help, example: example ?? Content.wireExample)
        return Content.readsNull ? field.readingNull : field
    }
}

extension Array {
    /// All fields of the payload at `part`, which stand in the same mapping as its owner's.
    package static func fields<Owner: Payload, Part: Payload>(
        of part: Field<Owner>.Path<Part>
    ) -> Self where Element == Field<Owner> {
        Part.table.fields.map { $0.within(part) }
    }
}
