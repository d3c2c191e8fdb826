// The quota of messages: how many a tenant has posted in the last hour.

internal import LockLease
internal import Manifests
package import Messages
internal import Vocabulary

extension MessageLog {
    /// How long a counted but partly stored batch can be retried without being counted again.
    private static let receiptLifetime = Duration.seconds(86_400)

    /// Counts one tenant's new `messages` against its quota, if it has one.
    ///
    /// A receipt is stored with the count, so that a retry with the same messages counts nothing.
    ///
    /// - Returns: The key of the receipt, which is needed until all messages are stored.
    /// - Throws: If they exceed the quota, in which case none is counted.
    @discardableResult
    package func admit(_ messages: [Message]) async throws -> String? {
        guard let first = messages.first,
            let limit = try await ledger.tenant(first.tenant).spec.quotas[.messages]
        else { return nil }
        let stored = try await self.messages(messages.map(\.id))
        let more = messages.count - stored.count { !$0.needsResend(in: first.run) }
        guard more > 0 else { return nil }
        let tenant = first.tenant
        let key = MessageKeys.posted + tenant
        let mailing = Message.id(of: [first.run] + messages.map(\.id))
        let receipt = LedgerKind.quotaReceipt.key(mailing, in: tenant)
        try await Ledger.retrying {
            let found = try await ledger.values([key, receipt])
            guard found[receipt] == nil else { return }
            let former = found[key]
            var counts = Self.counts(former, at: first.created)
            let used = counts.values.reduce(0, +)
            try Quota.messages.requireCapacity(for: more, used: used, limit: limit, in: tenant)
            counts["\(Self.minute(of: first.created))", default: 0] += more
            var writes = LedgerWrite.replace(key, former, by: .object(counts.mapValues { .of($0) }))
            writes += LedgerWrite.replace(receipt, nil, by: ["count": .of(more)])
            writes.append(.expire(receipt, at: first.created + Self.receiptLifetime))
            try await ledger.post(writes)
        }
        return receipt
    }

    /// The number of messages counted for `tenant` in the hour before `now`.
    func posted(by tenant: String, at now: Instant) async throws -> Int {
        let stored = try await ledger.value(MessageKeys.posted + tenant)
        return Self.counts(stored, at: now).values.reduce(0, +)
    }

    private static func minute(of time: Instant) -> Int64 { time.unixSeconds / 60 }

    /// The counts per minute, without old ones and those that a wrong clock put far ahead.
    private static func counts(_ stored: Value?, at now: Instant) -> [String: Int] {
        let hour = (minute(of: now) - 59)...(minute(of: now) + 59)
        return (stored?.object ?? [:]).filter { Int64($0.key).map(hour.contains) == true }
            .compactMapValues { $0.integer.map { Int($0) } }
    }
}
