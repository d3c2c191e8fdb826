/// Counts places by tenant, and by the tenant's jobs or callers; ``FairShare`` judges the counts.
package struct Occupancy: Sendable {
    package struct Holder: Hashable, Sendable {
        package let tenant: String
        /// What identifies the job or the caller.
        package let name: String

        package init(tenant: String, name: String) { (self.tenant, self.name) = (tenant, name) }
        package init(_ job: UID, of tenant: String) { self.init(tenant: tenant, name: job.text) }
    }

    /// The places of one holder, and those of its whole tenant.
    package struct Count: Equatable, Sendable {
        package let own: Int
        package let ofTenant: Int

        package init(own: Int, ofTenant: Int) { (self.own, self.ofTenant) = (own, ofTenant) }

        package static func + (lhs: Self, rhs: Self) -> Self {
            Self(own: lhs.own + rhs.own, ofTenant: lhs.ofTenant + rhs.ofTenant)
        }
    }

    package private(set) var total = 0
    private var byTenant: [String: Int] = [:]
    private var byHolder: [Holder: Int] = [:]

    package init() {}

    package subscript(holder: Holder) -> Count {
        guard total > 0 else { return Count(own: 0, ofTenant: 0) }
        return Count(own: byHolder[holder] ?? 0, ofTenant: byTenant[holder.tenant] ?? 0)
    }

    /// Records that `holder` takes `count` places, or gives them back if it is negative.
    package mutating func add(_ count: Int, for holder: Holder) {
        let sum = self[holder] + Count(own: count, ofTenant: count)
        total += count
        byTenant[holder.tenant] = sum.ofTenant > 0 ? sum.ofTenant : nil
        byHolder[holder] = sum.own > 0 ? sum.own : nil
    }
}
