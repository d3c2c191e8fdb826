// The callback by which a remote server reports the end of asynchronous work.

internal import Documents
internal import Sealing
package import Vocabulary

/// The body of a call to `Rota-Callback`: `{"state": "succeeded", "message": "…"}`.
package struct CallbackOutcome: Equatable, Sendable {
    package static let byteLimit = 65_536
    package static let messageLimit = 1_024

    package let succeeded: Bool
    /// The server's message without control characters, cut to 1,024 characters and also to 4,096
    /// bytes, since one character can be of any length.
    package let message: String

    package init(succeeded: Bool, message: String = "") {
        self.succeeded = succeeded
        var bytesLeft = 4 * Self.messageLimit
        let kept = message.prefix(Self.messageLimit).prefix { character in
            bytesLeft -= character.utf8.count
            return bytesLeft >= 0
        }
        self.message = String(
            kept
                .map { $0.isNewline || $0.unicodeScalars.contains { $0.value < 0x20 } ? " " : $0 }
        )
    }

    /// Parses an untrusted request body.
    package init(body: [UInt8]) throws(ValidationError) {
        let value: Value
        do throws(DocumentError) {
            value = try JSON.parse(body, limit: Self.byteLimit)
        } catch {
            throw ValidationError(detail: error.description)
        }
        guard let state = value["state"]?.string, ["succeeded", "failed"].contains(state) else {
            throw ValidationError(
                detail: #"write {"state": "succeeded"}, or "failed" with a "message""#
            )
        }
        self.init(succeeded: state == "succeeded", message: value["message"]?.string ?? "")
    }
}

/// The URL and token with which the end of one run's asynchronous work is reported.
package struct CallbackAddress: Equatable, Sendable {
    /// Stands in for the token when a Rota server has already authenticated the caller.
    ///
    /// An outside caller cannot present it, because a token in a URL path is never empty.
    package static let preauthenticated = ""

    /// The URL sent to the server in `Rota-Callback`, which includes the token.
    package let url: String
    /// The unguessable secret that a caller must present.
    package let token: String

    /// Returns 256 random bits in hexadecimal.
    static func makeToken() -> String {
        String(decoding: RowText.digits(of: SecureRandom.bytes(32)), as: UTF8.self)
    }

    /// Whether `text` is the token, compared in constant time if its length is right.
    func isToken(_ text: String) -> Bool {
        !token.isEmpty && Hashing.areEqual(Array(token.utf8), Array(text.utf8))
    }
}
