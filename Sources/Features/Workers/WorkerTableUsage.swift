internal import Vocabulary

/// Counts the table entries that connected workers occupy on a node, per app and tenant.
package struct WorkerTableUsage: Sendable {
    package static let appLimit = 1_000
    package static let tenantLimit = 2_000
    /// A worker counts as one entry, plus one for every this many bytes of handler names.
    package static let handlerBytes = 16 << 10

    private var byApp: [AppName: Int] = [:]
    private var byTenant: [String: Int] = [:]

    static func needed(for handlers: Set<String>) -> Int {
        1 + handlers.reduce(0) { $0 + $1.utf8.count } / handlerBytes
    }

    /// The reason, if any, that `app` cannot have `count` more entries.
    ///
    /// The error makes the worker try another node, whereas a 403 would make it exit.
    func refusal(of count: Int, for app: AppName) -> Problem? {
        guard count > 0 else { return nil }
        if byApp[app, default: 0] + count > Self.appLimit {
            return Problems.workers.workerLimitReached(app.name, nil, Self.appLimit)
        }
        let isFull = byTenant[app.tenant, default: 0] + count > Self.tenantLimit
        return isFull ? Problems.workers.workerLimitReached(nil, app.tenant, Self.tenantLimit) : nil
    }

    /// Allocates `count` entries to `app`, or releases them if `count` is negative.
    mutating func allocate(_ count: Int, for app: AppName) {
        let ofApp = byApp[app, default: 0] + count
        let ofTenant = byTenant[app.tenant, default: 0] + count
        byApp[app] = ofApp > 0 ? ofApp : nil
        byTenant[app.tenant] = ofTenant > 0 ? ofTenant : nil
    }
}
