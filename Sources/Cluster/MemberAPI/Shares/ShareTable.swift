// Connection slots that tenants and their callers acquire and release.

/// Divides a fixed number of slots so that no single holder can exhaust them.
///
/// A tenant may hold half of the slots that other tenants leave. A caller may hold half of what the
/// tenant's other callers leave of that. Without competition, that is a half and a quarter.
package struct ShareTable: Sendable {
    /// The tenant and caller that hold a slot.
    struct Holder: Hashable {
        let tenant: String
        let caller: String
    }

    /// Which share is used up, and how many slots it holds.
    enum Exhausted: Equatable {
        case tenant(Int)
        case caller(Int)
    }

    package let slots: Int
    private var taken = 0
    private var byTenant: [String: Int] = [:]
    private var byCaller: [Holder: Int] = [:]

    init(slots: Int) { self.slots = slots }

    /// The most slots that one tenant can hold.
    package var tenantLimit: Int { Self.half(of: slots) }
    /// The most slots that one token or user can hold.
    package var callerLimit: Int { Self.half(of: tenantLimit) }

    private static func half(of count: Int) -> Int { (count + 1) / 2 }

    /// Gives `holder` one more slot, or returns the reason for refusing.
    mutating func acquire(for holder: Holder) -> Exhausted? {
        let ofTenant = byTenant[holder.tenant] ?? 0
        let ofCaller = byCaller[holder] ?? 0
        let tenantShare = Self.half(of: slots - (taken - ofTenant))
        guard ofTenant < tenantShare else { return .tenant(ofTenant) }
        guard ofCaller < Self.half(of: tenantShare - (ofTenant - ofCaller)) else {
            return .caller(ofCaller)
        }
        count(1, for: holder)
        return nil
    }

    mutating func release(for holder: Holder) { count(-1, for: holder) }

    private mutating func count(_ more: Int, for holder: Holder) {
        taken += more
        let ofTenant = byTenant[holder.tenant, default: 0] + more
        let ofCaller = byCaller[holder, default: 0] + more
        byTenant[holder.tenant] = ofTenant > 0 ? ofTenant : nil
        byCaller[holder] = ofCaller > 0 ? ofCaller : nil
    }
}
