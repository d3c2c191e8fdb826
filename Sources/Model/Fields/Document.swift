// Types that are written as a mapping of fields.

package import CronEval
package import Vocabulary

/// A type whose decoding, encoding and schema all derive from one table of fields.
package protocol Document: Sendable {
    /// The value that decoding starts from, with every property at its default.
    static var blank: Self { get }
    static var table: FieldTable<Self> { get }
    /// The type's format: the mapping of its field table, unless the type has other forms too.
    static var format: Format<Self> { get }
}

extension Document {
    /// The default format: a mapping with the fields in ``table``.
    package static var format: Format<Self> { table.format }

    /// Decodes and validates user input that is located at `pointer` in a request.
    ///
    /// - Throws: All errors at once.
    package init(
        checking value: Value,
        zones: ZoneCatalog? = nil,
        at pointer: String = "#"
    ) throws(Problem) {
        self = try DecodingContext.checked(zones: zones, at: pointer) {
            Self.format.read(value, $0)
        }
    }

    /// Decodes a value that was validated when it was stored, possibly by another release.
    ///
    /// Bounds are not checked, and an unknown or mistyped field is treated as absent.
    package init(lenient value: Value) {
        self =
            Self.table.read(value, at: DocumentLocation("#", in: .lenient))?.document ?? Self.blank
    }

    /// Decodes like ``init(lenient:)``, but returns `nil` if `value` lacks a required field.
    package init?(complete value: Value) {
        guard let document = Self.format.read(value, DocumentLocation("#", in: .lenient)) else {
            return nil
        }
        self = document
    }

    /// The encoded document, without the fields that have their default values.
    package var encoded: Value { Self.format.write(self) }

    /// The name of the field that the property at `path` holds.
    package static func name(of path: PartialKeyPath<Self>) -> String { table.name(of: path) }
}

extension Format where Content: Document {
    package static var document: Self { Content.format }
}
