// The notifier, which tracks incidents and sends messages on one node at a time.

internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Scheduler
internal import Synchronization
internal import Vocabulary

/// Wakes this node's notifier, if the node has that role.
package final class NotifierWakeUp: Sendable {
    fileprivate let events: AsyncStream<NotifierMachine.Event>
    fileprivate let queue: AsyncStream<NotifierMachine.Event>.Continuation
    private let isSignalled = Atomic(false)
    private let count = Atomic(0)
    fileprivate let stopped = Atomic(false)

    package init() { (events, queue) = AsyncStream.makeStream() }

    /// The number of times the notifier's timer has fired.
    package var wakes: Int { count.load(ordering: .relaxed) }

    package func signal() {
        if !isSignalled.exchange(true, ordering: .relaxed) { queue.yield(.signalled) }
    }

    /// Asks the notifier to finish the requests in flight and start no new ones.
    package func stop() { queue.yield(.stopping) }

    /// Whether ``stop()`` has completed, so that no other node will resend a message.
    package var hasStopped: Bool { stopped.load(ordering: .relaxed) }

    /// Notes that `event` was dequeued, which allows another signal or counts a timer wake.
    fileprivate func record(_ event: NotifierMachine.Event) {
        if case .signalled = event { isSignalled.store(false, ordering: .relaxed) }
        if case .woke = event { count.add(1, ordering: .relaxed) }
    }
}

/// Drives ``NotifierMachine`` and performs its I/O.
package struct Notifier: Sendable {
    private typealias Timer = (due: MonotonicInstant, task: Task<Void, Never>)

    private let host: any NotifierHost
    private let rules: MessageRuleCache
    private let reader: NotifierReader

    package init(_ host: any NotifierHost) {
        self.host = host
        rules = MessageRuleCache(host.replica)
        reader = NotifierReader(host, rules: rules)
    }

    /// Runs until the task is cancelled.
    package func run(listeningTo wakeUp: NotifierWakeUp) async {
        var machine = NotifierMachine(
            host.name,
            instanceID: RequestID.random.text,
            timings: host.timings,
            at: SystemClock.monotonic,
            offset: host.zones.offset
        )
        var timer = startTimer(for: machine, wakeUp)
        defer { timer.task.cancel() }
        await withDiscardingTaskGroup { group in
            for await event in wakeUp.events {
                wakeUp.record(event)
                let now = Moment(wall: SystemClock.wall, monotonic: SystemClock.monotonic)
                for action in machine.handle(event, at: now) {
                    group.addTask {
                        if let response = await perform(action) { wakeUp.queue.yield(response) }
                    }
                }
                wakeUp.stopped.store(machine.hasStopped, ordering: .relaxed)
                let hasRunOut = if case .woke = event { true } else { false }
                guard hasRunOut || machine.wakeAt != timer.due else { continue }
                timer.task.cancel()
                timer = startTimer(for: machine, wakeUp)
            }
        }
    }

    /// Starts a task that wakes `machine` at the time it asks for.
    private func startTimer(for machine: NotifierMachine, _ wakeUp: NotifierWakeUp) -> Timer {
        let task = Task { [due = machine.wakeAt, needsRules = machine.needsRules] in
            let rest = max(.zero, SystemClock.monotonic.duration(to: due))
            guard await Task.pause(for: rest) else { return }
            let members = host.members
            let current = needsRules ? await ifSuccessful { try await rules.current() } : nil
            // If this cannot be read, `send` still refuses during a hold.
            if let isHeld = await ifSuccessful({ try await host.replica.hold() != nil }) {
                wakeUp.queue.yield(.held(isHeld))
            }
            wakeUp.queue.yield(.storeError(host.monitor.lastStoreError))
            wakeUp.queue.yield(.woke(members, current))
        }
        return (machine.wakeAt, task)
    }

    private func perform(_ action: NotifierMachine.Action) async -> NotifierMachine.Event? {
        do {
            switch action {
            case .readLeadership: return .leadership(try await reader.leadership())
            case .load: return .recoveredState(try await reader.recoveredState())
            case .readRound(let request): return .input(try await reader.input(for: request))
            case .commit(let writes): return .committed(await commit(writes))
            case .send(let delivery, let rules, let sender):
                let attempt = await host.send(delivery, rules)
                return .responded(sender, channel: delivery.message.channelKey, attempt)
            case .log(let logEvent):
                write(logEvent)
                return nil
            }
        } catch { return .readFailed("\(error)") }
    }

    private func commit(_ writes: [LedgerWrite]) async -> CommitResult {
        do throws(StoreError) {
            do throws(StoreError) { try await host.store.post(writes) } catch {
                guard case .ledgerChanged = error else { throw error }
                return .changed(to: try await host.store.ledger(MessageKeys.notifier))
            }
            return .done
        } catch { return .failed(error) }
    }

    /// Logs an event under the prefix `courier`, the notifier's former name.
    private func write(_ logEvent: NotifierLogEvent) {
        let log = host.log
        switch logEvent {
        case .began: log.info("courier.began")
        case .handsOver: log.warning("courier.hands-over")
        case .readFailed(let error): log.debug("courier.blind", ["error": error])
        case .notRecorded(let error): log.error("courier.not-recorded", ["error": "\(error)"])
        case .setAside(let tenant, let why):
            log.error("courier.set-aside", ["tenant": tenant, "why": why])
        case .notSent(let message):
            let channel = message.channelKey.description
            let next = "rota message show \(message.id)"
            log.error("message.not-sent", ["channel": channel, "next": next])
        }
    }
}
