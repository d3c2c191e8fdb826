internal import Gossip
internal import LockLease
internal import Platform
internal import Runner
internal import Vocabulary

/// Maintains this node's session and expires those of dead nodes, as ``SessionMachine`` decides.
actor SessionManager: EventLoopActor {
    enum Update: Sendable {
        /// The session is certain to be alive until `until`; `nil` if there is none.
        case trusted(SessionID?, until: MonotonicInstant?)
        /// The tasks of the session may go on until `until`; `nil` ends them all.
        case tasksTrusted(SessionID?, until: MonotonicInstant?)
        case signal(Signal, to: NodeName)
        case renewal(Renewal)
        /// The runs of a dead node that this node has closed.
        case tookOver([RunRecord])
        /// Another live node has our name.
        case nameInUse(StoreError)
    }

    /// The most runs that one transaction takes over.
    private static let takeoverBatch = 100

    nonisolated let loop: EventLoop
    private let store: any LeaseStore
    private let identity: NodeIdentity
    private let log: DaemonLog
    private let notify: @Sendable (Update) -> Void
    private var machine: SessionMachine
    /// The live session, as far as this node knows.
    private(set) var current: SessionID?
    private var gossipedNodes: Set<NodeName> = []
    /// The store calls that the machine has requested and `run` has yet to start.
    private let work = Mailbox<SessionMachine.Action>()

    /// What must have succeeded each time before a session is opened.
    private var beforeOpening: Preparation = {}

    typealias Preparation = @Sendable () async throws(StoreError) -> Void

    init(
        loop: EventLoop,
        store: any LeaseStore,
        identity: NodeIdentity,
        settings: SessionSettings,
        log: DaemonLog,
        notify: @escaping @Sendable (Update) -> Void
    ) {
        self.loop = loop
        self.store = store
        self.identity = identity
        self.log = log
        self.notify = notify
        machine = SessionMachine(settings: settings, at: SystemClock.monotonic)
    }

    /// Opens a session, or resumes `former`, and renews it until the surrounding task is cancelled.
    func run(after former: FormerSessions?, beforeOpening: @escaping Preparation) async {
        self.beforeOpening = beforeOpening
        machine = SessionMachine(
            settings: machine.settings,
            succeeding: former?.ids ?? [],
            at: SystemClock.monotonic
        )
        handle(former?.resumable.map { .resume($0) } ?? .start)
        await withDiscardingTaskGroup { group in
            for await item in work {
                group.addImmediateTask { await self.perform(item) }
            }
        }
    }

    /// The sessions that this node has held, oldest first.
    var ownSessions: [SessionID] { machine.ownSessions }

    /// Reads the other sessions early if one of the `nodes` that have a session is new.
    ///
    /// A peer missing from this node's `PeerList` would wait minutes to take over this node's runs.
    func observeNow(ifNewAmong nodes: [NodeName]) {
        let known = exchange(&gossipedNodes, with: Set(nodes))
        if current != nil, !known.isSuperset(of: nodes) { work.post(.observe) }
    }

    /// Returns those of the ended `sessions` whose runs may not be taken over yet.
    func protected(among sessions: Set<SessionID>) async throws(StoreError) -> Set<SessionID> {
        var found: Set<SessionID> = []
        for session in sessions where try await takeoverAge(of: session) < .zero {
            found.insert(session)
        }
        return found
    }

    /// For how long the runs of `dead` have been free to take over; negative if not yet.
    private func takeoverAge(of dead: SessionID) async throws(StoreError) -> Duration {
        let list = try await store.peerList(of: dead)
        return machine.takeoverAge(of: dead, with: list, at: SystemClock.monotonic)
    }

    /// Closes the session gracefully; no claim may be in flight.
    func close() async {
        work.close()
        guard let session = current else { return }
        do {
            try await store.closeSession(session)
        } catch {
            log.warning("session.close-failed", ["error": "\(error)"])
        }
    }

    func handle(_ event: SessionMachine.Event) {
        for action in machine.handle(event, at: SystemClock.monotonic) {
            switch action {
            case .open, .resume, .renew, .observe, .expire, .takeOver, .storePeers:
                work.post(action)
            case .trust(let session, let until):
                if exchange(&current, with: session) != session { logChange(to: session) }
                notify(.tasksTrusted(session, until: machine.tasksTrustedUntil ?? until))
                notify(.trusted(session, until: until))
            case .extendTrust(let session):
                log.warning("session.extended", ["why": "no node reaches the store"])
                notify(.tasksTrusted(session, until: machine.tasksTrustedUntil))
            case .ask(let node, let question): notify(.signal(.outageQuestion(question), to: node))
            case .promise(let question, let ours, let node):
                notify(.signal(.outagePromise(question, by: ours), to: node))
            case .wake(let time):
                schedule(at: time) { $0.handle(.deadlineReached) }
            }
        }
    }

    private func logChange(to session: SessionID?) {
        guard let session else { return log.warning("session.lost") }
        log.info("session.opened", ["id": "\(session.rawValue)"])
    }

    private func perform(_ work: SessionMachine.Action) async {
        let sentAt = SystemClock.monotonic
        do throws(StoreError) {
            switch work {
            case .open:
                try await beforeOpening()
                let session = try await store.openSession(identity, term: machine.settings.term)
                handle(.opened(session, sentAt: sentAt))
            case .resume(let session):
                try await store.resumeSession(session, of: identity.name)
                log.info("session.resumed", ["id": "\(session.rawValue)"])
                handle(.resumed(session, sentAt: sentAt))
            case .renew(let session):
                let renewal = try await store.renew(session)
                handle(.renewed(session, sentAt: sentAt))
                notify(.renewal(renewal))
            case .observe:
                handle(.observed(try await store.sessions()))
            case .expire(let dead, let beat):
                guard try await store.expire(dead, observed: beat) else { return }
                log.warning("session.expired", ["id": "\(dead.rawValue)"])
                try await takeOver(dead)
            case .takeOver(let dead): try await takeOver(dead)
            case .storePeers(let list, let session):
                try await store.post([.put(PeerList.key(of: session), list.bytes)])
                handle(.peersStored(of: session, hasSucceeded: true))
            case .trust, .extendTrust, .ask, .promise, .wake: break
            }
        } catch {
            handleFailure(work, error)
        }
    }

    /// Takes over the open runs of the session `dead`, once its tasks must have stopped.
    ///
    /// A run is left alone until the `outage_grace` of its job has passed, as its node may return.
    private func takeOver(_ dead: SessionID) async throws(StoreError) {
        let age = try await takeoverAge(of: dead)
        guard let session = current else { return }
        let open = try await store.openRuns(of: dead)
        let due = Dictionary(grouping: open.filter { $0.values.outageGrace <= age }, by: \.key.job)
        let outcomes = await BatchSplit(due.keys.sorted()).finish { jobs throws(StoreError) in
            // The store takes over every run not spared, so spare all but the due ones of `jobs`.
            let spared = Set(open.map(\.id)).subtracting(jobs.flatMap { due[$0] ?? [] }.map(\.id))
            let limit = Self.takeoverBatch
            while true {
                let lost = try await store.takeOver(
                    dead,
                    by: session,
                    limit: limit,
                    sparing: spared
                )
                // A run in a Pod outlives its node and stays open, so it is not reported.
                if !lost.isEmpty { notify(.tookOver(lost.filter { !$0.outlivesNode })) }
                if lost.count < limit { return jobs }
            }
        }
        for outcome in outcomes { _ = try outcome.get() }
    }

    /// Whether `error` says that a session cannot be resumed, now or later.
    private static func isOver(_ error: StoreError) -> Bool {
        switch error {
        case .sessionLost, .nodeNameInUse: true
        case .unavailable, .refused, .unknown, .conflict, .compacted, .noSuchJob, .jobBusy,
            .historyRegressed, .anotherStore, .tooLarge, .full, .corrupt, .incompatible,
            .ledgerChanged:
            false
        }
    }

    private func handleFailure(_ work: SessionMachine.Action, _ error: StoreError) {
        switch work {
        case .open:
            log.warning("session.open-failed", ["error": "\(error)"])
            guard case .nodeNameInUse = error else { return handle(.openFailed) }
            notify(.nameInUse(error))
            handle(.openRefused)
        case .resume(let session):
            log.warning("session.not-resumed", ["error": "\(error)"])
            handle(.resumeFailed(session, isLost: Self.isOver(error)))
        case .renew(let session):
            log.warning("session.renew-failed", ["error": "\(error)"])
            if error.isOfOtherHistory { handle(.storeRejected) }
            handle(.renewFailed(session, isLost: error == .sessionLost))
        case .storePeers(_, let session):
            log.warning("session.peers-unstored", ["error": "\(error)"])
            handle(.peersStored(of: session, hasSucceeded: false))
        case .observe, .expire, .takeOver, .trust, .extendTrust, .ask, .promise, .wake:
            log.debug("session.observe-failed", ["error": "\(error)"])
        }
    }
}
