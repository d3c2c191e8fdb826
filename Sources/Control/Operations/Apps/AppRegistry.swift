package import JobList
internal import LockLease
internal import Sealing
package import Vocabulary

/// Stores each app's executors and drained hosts.
package struct AppRegistry: OperationService {
    /// An XXL-JOB executor that has registered within the last 90 s, or was entered manually.
    package struct Executor: Sendable {
        package let app: String
        package let address: String
        /// When the executor last registered; `nil` if it has not.
        package let seen: Instant?
        /// The access token that Rota must send when it calls the executor.
        let token: String
        package fileprivate(set) var isDrained = false
    }

    private static let registrationLifetime = Duration.seconds(90)
    private static let executorsPerApp = 1_000
    /// The most stale registrations that one commit deletes.
    private static let removalLimit = 20

    package let editor: Editor

    /// The hosts and processes that take no runs of `tenant`.
    package func drained(in tenant: String) async throws -> Set<String> {
        Set(try await ledger.values(under: LedgerKind.workerDrain.key(in: tenant)).map(\.name))
    }

    /// Registers an executor with the `token` that it expects, or removes it if `token` is `nil`.
    package func register(
        _ address: String,
        token: String?,
        of app: String,
        as caller: Caller
    ) async throws {
        try caller.requireWorkerAccess(of: app)
        let prefix = LedgerKind.executor.key("\(caller.tenant) \(app) ")
        let now = clock.now
        let present = try await ledger.values(under: prefix)
        let others = present.filter { $0.name != address }
        let stale = others.filter { Self.isStale($1, at: now) }
        let isNewAddress = others.count == present.count
        if token != nil, isNewAddress {
            try await ensureCapacity(in: caller.tenant, at: now)
        }
        guard token == nil || others.count - stale.count < Self.executorsPerApp else {
            throw Problems.apps.tooManyExecutors("\(app)")
        }
        let entry = token.map { token -> Value in
            [
                "app": .string(app), "address": .string(address), "seen": .of(now),
                "token": .string(fleet.vault.seal(Array(token.utf8), for: address)),
            ]
        }
        let removals = stale.prefix(Self.removalLimit).map { LedgerWrite.remove(prefix + $0.name) }
        try await ledger.post(removals + [.setting(prefix + address, to: entry)])
    }

    /// Whether a registration expired so long ago that it may be deleted.
    private static func isStale(_ executor: Value, at now: Instant) -> Bool {
        (executor["seen"]?.instant ?? .epoch).duration(to: now) > registrationLifetime * 10
    }

    /// Refuses a new executor beyond its tenant's limit, and deletes some stale registrations.
    private func ensureCapacity(in tenant: String, at now: Instant) async throws {
        let prefix = LedgerKind.executor.key(in: tenant)
        let all = try await ledger.values(under: prefix)
        let stale = all.filter { Self.isStale($1, at: now) }
        try TenantLimit.executors.requireCapacity(beside: all.count - stale.count, in: tenant)
        guard !stale.isEmpty else { return }
        try await ledger.post(stale.prefix(Self.removalLimit).map { .remove(prefix + $0.name) })
    }

    /// The executors of one app or of all, by app and address.
    package func executors(of app: String? = nil, in tenant: String) async throws -> [Executor] {
        let drained = try await drained(in: tenant)
        let prefix = LedgerKind.executor.key(app.map { $0 + " " } ?? "", in: tenant)
        var all = try await ledger.values(under: prefix).compactMap { _, entry -> Executor? in
            guard let seen = entry["seen"]?.instant,
                seen.duration(to: clock.now) < Self.registrationLifetime
            else { return nil }
            let address = entry.text("address")
            let bytes = fleet.vault.open(entry.text("token"), for: address) ?? []
            let token = String(decoding: bytes, as: UTF8.self)
            return Executor(app: entry.text("app"), address: address, seen: seen, token: token)
        }
        // Addresses entered manually replace an app's list, but use a matching registration if any.
        let manualGroups = try await groups(of: app, in: tenant).filter { !$1.addresses.isEmpty }
        if !manualGroups.isEmpty {
            try await editor.catchUp()
            let token = try await editor.secret(ExecutorGroup.tokenSecret, of: tenant)
            let entered = manualGroups.flatMap { app, group in
                group.addresses.map { address in
                    all.first { $0.app == app && [address, address + "/"].contains($0.address) }
                        ?? Executor(app: app, address: address, seen: nil, token: token ?? "")
                }
            }
            all = all.filter { manualGroups[$0.app] == nil } + entered
            all.sort { ($0.app, $0.address) < ($1.app, $1.address) }
        }
        for (index, address) in all.map(\.address).enumerated() {
            // The host is the second part of `http://host:port/`.
            let host = address.split { $0 == "/" || $0 == ":" }.dropFirst().first ?? ""
            all[index].isDrained = !drained.isDisjoint(with: [address, String(host)])
        }
        return all
    }

    /// The stable numbers by which XXL-JOB's scripts refer to the apps of `tenant`.
    ///
    /// A new app in `wanted` gets the number it asks for, or else the lowest free one. `wanted`
    /// must have all apps in use, since the others are dropped when there are too many.
    package func numbers(
        of wanted: [String: Int?],
        in tenant: String
    ) async throws -> [String: Int] {
        let key = LedgerKind.executorGroups.key(tenant)
        return try await Ledger.retrying {
            let former = try await ledger.value(key)
            var numbers = (former?.object ?? [:]).compactMapValues { $0.integer.map { Int($0) } }
            let new = wanted.filter { numbers[$0.key] == nil }.sorted {
                ($0.value ?? .max, $0.key) < ($1.value ?? .max, $1.key)
            }
            guard !new.isEmpty else { return numbers }
            var taken = Set(numbers.values)
            for (app, requested) in new {
                var number = requested ?? 1
                if taken.contains(number) { number = 1 }
                while taken.contains(number) { number += 1 }
                taken.insert(number)
                numbers[app] = number
            }
            if numbers.count > TenantLimit.apps.count {
                numbers = numbers.filter { wanted.keys.contains($0.key) }
            }
            try await ledger.replace(key, former, by: .object(numbers.mapValues { .of($0) }))
            return numbers
        }
    }

    /// Adds to `jobs` the executors that may run them.
    ///
    /// - Throws: If the store cannot be read.
    package func addingExecutors(
        _ jobs: [UID: JobDefinition]
    ) async throws -> [UID: JobDefinition] {
        var jobs = jobs
        var found: [AppName: [Executor]] = [:]
        for (uid, job) in jobs {
            guard case .executor(let task) = job.spec.task else { continue }
            let app = AppName(task.app, in: job.name.tenant)
            if found[app] == nil { found[app] = try await executors(of: app.name, in: app.tenant) }
            for executor in found[app] ?? [] where !executor.isDrained {
                jobs[uid]?.executors[executor.address] = executor.token
            }
        }
        return jobs
    }
}
