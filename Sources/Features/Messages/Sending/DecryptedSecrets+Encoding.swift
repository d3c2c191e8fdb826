// Encodes the decrypted secrets that a node sends to its runner, the process that executes tasks.

internal import Sealing
package import Vocabulary

extension DecryptedSecrets {
    private static let field = "secrets"

    /// Extracts the secrets that ``added(to:)`` put into `message`.
    package init(in message: Value) {
        let values = (message[Self.field]?.object ?? [:]).compactMapValues { value in
            value.string.flatMap(Base64.bytes).map { String(decoding: $0, as: UTF8.self) }
        }
        self.init(values)
    }

    /// Adds the secrets to `message` in base64, since escaping could make a line six times as long.
    package func added(to message: Value) -> Value {
        guard !values.isEmpty else { return message }
        let encoded = values.mapValues { Value.string(Base64.text(Array($0.utf8))) }
        return message.with([Self.field: .object(encoded)])
    }
}
