// Nodes normally send all alerts, so a master has to send the one that says no node works.

internal import Notifier
internal import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Platform
internal import Runner
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Detects that no node can run tasks; the live master whose name sorts first sends the alert.
final class NodeWatch: Sendable {
    private struct State {
        var aliveSince: Instant?
        /// The number of consecutive checks that found no working node.
        var misses = 0
        var firstMiss = Instant.epoch
    }

    /// The number of misses before alerting: thirty seconds, so that a lone node can restart.
    private static let missLimit = 15

    private let state = Mutex(State())
    /// The latest delivery attempt for each channel, until the next check records it.
    private let attempts = Mutex<[ObjectKey: Attempt]>([:])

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

    /// Records one check of the members.
    func record(_ members: [Member], at now: Instant) {
        let nodes = members.filter { $0.role == .node && $0.isPresent }
        state.withLock { state in
            state.aliveSince = nodes.isEmpty ? nil : state.aliveSince ?? now
            if state.misses == 0 { state.firstMiss = now }
            state.misses = nodes.contains { !$0.flags[.runnerUnresponsive] } ? 0 : state.misses + 1
        }
    }

    /// Checks the nodes at a fixed interval and sends the alerts, until cancelled.
    func run(_ master: MasterContext) async {
        var alarm = LocalIncident(.nodeDown, of: Incident.nodesSubject, on: master.name)
        let watch = MessageRuleCache(master.replica)
        await withDiscardingTaskGroup { group in
            await master.monitor.loop(
                "node-watch",
                every: NotifierMachine.tickInterval,
                startsAtOnce: true
            ) {
                let members = master.members
                record(members, at: master.clock.now)
                guard outageReason != nil || alarm.isActive else { return }
                let rules = try await watch.current()
                let results = attempts.withLock { exchange(&$0, with: [:]) }
                for (channel, attempt) in results { alarm.record(attempt, from: channel) }
                let deliveries = alarm.update(
                    outageReason,
                    for: master.tenants(toAlertUnder: rules),
                    rules,
                    from: AlertOrigin(members) ?? AlertOrigin(),
                    at: SystemClock.wall,
                    offset: master.zones.offset
                )
                for delivery in deliveries {
                    group.addTask {
                        let attempt = await master.send(delivery, rules)
                        self.attempts.withLock { $0[delivery.message.channelKey] = attempt }
                    }
                }
            }
        }
    }
}

extension MasterContext: SendingHost {
    var name: NodeName { settings.name }
    var vault: Vault { keys.keys.ring.vault }
    var members: [Member] { gossip.members }

    func deliver(_ delivery: Delivery) async -> Attempt {
        await delivery.sendFromHere(reaching: api.addresses ?? "", through: settings.proxy.choice)
    }

    /// Always empty, because the alerts that a master sends quote no run's output.
    func output(of run: RunRecord, limit: Int) -> String { "" }

    /// The tenants that this master must alert; empty unless it is the first live master by name.
    ///
    /// Tenants other than the default one are included only if an admin has configured which
    /// network addresses this master may connect to.
    fileprivate func tenants(toAlertUnder rules: MessageRules) -> [String] {
        let first = members.filter { $0.role == .master && $0.isPresent }.map(\.name).min()
        guard first ?? name == name else { return [] }
        return rules.policies.keys.filter { api.addresses != nil || $0 == Tenancy.standard }
    }
}
