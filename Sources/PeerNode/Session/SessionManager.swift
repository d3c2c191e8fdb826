// Turns the actions of `SessionMachine` into calls to the store.

internal import LockLease
internal import Platform
internal import Runner
internal import Vocabulary

/// Maintains this node's session, and expires the sessions of dead nodes.
///
/// A session is a node's proof of life in the store, which it must keep renewing. Once it has
/// expired, another node takes over its open runs.
actor SessionManager: EventLoopActor {
    /// A notification for the rest of the node.
    enum Update: Sendable {
        /// The session is certain to be alive until `until`; `nil` if there is none.
        case trusted(SessionID?, until: MonotonicInstant?)
        case renewal(Renewal)
        /// The runs of a dead node that this node has closed.
        case tookOver([RunRecord])
        /// Another live node has our name.
        case nameInUse(StoreError)
    }

    nonisolated let loop: EventLoop
    private let store: any LeaseStore
    private let identity: NodeIdentity
    private let log: DaemonLog
    private let notify: @Sendable (Update) -> Void
    private var machine: SessionMachine
    /// The live session, as far as this node knows.
    private(set) var current: SessionID?
    /// The store calls that the machine has requested and `run` has yet to start.
    private let work = Mailbox<SessionMachine.Action>()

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
        machine = SessionMachine(settings: settings)
    }

    /// Opens a session, or resumes `former`, and renews it until the surrounding task is cancelled.
    func run(resuming former: SessionID? = nil) async {
        handle(former.map { .resume($0) } ?? .start)
        await withDiscardingTaskGroup { group in
            for await item in work {
                group.addImmediateTask { await self.perform(item) }
            }
        }
    }

    /// Renews the session early, because data that a renewal returns has changed.
    func renewNow() {
        handle(.renewNow)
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

    private func handle(_ event: SessionMachine.Event) {
        for action in machine.handle(event, at: SystemClock.monotonic) {
            switch action {
            case .open, .resume, .renew, .observe, .expire, .takeOver: work.post(action)
            case .trust(let session, let until):
                if exchange(&current, with: session) != session { logChange(to: session) }
                notify(.trusted(session, until: until))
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
                try await takeOver(dead, endedFor: .zero)
            case .takeOver(let dead, let age):
                try await takeOver(dead, endedFor: age)
            case .trust, .wake: break
            }
        } catch {
            handleFailure(work, error)
        }
    }

    /// Takes over the open runs of the session `dead`, which ended `age` ago.
    ///
    /// A run is left alone until the `outage_grace` of its job has passed, as its node may return.
    private func takeOver(_ dead: SessionID, endedFor age: Duration) async throws(StoreError) {
        guard let session = current else { return }
        let open = try await store.openRuns(of: dead)
        let spared = Set(open.filter { $0.values.outageGrace > age }.map(\.id))
        guard spared.count < open.count else { return }
        while true {
            let lost = try await store.takeOver(dead, by: session, limit: 100, sparing: spared)
            if !lost.isEmpty { notify(.tookOver(lost.filter { !$0.outlivesNode })) }
            if lost.count < 100 { return }
        }
    }

    /// Whether `error` says that a session cannot be resumed, now or later.
    private static func isOver(_ error: StoreError) -> Bool {
        switch error {
        case .sessionLost, .nodeNameInUse: true
        case .unavailable, .unknown, .conflict, .compacted, .noSuchJob, .jobBusy,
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
            handle(.renewFailed(session, isLost: error == .sessionLost))
        case .observe, .expire, .takeOver, .trust, .wake:
            log.debug("session.observe-failed", ["error": "\(error)"])
        }
    }
}
