// One `Idempotency-Key` is for one request.

internal import API
internal import Documents
internal import Gossip
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Sealing
internal import Vocabulary

/// Gives a repeated request its first answer, and refuses its key with another body.
///
/// This holds at any master, for a quarter of an hour. Edits and starts do not depend on their
/// answer having been saved: see ``Call/requestID()``.
///
/// - SeeAlso: draft-ietf-httpapi-idempotency-key-header-07, 2.7.
struct IdempotencyKeys {
    private static let periodSeconds: Int64 = 900
    /// A repetition waits this long for the first answer, and then assumes that its master has
    /// died.
    private static let longestWait = Duration.seconds(10)

    let master: MasterParts

    func answer(_ call: Call, by route: Route) async throws(Problem) -> HTTPResponse {
        // Nothing that is made of a password may be kept but its slow hash.
        guard !["GET", "HEAD"].contains(call.request.method), !call.isTrial,
            call.request.header("idempotency-key") != nil,
            ifValid({ try call.document() })?["password"] == nil,
            let scope = try call.idempotencyScope()
        else { return try await route.answer(call) }
        let (ledger, period) = (
            Ledger(master.store), master.clock.now.unixSeconds / Self.periodSeconds
        )
        let prefixes = [period, period - 1].map { "local/request/\($0)/" }
        let keys = prefixes.map { $0 + Hashing.digest(scope).description }
        // Without the key in it, the digest would let a reader of the store guess at a secret.
        // Masters of release 0.2.0 know only that form, and store no secrets.
        let salted = Value.string(Hashing.digest(scope + call.request.body).description)
        let plain = Value.string(Hashing.digest(call.request.body).description)
        let present = master.gossip.members.filter(\.isPresent)
        let body = present.lacking(.storedSecrets).isEmpty ? salted : plain
        let isFirst = try await Ledger.retrying { () async throws(Problem) in
            let seen = try await ledger.values(keys).values
            guard seen.allSatisfy({ $0 == salted || $0 == plain }) else {
                throw Refusals.routes.idempotencyKeyReused()
            }
            guard seen.isEmpty else { return false }
            let end = Instant(unixSeconds: (period + 2) * Self.periodSeconds)
            try await ledger.post(
                LedgerWrite.replace(keys[0], nil, by: body) + [.expire(prefixes[0], at: end)]
            )
            return true
        }
        do throws(Problem) {
            guard route.savesAnswers else { return try await route.answer(call) }
            return try await answerOnce(call, by: route, under: keys, isFirst: isFirst)
        } catch {
            // A refused request has done nothing, so its key is free for the corrected one.
            if isFirst, error.kind.status < 500 {
                await bestEffort { try await ledger.post([.remove(keys[0])]) }
            }
            // The store knows the edit, but after a move or a compaction no longer what it wrote.
            throw !isFirst && error.kind == .revisionExpired
                ? Refusals.routes.answerNotKept() : error
        }
    }

    /// `keys`: Those of the request in the present period, and in the one before.
    private func answerOnce(
        _ call: Call,
        by route: Route,
        under keys: [String],
        isFirst: Bool
    ) async throws(Problem) -> HTTPResponse {
        // Names are not unique, and the answer may hold what only this credential may see.
        let credential = call.principal.token ?? call.principal.session ?? ""
        let query = call.request.query.map { "\($0.name)=\($0.value)" }.sorted()
        let variant = Hashing.digest(Array(([credential] + query).joined(separator: "\u{0}").utf8))
        let keys = keys.map { "\($0)/\(variant)" }
        let place = "answer \(try call.requestID().text) \(variant)"
        let vault = master.keys.keys.ring.vault
        if let saved = try await awaitTurn(under: keys, isFirst: isFirst) {
            guard let answer = SavedAnswer.open(saved, for: place, in: vault) else {
                throw Refusals.routes.answerNotKept()
            }
            return answer
        }
        do throws(Problem) {
            let answer = try await route.answer(call)
            await save(SavedAnswer.seal(answer, for: place, in: vault), under: keys[0])
            return answer
        } catch {
            await save(nil, under: keys[0])
            throw error
        }
    }

    /// Returns the saved answer, or `nil` once the request is this master's to carry out.
    ///
    /// While a master carries it out, the answer's key holds the time at which it began.
    private func awaitTurn(under keys: [String], isFirst: Bool) async throws(Problem) -> Value? {
        let ledger = Ledger(master.store)
        let deadline = SystemClock.monotonic.advanced(by: Self.longestWait)
        return try await Ledger.retrying { () async throws(Problem) in
            var seen = try await ledger.values(keys)
            while seen.values.contains(where: isUnderWay), SystemClock.monotonic < deadline {
                guard await Task.pause(for: .milliseconds(100)) else {
                    throw Problem(StoreError.unavailable("the request was cancelled"))
                }
                seen = try await ledger.values(keys)
            }
            if let saved = seen.values.first(where: { $0.integer == nil }) { return saved }
            let now = master.clock.now
            let end = now.advanced(by: .seconds(2 * Self.periodSeconds))
            // A first request has seen to it that its period expires.
            try await ledger.post(
                LedgerWrite.replace(keys[0], seen[keys[0]], by: .integer(now.unixMilliseconds))
                    + (isFirst ? [] : [.expire(keys[0], at: end)])
            )
            return nil
        }
    }

    private func isUnderWay(_ saved: Value) -> Bool {
        guard let start = saved.integer else { return false }
        return Instant(unixMilliseconds: start).duration(to: master.clock.now) < Self.longestWait
    }

    /// `nil` lets a repetition carry the request out.
    private func save(_ answer: Value?, under key: String) async {
        let ledger = Ledger(master.store)
        do throws(Problem) {
            // A sending that has taken too long may find the answer to another one here.
            let present = try await ledger.values([key])[key]
            guard present?.string == nil else { return }
            try await ledger.post(LedgerWrite.replace(key, present, by: answer))
        } catch {
            master.log.warning("answer.unsaved", ["error": "\(error)"])
        }
    }
}

extension Route {
    /// Nothing is saved for readers, who change nothing and must not be able to fill the store.
    fileprivate var savesAnswers: Bool {
        let reading: [Access] = [.signedIn, .role(.reader), .clusterRole(.reader)]
        return !recognizesRepetitions && !reading.contains(access)
    }

    var recognizingRepetitions: Route {
        var route = self
        route.recognizesRepetitions = true
        return route
    }
}
