// The JSON Schema of files of manifests.

package import Fields
package import Vocabulary

extension Manifest {
    /// The schema of one document of a file: a manifest, a list of them, or such a list as `items`.
    ///
    /// It uses draft 7, the latest that editors fully support.
    package static var schema: Value {
        let one: Value = ["$ref": "#/definitions/manifest"]
        return [
            "$comment": "Generated from Rota's tables of fields; `rota schema` prints it.",
            "$schema": "http://json-schema.org/draft-07/schema#",
            "title": "Rota manifests",
            "type": ["object", "array", "null"],
            "items": one,
            // Non-mappings also match this condition, but `then` does not constrain them.
            "if": ["required": ["items"], "properties": .object([Key.kind.rawValue: false])],
            "then": ["properties": ["items": ["type": "array", "items": one]]],
            "else": one,
            "definitions": [
                "manifest": JSONSchema(for: .checking, texts: .ofManifests).value(of: shape)
            ],
        ]
    }
}

extension Manifest.Subject {
    package var spec: Shape {
        switch self {
        case .tenant: TenantSpec.format.shape
        case .object(let kind): kind.shape
        }
    }
}
