// Request and response types, each defined by one table of fields.

package import Fields
package import Vocabulary

/// A mapping that the API accepts or returns: a body, or the query parameters.
///
/// Responses are named `…View`, request bodies `…Request`, and parameters `…Query`. A master
/// decodes strictly, with `init(checking:)`. A client uses `init(lenient:)`: it ignores unknown
/// fields, and keeps the defaults of fields that an earlier release does not send.
package protocol Payload: Document, WireValue {
    /// The payload with every property at its default.
    static var blank: Self { get }
    /// The schema's name in the API description; `nil` inlines the schema wherever it is used.
    static var schemaName: String? { get }
}

extension Payload {
    /// Creates a payload with default values, and lets `fill` modify it.
    package init(_ fill: (inout Self) -> Void = { _ in }) {
        self = .blank
        fill(&self)
    }

    /// A name derived from the type's: `Run` for `RunView`, and `RunExit` for `RunView.Exit`.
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

    /// The payload's own example, or else one with every field; `nil` if a string field has none.
    package static var example: Value? { wireExample ?? format.shape.example }

    /// Whether `value` could be this payload in any release: it has a known field, or none is
    /// required.
    package static func resembles(_ value: Value) -> Bool {
        table.names.contains { value[$0] != nil }
            || !table.descriptions.contains { $0.presence == .required }
    }

    package var value: Value { Self.table.write(self) }
}

/// A payload whose defaults are the initial values of its properties.
///
/// The protocol is internal so that the compiler's implicit `init()` satisfies it. Other modules
/// write the same `RunView()`, and get ``Payload/init(_:)``.
protocol PayloadStruct: Payload {
    init()
}

extension PayloadStruct {
    package static var blank: Self { Self() }
}

/// The absence of parameters, of a body, or of a response.
package struct Nothing: PayloadStruct {
    package static let table = FieldTable<Self>([])
    package static let schemaName: String? = nil
}

/// A response that is `{}`, and only indicates success.
package struct EmptyView: PayloadStruct {
    package static let table = FieldTable<Self>([])
}

/// A body that is `{}`; a request may also have none.
package struct EmptyRequest: PayloadStruct {
    package static let table = FieldTable<Self>([])
}

extension Field where Owner: Payload {
    /// A field that is always written, as `null` if its property is `nil`.
    package static func always<Content: WireValue>(
        _ name: String,
        _ path: Path<Content>,
        _ help: String,
        as example: Value? = nil
    ) -> Self {
        Self(name, path, Content.wireFormat, help: help, example: example ?? Content.wireExample)
            .markedRequired
    }

    /// A field that is omitted when its property is `nil`.
    ///
    /// A doubly optional property distinguishes `null` from omission. Pass `format` to accept fewer
    /// values than the type does.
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

    /// A copy that rejects `null`, by passing it to a format that does not accept it.
    ///
    /// Otherwise `null` counts as an omitted field. Use this where the default does more than the
    /// sender may intend, because a script sends `null` for a variable that it has not set.
    package var rejectingNull: Self { readingNull }

    /// A field that is left out where its property has its default.
    package static func defaulted<Content: WireValue>(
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
    /// Returns all fields of the payload at `part`, inlined into its owner's mapping.
    package static func fields<Owner: Payload, Part: Payload>(
        of part: Field<Owner>.Path<Part>
    ) -> Self where Element == Field<Owner> {
        Part.table.fields.map { $0.within(part) }
    }
}
