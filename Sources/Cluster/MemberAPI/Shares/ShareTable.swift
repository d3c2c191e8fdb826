internal import Vocabulary

/// Divides a fixed number of slots by `FairShare.connections`.
///
/// Without competition, a tenant may hold a half of them and a caller a quarter.
package struct ShareTable: Sendable {
    /// Which share is used up, and how many slots it holds.
    enum Exhausted: Equatable {
        case tenant(Int)
        case caller(Int)
    }

    package let slots: Int
    private var held = Occupancy()

    init(slots: Int) { self.slots = slots }

    /// The most slots that one tenant can hold.
    package var tenantLimit: Int { FairShare.connections.limits(of: slots).tenant }
    /// The most slots that one token or user can hold.
    package var callerLimit: Int { FairShare.connections.limits(of: slots).holder }

    /// Gives `holder` one more slot, or returns the reason for refusing.
    mutating func acquire(for holder: Occupancy.Holder) -> Exhausted? {
        let count = held[holder]
        let room = FairShare.connections.room(holding: count, free: slots - held.total)
        guard room.count > 0 else {
            return room.isTenantFull ? .tenant(count.ofTenant) : .caller(count.own)
        }
        held.add(1, for: holder)
        return nil
    }

    mutating func release(for holder: Occupancy.Holder) { held.add(-1, for: holder) }
}
