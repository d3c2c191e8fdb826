internal import JobList
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Resolves a job's former name in a webhook's URL, after an app's code has renamed the job.
///
/// Each tenant's renames are cached for a second, or until the job list changes.
///
/// The lookup comes before authentication, so it must not cost a store read for every request.
final class FormerNameCache: Sendable {
    private struct Read {
        let revision: Revision
        let expiry: MonotonicInstant
        let task: Task<Editor.CodeRenames, any Error>
    }

    private let reads = Mutex<[String: Read]>([:])

    /// The present key of the job that its app's code has renamed from `key`; otherwise `key`.
    func presentKey(of key: ObjectKey, _ editor: Editor) async throws -> ObjectKey {
        let replica = editor.replica
        guard try await replica.record(key) == nil else { return key }
        // A tenant without jobs, which any caller can name, causes no store read or cache entry.
        let any = try await replica.page(of: .job, in: key.tenant, after: nil, limit: 1)
        guard !any.isEmpty else { return key }
        let revision = await replica.position().revision
        let renames = try await read(key.tenant, at: revision, editor).task.value
        return try await Editor.job(formerly: key, among: renames) {
            try await replica.record($0)
        }?.key ?? key
    }

    /// Returns the tenant's cached read, which may be in progress, or starts one if it is outdated.
    private func read(_ tenant: String, at revision: Revision, _ editor: Editor) -> Read {
        let now = SystemClock.monotonic
        return reads.withLock { reads in
            if let read = reads[tenant], read.revision == revision, now < read.expiry {
                return read
            }
            let task = Task { try await editor.codeRenames(in: tenant, of: nil) }
            let read = Read(revision: revision, expiry: now + .seconds(1), task: task)
            reads = reads.filter { now < $1.expiry }
            reads[tenant] = read
            return read
        }
    }
}
