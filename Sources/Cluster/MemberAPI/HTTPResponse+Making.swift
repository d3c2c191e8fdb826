// Constructors for common HTTP responses.

internal import Documents
package import HTTPService
internal import Manifests
package import Vocabulary

extension HTTPResponse {
    package init(_ body: [UInt8], type: String, headers: [(name: String, value: String)] = []) {
        self.init(status: 200, headers: [("Content-Type", type)] + headers, body: .bytes(body))
    }

    /// A JSON document, ending in a newline.
    package static func json(
        _ value: Value,
        status: Int = 200,
        headers: [(name: String, value: String)] = []
    ) -> Self {
        Self(
            status: status,
            headers: [(name: "Content-Type", value: "application/json")] + headers,
            body: .bytes(JSON.bytes(value) + [0x0A])
        )
    }

    package static func text(_ text: String) -> Self {
        Self(Array(text.utf8), type: "text/plain; charset=utf-8")
    }

    /// Converts this JSON response to YAML if the request lists YAML first in `Accept`.
    func asYAML(ifWantedBy request: HTTPRequest) -> Self {
        guard request.header("accept")?.hasPrefix("application/yaml") == true,
            headers.first?.value == "application/json", case .bytes(let bytes) = body,
            let value = JSON.parseIfValid(bytes)
        else { return self }
        return Self(
            status: status,
            headers: [("Content-Type", "application/yaml"), ("Vary", "Accept")]
                + headers.dropFirst(),
            body: .bytes(Array(YAML.text(value, keyOrder: .ofManifests).utf8))
        )
    }
}
