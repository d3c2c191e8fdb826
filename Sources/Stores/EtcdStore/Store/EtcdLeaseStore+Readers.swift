// How far compaction may go without taking events from those who have yet to read them.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Where the notifier and the statistics keep their places; any member may compact.
    private static let notifierKey = "local/courier"
    private static let totalsKey = "local/totals"

    /// `wanted`, or the revision behind which a reader has unread events, if that is earlier.
    ///
    /// Events are spared until etcd is known to lack room: a full one stops all.
    func revisionToCompact(upTo wanted: Int64) async throws(StoreError) -> Int64 {
        let reading = try await read([.one(keys.head), .all(under: keys.events, .keysOnly)])
        let epoch = try epoch(reading.answers[0])
        let last = reading.answers[1].entries.map(\.modified).max() ?? 0
        let behind = try await readers().filter {
            $0.epoch == epoch && $0.commit < min(last, wanted)
        }
        guard !behind.isEmpty else { return wanted }
        let status = await ifSuccessful { try await gateway.status() }
        guard Self.sparesEvents(at: status, quota: settings.quotaBytes) else { return wanted }
        for reader in behind.sorted() {
            // One whose events are gone already gains nothing by the wait. In doubt, it is spared.
            let isGone = await ifSuccessful { try await events(after: reader, limit: 1) == nil }
            if isGone != true { return max(1, reader.commit) }
        }
        return wanted
    }

    /// Up to a quarter of the quota: the file never shrinks, and at half of it people are warned.
    static func sparesEvents(at status: GatewayStatus?, quota: Int64) -> Bool {
        guard let status else { return true }
        return status.sizeInUse < (status.quota > 0 ? status.quota : quota) / 4
    }

    private func readers() async throws(StoreError) -> [EventPosition] {
        let stored = try await ledger(keys: [Self.notifierKey, Self.totalsKey])
        var totals = CompactReader(stored[Self.totalsKey] ?? [])
        var notifier = GatewayScanner(stored[Self.notifierKey] ?? [])
        let summed = ifValid {
            try EventPosition(epoch: UInt32(clamping: totals.number()), commit: totals.number())
        }
        let told = ifValid {
            var (epoch, commit): (Int64, Int64?) = (0, nil)
            try notifier.object { scanner, name throws(GatewayFault) in
                if name == "epoch" { epoch = try scanner.integer() }
                if name == "commit" { commit = try scanner.integer() }
            }
            return commit.map { EventPosition(epoch: UInt32(clamping: epoch), commit: $0) }
        }
        return [summed, told].compactMap(\.self)
    }
}
