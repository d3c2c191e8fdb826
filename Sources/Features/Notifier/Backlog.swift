internal import Messages

/// Counts queued bytes of alerts and other messages separately, so mailings cannot block alerts.
package struct Backlog {
    private struct Account: Hashable {
        let tenant: String
        let isAlert: Bool

        init(of message: Message) {
            tenant = message.tenant
            isAlert = message.isOfIncident
        }
    }

    /// The limit on a tenant's queued bytes, applied separately to alerts and other messages.
    package static let tenantBytes = 64 << 20

    private let limit: Int
    private var sizes: [String: Int] = [:]
    private var totals: [Account: Int] = [:]

    init(limit: Int = Backlog.tenantBytes) { self.limit = limit }

    func contains(_ message: Message) -> Bool { sizes[message.id] != nil }

    /// Whether the tenant is below its limit for such messages, not counting `message` itself.
    func hasCapacity(for message: Message) -> Bool {
        totals[Account(of: message), default: 0] < limit
    }

    mutating func add(_ message: Message) {
        let size = message.size
        let former = sizes.updateValue(size, forKey: message.id) ?? 0
        totals[Account(of: message), default: 0] += size - former
    }

    mutating func remove(_ message: Message) {
        let account = Account(of: message)
        let rest = totals[account, default: 0] - (sizes.removeValue(forKey: message.id) ?? 0)
        totals[account] = rest > 0 ? rest : nil
    }
}
