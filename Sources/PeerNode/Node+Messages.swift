// This node as the notifier's host, and the messages of its runs.

internal import Notifier
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Membership
internal import Messages
internal import Runner
internal import Sealing
internal import Synchronization
internal import Vocabulary

extension NodeParts: NotifierHost {
    var name: NodeName { settings.member.name }
    var timings: Timings { settings.member.timings }
    var vault: Vault { keys.keys.ring.vault }
    var members: [Member] { gossip.members }

    func workingMembers() async throws(StoreError) -> [Member] {
        try await store.members(completing: members, as: .alive)
    }

    func deliver(_ delivery: Delivery) async -> Attempt {
        if !tenants.served.contains(delivery.message.tenant),
            let attempt = await DeliveryRelay(node: self).pass(delivery)
        {
            return attempt
        }
        return await runner.deliver(delivery)
    }

    func wakeNotifier() async {
        notifierWakeUp.ring()
        await gossip.send(.post, to: nil)
    }

    func output(of run: RunRecord, limit: Int) async -> String {
        await origin.output(of: run, limit: limit)
    }

    func mailOutput(of report: RunReport, _ job: JobSpec) {
        mailings.outputs.add(1, ordering: .relaxed)
        Task {
            await RunMessages(self).mailOutput(
                of: report.run,
                job,
                hasFailed: !report.state.wentWell
            )
            mailings.outputs.subtract(1, ordering: .relaxed)
        }
    }

    /// Has the messages of a run sent, and tells the runner what has become of them.
    func send(_ messages: MessageOrder, of order: RunOrder) {
        guard case .message(let task) = order.spec.task else { return }
        let sending = Task {
            let (isSent, words) = await RunMessages(self).send(
                task,
                of: order.name,
                order.grant.key,
                values: messages.values,
                table: messages.table
            )
            await runner.settle(messages.run, CallbackOutcome(succeeded: isSent, message: words))
        }
        mailings.byRun.withLock { $0[messages.run] = sending }
    }
}

/// The runs whose messages are waited for.
final class Mailings: Sendable {
    /// For how many runs the output is being mailed.
    let outputs = Atomic(0)
    let byRun = Mutex<[RunID: Task<Void, Never>]>([:])

    /// What a killed run has not sent stays unsent; that of a lost one goes out all the same.
    func ended(_ report: RunReport) {
        let sending = byRun.withLock { $0.removeValue(forKey: report.run) }
        if report.state != .lost { sending?.cancel() }
    }
}
