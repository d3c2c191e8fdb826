internal import Messages
package import Vocabulary

/// Formats alerts, which arrive as webhook messages, for the terminal of `rota dev`.
package enum DevAlert {
    /// Returns one line for a webhook's `body`, prefixed with the tenant unless it is the default.
    package static func line(of body: Value) -> String {
        let data = body["data"] ?? .null
        let message = MessageDocument(data)
        let text = message.title.isEmpty ? message.text : message.title
        guard let tenant = data["tenant"]?.string, tenant != ObjectKey.defaultTenant else {
            return text
        }
        return "\(tenant): \(text)"
    }
}
