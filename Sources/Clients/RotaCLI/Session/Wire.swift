internal import Documents
internal import Manifests
package import Vocabulary

/// Encodes and decodes the JSON and YAML exchanged with masters and users.
package enum Wire {
    /// The parse limit, which exceeds the request limit so that oversized input can be measured.
    private static let byteLimit = 64 << 20

    package static func value(_ bytes: [UInt8]) -> Value? {
        // A response can exceed the request size limit, as one job with its history may.
        JSON.parseIfValid(bytes, limit: byteLimit)
    }

    package static func bytes(_ value: Value) -> [UInt8] {
        JSON.bytes(value, pretty: false)
    }

    /// Returns `value` as single-line JSON that is safe to print.
    package static func json(_ value: Value) -> String {
        JSON.printable(value)
    }

    /// Returns `value` as multi-line JSON that ends with a newline.
    package static func pretty(_ value: Value) -> String {
        let text = JSON.printable(value, pretty: true)
        return text.hasSuffix("\n") ? text : text + "\n"
    }

    package static func yaml(_ value: Value) -> String {
        let text = YAML.text(value, keyOrder: .ofManifests)
        return text.hasSuffix("\n") ? text : text + "\n"
    }

    /// Parses `text` as the JSON value of a manifest field, returning `nil` if it is invalid.
    ///
    /// `context` says whether the field holds text, in which case `2.0` is read as a string.
    package static func value(_ text: String, as context: TextFields.Place) -> Value? {
        ifValid { try JSON.parse(Array(text.utf8), texts: .ofManifests, as: context) }
    }

    /// Parses a manifest file, as JSON if it starts with a brace or bracket and otherwise as YAML.
    ///
    /// A list, or a mapping with `items` and no `kind`, expands to the documents it contains.
    package static func manifests(_ bytes: [UInt8], from source: String) throws(Failure) -> [Value]
    {
        let documents: [Value] = try Failure.wrapping(as: "\(source) cannot be read") {
            let text = Array(try TextFileDecoder.read(bytes).utf8)
            let first = text.first { !" \t\r\n".utf8.contains($0) }
            let isJSON = first == UInt8(ascii: "{") || first == UInt8(ascii: "[")
            do throws(DocumentError) {
                return isJSON ? try parseJSONOrFlowYAML(text) : try yamlDocuments(text)
            } catch { throw error.hidingSecrets(in: text) }
        }
        return documents.flatMap { document -> [Value] in
            if let items = document.array { return items }
            if let items = document["items"]?.array, document["kind"] == nil { return items }
            return document == .null ? [] : [document]
        }
    }

    /// Throws if `manifest` has an unknown top-level field, which sending only the spec would lose.
    static func checkNames(in manifest: Value, from source: String, next: String) throws(Failure) {
        let names = (manifest.object ?? [:]).keys.filter { !Manifest.knownNames.contains($0) }
        guard let unknown = names.min() else { return }
        throw Failure(
            "\(source) has the unknown top-level field \(unknown.quoted)",
            why: "The fields of a spec are indented under \"spec:\".",
            next: next
        )
    }

    private static func yamlDocuments(_ text: [UInt8]) throws(DocumentError) -> [Value] {
        try YAML.parse(text, limit: byteLimit, texts: .ofManifests)
    }

    /// Parses `text` as JSON, falling back to flow-style YAML such as `{kind: job, …}`.
    private static func parseJSONOrFlowYAML(_ text: [UInt8]) throws(DocumentError) -> [Value] {
        do throws(DocumentError) {
            return [try JSON.parse(text, limit: byteLimit, texts: .ofManifests)]
        } catch {
            if let documents = ifValid({ try yamlDocuments(text) }) { return documents }
            throw error
        }
    }
}
