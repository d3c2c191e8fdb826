// Handles `Idempotency-Key`, which ties a key to one request.

internal import API
internal import Gossip
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Platform
internal import Sealing
internal import Vocabulary

/// Replays the first response to a retried request, and refuses its key with a different body.
///
/// This works on any master, for a quarter of an hour. Edits and starts are idempotent even if
/// their response was not saved: see ``Call/requestID()``.
///
/// - SeeAlso: draft-ietf-httpapi-idempotency-key-header-07, 2.7.
struct IdempotencyKeys {
    private static let periodSeconds: Int64 = 900
    /// How long a retry waits for the first response before assuming that its master has died.
    private static let longestWait = Duration.seconds(10)

    let master: MasterContext
    private var ledger: Ledger { Ledger(master.store) }

    func respond(_ call: Call, by route: Route) async throws -> HTTPResponse {
        // Nothing derived from a password may be stored, except its slow hash.
        guard !["GET", "HEAD"].contains(call.request.method), !call.isDryRun,
            call.idempotencyKey != nil,
            ifValid({ try call.document() })?["password"] == nil,
            let scope = try call.idempotencyScope()
        else { return try await route.handler(call) }
        // Keys are stored by period, and looked up in the current period and the previous one.
        let period = master.clock.now.unixSeconds / Self.periodSeconds
        let prefixes = [period, period - 1].map { "local/request/\($0)/" }
        let keys = prefixes.map { $0 + Hashing.digest(scope).description }
        // Unless salted with the key, the digest would let a reader of the store guess a secret.
        // Masters of release 0.2.0 support only the unsalted form, and store no secrets.
        let salted = Value.string(Hashing.digest(scope + call.request.body).description)
        let plain = Value.string(Hashing.digest(call.request.body).description)
        let present = master.members.filter(\.isPresent)
        let digest = present.lacking(.storedSecrets).isEmpty ? salted : plain
        // The first request stores its body's digest, which later ones must match.
        let isFirst = try await Ledger.retrying {
            let seen = try await ledger.values(keys).values
            guard seen.allSatisfy({ $0 == salted || $0 == plain }) else {
                throw Problems.routes.idempotencyKeyReused()
            }
            guard seen.isEmpty else { return false }
            let end = Instant(unixSeconds: (period + 2) * Self.periodSeconds)
            try await ledger.post(
                LedgerWrite.replace(keys[0], nil, by: digest) + [.expire(prefixes[0], at: end)]
            )
            return true
        }
        do {
            guard route.savesResponses else { return try await route.handler(call) }
            return try await respondOnce(call, by: route, under: keys, isFirst: isFirst)
        } catch {
            // A refused request has done nothing, so its key is free for the corrected one.
            if isFirst, error.problem.kind.status < 500 {
                await bestEffort { try await ledger.post([.remove(keys[0])]) }
            }
            // The store recognizes the edit, but has lost its result in a move or a compaction.
            let isResultLost = !isFirst && error.problem.kind == .revisionExpired
            throw isResultLost ? Problems.routes.responseNotSaved() : error
        }
    }

    /// Returns the saved response, or handles the request and saves its response.
    ///
    /// `keys` are the request's keys in the store for the current 15 minutes and the previous 15.
    private func respondOnce(
        _ call: Call,
        by route: Route,
        under keys: [String],
        isFirst: Bool
    ) async throws -> HTTPResponse {
        // Names are not unique, and the response may hold data only this credential may see.
        let credential = call.principal.token ?? call.principal.session ?? ""
        let query = call.request.query.map { "\($0.name)=\($0.value)" }.sorted()
        let variant = Hashing.digest(Array(([credential] + query).joined(separator: "\u{0}").utf8))
        let keys = keys.map { "\($0)/\(variant)" }
        let context = "answer \(try call.requestID().text) \(variant)"
        let vault = master.vault
        if let saved = try await awaitTurn(under: keys, isFirst: isFirst) {
            guard let response = SavedResponse.decrypt(saved, for: context, in: vault) else {
                throw Problems.routes.responseNotSaved()
            }
            return response
        }
        do {
            let response = try await route.handler(call)
            await save(SavedResponse.encrypt(response, for: context, in: vault), under: keys[0])
            return response
        } catch {
            await save(nil, under: keys[0])
            throw error
        }
    }

    /// Returns the saved response, or `nil` once this master may handle the request.
    ///
    /// The response's key holds an integer, the time at which handling began, until it is saved.
    private func awaitTurn(under keys: [String], isFirst: Bool) async throws -> Value? {
        let deadline = SystemClock.monotonic + Self.longestWait
        return try await Ledger.retrying {
            var seen = try await ledger.values(keys)
            while seen.values.contains(where: isInProgress), SystemClock.monotonic < deadline {
                guard await Task.pause(for: .milliseconds(100)) else {
                    throw Problem(StoreError.unavailable("the request was cancelled"))
                }
                seen = try await ledger.values(keys)
            }
            if let saved = seen.values.first(where: { $0.integer == nil }) { return saved }
            let now = master.clock.now
            let end = now + .seconds(2 * Self.periodSeconds)
            // A first request has already set the expiry of its period.
            try await ledger.post(
                LedgerWrite.replace(keys[0], seen[keys[0]], by: .integer(now.unixMilliseconds))
                    + (isFirst ? [] : [.expire(keys[0], at: end)])
            )
            return nil
        }
    }

    private func isInProgress(_ saved: Value) -> Bool {
        guard let start = saved.integer else { return false }
        return Instant(unixMilliseconds: start).duration(to: master.clock.now) < Self.longestWait
    }

    /// Saves the response; `nil` clears the key, so that a retry can execute the request.
    private func save(_ response: Value?, under key: String) async {
        do {
            // A string is a response, which another attempt has saved while this one was slow.
            let present = try await ledger.values([key])[key]
            guard present?.string == nil else { return }
            try await ledger.post(LedgerWrite.replace(key, present, by: response))
        } catch {
            master.log.warning("answer.unsaved", ["error": "\(error.problem)"])
        }
    }
}

extension Route {
    /// Whether responses are saved; not for read-only roles, which must not fill the store.
    fileprivate var savesResponses: Bool {
        let reading: [Access] = [.signedIn, .role(.reader), .clusterRole(.reader)]
        return !handlesIdempotency && !reading.contains(access)
    }

    /// This route, flagged as handling retries itself, so that its responses are not saved.
    var markedIdempotent: Route { modified(self) { $0.handlesIdempotency = true } }
}
