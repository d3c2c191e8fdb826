internal import Fields
internal import Manifests
internal import Vocabulary

/// Writes payloads' JSON Schemas (draft 2020-12), and collects those that they refer to by name.
struct Components {
    private static let writer = JSONSchema(for: .describing, texts: .ofManifests)

    private(set) var schemas: [String: Value] = [:]

    /// Returns the schema of `shape`, or a reference to it if the shape has a name.
    mutating func schema(of shape: Shape) -> Value {
        switch shape {
        case .named(let name, let shape):
            if schemas[name] == nil { schemas[name] = schema(of: shape) }
            return ["$ref": .string("#/components/schemas/\(name)")]
        case .mapping(let fields): return mapping(of: fields)
        case .list(let entry, count: _): return ["type": "array", "items": schema(of: entry)]
        case .map(let entry, count: _):
            return ["type": "object", "additionalProperties": schema(of: entry)]
        case .oneOf(let shapes): return ["anyOf": .array(shapes.map { schema(of: $0) })]
        case .instant: return ["type": "string", "format": "date-time"]
        case .patch(of: let spec):
            return Self.writer.value(of: spec)
                .with(["description": "All fields are optional. In a patch, null removes a field."])
        default: return Self.writer.value(of: shape)
        }
    }

    /// Returns the schema of `field`, with its help text and example.
    mutating func schema(of field: FieldDescription) -> Value {
        schema(of: field.shape)
            .with(["description": .string(field.help)])
            .with(field.example.map { ["examples": [$0]] } ?? [:])
    }

    mutating func mapping(of fields: [FieldDescription]) -> Value {
        var properties: [String: Value] = [:]
        for field in fields { properties[field.name] = schema(of: field) }
        let required = fields.filter { $0.presence == .required }.map(\.name)
        return ["type": "object", "properties": .object(properties), "required": .of(required)]
    }
}
