import LockLease
import Testing
import Vocabulary

@Suite struct `A claim that depends on calendars` {
    @Test(arguments: BackEnd.allCases)
    func `is stale once an edit of one of them has returned`(_ backEnd: BackEnd) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let freeze = try await fixture.calendar("freeze", body: "{}")
        let old = try await fixture.calendar(body: #"{"weekdays":["mon"]}"#)
        fixture.advance(to: 120)
        // `by` lists the versions of the calendars that the claimant used. Times are in seconds.
        let known = fixture.item(job, runs: [60], by: [old, freeze])
        #expect(try await fixture.claim(session, known).grants.count == 1)
        // Without a name, `calendar` writes the same calendar each time, so this replaces `old`.
        let new = try await fixture.calendar(body: #"{"weekdays":["tue"]}"#)
        let writes = try await fixture.store.identify().writes
        let late = fixture.item(job, from: 60, runs: [120], by: [freeze, old])
        #expect(try await fixture.claim(session, late) == .stale(current: new.revision))
        // So is a claim that starts nothing, since it would pass over what is due now.
        let empty = fixture.item(job, from: 60, runs: [], to: 120, by: [old, freeze])
        #expect(try await fixture.claim(session, empty) == .stale(current: new.revision))
        #expect(try await fixture.store.identify().writes == writes)
        let fresh = fixture.item(job, from: 60, runs: [120], cause: .catchUp, by: [new, freeze])
        #expect(try await fixture.claim(session, fresh) != .stale(current: new.revision))
    }

    @Test(arguments: BackEnd.allCases)
    func `is stale while one of them is deleted, and ignores those of other tenants`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let job = try await fixture.put()
        let foreign = try await fixture.calendar(body: "{}", tenant: "acme")
        fixture.advance(to: 60)
        let item = fixture.item(job, runs: [60], by: [foreign])
        // The job's own tenant has no such calendar, which the revision zero expresses.
        #expect(try await fixture.claim(session, item) == .stale(current: .zero))
        let own = try await fixture.calendar(body: "{}")
        let gone = try await fixture.calendar(body: nil)  // This deletes the calendar.
        let late = fixture.item(job, runs: [60], by: [own])
        #expect(try await fixture.claim(session, late) == .stale(current: gone.revision))
        // The same body again is the same calendar as far as instants go.
        try await fixture.calendar(body: "{}")
        #expect(try await fixture.claim(session, late).grants.count == 1)
    }

    @Test(arguments: BackEnd.allCases)
    func `blocks neither other items of the same request nor pending starts`(
        _ backEnd: BackEnd
    ) async throws {
        let fixture = try StoreFixture(backEnd)
        let session = try await fixture.session()
        let (one, two) = (try await fixture.put("one"), try await fixture.put("two"))
        let old = try await fixture.calendar(body: "{}")
        let new = try await fixture.calendar(body: "[]")
        fixture.advance(to: 60)
        let outcomes = try await fixture.store.claim(
            session,
            id: fixture.request(),
            items: [
                fixture.item(one, runs: [60], by: [old]), fixture.item(two, runs: [60], by: [new]),
            ]
        )
        #expect(outcomes[0] == .stale(current: new.revision))
        #expect(outcomes[1].grants.count == 1)
        let start = try await fixture.store.addManualStart(
            one.key,
            id: fixture.request(),
            author: "ann"
        )
        #expect(try await fixture.claim(session, fixture.item(one, start)).grants.count == 1)
    }
}
