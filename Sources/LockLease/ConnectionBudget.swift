/// How many connections a store's server has for a cluster, and how many each member uses.
package enum ConnectionBudget: Equatable, Sendable {
    /// A pooler multiplexes the server's connections, and does not forward notifications.
    case pooled
    /// Direct connections; with `hasLogs`, each node needs one more for the database's log store.
    case direct(available: Int, perMember: Int, hasLogs: Bool)
}
