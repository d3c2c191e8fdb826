// What the notifier needs of its member, and how a message leaves from there.

package import CronEval
package import Gossip
package import JobList
package import LockLease
package import Messages
package import Operations
package import Platform
package import Sealing
package import Vocabulary

/// A member from which messages can leave.
package protocol SendingHost: Sendable {
    var name: NodeName { get }
    var store: any LeaseStore { get }
    var replica: Replica { get }
    var zones: ZoneCatalog { get }
    var log: DaemonLog { get }
    var vault: Vault { get }
    var members: [Member] { get }
    /// One try.
    func deliver(_ delivery: Delivery) async -> Attempt
    /// The last `limit` bytes that `run` has printed, as far as they can be had.
    func output(of run: RunRecord, limit: Int) async -> String
}

/// What the notifier needs of the node that it is part of.
package protocol NotifierHost: SendingHost {
    var tailer: StoreTailer { get }
    var timings: Timings { get }
    var operations: Operations { get }
    /// `members`, and as alive the nodes that only the store knows.
    func workingMembers() async throws(StoreError) -> [Member]
    /// Tells the notifier, wherever it is, that the store has something for it.
    func wakeNotifier() async
}

extension SendingHost {
    /// One try, with all that the channel keeps sealed or names.
    package func send(_ order: Delivery, _ rules: MessageRules) async -> Attempt {
        var message = order.message
        let key = message.channelKey
        guard let channel = rules.opened(key, by: vault) else {
            return Attempt(
                .later,
                "its secrets are sealed by another cluster's key; apply the channel with them again"
            )
        }
        // As it is written: what was sealed is a value, whatever it looks like.
        let names = rules.channels[key]?.spec.secretReferences.storedNames ?? []
        var opener = SecretOpener(replica, vault: vault)
        let secrets: OpenedSecrets
        do throws(Problem) {
            secrets = try await opener.open(names, of: key.tenant)
        } catch { return Attempt(.later, error.detail) }
        if let name = names.first(where: { secrets.values[$0] == nil }) {
            return Attempt(.later, OpenedSecrets.lack(of: name))
        }
        if message.showsOutput, message.document.code.isEmpty {
            message.document.code = await lastOutput(of: RunID(message.run))
        }
        message.receiptURL = channel.receiptURL(of: message.id, token: vault.token(for: message.id))
        var delivery = Delivery(message, by: channel, secrets: secrets)
        delivery.deadline = order.deadline
        return await deliver(delivery)
    }

    /// A log on a node that hangs must not hold up the alert about it.
    private func lastOutput(of id: RunID) async -> String {
        let (answers, answer) = AsyncStream.makeStream(of: String.self)
        let tasks = [
            Task {
                guard let run = await ifAvailable({ try await store.anyRun(id) }) else {
                    return answer.finish()
                }
                answer.yield(await output(of: run, limit: 1_500))
            },
            Task {
                await Task.pause(for: Outbox.deliveryTerm / 3)
                answer.finish()
            },
        ]
        defer { for task in tasks { task.cancel() } }
        return await answers.first { _ in true } ?? ""
    }
}

/// The rules about messages, read again when the list has moved.
package actor RuleWatch {
    private let replica: Replica
    private var rules = MessageRules()
    private var position: Position?

    package init(_ replica: Replica) { self.replica = replica }

    /// - Throws: That the list cannot be read.
    package func current() async throws(Problem) -> MessageRules {
        let now = await replica.position()
        guard now != position else { return rules }
        let read = try await replica.messageRules(of: nil)
        rules = read
        position = now
        return read
    }
}
