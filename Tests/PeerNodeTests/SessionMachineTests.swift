import LockLease
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

/// The term is 10 s: a node trusts its session for 6 s, and others may expire it after 12 s.
@Suite struct `A node's session` {
    let ours = SessionID(7)
    let theirs = SessionID(8)
    let beat = Beat(3)

    private var machineWithSession: SessionMachine {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        _ = machine.handle(.start, at: .boot)
        _ = machine.handle(.opened(ours, sentAt: .boot), at: .boot + .milliseconds(5))
        return machine
    }

    private func view(
        _ beat: Beat,
        isLive: Bool = true,
        isGone: Bool = false,
        openRuns: Int = 0
    ) -> SessionView {
        SessionView(
            id: theirs,
            node: NodeIdentity(name: NodeName("n2"), bootID: "b", processID: 2, address: "a"),
            beat: beat,
            term: .seconds(10),
            isLive: isLive,
            isGone: isGone,
            openRuns: openRuns
        )
    }

    @Test func `is opened first, and trusted from before the request was sent`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        #expect(machine.handle(.start, at: .boot + .seconds(1)) == [.open])
        func second(_ number: Int) -> MonotonicInstant { .boot + .seconds(number) }
        let actions = machine.handle(.opened(ours, sentAt: second(1)), at: second(4))
        // Trust lasts 6 s from the request at second 1, and sessions are observed every second.
        #expect(actions == [.trust(ours, until: second(7)), .observe, .wake(at: second(5))])
    }

    @Test func `of a previous process is resumed, and no other is opened during an outage`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        #expect(machine.handle(.resume(ours), at: .boot) == [.resume(ours)])
        let failed = machine.handle(.resumeFailed(ours, isLost: false), at: .boot + .seconds(1))
        #expect(!failed.contains(.open))
        #expect(machine.handle(.deadlineReached, at: .boot + .seconds(60)) == [.resume(ours)])
        let resumed = machine.handle(
            .resumed(ours, sentAt: .boot + .seconds(60)),
            at: .boot + .seconds(61)
        )
        #expect(resumed.first == .trust(ours, until: .boot + .seconds(66)))
        var other = SessionMachine(settings: SessionSettings(), at: .boot)
        _ = other.handle(.resume(ours), at: .boot)
        #expect(
            other.handle(.resumeFailed(ours, isLost: true), at: .boot)
                == [.trust(nil, until: nil), .open]
        )
    }

    @Test func `is renewed every quarter of its term`() {
        var machine = machineWithSession
        // The session was opened at 5 ms, and a quarter of the term is 2.5 s.
        let due = MonotonicInstant.boot + .milliseconds(2_505)
        #expect(machine.handle(.deadlineReached, at: due).contains(.renew(ours)))
        #expect(
            machine.handle(.renewed(ours, sentAt: due), at: due + .seconds(1))
                == [.trust(ours, until: due + .seconds(6))]
        )
    }

    @Test func `sends no third renewal before one is answered`() {
        var machine = machineWithSession
        var renewals = 0
        for second in 1...30 {
            let actions = machine.handle(.deadlineReached, at: .boot + .seconds(second))
            renewals += actions.count { $0 == .renew(ours) }
        }
        #expect(renewals == 2)
    }

    @Test func `ends at once when the store says so, and a new one follows`() {
        var machine = machineWithSession
        #expect(
            machine.handle(.renewFailed(ours, isLost: true), at: .boot + .seconds(3))
                == [.trust(nil, until: nil), .open]
        )
    }

    @Test func `is kept through a failure that may be a lost response`() {
        var machine = machineWithSession
        #expect(machine.handle(.renewFailed(ours, isLost: false), at: .boot + .seconds(3)).isEmpty)
    }

    @Test func `is opened again a while after a refusal`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        _ = machine.handle(.start, at: .boot)
        #expect(
            machine.handle(.openRefused, at: .boot) == [.observe, .wake(at: .boot + .seconds(1))]
        )
        #expect(machine.handle(.deadlineReached, at: .boot + .milliseconds(999)) != [.open])
        #expect(machine.handle(.deadlineReached, at: .boot + .seconds(1)) == [.open])
    }

    @Test func `of a previous process is ended by the new one, if no other node can do it`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        _ = machine.handle(.start, at: .boot)
        var expired: Int?
        for second in 0...20 where expired == nil {
            let now = MonotonicInstant.boot + .seconds(second)
            _ = machine.handle(.openRefused, at: now)
            let seen = machine.handle(.observed([view(beat, openRuns: 1)]), at: now)
            if seen == [.expire(theirs, observed: beat)] { expired = second }
            _ = machine.handle(.deadlineReached, at: now + .seconds(1))
        }
        // This is the first observation more than 12 s after the one at second 0.
        #expect(expired == 13)
        // Its runs are taken over once there is a session to do it under.
        let dead = view(beat, isLive: false, openRuns: 1)
        #expect(machine.handle(.observed([dead]), at: .boot + .seconds(14)).isEmpty)
        _ = machine.handle(.opened(ours, sentAt: .boot + .seconds(14)), at: .boot + .seconds(14))
        #expect(machine.handle(.observed([dead]), at: .boot + .seconds(15)) == [.takeOver(theirs)])
    }

    @Test func `requests one wake-up at a time, however often it is prompted`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        var wakes: [MonotonicInstant] = []
        func take(_ actions: [SessionMachine.Action]) {
            for case .wake(let instant) in actions { wakes.append(instant) }
        }
        take(machine.handle(.start, at: .boot))
        take(machine.handle(.opened(ours, sentAt: .boot), at: .boot + .milliseconds(5)))
        for count in 1...50 {
            take(machine.handle(.renewNow, at: .boot + .milliseconds(100 + count)))
        }
        // Deliver each requested wake-up when it is due, which may request another.
        for second in 1...60 {
            let now = MonotonicInstant.boot + .seconds(second)
            let due = wakes.filter { $0 <= now }
            wakes.removeAll { $0 <= now }
            for _ in due { take(machine.handle(.deadlineReached, at: now)) }
            #expect(wakes.count == 1, "second \(second)")
        }
    }

    @Test func `declares another dead only after 1.2 terms without a heartbeat`() {
        var machine = machineWithSession
        for second in 1...13 {
            #expect(machine.renewAndObserve(view(beat), at: .boot + .seconds(second)).isEmpty)
        }
        #expect(
            machine.renewAndObserve(view(beat), at: .boot + .milliseconds(13_001))
                == [.expire(theirs, observed: beat)]
        )
    }

    @Test func `restarts the count after an outage, in which no node could renew`() {
        var machine = machineWithSession
        for second in 1...5 {
            _ = machine.renewAndObserve(view(beat), at: .boot + .seconds(second))
        }
        // The store was down for half a minute; the first node to return must not expire all
        // others.
        for second in 35...47 {
            #expect(machine.renewAndObserve(view(beat), at: .boot + .seconds(second)).isEmpty)
        }
        #expect(
            machine.renewAndObserve(view(beat), at: .boot + .milliseconds(47_001))
                == [.expire(theirs, observed: beat)]
        )
    }

    @Test func `counts no time in which the store answered reads and took no writes`() {
        var machine = machineWithSession
        var newcomer = SessionMachine(settings: SessionSettings(), at: .boot)
        _ = newcomer.handle(.start, at: .boot)
        _ = newcomer.handle(.openFailed, at: .boot)
        for second in 1...60 {
            #expect(machine.handle(.observed([view(beat)]), at: .boot + .seconds(second)).isEmpty)
            #expect(newcomer.handle(.observed([view(beat)]), at: .boot + .seconds(second)).isEmpty)
        }
        // The count starts at second 60, the last without writes, and exceeds 12 s at second 73.
        for second in 61...73 {
            let actions = machine.renewAndObserve(view(beat), at: .boot + .seconds(second))
            #expect(actions.isEmpty == (second < 73))
        }
    }

    @Test func `restarts the count when another session's heartbeat advances`() {
        var machine = machineWithSession
        _ = machine.renewAndObserve(view(beat), at: .boot + .seconds(1))
        _ = machine.renewAndObserve(view(beat), at: .boot + .seconds(7))
        for second in 12...24 {
            let seen = machine.renewAndObserve(view(Beat(4)), at: .boot + .seconds(second))
            #expect(seen.isEmpty)
        }
    }

    @Test func `does not wait for another whose process is gone`() {
        var machine = machineWithSession
        #expect(
            machine.handle(.observed([view(beat, isGone: true)]), at: .boot + .seconds(1))
                == [.expire(theirs, observed: beat)]
        )
    }

    @Test func `completes a takeover that another node left unfinished`() {
        var machine = machineWithSession
        let dead = view(beat, isLive: false, openRuns: 2)
        #expect(machine.handle(.observed([dead]), at: .boot + .seconds(1)) == [.takeOver(theirs)])
        #expect(machine.takeoverAge(of: theirs, with: nil, at: .boot + .seconds(1)) == .zero)
        #expect(machine.handle(.observed([dead]), at: .boot + .seconds(31)) == [.takeOver(theirs)])
        #expect(
            machine.takeoverAge(of: theirs, with: nil, at: .boot + .seconds(31)) == .seconds(30)
        )
    }
}

extension SessionMachine {
    fileprivate mutating func renewAndObserve(
        _ view: SessionView,
        at now: MonotonicInstant
    ) -> [Action] {
        _ = handle(.renewed(SessionID(7), sentAt: now), at: now)
        return handle(.observed([view]), at: now)
    }
}

extension MonotonicInstant {
    static let boot = Self(sinceBoot: .zero)
}
