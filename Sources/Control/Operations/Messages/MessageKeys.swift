// Where messages, incidents and silences stand in the ledger.

internal import API
internal import Documents
package import LockLease
package import Messages
package import Vocabulary

/// Keys and writes.
///
/// All are one store's own: a restored backup must not send anything again.
///
/// A space ends a tenant's name, which may have slashes in it.
package enum MessageKeys {
    /// Who is the notifier, and how far it has read the events.
    package static let notifier = LedgerKind.notifier.prefix
    /// The ids that the notifier has not seen yet, that it has to send, and that it is to take
    /// back.
    package static let inbox = LedgerKind.inbox.prefix
    package static let outbox = LedgerKind.outbox.prefix
    package static let withdrawal = " withdrawn"
    private static let noAnswer = " unanswered"
    package static let incidents = LedgerKind.incident.prefix
    package static let silences = LedgerKind.silence.prefix
    /// Before a tenant's name: its use of the quota of messages.
    static let posted = LedgerKind.postedMessages.prefix

    /// An alert is tried for as long as it is true; the log has so many tries, and the last.
    private static let keptTries = 20

    static func prefix(_ id: String) -> String { LedgerKind.message.key(id + "/") }
    package static func state(_ id: String) -> String { prefix(id) + "state" }
    package static func document(_ id: String) -> String { prefix(id) + "document" }
    /// Before the time of each try.
    static func tries(_ id: String) -> String { prefix(id) + "try/" }
    static func receipt(_ id: String) -> String { prefix(id) + "receipt" }
    static func log(of tenant: String) -> String { LedgerKind.messageLog.key(tenant + " ") }

    /// Before the lines of that time, and behind all later ones.
    static func log(of tenant: String, at time: Instant) -> String {
        log(of: tenant) + (Int64.max - time.unixMilliseconds).ledgerKey
    }

    /// A new message, and its line in the log, which has the newest first.
    package static func writes(adding message: Message, keep: Duration?) -> [LedgerWrite] {
        let line = log(of: message.tenant, at: message.created) + "-\(message.id)"
        let end = message.created.advanced(by: keep ?? Channel.sendmail.keep)
        return [
            .put(state(message.id), JSON.bytes(message.value)),
            .put(document(message.id), JSON.bytes(message.document.value)),
            .put(line + ".", Array(message.id.utf8)), .expire(prefix(message.id), at: end),
            .expire(line, at: end),
        ]
    }

    /// Hands a message to the notifier, which shares its time by tenant and size.
    static func write(posting message: Message) -> LedgerWrite {
        .put(
            inbox + message.id,
            JSON.bytes(["tenant": .string(message.tenant), "size": .of(message.size)])
        )
    }

    /// Takes a message back, within its tenant's share; a notifier of 0.2.0 reads only the key.
    static func write(withdrawing id: String, of tenant: String) -> LedgerWrite {
        .put(inbox + id + withdrawal, JSON.bytes(["tenant": .string(tenant)]))
    }

    /// Tells the notifier that an alert has reached nobody.
    ///
    /// It looks like a message that the log has forgotten, which notifiers of every release remove.
    static func write(unanswered alert: Message) -> LedgerWrite {
        .put(inbox + alert.id + noAnswer, JSON.bytes(["tenant": .string(alert.tenant)]))
    }

    /// The id of the alert that an entry of the inbox with this `name` says that of.
    package static func unanswered(in name: String) -> String? {
        name.hasSuffix(noAnswer) ? String(name.dropLast(noAnswer.count)) : nil
    }

    /// A message as it stands now.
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
        .put(
            tries(message.id)
                + (message.tries > keptTries ? "last" : now.unixMilliseconds.ledgerKey),
            JSON.bytes(MessageView.Try(attempt, on: node, at: now).value)
        )
    }
}
