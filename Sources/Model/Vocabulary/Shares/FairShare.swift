/// The rules that keep one holder from using up what many share; they need no setting.
///
/// A place is one unit of the resource, such as a slot, and a holder is a job or a caller.
/// A tenant may hold what the other tenants leave, except for a reserve. The same holds for each
/// holder within its tenant's share. Shares therefore shrink as others take more, and no holder
/// gets the last place unless it has none. Nothing is taken away from a holder beyond its share.
/// A job may therefore hold all of a share that has shrunk, so the first place of another job may
/// come from the reserve of the other tenants, down to half of it.
///
/// - SeeAlso: Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet
///   Switches", 1998.
package struct FairShare: Equatable, Sendable {
    /// How many more places a holder may take.
    package struct Room: Equatable, Sendable {
        package let count: Int
        /// Whether no other holder of the same tenant may take one either.
        package let isTenantFull: Bool
    }

    /// The rule for connections, which callers can multiply at no cost: half is the reserve.
    package static let connections = Self(
        divisor: 2,
        amongTenants: true,
        amongHolders: true,
        lendsReserve: false
    )

    private let divisor: Int
    private let amongTenants: Bool
    private let amongHolders: Bool
    private let lendsReserve: Bool

    /// The rule for the places of runs, of which a sixteenth is the reserve.
    ///
    /// Pass `false` where there is only one. A single tenant may use all places, and a single job
    /// all but a sixteenth, rounded down; beside others, each leaves at least one place.
    package static func runs(amongTenants: Bool, amongJobs: Bool) -> Self {
        Self(divisor: 16, amongTenants: amongTenants, amongHolders: amongJobs, lendsReserve: true)
    }

    /// The room for a holder that has `held`, while `free` places are not in use.
    package func room(holding held: Occupancy.Count, free: Int) -> Room {
        let openToTenant = free + held.ofTenant
        let tenantRoom =
            amongTenants ? share(of: openToTenant, leavesOne: true) - held.ofTenant : free
        let halfOfReserve = max(1, openToTenant / divisor / 2)
        // The tenant's share is used up, but a holder without a place may borrow from the reserve.
        if tenantRoom <= 0, lendsReserve, free > halfOfReserve {
            return Room(count: held.own == 0 ? 1 : 0, isTenantFull: false)
        }
        let ownRoom = share(of: tenantRoom + held.own, leavesOne: amongHolders) - held.own
        return Room(count: max(0, ownRoom), isTenantFull: tenantRoom <= 0)
    }

    /// The share of one tenant in `places`, and that of one holder, if the others hold nothing.
    package func limits(of places: Int) -> (tenant: Int, holder: Int) {
        let tenant = amongTenants ? share(of: places, leavesOne: true) : places
        return (tenant, share(of: tenant, leavesOne: amongHolders))
    }

    private func share(of places: Int, leavesOne: Bool) -> Int {
        places <= 1 ? places : places - max(leavesOne ? 1 : 0, places / divisor)
    }

    /// How many of a node's slots, or of a tenant's `running` quota, timer runs may use.
    ///
    /// It is about three quarters, and at least one. Timers can wait, whereas a scheduled start
    /// that finds no free slot is eventually skipped.
    package static func forTimers(of places: Int) -> Int { max(1, places - (places - 1) / 4 - 1) }

    /// How many more slots the claims in a tenant's lane may reserve: about half of the idle ones.
    ///
    /// Otherwise a slow lane would reserve all slots for its older items, and run nothing in them.
    package static func forLane(holding reserved: Int, free: Int) -> Int {
        (free - reserved + 1) / 2
    }

    /// Whether a tenant may hold `bytes` of a store's space: no more than is `free` for the others.
    package static func allowsSpace(holding bytes: Int, free: Int) -> Bool { bytes <= free }

    /// The part of a buffer that each of its `users` may fill, but no less than `minimum`.
    package static func ofBuffer(_ capacity: Int, among users: Int, minimum: Int) -> Int {
        max(minimum, capacity / max(1, users))
    }

    /// The most that each holder may keep of a resource that can be taken back, such as disk space.
    ///
    /// Those who use less keep all of it, and the others get equal parts of the rest.
    ///
    /// - SeeAlso: Max-min fairness, in Bertsekas and Gallager, "Data Networks", section 6.5.2.
    package static func level(of capacity: Int64, among uses: [Int64]) -> Int64 {
        var rest = capacity
        for (index, use) in uses.sorted().enumerated() {
            let part = rest / Int64(uses.count - index)
            if use > part { return part }
            rest -= use
        }
        return capacity
    }
}
