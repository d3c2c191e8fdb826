package import Gossip
package import Operations
internal import Vocabulary

/// Removes other tenants' names and apps from members' tags.
///
/// Every response that shows tags goes through this filter.
package struct TagFilter: Sendable {
    /// The tenants in which the caller has a role; `nil` for a caller with a cluster role.
    private let tenants: Set<String>?

    /// The part that the caller sees of each tenant.
    private let filter: @Sendable (String) -> AppFilter

    package init(for principal: Principal) {
        filter = principal.filter
        tenants = principal.clusterRole == nil ? Set(principal.roles.keys) : nil
    }

    package init(for caller: Caller) {
        filter = { _ in caller.filter }
        tenants = caller.clusterRole == nil ? [caller.tenant] : nil
    }

    /// The tags of `member` that the caller may see.
    package func tags(of member: Member) -> [String: String] {
        var visible = member.tags.filter { tag, value in
            guard let app = AppName(tag: tag, value: value) else { return true }
            return tenants?.contains(app.tenant) != false
                && filter(app.tenant).admitsWorkers(of: app.name)
        }
        // Keep the tag even if it is empty, since a node without it serves every tenant.
        if let tenants, let served = ServedTenants(tags: member.tags).names {
            visible[ServedTenants.tag] = served.intersection(tenants).sorted().joined(
                separator: ","
            )
        }
        return visible
    }
}
