// The problems that only a master can find, which it stores so that the notifier alerts on them.

package import LockLease
package import Messages
package import Vocabulary

/// A problem in the list of a master, such as a secret without its value.
package struct ListedProblem: Equatable, Sendable {
    /// Stored among the members' failed checks, under a name that no member has.
    ///
    /// A notifier of release 0.4.0 finds no failed check in this entry.
    fileprivate static let key = LedgerKind.failedChecks.key("(masters)")

    package let kind: Incident.Kind
    package let subject: String
    /// The affected tenant; `nil` if all are affected.
    package let tenant: String?
    package let reason: Reason

    package init(_ topic: Incident.Topic, isOfAllTenants: Bool, _ reason: Reason) {
        (kind, subject, self.reason) = (topic.kind, topic.subject, reason)
        tenant = isOfAllTenants ? nil : topic.tenant
    }

    init?(_ stored: Value) {
        guard let kind = Incident.Kind(rawValue: stored.text("kind")),
            let reason = stored["reason"].flatMap(Reason.init(decoding:))
        else { return nil }
        (self.kind, self.reason) = (kind, reason)
        (subject, tenant) = (stored.text("subject"), stored["tenant"]?.string)
    }

    fileprivate var value: Value {
        [
            "kind": .string(kind.rawValue), "subject": .string(subject),
            "tenant": tenant.map(Value.string) ?? .null, "reason": reason.asValue,
        ]
    }

    /// Whether only a master can tell if the problem of `topic` exists.
    package static func covers(_ topic: Incident.Topic) -> Bool {
        [.memberTrouble, .notifierTrouble, .valueMissing, .restore].contains(topic.kind)
            && topic != DroppedWork.topic(in: topic.tenant)
    }
}

extension LeaseStore {
    /// Replaces the stored problems of the masters, unless they are the same.
    package func report(listed problems: [ListedProblem]) async throws {
        let ledger = Ledger(self)
        let new: Value? = problems.isEmpty ? nil : ["problems": .array(problems.map(\.value))]
        guard try await ledger.value(ListedProblem.key) != new else { return }
        try await ledger.post([.setting(ListedProblem.key, to: new)])
    }
}
