// What others have posted or withdrawn, taken by the tenants in turn.

internal import Documents
internal import LockLease
internal import Operations
internal import Vocabulary

/// Goes round the inbox page by page, so that a tenant's backlog hides nobody's message.
struct Inbox: Sendable {
    /// What the inbox has about one message.
    struct Item: Equatable {
        let id: String
        let isPosted: Bool
        let isWithdrawn: Bool
    }

    private static let page = 1_000
    /// Of each tenant so many messages are taken at once, or so many bytes.
    static let messageShare = 100
    static let byteShare = 1 << 20

    private var cursor: String?

    /// The next items; they stay in the store until their keys are removed.
    mutating func next(in store: any LeaseStore) async throws(StoreError) -> [Item] {
        var range = LedgerRange(under: MessageKeys.inbox)
        range.after = cursor ?? range.after
        let entries = try await store.ledger(in: range, limit: Self.page)
        cursor = entries.count == Self.page ? entries.last?.key : nil
        let ids = Self.shares(of: entries)
        var items: [Item] = []
        // A message and its withdrawal are taken together, wherever a page or a share ends.
        for start in stride(from: 0, to: ids.count, by: 50) {
            let part = ids[start...].prefix(50)
            let found = try await store.ledger(
                keys: part.flatMap { [Self.key(posting: $0), Self.key(withdrawing: $0)] }
            )
            items += part.map {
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

    /// What members of 0.2.0 post or withdraw names no tenant, and has one share together.
    private static func shares(of entries: [LedgerEntry]) -> [String] {
        var used: [String: (messages: Int, bytes: Int)] = [:]
        var ids: Set<String> = []
        for entry in entries {
            let note = JSON.parseIfValid(entry.value) ?? .null
            let tenant = note.text("tenant")
            let (messages, bytes) = used[tenant] ?? (0, 0)
            guard messages < messageShare, bytes < byteShare else { continue }
            used[tenant] = (messages + 1, bytes + min(byteShare, note.count("size") ?? 0))
            let name = entry.key.dropFirst(MessageKeys.inbox.count)
            let isWithdrawal = name.hasSuffix(MessageKeys.withdrawal)
            ids.insert(String(isWithdrawal ? name.dropLast(MessageKeys.withdrawal.count) : name))
        }
        return ids.sorted()
    }
}
