internal import API
internal import Documents
package import LockLease
package import Messages
package import Vocabulary

/// The ledger keys and writes for messages, incidents and silences.
///
/// All keys are local to one store, since a restored backup must not send anything again.
///
/// In a key, a space follows the tenant's name, because the name may contain slashes.
package enum MessageKeys {
    /// The key that records which node sends messages (the notifier), and which events it has read.
    package static let notifier = LedgerKind.notifier.prefix
    /// The key prefix of new messages and requests that the notifier has not seen yet.
    package static let inbox = LedgerKind.inbox.prefix
    /// The key prefix of the messages that the notifier has accepted and must still send.
    package static let outbox = LedgerKind.outbox.prefix
    /// The suffix of an inbox key that asks the notifier to cancel a message.
    package static let withdrawal = " withdrawn"
    private static let unansweredSuffix = " unanswered"
    package static let incidents = LedgerKind.incident.prefix
    package static let silences = LedgerKind.silence.prefix
    /// The prefix of each tenant's usage of its message quota.
    static let posted = LedgerKind.postedMessages.prefix

    /// The most delivery attempts logged besides the last, since alerts may be retried without end.
    private static let keptTries = 20

    static func prefix(_ id: String) -> String { LedgerKind.message.key(id + "/") }
    package static func state(_ id: String) -> String { prefix(id) + "state" }
    package static func document(_ id: String) -> String { prefix(id) + "document" }
    /// The key prefix of a message's tries, which the time of each try follows.
    static func tries(_ id: String) -> String { prefix(id) + "try/" }
    /// The key of the delivery status that the provider has reported for a message.
    static func receipt(_ id: String) -> String { prefix(id) + "receipt" }
    static func log(of tenant: String) -> String { LedgerKind.messageLog.key(in: tenant) }

    /// The key that sorts just before the log lines at `time`; the log is ordered newest first.
    static func log(of tenant: String, at time: Instant) -> String {
        log(of: tenant) + (Int64.max - time.unixMilliseconds).ledgerKey
    }

    /// The writes that store a new message and its line in the log, which is sorted newest first.
    package static func writes(adding message: Message, keep: Duration?) -> [LedgerWrite] {
        let line = log(of: message.tenant, at: message.created) + "-\(message.id)"
        let end = message.created + (keep ?? Channel.sendmail.keep)
        return [
            .put(state(message.id), JSON.bytes(message.value)),
            .put(document(message.id), JSON.bytes(message.document.value)),
            .put(line + ".", Array(message.id.utf8)), .expire(prefix(message.id), at: end),
            .expire(line, at: end),
        ]
    }

    /// Queues a message for the notifier, with its tenant and size for fair scheduling.
    package static func write(posting message: Message) -> LedgerWrite {
        let entry: Value = ["tenant": .string(message.tenant), "size": .of(message.size)]
        return .setting(inbox + message.id, to: entry)
    }

    /// Asks the notifier to cancel a message; a notifier of 0.2.0 reads only the key.
    static func write(withdrawing id: String, of tenant: String) -> LedgerWrite {
        .put(inbox + id + withdrawal, JSON.bytes(["tenant": .string(tenant)]))
    }

    /// Reports to the notifier that an alert has reached no recipient.
    ///
    /// The entry looks like an expired message, which notifiers of every release remove.
    static func write(unanswered alert: Message) -> LedgerWrite {
        .put(inbox + alert.id + unansweredSuffix, JSON.bytes(["tenant": .string(alert.tenant)]))
    }

    /// The id of the alert that the inbox entry `name` reports as unanswered, if any.
    package static func unanswered(in name: String) -> String? {
        name.hasSuffix(unansweredSuffix) ? String(name.dropLast(unansweredSuffix.count)) : nil
    }

    /// The writes that store a message's new state.
    ///
    /// A final state also removes it from the outbox and, if it is private, deletes its content.
    package static func writes(changing message: Message) -> [LedgerWrite] {
        let gone =
            message.state.isFinal
            ? [outbox + message.id] + (message.isPrivate ? [document(message.id)] : []) : []
        return [.put(state(message.id), JSON.bytes(message.value))] + gone.map { .remove($0) }
    }

    package static func write(
        _ attempt: Attempt,
        of message: Message,
        by node: NodeName,
        at now: Instant
    ) -> LedgerWrite {
        let suffix = message.tries > keptTries ? "last" : now.unixMilliseconds.ledgerKey
        let entry = MessageView.Try(attempt, on: node, at: now)
        return .setting(tries(message.id) + suffix, to: entry.value)
    }
}
