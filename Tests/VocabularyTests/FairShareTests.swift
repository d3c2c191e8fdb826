// The rule by which tenants and jobs share what is limited.

import Testing
import Vocabulary

@Suite struct `A fair share` {
    /// Lets `holder` take all that it may of `places`, and returns how many that are.
    private func fill(
        _ places: Int,
        for holder: Occupancy.Holder,
        in held: inout Occupancy,
        by rule: FairShare = .runs(amongTenants: true, amongJobs: true)
    ) -> Int {
        let room = rule.room(holding: held[holder], free: places - held.total).count
        held.add(room, for: holder)
        return room
    }

    /// Each case has the slots, whether tenants and whether jobs share them, and what one job gets.
    ///
    /// A job leaves a sixteenth, rounded down: 64 - 4 = 60. If tenants share, the tenant first
    /// leaves a sixteenth too: 64 - 4 - 3 = 57. Sharing leaves at least one slot, but never takes
    /// the only one.
    @Test(arguments: [
        (64, false, false, 60), (64, false, true, 60), (64, true, true, 57), (256, true, true, 225),
        (4, false, false, 4), (4, false, true, 3), (2, true, true, 1), (1, true, true, 1),
    ])
    func `is nearly all for one job`(places: Int, tenants: Bool, jobs: Bool, expected: Int) {
        var held = Occupancy()
        let rule = FairShare.runs(amongTenants: tenants, amongJobs: jobs)
        #expect(fill(places, for: .init(tenant: "a", name: "x"), in: &held, by: rule) == expected)
        #expect(rule.limits(of: places).holder == expected)
    }

    @Test(arguments: [(1, 1), (2, 1), (4, 3), (5, 3), (64, 48)])
    func `is about three quarters for timers`(places: Int, expected: Int) {
        #expect(FairShare.forTimers(of: places) == expected)
    }

    @Test func `of a round may be exceeded by its last item, and is not used by other tenants`() {
        var share = RoundShare(limit: 10)
        // A tenant may take an item of any size as long as it has used less than 10.
        let items = [("a", 9), ("a", 100), ("a", 1), ("b", 10), ("b", 1)]
        let taken = items.map { tenant, size in share.take(size, for: tenant) }
        #expect(taken == [true, true, false, true, false])
    }

    @Test func `of a round goes to each item first in turn`() {
        var first = 0
        let rounds = ["abc", "abc", "abc", "", "ab"].map {
            String(RoundShare.rotated(Array($0), first: &first))
        }
        #expect(rounds == ["bca", "cab", "abc", "", "ba"])
    }

    @Test func `puts every tenant's first item before any second one`() {
        let ordered = TenantTurns.ordered([["a3", "a1", "a2"], ["c1"], ["b2", "b1"]]) { $0 }
        #expect(ordered == ["a1", "b1", "c1", "a2", "b2", "a3"])
    }

    @Test(arguments: [3, 4, 16, 48, 64, 1_000])
    func `leaves a slot for another job, and for another tenant whatever one does`(places: Int) {
        var held = Occupancy()
        let taken = (0..<places).map {
            fill(places, for: .init(tenant: "a", name: "\($0)"), in: &held)
        }
        // The second job got a slot, although the first had taken all that it could.
        #expect(taken[1] > 0)
        #expect(fill(places, for: .init(tenant: "b", name: "x"), in: &held) > 0)
        #expect(held.total <= places)
    }

    @Test(arguments: [48, 64, 256, 1_000])
    func `leaves a slot for both if a second tenant appears while a job has all`(places: Int) {
        var held = Occupancy()
        let alone = FairShare.runs(amongTenants: false, amongJobs: true)
        _ = fill(places, for: .init(tenant: "a", name: "hog"), in: &held, by: alone)
        #expect(fill(places, for: .init(tenant: "a", name: "hog"), in: &held) == 0)
        // Another job of the same tenant gets its first slot, and no more, from the reserve.
        #expect(fill(places, for: .init(tenant: "a", name: "x"), in: &held) == 1)
        #expect(fill(places, for: .init(tenant: "a", name: "x"), in: &held) == 0)
        #expect(fill(places, for: .init(tenant: "b", name: "x"), in: &held) > 0)
    }

    @Test func `moves to those who have less as slots are freed`() {
        var held = Occupancy()
        let holders = ["a", "b"].map { Occupancy.Holder(tenant: $0, name: "x") }
        for _ in 0..<100 {
            // Both take all that they may; a run of the first ends whenever it holds more.
            for holder in holders { _ = fill(64, for: holder, in: &held) }
            if held[holders[0]].own > held[holders[1]].own { held.add(-1, for: holders[0]) }
        }
        // Each ends up with nearly half of the 64 slots.
        #expect(holders.allSatisfy { held[$0].own >= 29 }, "\(holders.map { held[$0].own })")
    }

    /// Each case has the uses of a capacity of 100, and the most that one of them may keep.
    ///
    /// Small uses are kept whole, and the others divide the rest: (100 - 10) / 2 = 45.
    @Test(
        arguments: [
            ([10, 20], 100), ([10, 500], 90), ([10, 500, 70], 45), ([200, 300], 50), ([], 100),
        ] as [([Int64], Int64)]
    )
    func `of space leaves small uses whole`(uses: [Int64], level: Int64) {
        #expect(FairShare.level(of: 100, among: uses) == level)
    }
}
