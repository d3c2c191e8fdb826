// The request bodies that create and change one object.

package import Fields
package import Manifests
package import Vocabulary

/// A request with a whole object; the response to a GET can be sent back unchanged.
package struct ObjectRequest<Spec: NamedSpec>: Payload {
    package var name: String?
    package var spec = SpecTree<Spec>()
    package var tenant: String?
    package var version: Int64?
    private var kind: String?
    private var applySet: String?
    private var readOnly: [String: Value] = [:]

    package init() {}

    package init(name: String, spec: SpecTree<Spec>) {
        self.name = name
        self.spec = spec
    }

    package static var schemaName: String? { Spec.subject.typeName + "Request" }

    package static var wireExample: Value? { Self(name: "report", spec: .example).value }

    package static var table: FieldTable<Self> {
        FieldTable(
            [
                .optional("kind", \.kind, "The path says it; it is passed over.", format: .orNone),
                .optional("name", \.name, "Needed where the path has none.", format: .orNone),
                .applySet(\.applySet, "Only `/v1/apply` changes it; it is passed over."),
                .sentSpec(\.spec, "All that it is to be."),
                .optional("tenant", \.tenant, "If it is given, it has to be that of the request."),
                .optional("version", \.version, "For a PUT without `If-Match`.", format: .orNone),
            ],
            ObjectDocument.readOnlyFields.map { name in
                .optional(name, \.readOnly[name], "The cluster writes this; it is passed over.")
            }
        )
    }
}

/// A full or partial spec, for an object that the path names or that will not be saved.
package struct SpecRequest<Spec: NamedSpec>: Payload {
    package var spec = SpecTree<Spec>()

    package init() {}

    package init(_ spec: SpecTree<Spec>) { self.spec = spec }

    package static var schemaName: String? { Spec.subject.typeName + "SpecRequest" }

    package static var table: FieldTable<Self> {
        FieldTable([.sentSpec(\.spec, "For a PATCH, only what changes; `null` removes a field.")])
    }
}

extension Field where Owner: Payload {
    /// The field `spec` of a request; `null` is kept so that it is rejected, not read as empty.
    fileprivate static func sentSpec<Spec>(_ path: Path<SpecTree<Spec>>, _ help: String) -> Self {
        Self.defaulted("spec", path, help).readingNull.encoded { _ in true }
    }
}

extension Format where Content: WireValue {
    /// The type's usual format, except that a value of the wrong type is treated as absent.
    fileprivate static var orNone: Self {
        let format = Content.wireFormat
        return Self(
            format.shape,
            read: { value, _ in format.read(value, Place("#", in: .lenient)) },
            write: format.write
        )
    }
}
