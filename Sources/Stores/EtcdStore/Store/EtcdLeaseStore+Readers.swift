// Holds back the compaction of etcd's history while it contains run events that are still unread.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// The keys that record how far the notifier (stored as `courier`) and the run statistics have
    /// read the event feed.
    private static let notifierKey = "local/courier"
    private static let totalsKey = "local/totals"

    /// Returns `wanted`, or the position of a reader with unread events if that is earlier.
    ///
    /// Readers are ignored once a quarter of etcd's quota is in use, because a full etcd stops
    /// everything.
    func revisionToCompact(upTo wanted: Int64) async throws(StoreError) -> Int64 {
        let reading = try await read([.one(keys.head), .all(under: keys.events, .keysOnly)])
        let epoch = try epoch(reading.responses[0])
        // This is the revision at which events were last written.
        let last = reading.responses[1].entries.map(\.modified).max() ?? 0
        let behind = try await readerPositions().filter {
            $0.epoch == epoch && $0.commit < min(last, wanted)
        }
        guard !behind.isEmpty else { return wanted }
        let status = await ifSuccessful { try await gateway.status() }
        guard Self.keepsUnreadEvents(at: status, quota: settings.quotaBytes) else { return wanted }
        for reader in behind.sorted() {
            // Waiting does not help a reader whose events are already gone. If unsure, wait.
            let isGone = await ifSuccessful { try await events(after: reader, limit: 1) == nil }
            if isGone != true { return max(1, reader.commit) }
        }
        return wanted
    }

    /// Whether unread events are kept, which they are while usage is under a quarter of the quota.
    ///
    /// The database file never shrinks, and a warning is raised at half the quota.
    static func keepsUnreadEvents(at status: GatewayStatus?, quota: Int64) -> Bool {
        guard let status else { return true }
        return status.sizeInUse < status.quota(or: quota) / 4
    }

    private func readerPositions() async throws(StoreError) -> [EventPosition] {
        let stored = try await ledger(keys: [Self.notifierKey, Self.totalsKey])
        var totals = ByteReader(stored[Self.totalsKey] ?? [])
        var notifier = GatewayScanner(stored[Self.notifierKey] ?? [])
        let summed = ifValid {
            try EventPosition(epoch: UInt32(clamping: totals.number()), commit: totals.number())
        }
        let notified = ifValid {
            var (epoch, commit): (Int64, Int64?) = (0, nil)
            try notifier.object { scanner, name in
                if name == "epoch" { epoch = try scanner.integer() }
                if name == "commit" { commit = try scanner.integer() }
            }
            return commit.map { EventPosition(epoch: UInt32(clamping: epoch), commit: $0) }
        }
        return [summed, notified].compactMap(\.self)
    }
}
