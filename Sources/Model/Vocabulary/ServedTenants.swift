/// The tenants whose runs a node accepts: all, or those that its host's owner has named.
///
/// A node advertises this in a tag, which members of older releases only forward.
package struct ServedTenants: Equatable, Sendable {
    package static let tag = "rota.tenants"
    /// The size limit of the comma-separated names; a member and its tags must fit in a datagram.
    package static let byteLimit = 400
    package static let all = Self(tags: [:])

    /// The names of the served tenants; `nil` means all.
    package let names: Set<String>?

    /// `nil` if the names are longer than ``byteLimit``.
    package init?(only names: Set<String>) {
        self.names = names
        guard (tagValue?.utf8.count ?? 0) <= Self.byteLimit else { return nil }
    }

    package init(tags: [String: String]) {
        names = tags[Self.tag].map { Set($0.split(separator: ",").map(String.init)) }
    }

    /// The value of ``tag``; `nil`: the node has no such tag.
    package var tagValue: String? { names?.sorted().joined(separator: ",") }

    package func contains(_ tenant: String) -> Bool { names?.contains(tenant) ?? true }
}
