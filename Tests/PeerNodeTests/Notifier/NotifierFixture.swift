// Notifiers in virtual time, with a store and providers that do as a test says.

import Documents
import Gossip
import LockLease
import Messages
import Scheduler
import Vocabulary

@testable import Notifier
@testable import Operations

final class NotifierFixture {
    struct Request {
        let second: Int
        let node: String
        let message: Message
        let deadline: MonotonicInstant?
        let outcome: Attempt.Outcome

        var title: String { message.document.title }
    }

    static let beginning = Instant(unixSeconds: 1_800_000_000)
    static let job = JobSpec(task: .shell(ShellTask(command: "true")))

    var rules = MessageRules()
    var members: [Member]
    /// What a provider answers to a node.
    var answer: (Message, _ node: String) -> Attempt = { _, _ in Attempt(.sent, "200") }
    var silences: [Silence] = []
    var paused: Set<String> = []
    /// What the next poll finds in the inbox.
    var post = InboxContents()
    /// What the scan sees besides the subjects of incidents.
    var snapshot: (Instant) -> ScanSnapshot = { _ in ScanSnapshot() }
    var scanError: String?
    /// Whether the next poll finds that unread events are gone.
    var hasLostEvents = false
    var failedChecks: [FailedCheck] = []
    var isStoreAway = false
    var isStoreFull = false
    /// The nodes that do nothing, but keep their sessions.
    var stalled: Set<String> = []
    /// While it is not `nil`, the channels' answers are kept here.
    var heldAnswers: [NotifierMachine.Event]?
    private(set) var requests: [Request] = []
    /// How often each node's notifier has woken up.
    private(set) var wakes: [String: Int] = [:]
    /// How often each node has read from the store.
    private(set) var storeReads: [String: Int] = [:]
    var ledger: [String: [UInt8]] = [:]
    private(set) var machines: [String: NotifierMachine] = [:]
    private var batches: [RoundInput.Batch] = []
    private var elapsed = Duration.zero

    /// Sets up nodes from `n1` on, `channels` with their types, and a policy for the channel
    /// `hook`.
    init(nodes: Int = 1, channels: [String: String] = ["hook": "webhook"], policy: Value?) {
        members = (1...nodes).map { Self.member("n\($0)") }
        for (name, type) in channels {
            add(
                .channel,
                name,
                ["type": .string(type), "to": type == "mail" ? "ops@example.com" : "+1"]
            )
        }
        if let policy {
            add(.policy, "ops", (["channel": "hook"] as Value).with(policy.object ?? [:]))
        }
        for member in members {
            let name = member.name.text
            // The closure gives every time zone the UTC offset 0.
            machines[name] = NotifierMachine(member.name, instanceID: name, at: moment.monotonic) {
                _,
                _ in
                0
            }
        }
    }

    static func member(_ name: String, _ role: MemberRole = .node) -> Member {
        let standing = MemberVersion(bootEpoch: 1, incarnation: 0, state: .alive)
        return Member(
            name: NodeName(name),
            role: role,
            address: PeerAddress(""),
            version: standing
        )
    }

    func add(_ kind: ObjectKind, _ name: String, _ spec: Value) {
        rules.add(ObjectKey(tenant: "default", kind: kind, name: name), body: ["spec": spec])
    }

    var now: Instant { Self.beginning.advanced(by: elapsed) }
    var second: Int { Int(elapsed.milliseconds / 1_000) }
    var notifier: String { NotifierRecord(ledger[MessageKeys.notifier]).node }
    /// The requests that their provider has accepted.
    var arrived: [Request] { requests.filter { $0.outcome == .sent } }

    var incidents: [Incident] {
        ledger.filter { $0.key.hasPrefix(MessageKeys.incidents) }.keys.sorted()
            .compactMap { Incident(document(at: $0)) }.filter(\.isListed)
    }

    private var moment: Moment {
        Moment(wall: now, monotonic: MonotonicInstant(sinceBoot: elapsed))
    }

    /// The next run of `name`, as it is when it has ended now.
    func run(_ state: RunState, of name: String = "etl") -> RunRecord {
        RunRecord(
            id: RunID("R\(batches.count)"),
            key: RunKey(job: UID(name), scheduledTime: now),
            name: ObjectKey(tenant: "default", kind: .job, name: name),
            cause: .schedule,
            fence: FencingToken(Int64(batches.count)),
            revision: .zero,
            node: NodeName("n2"),
            session: SessionID(1),
            state: state,
            claimedAt: now,
            finishedAt: now,
            ending: RunEnding(
                legacyText: state == .lost
                    ? Reasons.endings.nodeLost(NodeName("n2")).text : "exit 1"
            )
        )
    }

    /// Tells the notifiers that a run of the job `name` has ended now.
    func end(_ state: RunState, of name: String = "etl", job: JobSpec = NotifierFixture.job) {
        postFact(.ended(RunEnd(run(state, of: name), .finished(state), job: job)))
    }

    func skip(_ reason: SkipReason, of name: String = "etl") {
        let run = run(.open, of: name)
        let range = SkipRange(from: now, through: now, count: 1, reason: reason)
        postFact(.skipped(.init(range, of: run.name, uid: run.key.job, job: Self.job, at: now)))
    }

