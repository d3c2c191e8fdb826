import Documents
import LockLease
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

private let (ours, first, second) = (SessionID(7), SessionID(8), SessionID(9))
private let term = Duration.seconds(10)

private func at(_ seconds: Int) -> MonotonicInstant { .boot + .seconds(seconds) }

/// With a term of 10 s, a renewal or a round of promises is good for 6 s, and peers are asked 3 s
/// into that time.
@Suite struct `The extension in an outage` {
    private let peers = [first: NodeName("n1"), second: NodeName("n2")]
    private var outage = OutageExtension(term: term, renewedAt: .boot)

    private mutating func storePeerList(_ live: [SessionID: NodeName], isStored: Bool = true) {
        #expect(outage.record(live: live)?.sessions == Set(live.keys))
        outage.finishWriting(hasSucceeded: isStored)
    }

    @Test mutating func `needs the promise of every peer, and counts from the request`() {
        storePeerList(peers)
        #expect(outage.nextQuestion(after: at(1)) == at(3))
        #expect(outage.ask(at: at(3)) == [NodeName("n1"), NodeName("n2")])
        outage.recordPromise(by: first, askedAt: at(3), at: at(4))
        #expect(outage.until == at(6))
        #expect(outage.ask(at: at(4)) == [NodeName("n2")])
        outage.recordPromise(by: second, askedAt: at(4), at: at(5))
        // The 6 s count from the earlier of the two requests, at 3 s.
        #expect(outage.until == at(9))
    }

    @Test mutating func `is not resumed once it has lapsed`() {
        storePeerList(peers)
        // The promises arrive at 6 s, just as the time of the last renewal runs out.
        for peer in peers.keys { outage.recordPromise(by: peer, askedAt: at(5), at: at(6)) }
        #expect(outage.until == at(6) && outage.nextQuestion(after: at(6)) == nil)
    }

    @Test mutating func `needs a list in the store`() {
        storePeerList([:], isStored: false)
        #expect(outage.nextQuestion(after: at(3)) == nil)
    }

    @Test mutating func `still needs a peer that the stored list may name`() {
        storePeerList(peers)
        // A failed write may leave the old list in the store, so `second` must still promise.
        storePeerList([first: NodeName("n1")], isStored: false)
        outage.recordPromise(by: first, askedAt: at(3), at: at(3))
        #expect(outage.until == at(6))
    }

    @Test mutating func `lists no new peer before the next renewal`() {
        storePeerList([:])
        // Without peers, asking begins an extension at once, during which the list is fixed.
        #expect(outage.ask(at: at(3)).isEmpty)
        #expect(outage.record(live: peers) == nil)
        outage.recordRenewal(sentAt: at(4))
        storePeerList(peers)
    }

    @Test mutating func `ends five minutes after the last renewal`() {
        storePeerList([:])
        // Whenever a question is due, ask it; without peers, each one extends the session.
        for second in 1...400 where outage.nextQuestion(after: at(second)) == at(second) {
            #expect(outage.ask(at: at(second)).isEmpty)
        }
        #expect(outage.until == at(300))
    }
}

/// A negative age is the time still to wait; a promise holds for 12 s, which is 1.2 terms.
@Suite struct `The takeover of an ended session` {
    private var rule = modified(TakeoverRule(startedAt: .boot)) { $0.ownSessions = [ours] }
    private let listing = PeerList(term: term, sessions: [ours])

    @Test mutating func `begins at once without a list or a promise`() {
        #expect(rule.age(of: first, with: nil, at: at(1)) == .zero)
        // At 60 s, any promise from before the start of this process has expired.
        #expect(rule.age(of: second, with: listing, at: at(60)) == .zero)
    }

    @Test mutating func `waits for a promise, even one that an earlier process may have made`() {
        // The start of this process counts as a promise, of whose 12 s one has passed.
        #expect(rule.age(of: first, with: listing, at: at(1)) == .seconds(-11))
        let isPromised = rule.promise(to: second, at: at(60))
        #expect(isPromised && rule.age(of: second, with: listing, at: at(61)) == .seconds(-11))
    }

    @Test mutating func `rules out a later promise`() {
        // Asking for the age records that the session has ended.
        _ = rule.age(of: first, with: listing, at: at(60))
        let isPromised = rule.promise(to: first, at: at(60))
        #expect(!isPromised)
    }

    @Test mutating func `outlasts every extension if this node was not on the list`() {
        let list = PeerList(term: term, sessions: [second])
        // That is 1.2 times the longest extension of 300 s.
        #expect(rule.age(of: first, with: list, at: at(60)) == .seconds(-360))
        #expect(rule.age(of: first, with: list, at: at(420)) == .zero)
    }
}

@Suite struct `A node without renewals` {
    @Test(arguments: [false, true])
    func `continues and gives promises, unless its store has lost writes`(isRejected: Bool) {
        let settings = modified(SessionSettings()) { $0.extendsInOutages = true }
        var machine = SessionMachine(settings: settings, at: .boot)
        let opening: [SessionMachine.Event] = [
            .start, .opened(ours, sentAt: .boot), .observed([]),
            .peersStored(of: ours, hasSucceeded: true),
        ]
        for event in opening + (isRejected ? [.storeRejected] : []) {
            _ = machine.handle(event, at: .boot)
        }
        _ = machine.handle(.deadlineReached, at: at(3))
        // The session is good for 6 s, counted from its opening or from the extension at 3 s.
        #expect(machine.tasksTrustedUntil == at(isRejected ? 6 : 9))
        let (question, peer) = (OutageQuestion(of: first, at: at(1)), NodeName("n1"))
        let answer = machine.handle(.asked(question, by: peer), at: at(4))
        #expect(answer == (isRejected ? [] : [.promise(question, by: ours, to: peer)]))
    }

    @Test func `lets its own tasks stop before it takes their runs over`() {
        var machine = SessionMachine(settings: SessionSettings(), at: .boot)
        for event in [.start, .opened(ours, sentAt: .boot)] as [SessionMachine.Event] {
            _ = machine.handle(event, at: .boot)
        }
        _ = machine.handle(.renewFailed(ours, isLost: true), at: at(60))
        let list = PeerList(term: term, sessions: [])
        // The node waits 1.2 terms from the loss of its session, and one of those 12 s has passed.
        #expect(machine.takeoverAge(of: ours, with: list, at: at(61)) == .seconds(-11))
    }

    @Test(arguments: [false, true])
    func `knows its sessions after a reboot, but not as a copy elsewhere`(isCopy: Bool) throws {
        let folder = try TestFolder()
        defer { withExtendedLifetime(folder) {} }
        let file = SessionFile(dataFolder: folder.path(""))
        try file.write(second, after: [first], at: "store")
        // The process that wrote the file is this one, so its sessions have not ended.
        #expect(try file.former(at: "store") == nil)
        let saved = try JSON.parse(
            try #require(try FileStore.readIfPresent(folder.path("session")))
        )
        let change: [String: Value] =
            isCopy ? ["boot": "other", "machine": "other"] : ["boot": "other"]
        try FileStore.rewrite(folder.path("session"), with: JSON.bytes(saved.with(change)))
        // Without a hardware id, a reboot cannot be told from a copy on another machine.
        let rebooted = FormerSessions(ids: [first, second], isOfThisBoot: false)
        #expect(
            try file.former(at: "store")
                == (isCopy || BootIdentity.hardware.isEmpty ? nil : rebooted)
        )
    }
}
