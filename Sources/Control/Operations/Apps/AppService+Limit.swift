// The limit on a tenant's number of apps, which are applications that declare jobs in their code.

internal import Documents
internal import LockLease
internal import Vocabulary

extension AppService {
    /// The time without a declaration after which an app that has no jobs may be evicted.
    private static let appIdleTimeout = Duration.seconds(86_400)
    /// The number of apps read at once, each of which holds the names of all its jobs.
    private static let appsAtOnce = 100

    /// Refuses a new app beyond its tenant's limit, unless an abandoned one can be evicted.
    ///
    /// - Complexity: O(apps of the tenant), and at the limit O(jobs of the idle apps).
    func ensureAppCapacity(in tenant: String) async throws {
        let prefix = LedgerKind.workerSets.key(in: tenant)
        var range = LedgerRange(under: prefix)
        var count = 0
        var idle: [String] = []
        while true {
            let entries = try await ledger.entries(in: range, limit: Self.appsAtOnce)
            count += entries.count
            for entry in entries where isIdle(JSON.parseIfValid(entry.value)) {
                idle.append(String(entry.key.dropFirst(prefix.count)))
            }
            guard entries.count == Self.appsAtOnce, let last = entries.last else { break }
            range.after = last.key
        }
        for app in idle where count >= TenantLimit.apps.count {
            if try await evictIfAbandoned(app, in: tenant) { count -= 1 }
        }
        try TenantLimit.apps.requireCapacity(beside: count, in: tenant)
    }

    private func isIdle(_ sets: Value?) -> Bool {
        DeclaredSets(sets).lastDeclared.duration(to: clock.now) >= Self.appIdleTimeout
    }

    /// Removes what `app` has declared if it is idle and none of its jobs is left.
    private func evictIfAbandoned(_ app: String, in tenant: String) async throws -> Bool {
        let codeKey = LedgerKind.workerCode.key(app, in: tenant)
        let setsKey = LedgerKind.workerSets.key(app, in: tenant)
        let keys = AppState.kinds.map { $0.key(app, in: tenant) }
        let found = try await ledger.values(keys)
        guard isIdle(found[setsKey]) else { return false }
        for name in (found[codeKey]?["jobs"]?.object ?? [:]).keys {
            let job = ObjectKey(tenant: tenant, kind: .job, name: name)
            if try await editor.current(job) != nil { return false }
        }
        try await ledger.post(keys.flatMap { LedgerWrite.replace($0, found[$0], by: nil) })
        return true
    }
}
