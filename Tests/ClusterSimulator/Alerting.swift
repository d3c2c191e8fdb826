// The alert channels of a simulated cluster, and the messages that have reached them.

internal import StoreFixtures
internal import Notifier
internal import LockLease
internal import Messages
internal import Vocabulary

/// The environment of the notifiers: policies, providers with their faults, and events.
final class Alerting {
    /// How a provider treats requests.
    enum ProviderState: CaseIterable {
        case takes, refuses, isBusy
        /// It takes them, and no answer comes.
        case swallows
        /// They get nowhere.
        case hangs
    }

    struct Arrival {
        let at: Int64
        let channel: String
        let message: Message
    }

    /// The channel that the checks read, because it gets a separate message for each incident.
    static let hook = "hook"
    private static let channels = [hook: "webhook", "chat": "slack", "phone": "twilio-call"]

    unowned let world: World
    private(set) var rules = MessageRules()
    private(set) var arrivals: [Arrival] = []
    /// All events, also those that the store has pruned.
    private(set) var events: [RunEventBatch] = []
    /// The end of the latest fault that may have kept requests from reaching the hook.
    private(set) var hookFaultUntil: Int64 = 0
    /// When notifiers have begun.
    var notifierStarts: [Int64] = []
    /// How often the list of problems was compared with the truth.
    var comparisons = 0
    private var providerState: [String: ProviderState] = [:]
    /// The node that cannot reach any provider.
    private var cutOffNode: Int?

    init(_ world: World) {
        self.world = world
        func add(_ kind: ObjectKind, _ name: String, _ spec: Value) {
            rules.add(
                ObjectKey(tenant: SimulatedMaster.tenant, kind: kind, name: name),
                body: ["spec": spec]
            )
        }
        for (name, type) in Self.channels {
            add(.channel, name, ["type": .string(type), "to": "+1"])
        }
        // Two policies cover the standard incidents: one alerts the hook and escalates to the
        // phone, and the other alerts the chat.
        let kinds = Value.of(Incident.Kind.standard.map(\.rawValue))
        let escalation: Value = [["after": "15m", "channel": "phone"]]
        // A scenario with a `Judge` sets `late_by` explicitly, in both policies.
        let policy: Value =
            world.judge == nil ? ["when": kinds] : ["when": kinds, "late_by": "15m"]
        add(.policy, "tools", policy.with(["channel": .string(Self.hook), "escalate": escalation]))
        add(.policy, "people", policy.with(["channel": "chat"]))
        if world.setup.has(.alerts) { changeProviderState() }
    }

    /// Schedules the next fault, which is followed by another after it ends.
    ///
    /// In 25% of the cases a node reaches no provider; otherwise one provider gets a random state.
    private func changeProviderState() {
        world.after(world.draw(.minutes(2)...Int64.minutes(25)), "weather") { [unowned self] in
            guard !world.evidence.isHealing else { return }
            let length = world.skewed(.seconds(5)...Int64.minutes(12))
            let name = world.pick(Self.channels.keys.sorted())
            if world.happens(25) {
                cutOffNode = world.draw(0...world.nodes.count - 1)
            } else {
                providerState[name] = world.pick(ProviderState.allCases)
            }
            if cutOffNode != nil || name == Self.hook { hookFaultUntil = world.now + length }
            world.logLine(
                "channels: \(providerState[name] ?? .takes) at \(name), closed: \(cutOffNode ?? -1)"
            )
            world.after(length, "weather") { [unowned self] in
                providerState = [:]
                cutOffNode = nil
                changeProviderState()
            }
        }
    }

    /// Copies the new events of the store, before it prunes them.
    func readEvents() {
        let lastRead = events.last?.position ?? EventPosition(epoch: 0, commit: 0)
        let kept = world.store.model.events
        guard let newest = kept.last, newest.position != lastRead else { return }
        events += kept.reversed().prefix { $0.position > lastRead }.reversed()
    }

    /// Carries a request to its provider; answers what comes back, and after how long.
    func request(_ message: Message, from node: Int) -> (attempt: Attempt, after: Int64) {
        guard cutOffNode != node else { return (.hostFailure(.later, "no route"), 1) }
        let providerState = providerState[message.address.channel] ?? .takes
        if providerState == .takes || providerState == .swallows {
            arrivals.append(
                Arrival(at: world.now, channel: message.address.channel, message: message)
            )
            world.mix(StableHash.of(message.id))
            world.logLine(
                "\(message.address.channel) gets \(message.document.title) from n\(node + 1)"
            )
        }
        switch providerState {
        case .takes: return (Attempt(.sent, "200"), world.draw(5...300))
        case .isBusy: return (Attempt(.later, "503"), world.draw(5...300))
        case .swallows, .hangs: return (Attempt(.unknown, "no answer"), .seconds(20))
        case .refuses:
            var attempt = Attempt(.refused, "404")
            attempt.isFinal = world.mutant == .refusalIsFinal
            return (attempt, world.draw(5...300))
        }
    }

    /// Lets what is on its way arrive, and checks all that has.
    func finish() {
        providerState = [:]
        cutOffNode = nil
        hookFaultUntil = min(hookFaultUntil, world.now)
        world.run(until: world.now + AlertChecker.settlingTime + .minutes(1))
        let checker = AlertChecker(self)
        checker.checkStanding(isHealed: true)
        checker.checkArrivals()
    }
}
