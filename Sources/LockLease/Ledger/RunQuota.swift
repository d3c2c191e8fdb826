// A tenant's limits on concurrent runs and on starts per hour, checked when a node claims a run.
// The limits and their usage are kept in the ledger.

package import Vocabulary

/// How much a tenant may run on the whole fleet; `nil` is no limit.
package struct RunQuota: Equatable, Sendable {
    package static let prefix = "quota/"

    /// The maximum number of open runs.
    let running: Int?
    /// The maximum number of starts in any hour.
    let starts: Int?

    package init(running: Int?, starts: Int?) {
        self.running = running
        self.starts = starts
    }

    init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        running = try reader.optional { Int(try $0.number()) }
        starts = try reader.optional { Int(try $0.number()) }
    }

    package static func key(_ tenant: String) -> String { prefix + tenant }

    /// The ledger keys that record the tenant's quota usage, apart from its open runs.
    package static func useKeys(_ tenant: String) -> [String] {
        [StartWindow.key(tenant), TimerUsage.key(tenant: tenant)]
    }

    /// The write that sets this quota for `tenant`; runs in progress are unaffected.
    package func write(for tenant: String) -> LedgerWrite {
        guard running != nil || starts != nil else { return .remove(Self.key(tenant)) }
        var writer = ByteWriter()
        for limit in [running, starts] { writer.put(limit) { $0.put(Int64($1)) } }
        return .put(Self.key(tenant), writer.bytes)
    }
}

/// A tenant's starts of the last hour, minute by minute.
package struct StartWindow: StoreEncodable {
    private let minute: Int64
    private var counts: [(minute: Int64, starts: Int64)]

    package static func key(_ tenant: String) -> String { "local/starts/" + tenant }

    /// Decodes the counts, keeping each minute until all of it is an hour old.
    init(_ bytes: [UInt8]?, at now: Instant) {
        var reader = ByteReader(bytes ?? [0])  // `[0]` encodes an empty list.
        let kept = ifValid {
            try reader.list { (minute: try $0.number(), starts: try $0.number()) }
        }
        let minute = now.unixSeconds / 60
        self.minute = minute
        // Counts written by a clock that was far ahead must not block a tenant for days.
        counts = (kept ?? []).filter { (minute - 60...minute + 60).contains($0.minute) }
    }

    var count: Int { counts.reduce(0) { $0 + Int($1.starts) } }

    mutating func add(_ starts: Int) {
        if let index = counts.lastIndex(where: { $0.minute == minute }) {
            counts[index].starts += Int64(starts)
        } else {
            counts.append((minute, Int64(starts)))
        }
    }

    package func write(to writer: inout ByteWriter) {
        writer.put(each: counts) { writer, count in
            writer.put(count.minute)
            writer.put(count.starts)
        }
    }
}

extension LeaseStore {
    /// The starts of `tenant` in the hour before `now`; only those under a ``RunQuota`` count.
    package func starts(of tenant: String, at now: Instant) async throws(StoreError) -> Int {
        StartWindow(try await ledger(StartWindow.key(tenant)), at: now).count
    }
}
