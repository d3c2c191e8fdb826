// The simulated counterpart of `SessionManager`.

internal import Runner
internal import LockLease
internal import PeerNode
internal import Scheduler
internal import Vocabulary

extension SimulatedNode {
    func handle(_ event: SessionMachine.Event) {
        for action in sessions.handle(event, at: monotonic) {
            switch action {
            case .open, .resume: openSession()
            case .renew(let session): renew(session)
            case .observe:
                ask(.sessions) { [unowned self] reply in
                    if case .views(let views) = reply { handle(.observed(views)) }
                }
            case .expire(let session, let beat): expire(session, beat)
            case .takeOver(let dead): takeOver(dead)
            case .storePeers(let list, let session):
                ask(isWriting: true) { [unowned world] in
                    world.peerLists[session] = list
                } then: { [unowned self] done, _ in
                    handle(.peersStored(of: session, hasSucceeded: done != nil))
                }
            case .ask(let peer, let question): ask(peer, question)
            case .promise(let question, let ours, let peer):
                send(.promised(question, by: ours), to: peer)
            case .extendTrust(let session): rely(on: session, until: sessions.tasksTrustedUntil)
            case .trust(let session, let until): trust(session, until)
            case .wake(let instant):
                world.after(delay(until: instant), on: self, "session") { [unowned self] in
                    handle(SessionMachine.Event.deadlineReached)
                }
            }
        }
    }

    private func openSession() {
        // `sentAt` goes to the machine. `sent` sets `trustDeadline`, against which the checks
        // verify the machine independently.
        let (sentAt, sent) = (monotonic, clock.boot(at: world.now))
        let identity = NodeIdentity(
            name: name,
            bootID: "boot \(index) \(boot)",
            processID: Int32(truncatingIfNeeded: life),
            address: "10.0.0.\(index):7900"
        )
        let term = Duration.milliseconds(world.setup.term)
        ask(.open(identity, term: term)) { [unowned self] reply in
            guard case .session(let session) = reply else {
                guard case .failed(.nodeNameInUse) = reply else { return handle(.openFailed) }
                return handle(SessionMachine.Event.openRefused)
            }
            trustDeadline = sent + trustLength
            handle(.opened(session, sentAt: trustBase(sentAt)))
        }
    }

    /// How long a node may rely on its session after sending a renewal: 0.6 of the term.
    private var trustLength: Int64 { world.setup.term * 6 / 10 }

    /// The time from which trust counts; the mutant wrongly uses the time of the response.
    private func trustBase(_ sentAt: MonotonicInstant) -> MonotonicInstant {
        world.mutant == .trustFromAnswer ? monotonic : sentAt
    }

    private func renew(_ session: SessionID) {
        let (sentAt, sent) = (monotonic, clock.boot(at: world.now))
        ask(.renew(session)) { [unowned self] reply in
            switch reply {
            case .renewal(let renewal):
                if self.session == session {
                    trustDeadline = max(trustDeadline, sent + trustLength)
                }
                handle(.renewed(session, sentAt: trustBase(sentAt)))
                for order in renewal.kills { kill(order) }
            case .failed(let error):
                if error.isOfOtherHistory { handle(.storeRejected) }
                handle(.renewFailed(session, isLost: error == .sessionLost))
            default: break
            }
        }
        mayCrashOrFreeze(.afterSendBeforeAnswer)
    }

    private func expire(_ dead: SessionID, _ beat: Beat) {
        mayCrashOrFreeze(.betweenObserveAndExpire)
        world.after(0, on: self, "expire") { [unowned self] in
            ask(.expire(dead, beat)) { [unowned self] reply in
                if case .expired(true) = reply { takeOver(dead) }
            }
        }
    }

    private func ask(_ peer: NodeName, _ question: OutageQuestion) {
        // This mutant acts as if the peer had promised, without waiting for its answer.
        if world.mutant == .promiseAssumed,
            let session = world.nodes.first(where: { $0.name == peer })?.session
        {
            world.after(1, on: self, "promise") { [unowned self] in
                handle(.promised(question, by: session))
            }
        }
        send(.asked(question, by: name), to: peer)
    }

    private func send(_ event: SessionMachine.Event, to peer: NodeName) {
        guard let node = world.nodes.first(where: { $0.name == peer }) else { return }
        world.carry(from: index, to: node, "outage") { [unowned node] in node.handle(event) }
    }

    /// For how long the runs of `dead` have been free to take over, given the stored `list`.
    func takeoverAge(of dead: SessionID, with list: PeerList?) -> Duration {
        sessions.takeoverAge(
            of: dead,
            with: world.mutant == .peerListIgnored ? nil : list,
            at: monotonic
        )
    }

    private func takeOver(_ dead: SessionID) {
        ask(isWriting: false) { [unowned world] in
            world.peerLists[dead]
        } then: { [unowned self] (answer: PeerList??, _) in
            // Without an answer the read has failed; the answer may be that no list is stored.
            guard let list = answer, let session else { return }
            let age = takeoverAge(of: dead, with: list)
            guard age >= .zero else { return }
            ask(.takeOver(dead, by: session, endedFor: age)) { [unowned self] reply in
                // One call takes over 100 runs at most, so there may be more.
                if case .lost(let lost) = reply, lost.count >= 100 { takeOver(dead) }
            }
        }
    }

    private func trust(_ session: SessionID?, _ until: MonotonicInstant?) {
        if session == nil {
            world.logLine("\(name) has lost its session")
            trustDeadline = 0
            let grace = Duration.milliseconds(world.setup.term / 2)
            let open = runs.keys.sorted()
            afterWaitingExits(0, "lost") { [unowned self] in
                for run in open { handle(.sessionLost(grace: grace), for: run) }
            }
        }
        // The disk keeps the last session even after it is lost.
        disk.session = session ?? disk.session
        rely(on: session, until: sessions.tasksTrustedUntil ?? until)
        handle(.trusted(session, until: until))
    }
}
