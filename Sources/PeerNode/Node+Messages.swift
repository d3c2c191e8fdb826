// What the notifier, which sends alerts, needs from this node, and the sending of runs' messages.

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

extension NodeContext: NotifierHost {
    var name: NodeName { settings.member.name }
    var timings: Timings { settings.member.timings }
    var vault: Vault { keys.keys.ring.vault }
    var members: [Member] { gossip.members }

    /// Returns the members, counting nodes with a store session as alive even if gossip does not.
    func workingMembers() async throws(StoreError) -> [Member] {
        try await store.members(completing: members, as: .alive)
    }

    /// Makes one attempt to send a message, through another node if this one does not serve its
    /// tenant and another can.
    func deliver(_ delivery: MessageDelivery) async -> Attempt {
        if !tenants.served.contains(delivery.message.tenant),
            let attempt = await MessageRelay(node: self).forward(delivery)
        {
            return attempt
        }
        return await runner.deliver(delivery)
    }

    func wakeNotifier() async {
        notifierWakeUp.signal()
        await gossip.send(.notifier, to: nil)
    }

    func output(of run: RunRecord, limit: Int) async -> String {
        await logProxy.output(of: run, limit: limit)
    }

    func mailOutput(of report: RunReport, _ job: JobSpec) {
        guard mailings.beginMail(of: report.run) else { return }
        Task {
            let hasFailed = !report.state.isSuccessful
            await RunMessages(self).mailOutput(of: report.run, job, hasFailed: hasFailed)
            if mailings.endMail(of: report.run) { await runner.acknowledge([report.run]) }
        }
    }

    /// Sends a run's messages, and reports the outcome to the runner.
    func send(_ messages: MessageOrder, of order: RunOrder) {
        guard case .message(let task) = order.spec.task else { return }
        let sending = Task {
            let (isSent, summary) = await RunMessages(self).send(
                task,
                of: order.name,
                order.grant.key,
                values: messages.values,
                table: messages.table,
                isSentOnce: order.spec.nodeLoss == .never
            )
            await runner.settle(messages.run, CallbackOutcome(succeeded: isSent, message: summary))
        }
        mailings.byRun.withLock { $0[messages.run] = sending }
    }
}

/// Tracks the runs whose messages are still being sent.
final class PendingSends: Sendable {
    /// The runs whose output is being mailed, and whether the store has recorded the end of each.
    private let mails = Mutex<[RunID: Bool]>([:])
    let byRun = Mutex<[RunID: Task<Void, Never>]>([:])

    var mailCount: Int { mails.withLock { $0.count } }

    /// Returns `false` if the run's output is being mailed already.
    func beginMail(of run: RunID) -> Bool {
        mails.withLock { mails in
            guard mails[run] == nil else { return false }
            mails[run] = false
            return true
        }
    }

    /// Returns whether the runner may now forget the run.
    func endMail(of run: RunID) -> Bool { mails.withLock { $0.removeValue(forKey: run) == true } }

    /// Notes that the store has recorded `runs`, and returns those that the runner may forget.
    ///
    /// It keeps a run until its mail is stored, so that a node that dies first mails it on restart.
    func forgettable(_ runs: [RunID]) -> [RunID] {
        mails.withLock { mails in
            for run in runs where mails[run] != nil { mails[run] = true }
            return runs.filter { mails[$0] == nil }
        }
    }

    /// Cancels the unsent messages of a run that has ended, as by a kill, unless the run was lost.
    func recordEnd(_ report: RunReport) {
        let sending = byRun.withLock { $0.removeValue(forKey: report.run) }
        if report.state != .lost { sending?.cancel() }
    }
}
