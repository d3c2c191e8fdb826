// JSON and YAML as this program reads and writes them.

internal import Documents
internal import Manifests
package import Vocabulary

/// Documents to and from masters and people.
package enum Wire {
    /// More than a request holds, so that what is too much for one can be read and measured.
    private static let byteLimit = 64 << 20

    /// The JSON value of `bytes`, or `nil` if they are none.
    package static func value(_ bytes: [UInt8]) -> Value? {
        // A page has one item at least, and a job with its changes can be larger than a request.
        JSON.parseIfValid(bytes, limit: byteLimit)
    }

    package static func bytes(_ value: Value) -> [UInt8] {
        JSON.bytes(value, pretty: false)
    }

    /// On one line, and safe to print.
    package static func json(_ value: Value) -> String {
        JSON.printable(value)
    }

    /// Over several lines, ending with a newline.
    package static func pretty(_ value: Value) -> String {
        let text = JSON.printable(value, pretty: true)
        return text.hasSuffix("\n") ? text : text + "\n"
    }

    package static func yaml(_ value: Value) -> String {
        let text = YAML.text(value, keyOrder: .ofManifests)
        return text.hasSuffix("\n") ? text : text + "\n"
    }

    /// The JSON value of text that stands for a member's value; `nil` if it is none.
    package static func value(_ text: String, as place: TextFields.Place) -> Value? {
        ifValid { try JSON.parse(Array(text.utf8), texts: .ofManifests, as: place) }
    }

    /// The documents of a manifest: JSON if it begins like it, YAML otherwise.
    ///
    /// A list, or a mapping with nothing but `items`, counts as the documents in it.
    package static func manifests(_ bytes: [UInt8], from source: String) throws(Failure) -> [Value]
    {
        let documents: [Value]
        do {
            let text = Array(try SavedText.read(bytes).utf8)
            let first = text.first { !" \t\r\n".utf8.contains($0) }
            let isJSON = first == UInt8(ascii: "{") || first == UInt8(ascii: "[")
            do throws(DocumentError) {
                documents = isJSON ? try braced(text) : try yamlDocuments(text)
            } catch { throw error.hidingSecrets(in: text) }
        } catch {
            throw Failure(.failed, "\(source) cannot be read", why: "\(error)".plain)
        }
        return documents.flatMap { document -> [Value] in
            if let items = document.array { return items }
            if let items = document["items"]?.array, document["kind"] == nil { return items }
            return document == .null ? [] : [document]
        }
    }

    /// Refuses a `manifest` of which only the spec is sent, if a field has slipped out of that.
    static func checkNames(in manifest: Value, from source: String, next: String) throws(Failure) {
        let names = (manifest.object ?? [:]).keys.filter { !Manifest.knownNames.contains($0) }
        guard let stranger = names.min() else { return }
        throw Failure(
            .failed,
            "\(source) has \(stranger.quoted) beside its spec",
            why: "The fields of a spec are indented under \"spec:\".",
            next: next
        )
    }

    private static func yamlDocuments(_ text: [UInt8]) throws(DocumentError) -> [Value] {
        try YAML.parse(text, limit: byteLimit, texts: .ofManifests)
    }

    /// What begins with a brace is JSON, or YAML that is written like it: `{kind: job, …}`.
    private static func braced(_ text: [UInt8]) throws(DocumentError) -> [Value] {
        do throws(DocumentError) {
            return [try JSON.parse(text, limit: byteLimit, texts: .ofManifests)]
        } catch {
            if let documents = ifValid({ try yamlDocuments(text) }) { return documents }
            throw error
        }
    }
}