    func postFact(_ fact: RunFact) {
        let position = EventPosition(epoch: 1, commit: Int64(batches.count + 1))
        batches.append(RoundInput.Batch([fact], position: position, at: now))
        for node in machines.keys.sorted() { handle(.signalled, on: node) }
    }

    /// Advances the time, and wakes each notifier that is not stalled whenever it is due.
    func pass(seconds: Int) {
        let end = elapsed + .seconds(seconds)
        while let (node, machine) = machines.filter({ !stalled.contains($0.key) })
            .min(by: { ($0.value.wakeAt, $0.key) < ($1.value.wakeAt, $1.key) }),
            machine.wakeAt.sinceBoot <= end
        {
            elapsed = max(elapsed, machine.wakeAt.sinceBoot)
            wakes[node, default: 0] += 1
            handle(.woke(members, machine.needsRules ? rules : nil), on: node)
        }
        elapsed = end
    }

    /// Gives `event` to a notifier that is not stalled, and then the results of all its actions.
    func handle(_ event: NotifierMachine.Event, on node: String) {
        var events = stalled.contains(node) ? [] : [event]
        while !events.isEmpty {
            let actions = machines[node]?.handle(events.removeFirst(), at: moment) ?? []
            events += actions.compactMap { perform($0, on: node) }
        }
    }

    private func perform(
        _ action: NotifierMachine.Action,
        on node: String
    ) -> NotifierMachine.Event? {
        switch action {
        case .log: return nil
        case .commit(let writes): return .committed(commit(writes))
        case .readLeadership:
            let living = Set(members.filter(\.isPresent).map(\.name.text))
            return read(
                .leadership(Leadership(record: ledger[MessageKeys.notifier], liveNodes: living)),
                on: node
            )
        case .load: return read(.recoveredState(recoveredState), on: node)
        case .readRound(let request): return read(.input(input(for: request)), on: node)
        case .send(let delivery, _, let sender):
            let message = delivery.message
            let attempt = answer(message, node)
            requests.append(
                Request(
                    second: second,
                    node: node,
                    message: message,
                    deadline: delivery.deadline,
                    outcome: attempt.outcome
                )
            )
            let event = NotifierMachine.Event.responded(
                sender,
                channel: message.channelKey,
                attempt
            )
            // While a test holds answers, the notifier does not receive this one.
            heldAnswers?.append(event)
            return heldAnswers == nil ? event : nil
        }
    }

    private func read(_ answer: NotifierMachine.Event, on node: String) -> NotifierMachine.Event {
        storeReads[node, default: 0] += 1
        return isStoreAway ? .readFailed("away") : answer
    }

    private func commit(_ writes: [LedgerWrite]) -> CommitResult {
        guard !isStoreAway else { return .failed(.unavailable("away")) }
        guard !isStoreFull else { return .failed(.full("no room")) }
        for write in writes {
            switch write {
            case .expect(let key, let value):
                if ledger[key] != value { return .changed(to: ledger[key]) }
            case .put(let key, let value): ledger[key] = value
            case .remove(let key): ledger[key] = nil
            case .audit: break
            }
        }
        return .done
    }

    private func document(at key: String) -> Value {
        ledger[key].flatMap { try? JSON.parse($0) } ?? .null
    }

    private var recoveredState: RecoveredState {
        var recoveredState = RecoveredState()
        for key in ledger.keys.sorted() {
            if key.hasPrefix(MessageKeys.incidents), let incident = Incident(document(at: key)) {
                recoveredState.incidents.append(incident)
            } else if key.hasPrefix(MessageKeys.outbox) {
                let id = String(key.dropFirst(MessageKeys.outbox.count))
                let text = document(at: MessageKeys.document(id))
                recoveredState.messages.append(
                    Message(document(at: MessageKeys.state(id)), document: text)
                )
            }
        }
        return recoveredState
    }

    private func input(for request: RoundRequest) -> RoundInput {
        var input = RoundInput(rules: rules)
        input.silences = silences
        input.hasLostEvents = exchange(&hasLostEvents, with: false)
        input.inbox = exchange(&post, with: InboxContents())
        // Batches are numbered from 1, so the checkpoint's commit is the number already read.
        input.batches = Array(batches.dropFirst(Int(request.checkpoint.position?.commit ?? 0)))
        // The rest is only for a round with a health scan.
        guard let incidents = request.scanned else { return input }
        input.failedChecks = failedChecks
        input.scanError = scanError
        input.snapshot = scanError == nil ? snapshot(now) : nil
        for incident in incidents where incident.topic.kind.isOfJob {
            let name = incident.topic.subject
            input.snapshot?.subjects[incident.id] = .job(
                UID(name),
                isPaused: paused.contains(name),
                ended: nil
            )
        }
        return input
    }
}

extension NotifierFixture {
    func acknowledgeAll() {
        silences = incidents.map { incident in
            var silence = Silence(incident: incident.id)
            silence.tenant = "default"
            silence.until = now.advanced(by: .seconds(86_400))
            return silence
        }
    }
}
