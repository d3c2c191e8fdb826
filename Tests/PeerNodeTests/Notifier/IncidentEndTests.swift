// An incident ends when the thing that failed succeeds.

import LockLease
import Messages
import Operations
import Platform
import Testing
import Vocabulary

@testable import Notifier

@Suite struct `The end of an incident` {
    private let fixture = NotifierFixture(policy: [
        "when": ["failed", "not-started", "store-trouble"]
    ])

    private var endings: [Incident.Ending] { fixture.arrived.compactMap(\.message.alert?.ending) }

    @Test(arguments: [false, true])
    func `is no recovery if a person has marked the run`(isMarked: Bool) {
        fixture.end(.failed)
        fixture.pass(seconds: 5)
        // The state `skipped` counts as a success.
        var run = fixture.run(.skipped)
        // A run that a person has marked has neither a node nor a session.
        if isMarked { (run.node, run.session) = (NodeName(""), .unowned) }
        fixture.postFact(.ended(RunEnd(run, .finished(.skipped), job: NotifierFixture.job)))
        fixture.pass(seconds: 5)
        #expect(endings == [isMarked ? .ended : .recovered])
    }

    @Test(arguments: [-86_400, 0])
    func `by a backfill needs the failed time or a later one`(offset: Int) {
        var run = fixture.run(.failed)
        fixture.postFact(.ended(RunEnd(run, .finished(.failed), job: NotifierFixture.job)))
        fixture.pass(seconds: 5)
        let time = run.key.scheduledTime + .seconds(offset)
        run = fixture.run(.succeeded)
        (run.key, run.cause) = (RunKey(job: run.key.job, scheduledTime: time), .backfill(by: "ann"))
        fixture.postFact(.ended(RunEnd(run, .finished(.succeeded), job: NotifierFixture.job)))
        fixture.pass(seconds: 5)
        #expect(endings == (offset == 0 ? [.recovered] : []))
    }

    @Test(arguments: [false, true])
    func `is no recovery if an overdue start was cancelled`(hasStarted: Bool) {
        let run = fixture.run(.open)
        var snapshot = ScanSnapshot()
        snapshot.obligations = [
            Obligation(.start(run.key), of: run.name, uid: run.key.job, NotifierFixture.job)
        ]
        fixture.snapshot = { [snapshot] _ in snapshot }
        fixture.pass(seconds: 120)
        fixture.snapshot = { _ in ScanSnapshot() }
        // The scan may see that the start is gone before its event is read.
        fixture.pass(seconds: 2)
        if hasStarted { fixture.postFact(.started(fixture.run(.open))) }
        fixture.pass(seconds: 6)
        #expect(endings == [hasStarted ? .recovered : .ended])
    }

    @Test func `of the store waits for the call that has failed`() {
        fixture.pass(seconds: 10)
        fixture.isStoreAway = true
        fixture.handle(.storeError("locked by psql"), on: "n1")
        fixture.pass(seconds: 20)
        // The store answers again, but the incident stays open until the node's failed call has
        // succeeded too, which `.storeError(nil)` reports.
        fixture.isStoreAway = false
        fixture.pass(seconds: 200)
        #expect(fixture.arrived.count == 1 && endings.isEmpty)
        fixture.handle(.storeError(nil), on: "n1")
        fixture.pass(seconds: 70)
        #expect(endings == [.recovered])
    }

    @Test(arguments: [SkipReason.store, .misfire])
    func `and a recurrence mark a job as unstable only without a known cause`(reason: SkipReason) {
        for _ in 1...2 {
            fixture.skip(reason)
            fixture.pass(seconds: 10)
            fixture.postFact(.started(fixture.run(.open)))
            fixture.pass(seconds: 10)
        }
        // A skip for the store has a known cause, so its incident closes. A misfire has none, so
        // its second incident is unstable and stays open.
        #expect(fixture.incidents.map(\.isUnstable) == (reason == .store ? [] : [true]))
    }

    @Test func `does not wait for the time at which a wrong clock saw the failure`() {
        var run = fixture.run(.failed)
        run.finishedAt = fixture.now.advanced(by: .seconds(86_400))
        fixture.postFact(.ended(RunEnd(run, .finished(.failed), job: NotifierFixture.job)))
        fixture.pass(seconds: 5)
        fixture.end(.succeeded)
        fixture.pass(seconds: 5)
        #expect(endings == [.recovered])
    }

    @Test func `of a job's mail needs a mail to each recipient that has missed one`() {
        var alerts = AlertMachine()
        let outcomes: [(String, Message.State)] = [
            ("a", .refused), ("b", .expired), ("a", .sent), ("c", .sent), ("b", .sent),
        ]
        let isOpen = outcomes.map { recipient, state in
            let address = MessageAddress(channel: "mail", recipient: recipient)
            var mail = Message(
                key: ["R"],
                tenant: "t",
                to: address,
                MessageDocument(),
                at: fixture.now
            )
            (mail.job, mail.state) = ("etl", state)
            alerts.handleEnd(ofMail: mail, at: fixture.now)
            return !alerts.open.isEmpty
        }
        // The incident closes only when both `a` and `b` have received a mail.
        #expect(isOpen == [true, true, true, true, false])
    }

    @Test func `of failing claims needs a claim of the same job`() {
        var health = ActivityHealth(threshold: .seconds(20))
        /// Records a claim with its error, and returns whether any failure is reported now.
        func claim(_ job: String, at second: Int, error: String?) -> Bool {
            let now = MonotonicInstant(sinceBoot: .seconds(second))
            let ticket = health.begin(.storeCall("claim"), isSlow: false, at: now)
            health.end(ticket, error: error, jobs: { [UID(job)] }, at: now)
            return !health.failures(at: now).isEmpty
        }
        // The failure is reported after 20 s, although claims of the other job succeed meanwhile.
        for second in stride(from: 0, through: 20, by: 5) {
            _ = claim("victim", at: second, error: "locked")
            #expect(claim("other", at: second, error: nil) == (second == 20))
        }
        #expect(!claim("victim", at: 21, error: nil))
    }
}
