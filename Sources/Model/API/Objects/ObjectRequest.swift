// The request bodies that create and change one object.

package import Fields
package import Manifests
package import Vocabulary

/// A request with a whole object; the response to a GET can be sent back unchanged.
package struct ObjectRequest<Spec: NamedSpec>: PayloadStruct {
    package var name: String?
    package var spec = SpecTree<Spec>()
    package var tenant: String?
    package var version: Int64?
    private var kind: String?
    private var applySet: String?
    /// The fields that only the cluster sets, which a request may contain but which are ignored.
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
                .optional(
                    "kind",
                    \.kind,
                    "Ignored; the path determines the kind.",
                    format: .ignoringWrongType
                ),
                .optional(
                    "name",
                    \.name,
                    "The object's name; required unless the path contains it.",
                    format: .ignoringWrongType
                ),
                .applySet(
                    \.applySet,
                    "The object's manifest set; ignored here, since only `/v1/apply` can "
                        + "change it."
                ),
                .sentSpec(\.spec, "The object's complete spec."),
                .optional(
                    "tenant",
                    \.tenant,
                    "The object's tenant; if given, it must match the request's tenant."
                ),
                .optional(
                    "version",
                    \.version,
                    "The version that the object must still have for a PUT to succeed; an "
                        + "alternative to `If-Match`.",
                    format: .ignoringWrongType
                ),
            ],
            ObjectDocument.readOnlyFields.map { name in
                .optional(name, \.readOnly[name], "Set by the cluster; ignored in requests.")
            }
        )
    }
}

/// A full or partial spec, for an object that the path names or that will not be saved.
package struct SpecRequest<Spec: NamedSpec>: PayloadStruct {
    package var spec = SpecTree<Spec>()

    package init() {}

    package init(_ spec: SpecTree<Spec>) { self.spec = spec }

    package static var schemaName: String? { Spec.subject.typeName + "SpecRequest" }

    package static var table: FieldTable<Self> {
        FieldTable([
            .sentSpec(
                \.spec,
                "The spec, or for a PATCH only the fields to change; `null` removes a field."
            )
        ])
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
    fileprivate static var ignoringWrongType: Self {
        let format = Content.wireFormat
        return Self(
            format.shape,
            read: { value, _ in format.read(value, DocumentLocation("#", in: .lenient)) },
            write: format.write
        )
    }
}
