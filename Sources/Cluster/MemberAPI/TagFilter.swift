// Which of a member's tags a caller sees.

package import Gossip
package import Operations
internal import Vocabulary

/// Removes other tenants' names and apps from members' tags.
///
/// Every response that shows tags goes through this filter.
package struct TagFilter: Sendable {
    /// The tenants in which the caller has a role; `nil` for a caller with a cluster role.
    private let tenants: Set<String>?

    package init(for principal: Principal) {
        tenants = principal.clusterRole == nil ? Set(principal.roles.keys) : nil
    }

    package init(for caller: Caller) {
        tenants = caller.clusterRole == nil ? [caller.tenant] : nil
    }

    /// The tags of `member` that the caller may see.
    package func tags(of member: Member) -> [String: String] {
        guard let tenants else { return member.tags }
        var visible = member.tags.filter { tag, value in
            AppName(tag: tag, value: value).map { tenants.contains($0.tenant) } ?? true
        }
        // Keep the tag even if it is empty, since a node without it serves every tenant.
        if let served = ServedTenants(tags: member.tags).names {
            visible[ServedTenants.tag] = served.intersection(tenants).sorted().joined(
                separator: ","
            )
        }
        return visible
    }
}
