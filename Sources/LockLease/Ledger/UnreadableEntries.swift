// Entries of the ledger that cannot be decoded.

internal import Synchronization

/// Tracks the unreadable entries that one member has encountered, at no cost for readable ones.
package final class UnreadableEntries: Sendable {
    /// The maximum number of entries tracked, all of which are reread in one call.
    private static let limit = 20

    fileprivate let values = Mutex<[String: [UInt8]]>([:])

    package var keys: [String] { values.withLock { $0.keys.sorted() } }

    fileprivate func record(_ key: String, _ bytes: [UInt8]) {
        values.withLock { if $0.count < Self.limit || $0[key] != nil { $0[key] = bytes } }
    }
}

extension LeaseStore {
    package var unreadableEntries: UnreadableEntries? { nil }

    /// Decodes the `bytes` of `key`; a failure returns `nil` and is added to ``unreadableEntries``.
    package func decoded<Decoded>(
        _ bytes: [UInt8]?,
        at key: String,
        by decode: ([UInt8]) throws -> Decoded
    ) -> Decoded? {
        guard let bytes else { return nil }
        do { return try decode(bytes) } catch {
            unreadableEntries?.record(key, bytes)
            return nil
        }
    }

    /// Forgets the unreadable entries that were replaced or removed, and records unreadable quotas.
    package func reviewUnreadableEntries() async throws(StoreError) {
        guard let entries = unreadableEntries else { return }
        let keys = entries.keys
        let stored = keys.isEmpty ? [:] : try await ledger(keys: keys)
        entries.values.withLock { values in
            for key in keys where values[key] != stored[key] { values[key] = nil }
        }
        // Otherwise only the store's rules read quotas, and they cannot report errors.
        for entry in try await ledger(under: RunQuota.prefix) {
            _ = decoded(entry.value, at: entry.key) { try RunQuota($0) }
        }
    }
}
