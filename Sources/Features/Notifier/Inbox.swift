internal import Documents
internal import LockLease
internal import Operations
internal import Vocabulary

/// Reads the store entries by which members ask the notifier to send or cancel a message.
///
/// It cycles through them page by page, so one tenant's backlog cannot starve the others.
struct Inbox: Sendable {
    /// Whether one message is to be sent (posted), cancelled (withdrawn), or both.
    struct Item: Equatable {
        let id: String
        let isPosted: Bool
        let isWithdrawn: Bool
    }

    private static let page = 1_000
    /// The limits per tenant and read, in messages and in bytes.
    static let messageShare = 100
    static let byteShare = 1 << 20

    /// The key after which the next page begins, or `nil` to start over.
    private var cursor: String?

    /// The next items; they stay in the store until their keys are removed.
    mutating func next(in store: any LeaseStore) async throws(StoreError) -> [Item] {
        var range = LedgerRange(under: MessageKeys.inbox)
        range.after = cursor ?? range.after
        let entries = try await store.ledger(in: range, limit: Self.page)
        cursor = entries.count == Self.page ? entries.last?.key : nil
        let ids = Self.shares(of: entries)
        var items: [Item] = []
        // Read a message and its withdrawal together, even across a page or share boundary.
        for chunk in ids.slices(ofAtMost: 50) {
            let found = try await store.ledger(
                keys: chunk.flatMap { [Self.key(posting: $0), Self.key(withdrawing: $0)] }
            )
            items += chunk.map {
                Item(
                    id: $0,
                    isPosted: found[Self.key(posting: $0)] != nil,
                    isWithdrawn: found[Self.key(withdrawing: $0)] != nil
                )
            }
        }
        return items
    }

    static func key(posting id: String) -> String { MessageKeys.inbox + id }
    static func key(withdrawing id: String) -> String { key(posting: id) + MessageKeys.withdrawal }

    /// The message ids within each tenant's limits; entries of release 0.2.0 count as one tenant.
    private static func shares(of entries: [LedgerEntry]) -> [String] {
        var messages = RoundShare(limit: messageShare)
        var bytes = RoundShare(limit: byteShare)
        var ids: Set<String> = []
        for entry in entries {
            let header = JSON.parseIfValid(entry.value) ?? .null
            let tenant = header.text("tenant")
            guard bytes.hasRoom(for: tenant), messages.take(for: tenant) else { continue }
            bytes.add(min(byteShare, header.count("size") ?? 0), for: tenant)
            let name = entry.key.dropFirst(MessageKeys.inbox.count)
            let isWithdrawal = name.hasSuffix(MessageKeys.withdrawal)
            ids.insert(String(isWithdrawal ? name.dropLast(MessageKeys.withdrawal.count) : name))
        }
        return ids.sorted()
    }
}
