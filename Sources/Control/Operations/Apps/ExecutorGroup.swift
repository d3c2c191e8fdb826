// The settings that clients of the XXL-JOB scheduler's API save for an app's executors (workers).

package import Fields
internal import Gossip
internal import LockLease
internal import Vocabulary

/// The settings that an XXL-JOB script has saved for an app.
package struct ExecutorGroup: Equatable, Sendable {
    /// The tenant's secret that executors get as their access token, if they have not registered.
    static let tokenSecret = "xxl-job-access-token"

    /// The app's name as it was written.
    package var name = ""
    package var title = ""
    /// Manually entered executors; if there are any, only they get runs, registered or not.
    package var addresses: [String] = []

    package init() {}
}

extension ExecutorGroup: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(stored: "name", \.name, .anyText),
        Field(stored: "title", \.title, .anyText),
        Field(stored: "addresses", \.addresses, .anyStrings),
    ])
}

extension AppRegistry {
    /// The saved groups of one app or of all, by app.
    package func groups(
        of app: String? = nil,
        in tenant: String
    ) async throws -> [String: ExecutorGroup] {
        let prefix = LedgerKind.savedGroup.key(in: tenant)
        guard let app else {
            let saved = try await ledger.values(under: prefix)
            return Dictionary(saved.map { ($0, ExecutorGroup(lenient: $1)) }) { $1 }
        }
        return try await ledger.value(prefix + app).map { [app: ExecutorGroup(lenient: $0)] } ?? [:]
    }

    /// Replaces the group of `app`; `nil` deletes the group and its number.
    package func save(_ group: ExecutorGroup?, of app: String, as caller: Caller) async throws {
        try caller.require(.editJob)
        let key = LedgerKind.savedGroup.key(app, in: caller.tenant)
        let others = try await groups(in: caller.tenant).filter { $0.key != app }
        if let group {
            if !group.addresses.isEmpty {
                try editor.requireSupport(for: .manualExecutors, "an addressList", of: app)
            }
            try TenantLimit.apps.requireCapacity(beside: others.count, in: caller.tenant)
            let count = others.values.reduce(group.addresses.count) { $0 + $1.addresses.count }
            // This checks for room for one more, so count all addresses but the last as present.
            try TenantLimit.executors.requireCapacity(beside: count - 1, in: caller.tenant)
        }
        try await Ledger.retrying {
            var writes = [LedgerWrite.setting(key, to: group?.encoded)]
            let numbersKey = LedgerKind.executorGroups.key(caller.tenant)
            if group == nil, let numbers = try await ledger.value(numbersKey) {
                let rest = (numbers.object ?? [:]).filter { $0.key != app }
                writes += LedgerWrite.replace(numbersKey, numbers, by: .object(rest))
            }
            writes += audit(group == nil ? "group.delete" : "group.save", app, by: caller)
            try await ledger.post(writes)
        }
    }
}
