// When a node polls for pending starts, so that none is overlooked.

import LockLease
import PeerNode
import Testing
import Vocabulary

@Suite struct StartMachineTests {
    private var machine = PendingStartMachine()
    /// Far from any node's wall clock, which must not matter.
    private let clock = Instant(unixSeconds: 1_000)
    private let pendingStart = PendingStart(
        id: PendingStartID(1),
        key: RunKey(job: UID("job"), scheduledTime: .epoch),
        name: ObjectKey(tenant: "t", kind: .job, name: "job"),
        cause: .manual(by: "ann"),
        notBefore: .epoch
    )

    private func time(_ milliseconds: Int) -> MonotonicInstant {
        MonotonicInstant(sinceBoot: .milliseconds(milliseconds))
    }

    private mutating func handle(
        _ event: PendingStartMachine.Event,
        at milliseconds: Int
    ) -> [PendingStartMachine.Action] {
        machine.handle(event, at: time(milliseconds))
    }

    private func answer(
        _ due: [PendingStart] = [],
        nextIn delay: Duration? = nil
    )
        -> PendingStartMachine.Event
    {
        .fetched(PendingStartOutlook(due: due, next: delay.map(clock.advanced), clock: clock))
    }

    @Test mutating func `stops polling while nothing is pending`() {
        #expect(handle(.changed, at: 0) == [.fetch])
        #expect(handle(answer(), at: 5) == [.publish([])])
        #expect(handle(.deadlineReached, at: 60_000) == [])
    }

    @Test mutating func `polls when the next pending start is due, counted from the request`() {
        #expect(handle(.changed, at: 100) == [.fetch])
        #expect(
            handle(answer(nextIn: .seconds(3)), at: 900) == [.publish([]), .wake(at: time(3_100))]
        )
        #expect(handle(.deadlineReached, at: 3_099) == [])
        #expect(handle(.deadlineReached, at: 3_100) == [.fetch])
    }

    @Test
    mutating func `polls again for a pending start that came due during the response`() {
        #expect(handle(.changed, at: 0) == [.fetch])
        #expect(
            // The start was due at 2 ms, but a wake-up is at least 1 ms after the response.
            handle(answer(nextIn: .milliseconds(2)), at: 50) == [.publish([]), .wake(at: time(51))]
        )
        #expect(handle(.deadlineReached, at: 51) == [.fetch])
    }

    @Test mutating func `polls once more, after the response, for changes during a request`() {
        #expect(handle(.changed, at: 0) == [.fetch])
        #expect(handle(.changed, at: 1) == [])
        #expect(handle(.changed, at: 2) == [])
        #expect(handle(answer(), at: 5) == [.publish([]), .fetch])
        #expect(handle(answer(), at: 9) == [.publish([])])
    }

    @Test mutating func `retries a failed request although nothing changes`() {
        #expect(handle(.changed, at: 0) == [.fetch])
        // The pause after a failure is 200 ms.
        #expect(handle(.failed, at: 5) == [.wake(at: time(205))])
        #expect(handle(.deadlineReached, at: 205) == [.fetch])
    }

    @Test mutating func `polls every ten seconds while anything is pending`() {
        #expect(handle(.changed, at: 0) == [.fetch])
        #expect(handle(answer(nextIn: .seconds(3_600)), at: 1).last == .wake(at: time(10_000)))
        #expect(handle(.deadlineReached, at: 10_000) == [.fetch])
        #expect(
            handle(answer([pendingStart]), at: 10_001) == [
                .publish([pendingStart]), .wake(at: time(20_000)),
            ]
        )
    }

    @Test mutating func `polls again soon while a job may have more than was listed`() {
        // After a full response the next poll is 1 s after the request, and otherwise 10 s.
        let held = Array(repeating: pendingStart, count: PendingStartMachine.limit)
        _ = handle(.changed, at: 0)
        #expect(handle(answer(held), at: 5).last == .wake(at: time(1_000)))
        _ = handle(.deadlineReached, at: 1_000)
        #expect(handle(answer([pendingStart]), at: 1_005).last == .wake(at: time(11_000)))
    }
}
