// The shapes of payloads as JSON Schema says them.

package import API
package import Fields
internal import Manifests
internal import Vocabulary

extension Schema {
    /// That of a payload.
    package static func of<Content: Payload>(_ type: Content.Type) -> Self {
        Self(type.format.shape)
    }

    package init(_ shape: Shape) {
        switch shape {
        case .named(let name, let shape): self = .named(name, Self(shape))
        case .mapping(let fields):
            self.init(
                fields: fields.map { ($0.name + ($0.presence == .required ? "" : "?"), Self($0)) }
            )
        case .list(let entry, count: _): self = .list(Self(entry))
        case .map(let entry, count: _): self = .map(Self(entry))
        case .oneOf(let shapes): self = .any(of: shapes.map(Self.init))
        case .instant: self = .instant
        case .patch(of: let spec):
            self.init(JSONSchema(for: .describing, texts: .ofManifests).value(of: spec))
        case .text, .word, .phrase, .flag, .integer, .number, .duration, .size, .scalar, .null,
            .data, .variants:
            self.init(JSONSchema(for: .describing, texts: .ofManifests).value(of: shape))
        }
    }

    init(_ field: FieldDescription) {
        self = Self(field.shape).saying(field.help, as: field.example)
    }
}

extension RouteDescription {
    init(_ endpoint: EndpointDescription) {
        let fields = endpoint.query + endpoint.headers + (endpoint.body?.fields ?? [])
        self = .does(
            endpoint.summary,
            endpoint.answer.map(Schema.init),
            statuses: endpoint.statuses,
            media: endpoint.media,
            terms: Dictionary(fields.map { ($0.name, Schema($0)) }) { first, _ in first },
            headers: endpoint.headers.map(\.name)
        )
    }
}
