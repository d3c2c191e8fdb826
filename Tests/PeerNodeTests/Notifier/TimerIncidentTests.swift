// When the timers of a job cause an incident.

import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Notifier
@testable import PeerNode

@Suite struct `A timer incident` {
    private static let now = Instant(unixSeconds: 1_800_000_000)
    private var job = Job(spec: JobSpec(task: .shell(ShellTask(command: "true"))))

    init() { job.spec.timers = TimerSpec() }

    private func ago(_ seconds: Int) -> Instant { Self.now.advanced(by: .seconds(-seconds)) }

    /// The code of the incident, if any; `ages` has the age in seconds of each state's oldest
    /// timer.
    private func code(_ ages: [TimerState: Int], of job: Job) -> String? {
        var timers = TimerSummary.Job()
        timers.counts = ages.mapValues { _ in 2 }
        timers.oldest = ages.mapValues(ago)
        return TimerIncident(timers, of: job, full: nil, at: Self.now)?.reason.code
    }

    @Test(arguments: [
        // Only a waiting timer can be late; the age of a running or cancelled one is irrelevant.
        ([TimerState.waiting: 59, .running: 900, .cancelled: 900], nil),
        ([.expired: 1], "timers-expired"),
        ([.waiting: 60], "timers-late"), ([.failed: 1, .done: 0], "timers-failed"),
        // Two problems are combined into one reason with a note.
        ([.failed: 1, .waiting: 60], "with-note"),
    ])
    func `is a failure, an expiry or a minute's wait`(ages: [TimerState: Int], expected: String?) {
        #expect(code(ages, of: job) == expected)
    }

    @Test func `counts the wait from the end of a pause`() {
        let paused = job.paused(reason: "stocktaking", at: ago(900))
        #expect(code([.waiting: 600], of: paused) == nil)
        #expect(code([.waiting: 600], of: paused.resumed(at: ago(59))) == nil)
        #expect(code([.waiting: 600], of: paused.resumed(at: ago(60))) == "timers-late")
    }

    @Test func `is not a wait for a rate, until the rate would allow a start`() {
        var timers = TimerSummary.Job()
        timers.oldest = [.waiting: ago(600)]
        // The rate limit ends in 5 seconds, or ended 59 or 60 seconds ago. After a minute the
        // timers are late, counted from their due time.
        let found = [-5, 59, 60].map {
            TimerIncident(timers, of: job, rateLimitedUntil: ago($0), at: Self.now)?.since
        }
        #expect(found == [nil, nil, ago(600)])
    }

    @Test func `includes timers of a job that its app has dropped`() {
        // An ordinary pause by the app is no incident; the pause of an undeclared job is one.
        let part = Pause.Part.undeclared(by: "shop")
        #expect(code([.waiting: 60], of: job.paused(by: [.ofApp("shop")], at: ago(900))) == nil)
        #expect(code([.waiting: 60], of: job.paused(by: [part], at: ago(900))) == "timers-stranded")
    }

    @Test func `does not end by pruning`() {
        // Expired timers are kept forever (`nil`), so pruning cannot remove an incident's cause.
        #expect(job.spec.retention(ofTimersIn: .expired) == nil)
        #expect(job.spec.retention(ofTimersIn: .done) == TimerSpec().keep)
    }

    @Test func `has a new cause when timers fail in a new way`() {
        var timers = TimerSummary.Job()
        timers.counts = [.failed: 3]
        let failures = [ExitStatus.code(1), .code(1), .code(2)].map { status in
            var attempt = TimerAttempt(
                run: RunID("R"),
                of: ObjectKey(tenant: "t", kind: .job, name: "a")
            )
            attempt.exit = status
            attempt.ending = RunEnding(Reason.relaying("refused"))
            return attempt
        }
        let found = failures.compactMap {
            TimerIncident(timers, of: job, failure: $0, at: Self.now)
        }
        // The two failures with exit code 1 have the same cause, and exit code 2 is a new one.
        #expect(Set(found.map(\.causes)).count == 2)
        #expect(found.last?.reason.text == "timers that have failed: 3 (for example: refused)")
    }
}
