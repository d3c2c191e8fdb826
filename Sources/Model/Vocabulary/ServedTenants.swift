// Whose runs a node takes.

/// All tenants, or those that a host's owner has named.
///
/// A node tells the others by a tag, which members of older releases pass on unread.
package struct ServedTenants: Equatable, Sendable {
    package static let tag = "rota.tenants"
    /// Of the names with commas between them: a member with its tags has to fit into a datagram.
    package static let byteLimit = 400
    package static let all = Self(tags: [:])

    /// `nil`: all.
    package let names: Set<String>?

    /// `nil` if the names are longer than ``byteLimit``.
    package init?(only names: Set<String>) {
        self.names = names
        guard tagValue?.utf8.count ?? 0 <= Self.byteLimit else { return nil }
    }

    /// Those of the node that has `tags`.
    package init(tags: [String: String]) {
        names = tags[Self.tag].map { Set($0.split(separator: ",").map(String.init)) }
    }

    /// The value of ``tag``; `nil`: the node has no such tag.
    package var tagValue: String? { names?.sorted().joined(separator: ",") }

    package func contains(_ tenant: String) -> Bool { names?.contains(tenant) ?? true }
}
