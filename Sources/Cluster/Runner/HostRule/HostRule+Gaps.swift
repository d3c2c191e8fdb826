// Where a rule that keeps tenants apart does so less than its owner may think.

internal import Vocabulary

extension HostRule {
    /// A sentence for each likely slip, by tenant; none if the rule gives no tenant anything.
    package var gaps: [String] {
        guard !tenants.isEmpty else { return [] }
        guard let names = served.names else {
            return ["it has no serve line, so all other tenants share the node's task user"]
        }
        let unserved = tenants.keys.filter { !names.contains($0) }.sorted()
        let sharing = names.filter { tenants[$0]?.users.isEmpty != false }.sorted()
        return unserved.map { "it has lines for \($0), which it does not serve" }
            + sharing.map { "\($0) has no user of its own, and runs as the node's task user" }
    }
}
