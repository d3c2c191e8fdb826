// An alert in the terminal of `rota dev`.

internal import Messages
package import Vocabulary

/// What the terminal prints for a webhook channel.
package enum DevAlert {
    /// The one line for a webhook's `body`; it names the tenant, unless that is the first one.
    package static func line(of body: Value) -> String {
        let data = body["data"] ?? .null
        let message = MessageDocument(data)
        let text = message.title.isEmpty ? message.text : message.title
        guard let tenant = data["tenant"]?.string, tenant != ObjectKey.standardTenant else {
            return text
        }
        return "\(tenant): \(text)"
    }
}
