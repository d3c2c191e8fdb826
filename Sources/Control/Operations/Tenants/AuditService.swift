// Reading the audit log.

package import LockLease
package import Vocabulary

/// A filter for the audit log; each list holds alternatives, and an empty one matches all.
package struct AuditFilter: Sendable {
    /// Whether an admin of the cluster wants every tenant's entries, and the cluster's own.
    package var isForAllTenants = false
    package var actors: [String] = []
    /// Actions such as `job.pause`, or a noun alone for all of its actions.
    package var actions: [String] = []
    package var subjects: [String] = []
    package var from: Instant?
    package var to: Instant?
    /// The exclusive bounds on entry numbers.
    package var after: Int64 = 0
    package var before = Int64.max
    package var limit = 50

    package init() {}

    fileprivate func matches(_ entry: AuditEntry) -> Bool {
        (actors.isEmpty || actors.contains(entry.source.name))
            && (actions.isEmpty
                || actions.contains { entry.action == $0 || entry.action.hasPrefix($0 + ".") })
            && (subjects.isEmpty || subjects.contains(entry.subject))
            && from.isNil(orAtMost: entry.at) && to.isNil(orAtLeast: entry.at)
    }
}

/// Some entries of the audit log, newest first.
package struct AuditPage: Sendable {
    package fileprivate(set) var items: [(number: Int64, entry: AuditEntry)] = []
    /// The value of `before` for the next page; `nil` at the end.
    package fileprivate(set) var next: Int64?
    /// The highest number scanned, which a client that follows the log passes as `after`.
    package fileprivate(set) var head: Int64
}

/// Reads the audit log.
package struct AuditService: OperationService {
    private static let entriesAtOnce = 500
    private static let readsPerPage = 20
    /// The allowance for skew: numbers use the store's clock, and entries their master's.
    private static let clockSkew = Duration.seconds(3_600)

    package let editor: Editor

    /// Reads one page, scanning at most 10,000 entries, so even a short page may have a next one.
    package func list(_ filter: AuditFilter, as caller: Caller) async throws -> AuditPage {
        try caller.require(filter.isForAllTenants ? .governAccess : .readAudit)
        let oldest = filter.from.map { AuditEntry.firstNumber(at: $0 - Self.clockSkew) }
        // Only cluster admins may see the entries of a removed tenant with the same name.
        let removal =
            caller.may(.governAccess) ? nil : try await editor.tenancy.removal(of: caller.tenant)
        let lowerBound = max(filter.after, oldest ?? 0, removal?.auditNumber ?? 0)
        var page = AuditPage(next: filter.before, head: filter.after)
        var budget = ByteBudget(PageLimits.bytes)
        let limit = Self.entriesAtOnce
        for _ in 0..<Self.readsPerPage {
            guard let before = page.next else { break }
            let found = try await store.audit(after: lowerBound, before: before, limit: limit)
            for (number, entry) in found {
                if filter.isForAllTenants || entry.tenant == caller.tenant, filter.matches(entry) {
                    let bytes = entry.diff.reduce(0) { $0 + $1.utf8.count }
                    guard page.items.count < filter.limit,
                        budget.spend(bytes) || page.items.isEmpty
                    else { return page }
                    page.items.append((number, entry))
                }
                (page.next, page.head) = (number, max(page.head, number))
            }
            if found.count < limit { page.next = nil }
        }
        return page
    }
}
