// Encodes decrypted secrets in the protocol between a node and its runner.

internal import Sealing
package import Vocabulary

extension OpenedSecrets {
    private static let field = "secrets"

    /// Extracts the secrets that ``added(to:)`` put into `word`.
    package init(in word: Value) {
        let values = (word[Self.field]?.object ?? [:]).compactMapValues { value in
            value.string.flatMap(Base64.bytes).map { String(decoding: $0, as: UTF8.self) }
        }
        self.init(values)
    }

    /// Adds the secrets to `word` in base64, since escaping could make a line six times as long.
    package func added(to word: Value) -> Value {
        guard !values.isEmpty else { return word }
        let encoded = values.mapValues { Value.string(Base64.text(Array($0.utf8))) }
        return word.with([Self.field: .object(encoded)])
    }
}
