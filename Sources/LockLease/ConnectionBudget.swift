// How many connections a store's server allows, and how many members take.

/// The connections that a server has for a cluster.
package enum ConnectionBudget: Equatable, Sendable {
    /// A pooler shares out the server's connections, and passes on no notifications.
    case pooled
    /// `hasLogs`: The database also has a log store, to which each node needs one more.
    case direct(available: Int, perMember: Int, hasLogs: Bool)
}
