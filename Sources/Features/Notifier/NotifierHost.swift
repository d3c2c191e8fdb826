// What the notifier needs from the member that it runs on.

package import CronEval
package import Gossip
package import JobList
package import LockLease
package import Messages
package import Operations
package import Platform
package import Sealing
package import Vocabulary

/// A member that can send messages.
package protocol SendingHost: Sendable {
    var name: NodeName { get }
    var store: any LeaseStore { get }
    var replica: Replica { get }
    var zones: ZoneCatalog { get }
    var log: DaemonLog { get }
    var vault: Vault { get }
    var members: [Member] { get }
    /// Makes one delivery attempt.
    func deliver(_ delivery: MessageDelivery) async -> Attempt
    /// The last `limit` bytes of the output of `run`, as far as they are available.
    func output(of run: RunRecord, limit: Int) async -> String
}

package protocol NotifierHost: SendingHost {
    /// Applies the store's latest changes to the local copy of the job list.
    var tailer: StoreTailer { get }
    var timings: Timings { get }
    var operations: Operations { get }
    var monitor: ActivityMonitor { get }
    /// Returns `members`, plus the nodes known only from the store, which count as alive.
    func workingMembers() async throws(StoreError) -> [Member]
    /// Signals the notifier, on whichever node it runs, that the store has work for it.
    func wakeNotifier() async
}

extension SendingHost {
    /// Makes one delivery attempt, after resolving the channel's encrypted and referenced secrets.
    package func send(_ order: MessageDelivery, _ rules: MessageRules) async -> Attempt {
        var message = order.message
        let key = message.channelKey
        guard let channel = rules.decrypted(key, by: vault) else {
            return Attempt(
                .later,
                """
                the channel is encrypted with another cluster's key; apply the channel again with \
                its secrets
                """
            )
        }
        // Use the stored spec: a decrypted value is a literal, even if it looks like a reference.
        let names = rules.channels[key]?.spec.secretReferences.storedNames ?? []
        var decryptor = SecretDecryptor(replica, vault: vault)
        let secrets: DecryptedSecrets
        do {
            guard try await replica.hold() == nil else {
                return Attempt(.later, "the cluster is on hold")
            }
            secrets = try await decryptor.decrypt(names, of: key.tenant)
        } catch { return Attempt(.later, error.problem.detail) }
        if let name = names.first(where: { secrets.values[$0] == nil }) {
            return Attempt(.later, DecryptedSecrets.missingValueMessage(of: name))
        }
        if message.showsOutput, message.document.code.isEmpty {
            message.document.code = await lastOutput(of: RunID(message.run))
        }
        message.receiptURL = channel.receiptURL(of: message.id, token: vault.token(for: message.id))
        var delivery = MessageDelivery(message, by: channel, secrets: secrets)
        delivery.deadline = order.deadline
        return await deliver(delivery)
    }

    /// Fetches a run's log tail with a timeout, so a hung node cannot delay the alert about it.
    private func lastOutput(of id: RunID) async -> String {
        let (results, continuation) = AsyncStream.makeStream(of: String.self)
        // The read races with the timeout; if the stream ends without a value, the text is empty.
        let tasks = [
            Task {
                guard let run = await ifAvailable({ try await store.anyRun(id) }) else {
                    return continuation.finish()
                }
                continuation.yield(await output(of: run, limit: 1_500))
            },
            Task {
                await Task.pause(for: Outbox.deliveryTimeout / 3)
                continuation.finish()
            },
        ]
        defer { for task in tasks { task.cancel() } }
        return await results.first { _ in true } ?? ""
    }
}

/// Caches the channels, templates and alert policies until the replica changes.
package actor MessageRuleCache {
    private let replica: Replica
    private var rules = MessageRules()
    private var position: Position?

    package init(_ replica: Replica) { self.replica = replica }

    /// Returns the rules, reloading them first if the job list has changed.
    ///
    /// - Throws: If the replica cannot be read.
    package func current() async throws -> MessageRules {
        let now = await replica.position()
        guard now != position else { return rules }
        rules = try await replica.messageRules(of: nil)
        position = now
        return rules
    }
}
