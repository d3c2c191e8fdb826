// Nodes normally send all alerts, so a master has to send those that say that they cannot.

internal import Notifier
internal import Gossip
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Runner
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Alerts that no node can run tasks, or that the notifier has stalled.
///
/// The live master whose name sorts first sends these alerts.
final class NodeWatch: Sendable {
    private struct State {
        var aliveSince: Instant?
        /// The number of consecutive checks that found no working node.
        var misses = 0
        var firstMiss = Instant.epoch
        var notifierStall: Reason?
    }

    /// The number of misses before alerting: thirty seconds, so that a lone node can restart.
    private static let missLimit = 15

    private let state = Mutex(State())
    /// The latest delivery attempts, by index in `alarms` and channel, until a check records them.
    private let attempts = Mutex<[Int: [ObjectKey: Attempt]]>([:])

    /// The time since which at least one node has been alive; `nil` if none is.
    var aliveSince: Instant? { state.withLock(\.aliveSince) }

    /// Since when no node has worked, while there is an ``outageReason``.
    var outageStart: Instant { state.withLock(\.firstMiss) }

    /// The reason why no job starts, once the outage has lasted long enough.
    var outageReason: Reason? {
        state.withLock { state in
            guard state.misses >= Self.missLimit else { return nil }
            return state.aliveSince == nil
                ? Reasons.incidents.noNodeAlive() : Reasons.incidents.noRunnerResponds()
        }
    }

    /// Records why no alerts are being sent, or `nil` if they are.
    func record(notifierStall: Reason?) { state.withLock { $0.notifierStall = notifierStall } }

    /// Records one check of the members; it is a miss if no live node has a responding runner.
    func record(_ members: [Member], at now: Instant) {
        let nodes = members.filter { $0.role == .node && $0.isPresent }
        let hasWorkingNode = nodes.contains { !$0.flags[.runnerUnresponsive] }
        state.withLock { state in
            state.aliveSince = nodes.isEmpty ? nil : state.aliveSince ?? now
            if state.misses == 0 { state.firstMiss = now }
            state.misses = hasWorkingNode ? 0 : state.misses + 1
        }
    }

    /// Checks the nodes at a fixed interval and sends the alerts, until cancelled.
    func run(_ master: MasterContext) async {
        var alarms = [
            LocalIncident(.nodeDown, of: Incident.nodesSubject, on: master.name),
            LocalIncident(.notifierTrouble, of: Incident.notifierSubject, on: master.name),
        ]  // In the same order as their reasons in the loop below.
        let ruleCache = MessageRuleCache(master.replica)
        await withDiscardingTaskGroup { group in
            await master.monitor.loop(
                .nodeWatch,
                every: NotifierMachine.tickInterval,
                startsAtOnce: true
            ) {
                let members = master.members
                record(members, at: master.clock.now)
                for (index, reason) in [outageReason, state.withLock(\.notifierStall)].enumerated()
                where reason != nil || alarms[index].isActive {
                    let rules = try await ruleCache.current()
                    let results = attempts.withLock { $0.removeValue(forKey: index) } ?? [:]
                    for (channel, attempt) in results {
                        alarms[index].record(attempt, from: channel)
                    }
                    let deliveries = alarms[index].update(
                        reason,
                        for: master.tenants(toAlertUnder: rules),
                        rules,
                        from: AlertOrigin(members) ?? AlertOrigin(),
                        at: SystemClock.wall,
                        offset: master.zones.offset
                    )
                    for delivery in deliveries {
                        group.addTask {
                            let attempt = await master.send(delivery, rules)
                            self.attempts.withLock {
                                $0[index, default: [:]][delivery.message.channelKey] = attempt
                            }
                        }
                    }
                }
            }
        }
    }
}

extension MasterContext: SendingHost {
    var name: NodeName { settings.name }
    var vault: Vault { keyRing.vault }
    var members: [Member] { gossip.members }

    func deliver(_ delivery: MessageDelivery) async -> Attempt {
        await delivery.sendFromHere(reaching: api.addresses ?? "", through: settings.proxy.choice)
    }

    /// Always empty, because the alerts that a master sends quote no run's output.
    func output(of run: RunRecord, limit: Int) -> String { "" }

    /// Whether no live master has a name that sorts before this one's.
    var isFirstMaster: Bool {
        !members.contains { $0.role == .master && $0.isPresent && $0.name < name }
    }

    /// The tenants that this master must alert; empty unless it is the first live master by name.
    ///
    /// Tenants other than the default one are included only if an admin has configured which
    /// network addresses this master may connect to.
    fileprivate func tenants(toAlertUnder rules: MessageRules) -> [String] {
        guard isFirstMaster else { return [] }
        return rules.policies.keys.filter { api.addresses != nil || $0 == Tenancy.standard }
    }
}
