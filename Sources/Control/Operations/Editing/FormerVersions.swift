// The stored earlier versions of one job.

internal import API
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Reads former versions in small parts, since each may have megabytes.
struct FormerVersions {
    /// Reads up to the given number of entries from the start of a ledger range.
    typealias Read = @Sendable (LedgerRange, Int) async throws -> [LedgerEntry]

    private let prefix: String
    private let read: Read

    init(of job: UID, read: @escaping Read) {
        prefix = EditTrail.versions(of: job)
        self.read = read
    }

    /// Returns the latest versions numbered below `end`, oldest first, and whether none is older.
    ///
    /// It returns up to `limit + 1` versions, or fewer if they exceed the size of a page. Keys can
    /// be read only in ascending order, so this steps down through the version numbers.
    ///
    /// - Complexity: O(versions returned), unless numbers are missing.
    func newest(before end: Int64, limit: Int) async throws -> (documents: [Value], isAll: Bool) {
        guard let oldest = try await read(range(from: 0, before: end), 1).first.map(number) else {
            return ([], true)
        }
        var kept: [LedgerEntry] = []
        var bytes = 0
        var upper = end
        var step = 2
        var isFull: Bool { kept.count > limit || kept.count >= 2 && bytes > PageLimits.bytes }
        while upper > oldest, !isFull {
            let lower = max(oldest, upper - Int64(step))
            let entries = try await read(range(from: lower, before: upper), step)
            for entry in entries.reversed() where !isFull {
                kept.append(entry)
                bytes += entry.value.count
            }
            upper = lower
            step = min(2 * step, EditTrail.versionsAtOnce)
            guard entries.isEmpty else { continue }
            // Skip a gap in one scan; it may be of any length, as release 0.1.0 kept no versions.
            upper = oldest  // Then raised to just above the next older version, if there is one.
            try await forEachEntry(before: lower) { upper = number(of: $0) + 1 }
        }
        let isAll = kept.last.map { number(of: $0) == oldest } ?? true
        return (kept.reversed().compactMap(Self.document), isAll)
    }

    /// Calls `visit` with every version, oldest first.
    func forEach(_ visit: (Value) -> Void) async throws {
        try await forEachEntry(before: .max) { entry in
            if let document = Self.document(entry) { visit(document) }
        }
    }

    private func forEachEntry(before end: Int64, _ visit: (LedgerEntry) -> Void) async throws {
        var range = range(from: 0, before: end)
        while true {
            let entries = try await read(range, EditTrail.versionsAtOnce)
            for entry in entries { visit(entry) }
            guard entries.count == EditTrail.versionsAtOnce, let last = entries.last else { return }
            range.after = last.key
        }
    }

    private func range(from first: Int64, before end: Int64) -> LedgerRange {
        var range = LedgerRange(under: prefix)
        if first > 0 { range.after = prefix + (first - 1).ledgerKey }
        range.before = prefix + end.ledgerKey
        return range
    }

    private func number(of entry: LedgerEntry) -> Int64 {
        Int64(entry.key.dropFirst(prefix.count)) ?? 0
    }

    private static func document(_ entry: LedgerEntry) -> Value? {
        JSON.parseIfValid(entry.value, limit: Limits.storedBodyBytes)
    }
}

extension Editor {
    func formerVersions(of job: UID) -> FormerVersions {
        FormerVersions(of: job) { range, limit in
            try await ledger.entries(in: range, limit: limit)
        }
    }

    /// The job's lowest retention at any time since `start`, or zero if that history is gone.
    func leastRetention(
        of job: ObjectRecord,
        since start: Instant,
        keeping present: Retention
    ) async throws -> Retention {
        guard job.updatedAt > start, job.version.rawValue > 1 else { return present }
        var versions: [(head: ObjectHead, keep: Retention?)] = []
        try await formerVersions(of: job.uid).forEach { version in
            let spec = ifValid {
                try JobDocument.decodeSpec(version["spec"] ?? .null, zones: zones)
            }
            versions.append((ObjectHead(lenient: version), spec?.keep))
        }
        // The version in force at `start`; if it is missing, `[nil]` makes the result zero.
        let first = versions.lastIndex { $0.head.updated <= start || $0.head.version == 1 }
        var least = present
        for keep in first.map({ versions[$0...].map(\.keep) }) ?? [nil] {
            least.runs = min(least.runs, keep?.runs ?? 0)
            least.age = min(least.age, keep?.age ?? .zero)
        }
        return least
    }
}
