// The original documents of jobs from other schedulers, each kept as long as its job.

internal import LockLease
internal import Vocabulary

extension Editor {
    private static let originalsAtOnce = 100

    static func originKey(_ job: ObjectKey) -> String {
        LedgerKind.origin.key(job.name, in: job.tenant)
    }

    /// The stored originals of `jobs`, keyed by ``originKey(_:)``.
    func originals(of jobs: [ObjectKey]) async throws -> [String: Value] {
        var found: [String: Value] = [:]
        for batch in jobs.slices(ofAtMost: Self.originalsAtOnce) {
            found.merge(try await ledger.values(batch.map(Self.originKey))) { $1 }
        }
        return found
    }

    /// The writes that remove the originals of deleted or new jobs, and move those of renamed jobs.
    ///
    /// Releases up to 0.2.0 left the originals of deleted jobs behind, so a new job may find one.
    /// An original that `writes` stores belongs to the new job, and is kept.
    func originalWrites(
        for steps: [Replacement],
        besides writes: [LedgerWrite]
    ) async throws -> [LedgerWrite] {
        // A deletion has no body, and a new or renamed job has no former record under its key.
        let jobs = steps.filter { edit, former in
            edit.key.kind == .job && (edit.body == nil || former?.key != edit.key)
        }
        let found = try await originals(of: jobs.flatMap(\.edit.keys))
        let moves = jobs.compactMap { edit, _ -> LedgerWrite? in
            let origin = edit.formerKey.flatMap { found[Self.originKey($0)] }
            return origin.map { .setting(Self.originKey(edit.key), to: $0) }
        }
        var stale = Set(found.keys)
        for case .put(let key, _) in writes + moves { stale.remove(key) }
        return stale.sorted().map { .remove($0) } + moves
    }
}
