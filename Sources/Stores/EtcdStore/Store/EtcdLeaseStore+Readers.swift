// How far compaction may go without taking events from those who have yet to read them.

internal import LockLease
internal import Vocabulary

extension EtcdLeaseStore {
    /// Where the courier and the statistics keep their places; any member may compact.
    private static let courierKey = "local/courier"
    private static let totalsKey = "local/totals"

    /// `wanted`, or the revision behind which a reader has unread events, if that is earlier.
    ///
    /// Events are spared only while less than half of the quota is in use: a full etcd stops all.
    func revisionToCompact(upTo wanted: Int64) async throws(StoreError) -> Int64 {
        let reading = try await read([.one(keys.head), .all(under: keys.events, .keysOnly)])
        let epoch = try epoch(reading.answers[0])
        let last = reading.answers[1].entries.map(\.modified).max() ?? 0
        guard let slowest = try await readers().filter({ $0.epoch == epoch }).min(),
            slowest.commit < min(last, wanted)
        else { return wanted }
        do throws(GatewayError) {
            let status = try await gateway.status()
            let quota = status.quota > 0 ? status.quota : settings.quotaBytes
            return status.sizeInUse < quota / 2 ? max(1, slowest.commit) : wanted
        } catch .refused {
            return wanted
        } catch {
            throw reach.failed(error)
        }
    }

    private func readers() async throws(StoreError) -> [EventPosition] {
        let stored = try await ledger(keys: [Self.courierKey, Self.totalsKey])
        var totals = CompactReader(stored[Self.totalsKey] ?? [])
        var courier = GatewayScanner(stored[Self.courierKey] ?? [])
        let summed = ifValid {
            try EventPosition(epoch: UInt32(clamping: totals.number()), commit: totals.number())
        }
        let told = ifValid {
            var (epoch, commit): (Int64, Int64?) = (0, nil)
            try courier.object { scanner, name throws(GatewayFault) in
                if name == "epoch" { epoch = try scanner.integer() }
                if name == "commit" { commit = try scanner.integer() }
            }
            return commit.map { EventPosition(epoch: UInt32(clamping: epoch), commit: $0) }
        }
        return [summed, told].compactMap(\.self)
    }
}
