internal import Documents
internal import Sealing
internal import Vocabulary

/// An HTTP request to a notification provider, or a mail.
package struct ChannelRequest: Sendable {
    package var method = "POST"
    package var url: String
    package var headers: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// The reason the request must not be sent; if set, `url` is empty.
    package var refusal: String?

    static func json(_ url: String, _ body: Value) -> Self {
        Self(
            url: url,
            headers: [("Content-Type", "application/json; charset=utf-8")],
            body: JSON.bytes(body)
        )
    }

    /// Encodes `fields` as a URL query or form body, sorted by name and without empty values.
    static func query(_ fields: [String: String]) -> String {
        fields.filter { !$1.isEmpty }.byName.map { "\($0)=\($1.inURL)" }.joined(separator: "&")
    }

    /// Adds authorization if the channel has a secret: Basic with a user, otherwise Bearer.
    func authorized(by channel: Channel) -> Self {
        guard !channel.secret.isEmpty else { return self }
        var request = self
        let basic = channel.spec.user.map {
            "Basic " + Base64.text("\($0):\(channel.secret)".utf8Bytes)
        }
        request.headers.append(("Authorization", basic ?? "Bearer \(channel.secret)"))
        return request
    }

    /// The request in human-readable form.
    package var text: String {
        let head = ["\(method) \(url)"] + headers.map { "\($0): \($1)" }
        return (head + ["", String(decoding: body, as: UTF8.self)]).joined(separator: "\n")
    }
}
