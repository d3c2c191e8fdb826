// Stored records of backfills.

package import Vocabulary

/// The starts that one backfill requested.
///
/// A large backfill is submitted in batches, each stored as one ledger entry.
package struct BackfillRecord: Equatable, Sendable {
    package static let prefix = "local/backfill/"
    /// How long a backfill stays listed after it was requested.
    package static let retention = Duration.seconds(30 * 86_400)

    package let id: String
    package var name: ObjectKey
    package let job: UID
    package let author: String
    package let created: Instant
    /// Whether the job's chain runs the backfill's scheduled times one by one.
    package let isSerial: Bool
    /// The requested starts, oldest first; never empty.
    package internal(set) var starts: [RunKey]
    package internal(set) var cancelledBy: String?

    private static let cancellation = "cancelled"
}

extension BackfillRecord {
    fileprivate static func keyPrefix(_ id: String?, in tenant: String) -> String {
        prefix + tenant + " " + (id.map { $0 + "/" } ?? "")
    }

    private var keyPrefix: String { Self.keyPrefix(id, in: name.tenant) }

    /// The writes that store this batch and schedule its expiry.
    var writes: [LedgerWrite] {
        var writer = ByteWriter()
        for text in [id, job.text, author] { writer.put(text) }
        writer.put(job: name)
        writer.put(created)
        writer.put(isSerial)
        writer.put(each: starts) { writer, start in
            writer.put(start.scheduledTime)
            writer.put(Int64(start.attempt))
        }
        return [
            .put(keyPrefix + "\(starts[0].scheduledTime.unixMilliseconds)", writer.bytes),
            .expire(keyPrefix, at: created + Self.retention),
        ]
    }

    /// The write that records who cancelled the backfill.
    package func cancelling(by author: String) -> LedgerWrite {
        .put(keyPrefix + Self.cancellation, Array(author.utf8))
    }

    private init(_ bytes: [UInt8]) throws(UnreadableValue) {
        var reader = ByteReader(bytes)
        id = try reader.text()
        let job = UID(try reader.text())
        self.job = job
        author = try reader.text()
        name = try reader.jobName()
        created = try reader.instant()
        isSerial = try reader.flag()
        starts = try reader.list {
            RunKey(job: job, scheduledTime: try $0.instant(), attempt: Int(try $0.number()))
        }
        guard !starts.isEmpty else { throw UnreadableValue() }
    }

    /// Assembles backfills from their ledger `entries`, newest first.
    fileprivate static func all(in entries: [LedgerEntry], of store: some LeaseStore) -> [Self] {
        let values = Dictionary(entries.map { ($0.key, $0.value) }) { $1 }
        let pieces = entries.filter { !$0.key.hasSuffix(cancellation) }
            .compactMap { entry in store.decoded(entry.value, at: entry.key) { try Self($0) } }
        return Dictionary(grouping: pieces, by: \.id).values.compactMap { pieces in
            guard var whole = pieces.min(by: { $0.created < $1.created }) else { return nil }
            whole.starts = pieces.flatMap(\.starts).sorted { $0.scheduledTime < $1.scheduledTime }
            whole.cancelledBy = values[whole.keyPrefix + cancellation].map {
                String(decoding: $0, as: UTF8.self)
            }
            return whole
        }
        .sorted { ($0.created, $0.id) > ($1.created, $1.id) }
    }
}

extension LeaseStore {
    /// Returns the listed backfills of `tenant`, newest first, or only the one with `id`.
    package func backfills(
        in tenant: String,
        id: String? = nil
    ) async throws(StoreError) -> [BackfillRecord] {
        let entries = try await ledger(under: BackfillRecord.keyPrefix(id, in: tenant))
        return await jobNames.applied(to: BackfillRecord.all(in: entries, of: self))
    }
}
